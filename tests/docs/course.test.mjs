// The courses as a whole: their addresses, their order, their cast and their words. lessons.test.mjs plays the lessons.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  cardNamed,
  cardsOf,
  findLesson,
  isLessonAddress,
  lessonAddress,
  splitAddress,
} from '../../www/lab/run/lessons/address.js';
import { FORMER_CHAPTERS } from '../../www/lab/run/lessons/former-chapters.js';
import { courseHtml } from '../../xtask/build/course.mjs';
import { allLessons, lessonNumber } from '../../xtask/build/lessons.mjs';
import { allScenarios } from '../../xtask/build/scenarios.mjs';
import { publishedAddresses } from '../support/addresses.mjs';

const lessons = allLessons();
const courses = ['Raft', 'Paxos', 'Two-phase commit'];
const lessonsOf = (course) => lessons.filter((lesson) => lesson.course === course);
const CAST = ['Michel', 'Jean-Pierre', 'Aïcha', 'Inès', 'Tom'];
/** Words that a newcomer does not know. A course that uses one must teach it, like every word that it sets in bold. */
const JARGON = `node log leader follower candidate term majority entry commit client heartbeat index cluster invariant
  partition quorum snapshot member no-op session ballot proposer acceptor coordinator participant`.split(/\s+/);
/** What the shorter courses take for granted. */
const BASICS = ['node', 'log', 'majority'];

/** The lines of each table of a lesson, up to the next one. */
const tablesOf = ({ text }) => text.split(/^(?=table )/m).slice(1);
/** What follows these keywords, without the claims of an answer. */
const wordsOf = (table, keywords) =>
  [...table.matchAll(new RegExp(`^(?:${keywords}) ([^|\n]*)`, 'gm'))].map(([, words]) => words.trim()).join(' ');

function cardAt(name) {
  const { id, card } = splitAddress(name);
  const lesson = findLesson(lessons, id);
  return { lesson, card: cardNamed(lesson, card) };
}

test('every published address opens what it always has, and the last card of every part is published', () => {
  const published = publishedAddresses();
  const opened = (address) => {
    const { lesson, card } = cardAt(address.slice(1));
    return wordsOf(tablesOf(lesson)[cardsOf(lesson).indexOf(card)], 'table');
  };
  assert.deepEqual(
    published.map(({ address }) => ({ address, opens: opened(address) })),
    published,
  );
  const current = lessons.flatMap(({ id, cards }) =>
    cards.map((count, part) => lessonAddress(id, `${part + 1}.${count}`)),
  );
  const unlisted = current.filter((address) => !published.some((one) => one.address === address));
  assert.deepEqual(unlisted, [], 'add these to tests/data/lists/addresses.txt');
  assert.ok(current.every(isLessonAddress));
  assert.deepEqual(
    allScenarios().filter(({ id }) => isLessonAddress(`#${id}`)),
    [],
  );
});

test('an address names a card, or a former chapter, and one that does not exist is an error', () => {
  const names = ['raft/4-one-vote-each', 'raft/4-one-vote-each/', '4-one-vote-each/2.2', 'raft/4-one-vote-each/3'];
  assert.deepEqual(
    [...names, 'raft/10-the-talk/26'].map((name) => cardAt(name).card),
    ['1.1', '1.1', '2.2', '2.1', '26.1'],
  );
  for (const card of ['0', '8', '-1', '1.50', '9.1', '2/3', 'two'])
    assert.throws(() => cardAt(`raft/4-one-vote-each/${card}`), /has no table “.+”: expected 1\.1 to 3\.\d\./);
  for (const [id, { results }] of Object.entries(FORMER_CHAPTERS))
    for (const card of results.split(' ')) assert.equal(cardAt(`${id}/${card}`).card, card);
});

test('the courses come first, and each lesson has its number, its subject and a question', () => {
  const inCourses = courses.flatMap(lessonsOf);
  assert.deepEqual(lessons.slice(0, inCourses.length), inCourses);
  for (const { id, about } of inCourses) assert.notEqual(about, '', id);
  for (const course of courses)
    for (const [at, { id }] of lessonsOf(course).entries()) assert.equal(lessonNumber(id), at + 1, id);
  const silent = lessons.filter(({ level, text }) => level !== 'talk' && !/^question /m.test(text));
  assert.deepEqual(
    silent.map(({ id }) => id),
    [],
  );
});

test('every run of the Raft course has the same cast, in the same order', () => {
  for (const story of lessonsOf('Raft').flatMap(({ text }) => text.split(/^story /m).slice(1))) {
    const names = [...story.matchAll(/^nodes +(.+)|^at .*spawn (\S+)/gm)];
    const nodes = names.flatMap(([, all, one]) => (all ?? one).split(' '));
    assert.deepEqual(nodes, CAST.slice(0, nodes.length), story);
  }
});

/** The words that a course uses on a card before the one that sets them in bold. A prompt is seen with the card before it. */
function untaught(course, known = []) {
  const screens = course.flatMap((lesson) =>
    tablesOf(lesson).map((table, index, all) =>
      [wordsOf(table, 'table|text|why'), wordsOf(all[index + 1] ?? '', 'question|right|wrong|try')].join(' '),
    ),
  );
  const stemOf = (word) => word.toLowerCase().replace(/(ies|ied|ted|s|y)$/, '');
  const boldIn = (screen) => [...screen.matchAll(/\*\*(.+?)\*\*/g)].map(([, word]) => stemOf(word));
  const stems = new Set([...JARGON.map(stemOf), ...screens.flatMap(boldIn)]);
  return [...stems].filter((stem) => {
    const use = new RegExp(`\\b${stem}(s|y|ies|ied|t?ed|t?ing)?\\b`, 'i');
    const first = screens.find((screen) => use.test(screen));
    return first !== undefined && !boldIn(first).includes(stem) && !known.map(stemOf).includes(stem);
  });
}

test('no course uses a word before it has taught it', () => {
  for (const course of courses)
    assert.deepEqual(untaught(lessonsOf(course), course === 'Raft' ? [] : BASICS), [], course);
  const text = 'lesson A\ntable One\ntext It votes in a quorum.\ntable Two\ntext A **vote** is a yes.';
  assert.deepEqual(untaught([{ text }]), ['quorum', 'vote']);
});

test('the contents page links to every lesson, and has an address for each course', () => {
  const html = courseHtml();
  for (const { id } of lessons) assert.ok(html.includes(`href="./#${id}"`), id);
  for (const key of ['raft', 'paxos', '2pc']) assert.equal(html.split(` id="${key}"`).length, 2, key);
});

test('a lesson states each rule before it replays with it, and sums up at its end', () => {
  for (const lesson of courses.flatMap(lessonsOf)) {
    assert.match(lesson.text, /^summary /m, lesson.id);
    for (const [index, table] of tablesOf(lesson).entries())
      if (/^replay \S/m.test(table) && !/^question /m.test(tablesOf(lesson)[index + 1]))
        assert.match(wordsOf(table, 'table|text'), /rule(:| is)/, wordsOf(table, 'table'));
  }
});

test('always picking the first answer, or the last, is right at most half the time', () => {
  for (const some of [lessonsOf('Raft'), lessons]) {
    const questions = some
      .flatMap(tablesOf)
      .map((table) => table.match(/^(right|wrong)\b/gm))
      .filter(Boolean);
    for (const place of [0, -1])
      assert.ok(
        2 * questions.filter((answers) => answers.at(place) === 'right').length <= questions.length,
        `${place}`,
      );
  }
});
