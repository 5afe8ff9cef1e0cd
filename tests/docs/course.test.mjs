// The courses as a whole: their addresses, their order, their cast and their words. tours.test.mjs plays the lessons.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { chapterIndex, findTour, guideAddress, isGuideAddress, splitAddress } from '../../www/lab/run/address.js';
import { lessonNumber } from '../../www/lab/text/lessons.js';
import { courseHtml } from '../../xtask/build/course.mjs';
import { allMissions } from '../../xtask/build/missions.mjs';
import { allScenarios } from '../../xtask/build/scenarios.mjs';
import { allTours, readTour } from '../../xtask/build/tours.mjs';
import { publishedAddresses } from '../support/addresses.mjs';

const [tours, missions] = [allTours(), allMissions()];
const courses = ['Raft', 'Paxos', 'Two-phase commit'];
const lessonsOf = (course) => tours.filter((tour) => tour.course === course);
const CAST = ['Michel', 'Jean-Pierre', 'Aïcha', 'Inès', 'Tom'];
/** Words that a newcomer does not know. A course that uses one must teach it, like every word that it sets in bold. */
const JARGON = `node log leader follower candidate term majority entry commit client heartbeat index cluster invariant
  partition quorum snapshot member no-op session ballot proposer acceptor coordinator participant`.split(/\s+/);
/** What the shorter courses take for granted. */
const BASICS = ['node', 'log', 'majority'];

/** What an address opens, as tests/data/lists/addresses.txt writes it. */
function opened(address) {
  const { id, chapter } = splitAddress(address.slice(1));
  if (missions.some((mission) => mission.id === id)) return 'mission';
  const tour = findTour(tours, id);
  return tour?.chapters[chapterIndex(tour, chapter)].scenario;
}

test('every published address opens what it always has, and every address is published', () => {
  const published = publishedAddresses();
  assert.deepEqual(
    published.map(({ address }) => ({ address, opens: opened(address) })),
    published,
  );
  const current = [
    ...tours.flatMap(({ id, chapters }) => chapters.map((_, at) => guideAddress(id, at))),
    ...missions.map(({ id }) => guideAddress(id)),
  ];
  assert.equal(new Set(current).size, current.length, 'a tour and a mission have the same id');
  const unlisted = current.filter((address) => !published.some((one) => one.address === address));
  assert.deepEqual(unlisted, [], 'add these to tests/data/lists/addresses.txt');
  assert.ok(current.every(isGuideAddress));
  assert.deepEqual(
    allScenarios().filter(({ id }) => isGuideAddress(`#${id}`)),
    [],
  );
});

test('a chapter is counted from 1, and one that does not exist is an error', () => {
  const indexOf = (name) => {
    const { id, chapter } = splitAddress(name);
    return chapterIndex(findTour(tours, id), chapter);
  };
  const names = ['raft/4-one-vote-each', 'raft/4-one-vote-each/', '4-one-vote-each/1', '2pc/1-all-or-nothing/3'];
  assert.deepEqual(names.map(indexOf), [0, 0, 0, 2]);
  for (const chapter of ['0', '8', '-1', '1.5', '2/3', 'two'])
    assert.throws(() => indexOf(`raft/4-one-vote-each/${chapter}`), /has no chapter “.+”: expected 1 to 7\./);
});

test('the courses come first, and each lesson has its number, its subject and a question', () => {
  const lessons = courses.flatMap(lessonsOf);
  assert.deepEqual(tours.slice(0, lessons.length), lessons);
  for (const [at, { id, next, about, chapters }] of lessons.entries()) {
    assert.equal(next, tours[at + 1].id, id);
    assert.ok(about !== '' && chapters.some(({ ask }) => ask !== ''), id);
  }
  for (const course of courses)
    for (const [at, lesson] of lessonsOf(course).entries()) assert.equal(lessonNumber(lesson), at + 1, lesson.id);
});

test('every lesson outside the courses has a question too', () => {
  const silent = tours.filter(({ level, chapters }) => level !== 'talk' && chapters.every(({ ask }) => ask === ''));
  assert.deepEqual(
    silent.map(({ id }) => id),
    [],
  );
});

test('every run of the Raft course has the same cast, in the same order', () => {
  for (const { scenario } of lessonsOf('Raft').flatMap(({ chapters }) => chapters)) {
    const script = readFileSync(new URL(`../scenarios/${scenario}.txt`, import.meta.url), 'utf8');
    const nodes = [...script.matchAll(/^nodes +(.+)|spawn (\S+)/gm)].flatMap(([, all, one]) => (all ?? one).split(' '));
    assert.deepEqual(nodes, CAST.slice(0, nodes.length), scenario);
  }
});

/** The words that a course uses on a screen before the one that sets them in bold. */
function untaught(lessons, known = []) {
  const screens = lessons.flatMap(({ chapters }) =>
    chapters.flatMap(({ title, text, button, ask, choices, result, say }) => [
      [title, text, button, ask, ...choices.flatMap(({ label, why }) => [label, why])].join(' '),
      `${result} ${say}`,
    ]),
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
  const hasty = readTour('a/1-b', 'chapter a/c\ntext It votes in a quorum.\nchapter a/c\ntext A **vote** is a yes.');
  assert.deepEqual(untaught([hasty]), ['quorum', 'vote']);
});

test('an incomplete question is rejected', () => {
  for (const [lines, message] of [
    ['ask Who?\nright a | role a is leader\ntry play until 1s', /needs these lines/],
    ['right a | x\nwrong b | y | Because.\ntry play until 1s', /needs these lines/],
    ['ask Who?\nwrong b | role b is leader', /why it is wrong” in line 3/],
    ['ask Who?\nright a | x\nright b | y', /Repeated keyword in line 4/],
  ])
    assert.throws(() => readTour('a/1-b', `chapter a/c\n${lines}`), message);
});

test('the contents page links to every tour and mission, and has an address for each course', () => {
  const html = courseHtml();
  for (const { id } of [...tours, ...missions]) assert.ok(html.includes(`href="./#${id}"`), id);
  for (const key of ['raft', 'paxos', '2pc']) assert.equal(html.split(` id="${key}"`).length, 2, key);
});

test('a lesson states each rule before it replays with it, and sums up at its end', () => {
  for (const { id, summary, chapters } of courses.flatMap(lessonsOf)) {
    assert.notEqual(summary, '', id);
    for (const { title, text, ask, tries } of chapters)
      if (ask === '' && tries.some((line) => /^(rule|ladder) /.test(line))) assert.match(text, /rule(:| is)/, title);
  }
});

test('always picking the first answer, or the last, is right at most half the time', () => {
  for (const lessons of [lessonsOf('Raft'), tours]) {
    const questions = lessons.flatMap(({ chapters }) => chapters).filter(({ ask }) => ask !== '');
    for (const place of [0, -1])
      assert.ok(
        2 * questions.filter(({ choices }) => choices.at(place).isRight).length <= questions.length,
        `${place}`,
      );
  }
});
