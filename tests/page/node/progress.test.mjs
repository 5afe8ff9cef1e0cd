// A reader's progress in the lessons, also as earlier releases have stored it.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { FORMER_CHAPTERS } from '../../../www/lab/run/lessons/former-chapters.js';
import { lessonOfGuide } from '../../../www/page/lessons/former-guide.js';
import { cardToOpen, noteProgress, placeToContinue, progressIn } from '../../../www/page/lessons/progress.js';

const stored = new Map();
const value = { getItem: (key) => stored.get(key) ?? null, setItem: (key, text) => stored.set(key, text) };
Object.defineProperty(globalThis, 'localStorage', { value });
beforeEach(() => stored.clear());

const [ONE, VOTES] = ['raft/1-first-steps', 'raft/4-one-vote-each'];
const startOf = (id, chapter) => FORMER_CHAPTERS[id].starts.split(' ')[chapter - 1];

test('a lesson keeps its card, its answers and its best stars, and stays done', () => {
  noteProgress('a/1', { card: '2.1', answers: { 1.3: 'Both' }, stars: 3, isDone: true });
  noteProgress('a/1', { card: '1.2', answers: { 2.2: 'No' }, stars: 1, isDone: false });
  assert.deepEqual(progressIn('a/1'), { card: '1.2', isDone: true, stars: 3, answers: { 1.3: 'Both', 2.2: 'No' } });
  assert.equal(cardToOpen('a/1'), '1.1');
});

test('damaged progress counts as none', () => {
  for (const text of ['damaged', 'null', '{"a/1":{"card":7,"stars":"many","answers":3}}']) {
    stored.set('consensus-lab.lessons', text).set('consensus-lab.tours', text);
    assert.deepEqual(progressIn('a/1'), { card: '1.1', isDone: false, stars: 0, answers: {} });
  }
});

test('a reader goes on in the lesson that was shown last, or in the next that is not done', () => {
  const ids = ['a/1', 'a/2', 'a/3', 'a/4'];
  assert.deepEqual(placeToContinue(ids), { id: 'a/1', card: '1.1' });
  noteProgress('a/3', { card: '2.2' });
  noteProgress('b/1', { card: '1.2' });
  assert.deepEqual(placeToContinue(ids), { id: 'a/3', card: '2.2' });
  noteProgress('a/3', { isDone: true });
  assert.deepEqual(placeToContinue(ids), { id: 'a/4', card: '1.1' });
  for (const id of ids) noteProgress(id, { isDone: true });
  assert.equal(placeToContinue(ids), null);
});

test('chapters and stars that an earlier release has stored count, unless the lesson had another edition', () => {
  const former = {
    [`${ONE} 2`]: [0, 1, 2, 3, 4, 5, 6],
    [`${VOTES} 2`]: [0, 1, 4],
    'raft/5-yesterdays-leader': [0, 1],
    'vr/1-views': [0],
    'mission raft/1-two-leaders': 2,
  };
  stored.set('consensus-lab.tours', JSON.stringify(former));
  assert.equal(progressIn(ONE).isDone, true);
  assert.deepEqual(placeToContinue([ONE, VOTES]), { id: VOTES, card: '2.1' });
  assert.equal(progressIn('raft/5-yesterdays-leader').card, '1.1');
  assert.equal(progressIn('vr/1-views').card, startOf('vr/1-views', 2));
  assert.deepEqual(progressIn('raft/1-two-leaders'), { card: '1.1', isDone: true, stars: 2, answers: {} });
  noteProgress(ONE, { card: '1.2' });
  assert.equal(progressIn(ONE).isDone, true);
});

test('a stored run of an earlier release opens at its card, with its answer, also one that is stored by position', () => {
  const guideWith = (place) => lessonOfGuide({ tour: VOTES, edition: 2, place }, false);
  const answers = [0, 1, 2, 3, null].map((choice) => guideWith({ at: 6, answer: { at: 5, choice } }).answers);
  assert.deepEqual(answers.flatMap(Object.values), ['Michel', 'Jean-Pierre', 'Aïcha', 'Nobody']);
  const { card, answers: labelled } = guideWith({ at: 6, answer: { at: 5, label: 'Nobody' } });
  assert.deepEqual([card, labelled], [startOf(VOTES, 7), answers[3]]);
  assert.notEqual(guideWith({ at: 6, hasSeen: true }).card, card);
  assert.equal(guideWith({ at: 1, isChanged: true }), null);
  assert.equal(lessonOfGuide({ tour: VOTES, place: { at: 1 } }, false), null, 'the first edition');
  const goal = lessonOfGuide({ mission: { id: 'raft/1-two-leaders' }, isShown: false }, true);
  assert.deepEqual(goal, { id: 'raft/1-two-leaders', text: '', card: '1.1', isGoal: true });
});
