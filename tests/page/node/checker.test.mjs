// The model checker's status texts, and the page's protocol with its worker.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startSearch } from '../../../www/lab/engine/checker.js';
import {
  effortWords,
  endingWords,
  factWords,
  knowledgeWords,
  othersWords,
  progressWords,
  describeAlternatives,
} from '../../../www/lab/text/checker.js';
import { describeCounterexample } from '../../../www/lab/text/counterexample.js';
import { allRuleResults } from '../../../xtask/build/rule-results.mjs';

/** @typedef {import('../../../www/lab/engine/messages.js').SearchStatus} SearchStatus */

/** @param {Partial<SearchStatus>} [changed] @returns {SearchStatus} */
const known = (changed) => ({
  ending: 'none up to',
  isOver: false,
  provedLines: 5,
  provedSteps: null,
  states: 12_345,
  statesByLine: [1, 100, 230],
  bytes: 3 * 2 ** 20,
  met: { leaders: true, termMax: 3, committedMax: 0, crashes: true, restarts: false },
  scope: 'timers 2',
  runs: 40,
  others: 0,
  found: null,
  summary: 'No counterexample found.',
  report: { details: [], sampling: { runs: 1_000 }, otherRules: [], settings: [] },
  conclusion: { verdict: 'held' },
  ...changed,
});
const line = (/** @type {string} */ words) => ({ words, sentence: '', without: '' });
const found = {
  property: 'election_safety',
  lines: [line('force no_leader at a'), line('crash a')],
  script: 'nodes a b\n',
};
const titleOf = () => 'Election safety';

test('progress counts the states and all timed runs', () => {
  assert.equal(progressWords(known()), 'Nothing found yet. 12,345 states, 1,040 timed runs, 3 MB.');
  assert.match(progressWords(known({ found })), /^Found one with 2 steps; looking for a shorter one\./);
});

test('each ending has a heading, and the core’s summary with the property’s title', () => {
  /** @param {SearchStatus['ending']} ending @param {Partial<SearchStatus>} [more] */
  const described = (ending, more) => endingWords(known({ ending, isOver: true, ...more }), titleOf);
  assert.deepEqual(described('shortest', { found, summary: 'election_safety is violated after 2 steps.' }), {
    sign: '✕',
    title: 'Shortest counterexample: 2 steps',
    words: '“Election safety” is violated after 2 steps.',
  });
  assert.equal(described('fewest', { found }).title, 'Found a counterexample: 2 steps');
  const tuned = { found: { ...found, lines: [] }, report: { otherRules: ['-redial'], settings: ['spread=0s'] } };
  assert.equal(described('fewest', tuned).title, 'Found a counterexample');
  assert.equal(othersWords(2, 'One host'), '2 runs fail with the rule on, too. The first breaks “One host”.');
  assert.equal(described('none', { report: { bounds: { nodes: 4 } } }).title, 'None within these bounds, with 4 nodes');
  assert.deepEqual(described('none up to'), { sign: '…', title: 'None found', words: 'No counterexample found.' });
  assert.equal(described('nothing to see').sign, '…');
  for (const ending of /** @type {const} */ (['shortest', 'short', 'fewest', 'none', 'none up to', 'nothing to see']))
    assert.doesNotMatch(JSON.stringify(described(ending)), /verified|passed/i);
});

test('reaching a goal is not reported as a failure', () => {
  const described = endingWords(known({ ending: 'shortest', found: { ...found, property: null } }), titleOf);
  assert.deepEqual([described.sign, described.title], ['✓', 'Shortest run: 2 steps']);
  assert.doesNotMatch(described.words, /Election safety/);
});

test('a result lists what it depends on', () => {
  const details = ['Start state: a fresh cluster.', 'Requests: only “read x”.', 'Unrelated violation: another.'];
  assert.equal(
    effortWords(known({ report: { details, unrelatedDetail: 2 } })),
    'Start state: a fresh cluster.\nRequests: only “read x”.',
  );
});

test('an incompletely searched alternative is not called safe', () => {
  const alternatives = [
    { ending: 'short', found },
    { ending: 'none' },
    { ending: 'none up to', provedLines: 3 },
    { ending: null },
  ];
  assert.equal(
    describeAlternatives({ alternatives, scope: 'timers 1 requests 1', requests: ['read x'] }),
    'Of 4 things that could happen here, 1 still fails. Not decided: 2. Remaining bounds: timers 1, requests 1. Requests: only “read x”.',
  );
});

test('a knowledge result names the nodes and the scope', () => {
  const doubt = { frame: 3, lines: 0 };
  const described = (doubts, isTrue = true) => factWords({ title: 'a leads', isTrue, doubts }, ['a', 'b', 'c']);
  assert.equal(described([null, doubt, doubt]), 'a knows that a leads; b and c do not.');
  assert.equal(described([null, null, null]), 'Every node knows that a leads.');
  assert.equal(described([doubt, doubt, doubt]), 'No node knows that a leads.');
  assert.match(described([doubt, doubt, doubt], false), /^It is not true/);
  const table = { frame: 9, fromFrame: 3, lines: 5, scope: 'timers 1', states: 70 };
  assert.match(knowledgeWords(table), /up to 5 steps since step 3\. Scope: timers 1; 70 states/);
});

test('rule cards agree with the counterexample tables', () => {
  const { raft, watercraft } = allRuleResults();
  assert.match(raft.vote_once.script, /fixed by vote_once/);
  assert.equal(raft.batching.scenario, 'raft/r-batching');
  const results = [raft.vote_once, watercraft.take_over, raft.batching, watercraft.announce_take_over];
  const words = results.map((result) => describeCounterexample(result, titleOf));
  assert.deepEqual(words.slice(0, 2), [
    '“Election safety” is violated in 6 steps, and no fewer.',
    '“Election safety” is violated in 1 step.',
  ]);
  assert.match(describeCounterexample(raft.own_term_commit, titleOf), /, with batch=1\.$/);
  const [without, withRule] = raft.batching.messages;
  assert.equal(words[2], `the search found no violation. Its script sends ${without} messages instead of ${withRule}.`);
  assert.equal(words[3], '“Election safety” is violated in a script that the search does not find.');
});

/** A fake worker controlled by the test. */
class FakeWorker {
  /** @type {unknown[]} */
  posted = [];
  isEnded = false;
  /** @type {((event: {data: unknown}) => void) | null} */
  onmessage = null;
  /** @type {((event: {preventDefault: () => void}) => void) | null} */
  onerror = null;
  /** @param {unknown} message */
  postMessage(message) {
    this.posted.push(message);
  }
  terminate() {
    this.isEnded = true;
  }
}

function begun() {
  const worker = new FakeWorker();
  /** @type {string[]} */
  const heard = [];
  const hearer = {
    hear: (/** @type {SearchStatus} */ now) => heard.push(now.isOver ? 'over' : 'known'),
    fail: (/** @type {string} */ message) => heard.push(message),
  };
  const stop = startSearch(
    'search',
    { protocol: 'raft', off: ['vote_once'] },
    hearer,
    () => /** @type {any} */ (worker),
  );
  return { worker, heard, stop };
}

test('a worker gets its query once it is ready, and is terminated when it finishes', () => {
  const { worker, heard } = begun();
  assert.deepEqual(worker.posted, []);
  worker.onmessage?.({ data: { type: 'hello' } });
  assert.equal(worker.posted.length, 1);
  worker.onmessage?.({ data: { type: 'known', known: known() } });
  worker.onmessage?.({ data: { type: 'known', known: known({ isOver: true }) } });
  worker.onmessage?.({ data: { type: 'known', known: known() } });
  assert.deepEqual([heard, worker.isEnded], [['known', 'over'], true]);
});

test('a stopped search reports nothing, and a failure is reported once', () => {
  const stopped = begun();
  stopped.stop();
  stopped.worker.onmessage?.({ data: { type: 'known', known: known() } });
  assert.deepEqual([stopped.heard, stopped.worker.isEnded], [[], true]);

  const failed = begun();
  failed.worker.onmessage?.({ data: { type: 'failed', message: 'The search ran out of memory.' } });
  failed.worker.onerror?.({ preventDefault: () => {} });
  assert.deepEqual([failed.heard, failed.worker.isEnded], [['The search ran out of memory.'], true]);

  const lost = begun();
  lost.worker.onerror?.({ preventDefault: () => {} });
  assert.deepEqual(lost.heard, ['The checker could not be loaded. Check the connection and try again.']);
});

test('a search gets a lane for each further core, outlives one that fails, and ends them all', () => {
  for (const [hardwareConcurrency, megabytes, count] of [
    [1, null, 1],
    [4, null, 4],
    [32, null, 8],
    [8, 128, 2],
  ]) {
    Object.defineProperty(globalThis, 'navigator', { value: { hardwareConcurrency }, configurable: true });
    const workers = [];
    const make = () => workers[workers.push(new FakeWorker()) - 1];
    startSearch('search', { protocol: 'paxos', megabytes }, { hear() {}, fail: assert.fail }, make);
    const [main] = workers;
    main.onmessage({ data: { type: 'wants-lanes' } });
    assert.equal(workers.length, count);
    for (let lane = 1; lane < count; lane += 1) {
      for (const data of [{ type: 'hello' }, { type: 'lane', report: 'r' }]) workers[lane].onmessage({ data });
      assert.deepEqual([workers[lane].posted[0].lane, main.posted.at(-1)], [lane, { lane, report: 'r' }]);
    }
    workers[1]?.onmessage({ data: { type: 'failed', message: 'out of memory' } });
    assert.ok(!main.isEnded);
    main.onmessage({ data: { type: 'known', known: { isOver: true } } });
    assert.ok(workers.every(({ isEnded }) => isEnded));
  }
});
