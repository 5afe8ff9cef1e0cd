import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mock, test } from 'node:test';
import { failureAt } from '../../www/element/explanation.js';
import { explaining } from '../../www/engine/explaining.js';
import { openLab } from '../fixture/core.mjs';

const VOTE_ONCE = readFileSync(new URL('../scenarios/raft/r-vote-once.txt', import.meta.url), 'utf8');

async function played(script) {
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  return lab;
}

test('making a disk fast again is not a fault', async () => {
  const lab = await played(VOTE_ONCE.replace('at 100ms', 'at 10ms disk latency=5s\nat 50ms disk latency=0ms\n$&'));
  assert.doesNotMatch((await lab.explain(lab.mainFailure())).needs, /slow disk/);
});

test('a chain is kept as the run grows, but not for another failure at the same frame', async () => {
  const [one, other] = [await played(VOTE_ONCE), await played(VOTE_ONCE.replaceAll('at 100ms', 'at 99ms'))];
  const [lab, explain] = [{}, mock.fn(async () => null)];
  const counts = [one, one, other].map((run) => {
    Object.assign(lab, run, { explain });
    failureAt({ lab, model: { status: run.status(), marks: run.marks(0) }, shown: {} }, one.mainFailure());
    return explain.mock.callCount();
  });
  assert.deepEqual(counts, [1, 1, 2]);
});

test('a chain costs one summary, since each copies the timeline', async () => {
  const core = { explain: mock.fn(() => ({})), explains: () => true, explained: () => ({}), status: () => ({}) };
  await explaining(core).explain(1);
  assert.equal(core.explain.mock.callCount(), 1);
});
