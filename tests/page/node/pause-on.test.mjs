// Where playback pauses and slides stop, with the real cores and a fake clock.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { aimAtPauses, dropAim } from '../../../www/lab/element/playback/goal.js';
import { minorMarks, mostImportant } from '../../../www/page/share/main-marks.js';
import { createPlayback } from '../../../www/lab/run/play/playback.js';
import { createQueue } from '../../../www/lab/run/play/queue.js';
import { openLab } from '../../support/core.mjs';
import { createTicker } from '../../support/fake-playback.js';

/** The captions at which a scenario pauses, which must be the same on the first run and on replay. */
async function pausesOf(scenario, pauses, pauseOn = '') {
  const script = readFileSync(new URL(`../../scenarios/${scenario}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '1' });
  const ticker = createTicker();
  let cause = '';
  const parts = { lab, exclusive: createQueue(), shown: { pauses: new Set(pauses), pauseOn } };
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
        await parts.exclusive(() => new Promise(setImmediate));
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

test('playback pauses on a new leader, and not on the votes before it', async () => {
  assert.deepEqual(subjects(await pausesOf(STORY, ['leader'])), ['Aïcha becomes leader', 'Noé becomes leader']);
  assert.equal((await pausesOf('raft/r-vote-once', ['leader'])).length, 2, 'the second leader is a failure');
  assert.ok((await pausesOf('watercraft/w-20-restart', ['leader'])).length > 0, 'a host leads');
});

test('playback pauses on a commit, and on a failure', async () => {
  const said = await pausesOf(STORY, ['commit', 'failure']);
  assert.ok(said.length > 0 && said.every((sentence) => /commit/.test(sentence)), said.join('\n'));
  assert.equal((await pausesOf('raft/r-vote-once', ['failure'])).length, 1);
  assert.deepEqual(await pausesOf(STORY, []), []);
});

test('a search query adds pauses, also while there is a leader', async () => {
  const said = await pausesOf(STORY, ['leader'], 'store some has x=1');
  assert.deepEqual(subjects(said).slice(0, 2), ['Aïcha becomes leader', 'Aïcha commits x=1']);
});

test('a story’s suggested moments are its turning points, not the votes of its first election', async () => {
  const script = readFileSync(new URL(`../../scenarios/${STORY}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script);
  await lab.finish();
  const marks = lab.marks(0);
  const said = mostImportant(marks, 4, minorMarks(lab, marks)).map(({ frame }) => lab.frame({ frame }).sentence);
  lab.dispose();
  assert.deepEqual(subjects(said), [
    'Aïcha becomes leader',
    'Aïcha crashes. Whatever',
    'Noé becomes leader',
    'Aïcha restarts.',
  ]);
});
