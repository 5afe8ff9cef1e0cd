import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chaptersDone, noteChapter, noteStars, starsWon } from '../../../www/page/guides/guide-progress.js';
import { allTours } from '../../../xtask/build/tours.mjs';

let stored = 'damaged';
const setItem = (/** @type {string} */ _, /** @type {string} */ text) => {
  stored = text;
};
Object.defineProperty(globalThis, 'localStorage', { value: { getItem: () => stored, setItem } });

test('a chapter that was skipped is not done, and one that was tried twice counts once', () => {
  const [one, other] = ['raft/4', 'raft/5'].map((id) => ({ id, edition: 1 }));
  for (const at of [3, 0, 3]) noteChapter(one, at);
  assert.deepEqual([chaptersDone(one), chaptersDone(other)], [[3, 0], []]);
});

test('progress from an earlier release counts, unless the tour has a new edition', () => {
  stored = '{"vr/1-views":[0,1],"raft/4":[2]}';
  noteChapter({ id: 'raft/4', edition: 2 }, 0);
  assert.deepEqual(chaptersDone({ id: 'vr/1-views', edition: 1 }), [0, 1]);
  assert.deepEqual(chaptersDone({ id: 'raft/4', edition: 2 }), [0]);
});

test('a lesson’s progress as 605524bd stored it counts', () => {
  stored = '{"raft/1-first-steps 2":[0,6]}';
  assert.deepEqual(chaptersDone(allTours().find(({ id }) => id === 'raft/1-first-steps')), [0, 6]);
});

test('a mission keeps its best score', () => {
  for (const stars of [1, 3, 2]) noteStars('raft/1', stars);
  assert.equal(starsWon('raft/1'), 3);
});
