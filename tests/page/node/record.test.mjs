// Saved runs round-trip, and corrupt, foreign, truncated or oversized ones are rejected with a message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from '../../../www/runtime/crc32.js';
import { FRAMES_MAX, isLong } from '../../../www/lab/run/saved/journal.js';
import { CHARS_MAX, readRecord, writeRecord } from '../../../www/lab/run/saved/record.js';

/** @type {import('../../../www/lab/run/saved/record.js').Record} */
const RECORD = {
  version: '0.1.0',
  title: 'A live cluster',
  script: 'nodes Aïcha Jean\n',
  settings: 'rules +vote_once',
  seed: '42',
  isFree: true,
  actions: [
    { do: 'act', branch: 0, frame: 10, frames: 12, line: 'crash Aïcha', timeMs: 1234 },
    { do: 'act', branch: 1, frame: 15, frames: 20, line: 'restart Aïcha', timeMs: null },
    { do: 'rename', branch: 1, name: 'crash Aïcha, 1.2 s' },
    { do: 'strike', branch: 1, frame: 11, frames: 20 },
  ],
  branches: [
    { frames: 12, isDecided: false, trail: { step: 8, hex: '00ff' } },
    { frames: 20, isDecided: false },
    { frames: 19, isDecided: true },
  ],
  branch: 1,
  frame: 15,
  columns: ['role', 'term'],
  fingerprint: '01234567',
  address: '#v1.abc',
  tab: 'over-time',
  unit: 'all',
};

/** @param {import('../../../www/lab/run/saved/record.js').Record} record */
function textOf(record) {
  const written = writeRecord(record);
  assert.ok('text' in written);
  return written.text;
}

/** @param {unknown} stored */
function diagnosticOf(stored) {
  const reading = readRecord(stored);
  assert.ok('error' in reading, `it is refused: ${JSON.stringify(stored)?.slice(0, 80)}`);
  return reading.error;
}

/** Serializes any value with a valid checksum. @param {unknown} record */
function sealed(record) {
  const body = JSON.stringify(record);
  const sum = crc32(new TextEncoder().encode(body)).toString(16).padStart(8, '0');
  return `consensus-lab run 2 ${body.length} ${sum}\n${body}`;
}

test('a record round-trips', () => {
  assert.deepEqual(readRecord(textOf(RECORD)), { record: RECORD });
  // Enough records to cover checksums of every form.
  for (let seed = 0; seed < 64; seed += 1) {
    const record = { ...RECORD, seed: String(seed) };
    assert.deepEqual(readRecord(textOf(record)), { record });
  }
});

test('the view, frame unit and deleted branches are optional', () => {
  const { tab: _tab, unit: _unit, ...record } = RECORD;
  assert.deepEqual(readRecord(textOf(record)), { record });
  const extended = { ...RECORD, unit: /** @type {const} */ ('key'), removed: [1, 2] };
  assert.deepEqual(readRecord(textOf(extended)), { record: extended });
});

test('cards make it format 5 or 6, and wrong ones are refused', () => {
  const tables = { frames: [2, 9], covered: 12, added: [{ frame: 4, since: 2 }], showsMain: false };
  const cards = { tables: [tables, null], columns: [['term', true]], computed: [], preferred: [], first: 1 };
  const text = textOf({ ...RECORD, cards });
  assert.match(text, /^consensus-lab run 5 /);
  assert.deepEqual(readRecord(text), { record: { ...RECORD, cards } });
  assert.match(diagnosticOf(text.replace('run 5', 'run 2')), /not a valid run/);
  for (const more of [{ steps: [2, 3] }, { own: [{ frame: 9, since: 8, columns: ['term'], shared: [] }] }]) {
    const record = { ...RECORD, cards: { ...cards, tables: [{ ...tables, ...more }] } };
    assert.match(textOf(record), /^consensus-lab run 6 /);
    assert.deepEqual(readRecord(textOf(record)), { record });
  }
  const wrongTables = [
    { frames: [9, 2] },
    { frames: [-1] },
    { added: [{ frame: 1, since: 2 }] },
    { covered: '1' },
    { steps: [3, 2] },
    { own: [{ frame: 2, since: 0, shared: 'term' }] },
    { own: [{ frame: 2, since: 0, timeMs: -1 }] },
  ];
  const wrong = [
    ...wrongTables.map((one) => ({ tables: [{ ...tables, ...one }] })),
    { tables: [7] },
    { columns: [['term']] },
    { computed: [1] },
    { first: 0.5 },
  ];
  for (const one of wrong)
    assert.match(diagnosticOf(textOf({ ...RECORD, cards: { ...cards, ...one } })), /not a valid run/);
});

test('data that is not a record is reported as foreign', () => {
  for (const stored of [undefined, null, 7, '', 'garbage', '{"run": 1}', {}, [], new Uint8Array(8), { toString: null }])
    assert.equal(diagnosticOf(stored), 'it is not a saved run');
  const text = textOf(RECORD);
  for (const stored of [` ${text}`, text.replace('\n', ' \n')])
    assert.equal(diagnosticOf(stored), 'it is not a saved run');
});

test('a record truncated at any point is rejected', () => {
  const text = textOf(RECORD);
  for (let length = 0; length < text.length; length += 1) diagnosticOf(text.slice(0, length));
  const [head = ''] = text.split('\n');
  for (const start of [head, `${head}\n`, text.slice(0, -10)])
    assert.match(diagnosticOf(start), /^it is incomplete: \d+ of its \d+ characters are there$/);
});

test('a record with any one character changed is rejected', () => {
  const text = textOf(RECORD);
  for (let at = 0; at < text.length; at += 1) diagnosticOf(`${text.slice(0, at)}~${text.slice(at + 1)}`);
  assert.equal(diagnosticOf(text.replace('"42"', '"43"')), 'it is damaged: its checksum does not match');
  assert.equal(diagnosticOf(`${text}x`), 'it is damaged: its checksum does not match');
  assert.deepEqual(readRecord(`${text}\n`), { record: RECORD }, 'editors add a line ending');
});

test('a newer record format is reported as such', () => {
  for (const kind of [7, 10])
    assert.match(
      diagnosticOf(textOf(RECORD).replace('run 2', `run ${kind}`)),
      /^it has format \d+, which needs a newer version/,
    );
});

test('a record with a valid checksum but no run is rejected', () => {
  const act = { do: 'act', branch: 0, frame: 0, frames: 0, line: 'crash Jean', timeMs: null };
  const fine = { frames: 7, isDecided: false };
  const wrongActions = [
    null,
    { ...act, do: 'dance' },
    { ...act, branch: -1 },
    { ...act, frame: -1 },
    { ...act, frames: -1 },
    { ...act, frames: FRAMES_MAX + 1 },
    { ...act, line: 7 },
    { ...act, timeMs: -1 },
    { do: 'rename', branch: -1, name: 'without Jean' },
    { do: 'rename', branch: 1, name: 7 },
  ];
  const wrong = [
    null,
    {},
    { ...RECORD, script: 7 },
    { ...RECORD, frame: -1 },
    { ...RECORD, frame: 1.5 },
    { ...RECORD, branch: null },
    { ...RECORD, tab: 7 },
    { ...RECORD, settings: 7 },
    { ...RECORD, columns: [7] },
    { ...RECORD, branches: [{ ...fine, trail: { step: 0, hex: '' } }] },
    { ...RECORD, unit: 'most' },
    { ...RECORD, isFree: 'yes' },
    { ...RECORD, removed: 1 },
    { ...RECORD, removed: [1, -1] },
    { ...RECORD, actions: {} },
    ...wrongActions.map((action) => ({ ...RECORD, actions: [act, action] })),
    { ...RECORD, branches: 7 },
    { ...RECORD, branches: [fine, { frames: '7', isDecided: false }] },
    { ...RECORD, branches: [fine, { frames: 7 }] },
    { ...RECORD, branches: [{ ...fine, frames: FRAMES_MAX + 1 }] },
  ];
  for (const record of wrong) assert.equal(diagnosticOf(sealed(record)), 'its content is not a valid run');
});

/** @param {number} frames  the total over two branches */
const withFrames = (frames) => ({
  ...RECORD,
  actions: [{ do: /** @type {const} */ ('strike'), branch: 0, frame: 1, frames: frames - 1 }],
  branches: [
    { frames: frames - 1, isDecided: false },
    { frames: 1, isDecided: false },
  ],
});

test('a run is saved whatever its length, and a long one is known before its replay', () => {
  for (const record of [100_001, FRAMES_MAX + 1].map(withFrames))
    assert.deepEqual(readRecord(textOf(record)), { record });
  const understated = { ...withFrames(200_000), branches: withFrames(10).branches };
  assert.deepEqual([withFrames(100_000), withFrames(100_001), understated].map(isLong), [false, true, true]);
});

test('a record of too many characters is neither written nor read', () => {
  const script = 'x'.repeat(CHARS_MAX - JSON.stringify({ ...RECORD, script: '' }).length);
  const largest = { ...RECORD, script };
  assert.deepEqual(readRecord(textOf(largest)), { record: largest });
  const larger = { ...RECORD, script: `${script}x` };
  assert.deepEqual(writeRecord(larger), {
    error: 'its record has 2000001 characters, and the limit is 2000000',
  });
  const words = 'it exceeds the limit of 2000000 characters';
  assert.equal(diagnosticOf(sealed(larger)), words);
  assert.equal(diagnosticOf(`consensus-lab run 2 ${CHARS_MAX + 1} 00000000\n{}`), words);
});
