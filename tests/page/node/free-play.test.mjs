// Leaving a lesson: the run continues from the shown moment, without the script's later actions and its assertions.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { freePlayFrom } from '../../../www/lab/run/lessons/free-play.js';
import { withJournal } from '../../../www/lab/run/saved/journal.js';
import { toMoment } from '../../../www/lab/run/time/moment.js';
import { reopenRecord } from '../../../www/lab/run/reopen.js';
import { allLessons } from '../../../xtask/build/lessons.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { openLab } from '../../support/core.mjs';
import { readLesson } from '../../support/lessons.mjs';

const alive = () => new AbortController().signal;
const scenario = (id) => readFileSync(new URL(`../../scenarios/${id}.txt`, import.meta.url), 'utf8');

async function leave(lab) {
  const record = freePlayFrom(lab, { tab: 'state', unit: 'key' });
  const { script, seed, settings } = record;
  return reopenRecord(withJournal(await openLab(script, { seed, settings })), record, alive());
}

function shown(lab) {
  const { frame, timeMs, fingerprint, rows } = lab.frame();
  return { frame, timeMs, fingerprint, cells: rows.map(({ cells }) => cells.map(({ text }) => text)) };
}

for (const { id, text } of allLessons()) {
  test(`free play starts at the selected card of ${id}`, async () => {
    for (const { script } of (await readLesson(text)).parts.flat()) {
      const lab = withJournal(await openLab(script));
      for (const { frame, headline } of sampled(lab.writtenTables(), (_, at) => at === 0)) {
        await toMoment(lab, `frame ${frame}`, alive());
        const free = await leave(lab);
        assert.deepEqual([shown(free.lab), free.notices], [shown(lab), []], headline);
        free.lab.dispose();
      }
      lab.dispose();
    }
  });
}

test('free play has no later action and no assertion, and going back does not repeat an earlier action', async () => {
  const lab = withJournal(await openLab(scenario('raft/story-first-steps')));
  await toMoment(lab, '16s', alive());
  const { lab: free } = await leave(lab);
  const statusAt40s = async () => {
    await free.advance({ untilMs: 40_000, eventsMax: Infinity });
    return free.frame().rows[0].status;
  };
  assert.equal(await statusAt40s(), 'crashed');
  free.seek(free.frameAt(12_000, 'all'));
  await free.act('partition Michel Jean-Pierre | Aïcha Inès Tom');
  assert.equal(await statusAt40s(), 'running');
  assert.deepEqual(free.status().outcome.expectations, []);
});

test('free play can start between two actions of one instant', async () => {
  const lab = withJournal(await openLab(scenario('raft/fig-8')));
  await lab.finish();
  lab.seek(lab.frameAt(2999, 'all') + 2);
  const { lab: free } = await leave(lab);
  assert.deepEqual(shown(free), shown(lab));
  assert.deepEqual(free.script().match(/cut .*/g), ['cut s1 - s3', 'cut s1 - s4']);
});
