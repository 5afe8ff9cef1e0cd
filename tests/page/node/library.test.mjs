// Library search: typical queries and their top results.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { scenarioEntry, search, lessonEntry } from '../../../www/page/library/library.js';
import { allLessons } from '../../../xtask/build/lessons.mjs';

const FOLDER = new URL('../../scenarios/', import.meta.url);
const lineOf = (/** @type {string} */ text, /** @type {string} */ word) =>
  new RegExp(`^${word}\\s+([^#\\n]*)`, 'm').exec(text)?.[1]?.trim() ?? '';
const scenarios = ['raft', 'watercraft', 'itchain', 'pocket'].flatMap((protocol) =>
  readdirSync(new URL(protocol, FOLDER))
    .filter((file) => file.endsWith('.txt'))
    .sort()
    .map((file) => {
      const text = readFileSync(new URL(`${protocol}/${file}`, FOLDER), 'utf8');
      return {
        id: `${protocol}/${file.slice(0, -4)}`,
        title: lineOf(text, 'title'),
        protocol,
        verdict: lineOf(text, 'verdict'),
        text,
      };
    }),
);
const lessons = allLessons();
const entries = [
  ...lessons.map((lesson) => lessonEntry(lesson)),
  ...scenarios.map((scenario) => scenarioEntry(scenario, new Map(), lessons)),
];

test('twenty-two typical queries have the expected first hit', () => {
  const wanted = [
    ['raft/fig-8', 'raft/fig-8'],
    ['beginner', 'lesson raft/1-first-steps'],
    ['tutorial', 'lesson raft/1-first-steps'],
    ['one node to three', 'lesson raft/2-build-raft-card-by-card'],
    ['more than half', 'lesson raft/3-why-more-than-half'],
    ['figure 8', 'raft/fig-8'],
    ['two against two', 'raft/story-two-two'],
    ['double vote', 'raft/r-vote-once'],
    ['vote_once', 'raft/r-vote-once'],
    ['A leader crashes', 'raft/story-first-minute'],
    ['split brain', 'raft/x-partition-two-three'],
    ['ghost host', 'watercraft/w-07-ghost-host'],
    ['crossed dials', 'watercraft/w-03-crossed-dials'],
    ['byzantine', 'itchain/i-27-equivocation'],
    ['block creator', 'itchain/i-33-creator'],
    ['first block', 'itchain/story-first-block'],
    ['hello world', 'pocket/p-06-hello-world'],
    ['half-open socket', 'pocket/r-probe-silence'],
    ['pre_vote', 'raft/f-disruptive-return'],
    ['minority commits nothing', 'raft/x-partition-two-three'],
    ['puzzle', 'lesson raft/1-two-leaders'],
    ['make d forget', 'lesson watercraft/2-make-d-forget-e'],
  ];
  const found = wanted.map(([query = '']) => [query, search(entries, query)[0]?.id]);
  assert.deepEqual(found, wanted);
});

test('the lesson that covers the first hit ranks second, and is listed once', () => {
  for (const query of ['figure 8', 'crossed dials', 'double vote']) {
    const ids = search(entries, query).map(({ id }) => id);
    const lesson = lessons.find(({ id }) => `lesson ${id}` === ids[1]);
    assert.ok(lesson?.covers.includes(ids[0]), `${query}: ${ids}`);
    assert.equal(new Set(ids).size, ids.length);
  }
  assert.deepEqual(search(entries, 'xyzzy'), []);
});
