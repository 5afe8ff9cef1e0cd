import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { explainOnce } from '../../../www/lab/run/failure/explain-once.js';
import { lineWords, stepRows, withFailure } from '../../../www/lab/text/step-text.js';
import { changesShown } from '../../../www/lab/view/parts/step-row.js';
import { pageOf } from '../../../www/lab/view/failure/step-list.js';

const change = (column, before, after) => ({ column, title: column, before, after, isViolating: false });

function step(frame, changes = []) {
  const input = { kind: 'message', name: 'Vote', from: 'b', fields: [], sentFrame: frame - 1, text: 'Vote from b' };
  return { frame, timeMs: 0, node: 'a', input, changes, notes: [], messages: [], replies: [], repeats: 0 };
}

test('steps and their senders are counted from the end of the start state', () => {
  const rows = stepRows({ steps: [step(3), step(4), step(9)], reads: [] }, 3);
  assert.deepEqual(
    rows.map(({ number, sent, sentence }) => [number, sent, sentence]),
    [
      ['', '', 'a handles the Vote from b.'],
      ['1', '', 'a handles the Vote from b.'],
      ['6', 'sent in 5', 'a handles the Vote that b sent in step 5.'],
    ],
  );
});

test('a deadline gets a row of its own, and lines are given as ranges', () => {
  const inputs = (frame) =>
    withFailure({ steps: [step(4)], frame, stepsKind: 'liveness' }).steps.map(({ input }) => input.text);
  assert.deepEqual([inputs(4), inputs(6)], [['Vote from b'], ['Vote from b', 'Time is up']]);
  assert.deepEqual([[], [3], [31, 33, 4, 32]].map(lineWords), ['', 'Line 3', 'Lines 4, 31–33']);
});

test('a closed row shows what the property reads, and where a long value differs', () => {
  const all = [change('log', 'x=1 x=2 x=3 x=4', 'x=1 x=2 y=9 x=4'), change('term', '1', '2'), change('vote', '', 'b')];
  const [{ changes }] = stepRows({ steps: [step(1, all)], reads: [{ column: 'term' }, { column: 'vote' }] }, 0);
  assert.deepEqual(
    changes.map(({ brief }) => `${brief.before} → ${brief.after}`),
    ['1 → 2', '– → b', '… x=3 … → … y=9 …'],
  );
  assert.deepEqual([changesShown(changes, 1), changesShown(changes, 60)], [2, 3]);
});

test('a brief change keeps a tuple whole, and finds the field that differs within an item', () => {
  const all = [
    change('mine', '(send 1,0,0) (send 2,1,0)', '(send 1,0,0) (send 2,1,1)'),
    change('audits', '{id:b,balance:10,open:[a,c],sum:0}', '{id:b,balance:10,open:[a],sum:0}'),
  ];
  const [{ changes }] = stepRows({ steps: [step(1, all)], reads: [] }, 0);
  assert.deepEqual(
    changes.map(({ brief }) => `${brief.before} → ${brief.after}`),
    ['… (send 2,1,0) → … (send 2,1,1)', '… open:[a,c] … → … open:[a] …'],
  );
});

test('each of a thousand rows is on its page', () => {
  const steps = Array.from({ length: 1000 }, (_, index) => step(index + 1, [change('log', '', '<x>')]));
  const explanation = { headline: 'Two leaders', steps, reads: [], rules: [], stepsSummary: '' };
  const rows = stepRows(explanation, 0);
  assert.deepEqual(
    [0, 500, 501, 2000].map((frame) => Object.values(pageOf({ rows, frame })).join()),
    ['0,500', '0,500', '500,1000', '500,1000'],
  );
});

test('a failure is explained once for all who ask, and again after an error', async () => {
  const lab = { frame: () => ({ branch: 0 }), explain: mock.fn(async () => ({})) };
  lab.explain.mock.mockImplementationOnce(() => Promise.reject(new Error('offline')));
  await assert.rejects(explainOnce(lab, 5), /offline/);
  assert.equal(await explainOnce(lab, 5), await explainOnce(lab, 5));
  assert.equal(lab.explain.mock.callCount(), 2);
});
