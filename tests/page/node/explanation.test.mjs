import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mock, test } from 'node:test';
import { targetOf } from '../../../www/lab/element/failure/explanation.js';
import { failureAt } from '../../../www/lab/element/failure/failures.js';
import { chooseTables } from '../../../www/lab/element/cards/table-series.js';
import { remedyAt } from '../../../www/lab/element/failure/remedy.js';
import { explaining } from '../../../www/lab/engine/explaining.js';
import { placeOf } from '../../../www/lab/text/chain.js';
import { createSurvey, observe, planColumns } from '../../../www/viewer/table/widths.js';
import { openLab } from '../../support/core.mjs';

const VOTE_ONCE = readFileSync(new URL('../../scenarios/raft/r-vote-once.txt', import.meta.url), 'utf8');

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
  const core = { begin: mock.fn(), view: () => assert.fail('another summary'), work: () => ({}), status: () => ({}) };
  await explaining(core, { explains: true }).explain(1);
  assert.equal(core.begin.mock.callCount(), 1);
});

test('a merged line gives its span, and leads to the table of its last step', () => {
  const place = (event, start) => placeOf({ chain: [event] }, event, start);
  const merged = { frame: 4, lastFrame: 9, timeMs: 300, lastTimeMs: 410 };
  assert.equal(place(merged), '0.30–0.41 s');
  assert.equal(place({ ...merged, lastTimeMs: 302 }), '0.30 s');
  assert.equal(place({ ...merged, timeMs: 0 }), '0.00–0.41 s');
  assert.equal(place({ ...merged, lastTimeMs: 61_000 }), '0.30 s – 1 min 01.0 s');
  assert.equal(place({ ...merged, timeMs: 0, lastTimeMs: 0 }), 'steps 4–9');
  assert.deepEqual(
    [2, 5, 9].map((start) => place(merged, start)),
    ['steps 2–7', 'up to step 4', 'before'],
  );
  assert.equal(place({ frame: 4, lastFrame: 4, timeMs: 300, lastTimeMs: 300 }), '0.30 s');
  assert.deepEqual(targetOf(merged, [{ frame: 5 }, { frame: 9 }]), { frame: 9, table: 2 });
  assert.deepEqual(targetOf(merged, [{ frame: 12 }]), { frame: 9, table: 0 });
  assert.deepEqual(targetOf({ frame: 4, lastFrame: 4 }, [{ frame: 4 }]), { frame: 4, table: 1 });
});

test('only a rule that the explanation names is said to prevent the failure', async () => {
  const lab = await played(VOTE_ONCE);
  const scene = { lab, model: { status: lab.status(), marks: lab.marks(0) }, shown: {} };
  const remedy = (proven) => remedyAt(scene, lab.frame({ frame: lab.mainFailure() }), proven);
  assert.equal(remedy(['pre_vote']).label, 'The rule that prevents it');
  assert.deepEqual(remedy(['pre_vote']).action.command.lines, ['rule pre_vote on']);
  assert.equal(remedy([]).label, 'The rule that the script names');
});

test('the table makes room for the columns that an explanation is about', async () => {
  const lab = await played(VOTE_ONCE);
  const { frame } = lab.status();
  const shown = (shared) => {
    const card = lab.card({ kind: 'large', frame, since: frame, columns: { shared, nonzero: shared } });
    const survey = createSurvey(card);
    observe(survey, card);
    return planColumns(card, survey, 48, true).slots.map(({ index }) => card.columns[index].id);
  };
  assert.ok(!shown([]).includes('members'));
  assert.ok(shown(['members']).includes('members'));
});

test('the explanation chooses the tables, unless an author has named frames or the user wants all', async () => {
  const lab = await played(VOTE_ONCE);
  const model = { status: lab.status(), marks: lab.marks(0), frame: lab.frame() };
  await new Promise((redraw) => failureAt({ lab, model, shown: {}, redraw }, lab.mainFailure()));
  const frames = (shown) =>
    chooseTables({ lab, model, shown: { stops: [], written: [], seenTables: new Map(), ...shown } }).tables.map(
      ({ frame }) => frame,
    );
  assert.deepEqual(frames({}).slice(0, 3), [7, 9, lab.mainFailure()]);
  assert.deepEqual(frames({ stops: [{ frame: 5 }] }), [5]);
  const seenTables = new Map([[0, { usual: [], added: [], showsMain: false }]]);
  for (const shown of [{ seenTables }, { hasGoal: true }])
    assert.deepEqual(frames(shown).slice(0, lab.tables().length), lab.tables());
});
