import assert from 'node:assert/strict';
import { test } from 'node:test';
import { verdictOf } from '../../../www/lab/run/failure/verdict.js';

/** @typedef {import('../../../www/lab/engine/messages.js').PropertyResult} PropertyResult */
/** @typedef {import('../../../www/lab/engine/messages.js').Outcome} Outcome */

const expectations = [
  { line: 3, text: 'at 1s property complete', status: /** @type {const} */ ('holds'), words: '', frame: 9 },
];
/** @type {Outcome} */
const HOLDS = { status: 'holds', words: '✅ holds', frame: null, expectations };
/** @type {Outcome} */
const BROKEN = { status: 'broken', words: '❌ broken at frame 40', frame: 40, expectations };
/** @type {PropertyResult[]} */
const FINE = [{ id: 'complete', status: 'holds', words: '', frame: 0 }];
/** @param {number} frame @returns {PropertyResult[]} */
const brokenAt = (frame) => [{ id: 'complete', status: 'broken', words: 'An entry is missing.', frame }];

/** @param {Partial<Parameters<typeof verdictOf>[0]>} [run] @param {'holds' | 'broken'} [declared] */
function verdict(run = {}, declared = 'holds') {
  const setup = {
    parsed: { finding: null },
    verdict: { declared, fixedBy: [], fixedWithout: [] },
    properties: [{ id: 'complete', title: 'Leader completeness', help: '' }],
  };
  const { status, words, frame } = verdictOf({
    setup,
    outcome: HOLDS,
    now: FINE,
    last: FINE,
    isFree: false,
    isScript: true,
    ...run,
  });
  return `${status} ${frame}: ${words}`;
}

test('unchecked properties are reported as unchecked', () => {
  /** @type {PropertyResult[]} */
  const unchecked = [{ id: 'complete', status: 'unchecked', words: 'Too many orders.', frame: 9 }];
  const free = {
    isFree: true,
    now: [...unchecked, { id: 'one', status: /** @type {const} */ ('holds'), words: '', frame: 0 }],
  };
  assert.equal(verdict(free), 'holds null: nothing broken so far; not checked: Leader completeness');
  assert.equal(verdict({ ...free, now: unchecked }), 'open null: nothing to check');
});

test('the verdict never passes while a property is violated, at any frame', () => {
  assert.equal(verdict(), 'holds null: works, as intended');
  const broken = 'broken 37: assertions passed, but Leader completeness failed at step 37';
  assert.equal(verdict({ now: brokenAt(37), last: brokenAt(37) }), broken);
  assert.equal(verdict({ last: brokenAt(37) }), broken);
  assert.equal(
    verdict({ outcome: { ...HOLDS, status: 'open', words: '… 0 of 1 expectations checked' }, now: brokenAt(37) }),
    'broken 37: Leader completeness failed at step 37',
  );
});

test('the verdict names the earliest failure', () => {
  assert.equal(
    verdict({ outcome: BROKEN, last: brokenAt(37) }, 'broken'),
    'broken 37: a property fails at step 37, as intended',
  );
  assert.equal(
    verdict({ outcome: BROKEN, last: brokenAt(50) }, 'broken'),
    'broken 40: an assertion fails at step 40, as intended',
  );
  assert.match(verdict({ outcome: BROKEN, isAssertionAt: () => false }), /^broken 40: a property fails/);
  assert.equal(
    verdict({ outcome: BROKEN, failure: 45 }, 'broken'),
    'broken 45: a property fails at step 45, as intended',
  );
});

test('a branch that deviates from the script is not an error', () => {
  assert.equal(verdict({ isScript: false }, 'broken'), 'holds null: works now; the original script fails');
  assert.equal(
    verdict({ outcome: BROKEN, isScript: false }),
    'broken 40: an assertion fails at step 40 now; the original script works',
  );
  assert.equal(
    verdict({ outcome: BROKEN }),
    'broken 40: an assertion fails at step 40 – the script promised it would work',
  );
});

test('an expectation missed because of the user’s actions is not blamed on the protocol', () => {
  const missed = expectations.map((one) => ({ ...one, status: /** @type {const} */ ('broken'), frame: 40 }));
  const run = { outcome: { ...BROKEN, expectations: missed }, isScript: false, isChanged: true };
  assert.equal(verdict(run), 'holds null: nothing broken so far');
  assert.match(verdict({ ...run, last: brokenAt(50) }), /failed at step 50/);
  assert.match(verdict({ ...run, isChanged: false }), /fails at step 40/);
});

test('a cluster without a leader is not reported as healthy', () => {
  /** @type {PropertyResult[]} */
  const now = [...FINE, { id: 'available', status: 'open', words: 'Nobody leads.', frame: 9 }];
  assert.equal(verdict({ isFree: true, now, last: now }), 'open null: available: not yet');
  assert.equal(verdict({ now, last: now }), 'holds null: works, as intended', 'a script has its own expectations');
});

test('the verdict of a live cluster claims only what is known', () => {
  assert.equal(verdict({ isFree: true, last: brokenAt(37) }), 'holds null: nothing broken so far');
  assert.equal(verdict({ isFree: true, now: [], last: [] }), 'open null: nothing to check');
  assert.equal(
    verdict({ isFree: true, now: [{ id: 'complete', status: 'open', words: '', frame: null }] }),
    'open null: Leader completeness: not yet',
  );
});
