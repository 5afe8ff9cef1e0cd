// Makes every card of every lesson. Each has claims, names the invariant that it first violates, and a fix violates nothing.
// tests/cli/lessons.rs checks the claims and the answers themselves.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { lessonNamed } from '../../www/lab/element/lesson/lesson.js';
import { checkLesson } from '../../www/lab/engine/lab.js';
import { lessonsByRule } from '../../www/lab/run/lessons/by-rule.js';
import { durationsOf } from '../../www/viewer/slides/motion.js';
import { allLessons, lessonText } from '../../xtask/build/lessons.mjs';
import { openLab } from '../support/core.mjs';
import { EXAMPLE } from '../support/example-lesson.mjs';
import { partsOf, readLesson } from '../support/lessons.mjs';

const lessons = allLessons();
const talk = lessons.find(({ level }) => level === 'talk');
const isRed = ({ badge }) => badge?.kind === 'violation';

/** The invariants that a card is the first to violate without naming them, and those that a fix still violates. */
async function faultsOf({ runs, cards }) {
  const faults = [];
  let rulesOfStory = '';
  for (const [index, { script }] of runs.entries()) {
    const lab = await openLab(script);
    const { frames } = await lab.finish();
    const rules = String(lab.frame({ frame: 0 }).rules);
    rulesOfStory ||= rules;
    const violatedAt = (frame) =>
      lab.setup.properties.filter(({ id }) =>
        lab.frame({ frame }).properties.some((one) => one.id === id && one.status === 'broken'),
      );
    const own = cards.filter(({ run }) => run === index);
    const named = new Set();
    for (const { frame, headline, text } of own)
      for (const { title } of violatedAt(frame)) {
        if (!named.has(title) && !`${headline} ${text}`.includes(title))
          faults.push(`${headline}: nothing explains why ${title} fails`);
        named.add(title);
      }
    // No text excuses a violation after a fix.
    const atEnd = violatedAt(frames).filter(({ title }) => index > 0 && (rules !== rulesOfStory || !named.has(title)));
    faults.push(...atEnd.map(({ title }) => `${own[0].headline}: ${title} fails after the replay`));
    lab.dispose();
  }
  return faults;
}

for (const { id, title, cards, text } of lessons) {
  test(`the lesson “${title}” plays as described`, async () => {
    const parts = await partsOf(text);
    assert.deepEqual(
      parts.map((part) => part.cards.length),
      cards,
    );
    const faults = [];
    for (const part of parts) faults.push(...(await faultsOf(part)));
    for (const { headline, motion } of parts.flatMap((part) => part.cards)) {
      const moves = motion?.some(({ card, untilMs }) => {
        const hasTimer = card.rows.some(({ timeout }) => timeout);
        return untilMs > card.timeMs && (card.arrows.length > 0 || hasTimer);
      });
      if (moves === false) faults.push(`${headline}: nothing moves`);
    }
    const [, ...tables] = lessonText(id).split(/^table +/m);
    const arrows = parts.flatMap((part) => part.cards).map((card) => card.arrows.length);
    for (const [index, table] of tables.entries()) {
      if (/^show /m.test(table) && arrows[index] === 0)
        faults.push(`${table.split('\n')[0]}: its message is not drawn`);
      if (!/^claim /m.test(table) || !/^text /m.test(table)) faults.push(`${table.split('\n')[0]}: no text or claim`);
      faults.push(...(table.match(/^(right|wrong) [^|\n]*$/gm) ?? []).map((line) => `${line}: no claim`));
    }
    assert.deepEqual(faults, []);
  });
}

test('an unnamed violation and a fix that does not work are reported', async () => {
  const wrong = EXAMPLE.replace(', which violates Election safety', '').replace('+vote_once', '-no_op');
  assert.deepEqual(await faultsOf((await partsOf(wrong))[0]), [
    'Term 1 has two leaders: nothing explains why Election safety fails',
    'One vote, one leader: nothing explains why Election safety fails',
    'One vote, one leader: Election safety fails after the replay',
  ]);
});

test('a scene of the talk has two to four cards, and one that speaks of a violation has a red one', async () => {
  const scenes = await partsOf(talk.text);
  assert.equal(scenes.length, 37);
  const wrong = scenes.filter(({ cards }) => {
    const speaks = cards.some(({ headline, text }) => /violat/i.test(`${headline} ${text}`));
    return cards.length < 2 || cards.length > 4 || (speaks && !cards.some(isRed));
  });
  assert.deepEqual(
    wrong.map(({ title }) => title),
    [],
  );
  const logsOf = ({ cards }, name) =>
    cards.map(({ rows }) => rows.find((row) => row.name === name).cells.find(({ drawing }) => drawing?.entries.length));
  assert.deepEqual(
    logsOf(scenes[25], 'Aïcha')
      .map(({ drawing }) => drawing.entries.map(({ label }) => label).join(' '))
      .slice(-2),
    ['1 200', '1 100'],
  );
  const terms = logsOf(scenes[27], 'Michel').flatMap((cell) => cell?.drawing.entries.map(({ term }) => term) ?? []);
  assert.deepEqual([...new Set(terms)], [null], 'entries have no terms yet');
});

test('the lessons lead from one to the next', () => {
  assert.equal(lessons.length, 31);
  const last = lessons.filter(({ next }) => next === '').map(({ level }) => level);
  assert.deepEqual(last.slice(1), ['talk', 'goal']);
  for (const { id, level, minutes } of lessons) assert.ok(level === 'goal' || minutes > 0, id);
});

test('in the first lesson the node with the shortest timeout is elected, twice, and the cards show timeouts running', async () => {
  const [part] = await partsOf(lessons[0].text);
  const lab = await openLab(part.runs[0].script);
  await lab.finish();
  const leftOf = ({ timers }) => Math.min(...timers.map(({ leftMs }) => leftMs));
  const [crash] = await lab.search('Michel crashes');
  const elections = await lab.search('role some is leader');
  for (const [index, frame] of [lab.frameAt(0, 'all'), crash.frame].entries()) {
    const [first] = lab.frame({ frame }).rows.sort((a, b) => leftOf(a) - leftOf(b) || 0);
    assert.equal(lab.frame(elections[index]).rows.find(({ cells }) => cells[0].tone === 'leader').name, first.name);
  }
  lab.dispose();
  assert.ok(part.cards.some(({ motion }) => motion?.[0].card.rows.every(({ timeout }) => timeout)));
});

test('an animation shows a short flight and a long wait for a time that can be seen', () => {
  const flight = { fate: 'in flight', sentMs: 5000, dueMs: 5010 };
  const motion = [
    { card: { timeMs: 0, messages: [] }, untilMs: 5000 },
    { card: { timeMs: 5000, messages: [flight] }, untilMs: 5010 },
    { card: { timeMs: 5010, messages: [] }, untilMs: 5010 },
  ];
  assert.deepEqual(durationsOf(motion), [2200, 1000, 500]);
  const long = durationsOf(Array.from({ length: 60 }, () => motion[0]));
  assert.equal(Math.round(long.reduce((sum, one) => sum + one)), 9500);
});

test('every rule is switched in some lesson, or has a documented exemption', async () => {
  const [rules, taught, switched, listed] = [new Set(), new Set(), new Set(), new Set()];
  for (const { id, text } of lessons.filter(({ level }) => level !== 'goal'))
    for (const runs of (await readLesson(text)).parts) {
      const labs = await Promise.all(runs.map(({ script }) => openLab(script)));
      const [{ setup }] = labs;
      const { key } = setup.protocol;
      const [own, ...replays] = labs.map((lab) => lab.frame().rules);
      for (const [index, rule] of setup.rules.entries()) {
        rules.add(`${key} ${rule.id}`);
        if (replays.every((other) => other[index] === own[index])) continue;
        taught.add(`${key} ${rule.id}`);
        switched.add(`${key} ${rule.id} in ${id}`);
      }
      for (const [rule, using] of Object.entries(lessonsByRule(lessons, setup)))
        for (const lesson of using) listed.add(`${key} ${rule} in ${lesson.id}`);
      for (const lab of labs) lab.dispose();
    }
  assert.deepEqual([...listed].sort(), [...switched].sort(), 'a rule lists just the lessons that switch it');
  const reasons = readFileSync(new URL('../data/lists/rules-without-lesson.txt', import.meta.url), 'utf8');
  const excused = [...reasons.matchAll(/^(\w+): \S.*\.\n((?: {2}.*\n)+)/gm)].flatMap(([, key, ids = '']) =>
    ids
      .trim()
      .split(/\s+/)
      .map((id) => `${key} ${id}`),
  );
  assert.deepEqual(excused.sort(), [...rules].filter((rule) => !taught.has(rule)).sort());
});

test('an element finds each lesson with or without its protocol, and suggests one for a typo', async () => {
  for (const lesson of lessons)
    for (const name of [lesson.id, lesson.id.replace(/^.*\//, '')])
      assert.equal(await lessonNamed(lessons, name), lesson);
  await assert.rejects(lessonNamed(lessons, '1-frist-steps'), /Did you mean “1-first-steps”/);
});

test('the page refuses a lesson whose claim, answer or solution is false, and names the line', async () => {
  await checkLesson(EXAMPLE);
  const swapped = EXAMPLE.replace(/^(right|wrong)/gm, (word) => (word === 'right' ? 'wrong' : 'right'));
  for (const [text, line, message] of [
    [swapped, 'right      Michel', /^The right answer “Michel” is false/],
    [
      EXAMPLE.replace('never role', 'earlier role'),
      'earlier role',
      /^The claim “earlier role Aïcha is leader” is false/,
    ],
    [EXAMPLE.replace('solution   at 10s crash follower', ''), 'goal ', /^The solution does not meet this goal/],
  ]) {
    const { detail } = await checkLesson(text).then(assert.fail, (error) => error);
    assert.match(detail.message, message);
    assert.ok(text.split('\n')[detail.line - 1].includes(line), `${detail.line}`);
  }
});
