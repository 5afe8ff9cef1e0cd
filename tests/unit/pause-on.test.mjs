// What playing pauses on and what slides stop at, with the real cores and a clock made by hand.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { aimAtPauses, dropAim } from '../../www/element/goal.js';
import { lesserOf } from '../../www/page/slides.js';
import { createPlayback } from '../../www/run/playback.js';
import { createQueue } from '../../www/run/queue.js';
import { worthMost } from '../../www/text/slides.js';
import { openLab } from '../fixture/core.mjs';
import { createTicker } from '../fixture/tape.js';

/** The sentences at which a scenario pauses: the same while it first runs, and when it is played again. */
async function pausesOf(scenario, pauses, pauseOn = '') {
  const script = readFileSync(new URL(`../scenarios/${scenario}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '1' });
  const ticker = createTicker();
  let cause = '';
  const parts = { lab, alone: createQueue(), shown: { pauses: new Set(pauses), pauseOn } };
  const onPause = (why) => {
    cause = why;
    dropAim(parts);
  };
  const hearers = { onShow: () => {}, onPause, onError: assert.ifError };
  parts.playback = createPlayback({ ...parts, ticker, unit: () => 'key', ...hearers });
  parts.playback.setSpeed(16);
  const play = async () => {
    const said = [];
    lab.seek(0);
    parts.playback.jumped();
    for (;;) {
      await aimAtPauses(parts);
      parts.playback.play();
      while (parts.playback.isPlaying()) {
        await ticker.pass(400);
        await parts.alone(() => new Promise(setImmediate));
      }
      if (cause !== 'found') return said;
      said.push(lab.frame().sentence);
    }
  };
  const said = await play();
  assert.deepEqual(await play(), said);
  lab.dispose();
  return said;
}

const STORY = 'raft/story-first-minute';
const subjects = (said) => said.map((sentence) => sentence.split(' ').slice(0, 3).join(' '));

test('it pauses where somebody begins to lead, and at no vote on the way', async () => {
  assert.deepEqual(subjects(await pausesOf(STORY, ['leader'])), ['Aïcha becomes leader', 'Noé becomes leader']);
  assert.equal((await pausesOf('raft/r-vote-once', ['leader'])).length, 2, 'the second leader is a failure');
  assert.ok((await pausesOf('watercraft/w-20-restart', ['leader'])).length > 0, 'a host leads');
});

test('it pauses on a commit, and on a failure', async () => {
  const said = await pausesOf(STORY, ['commit', 'failure']);
  assert.ok(said.length > 0 && said.every((sentence) => /commit/.test(sentence)), said.join('\n'));
  assert.equal((await pausesOf('raft/r-vote-once', ['failure'])).length, 1);
  assert.deepEqual(await pausesOf(STORY, []), []);
});

test('the words of a search count beside them, also while somebody leads', async () => {
  const said = await pausesOf(STORY, ['leader'], 'store some has x=1');
  assert.deepEqual(subjects(said).slice(0, 2), ['Aïcha becomes leader', 'Aïcha commits x=1']);
});

test('the few moments that are offered of a story are its turns, not the votes of its first election', async () => {
  const script = readFileSync(new URL(`../scenarios/${STORY}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script);
  await lab.finish();
  const marks = lab.marks(0);
  const said = worthMost(marks, 4, lesserOf(lab, marks)).map(({ frame }) => lab.frame({ frame }).sentence);
  lab.dispose();
  assert.deepEqual(subjects(said), [
    'Aïcha becomes leader',
    'Aïcha crashes. Its',
    'Noé becomes leader',
    'Aïcha restarts from',
  ]);
});
