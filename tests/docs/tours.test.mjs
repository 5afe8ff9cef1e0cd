// Plays every chapter of every tour: its moment exists, its button works, what its texts claim is true where they are
// shown, they name every violated invariant, nothing is red beside a success, and the run bears out the right answer to each question and no other.
//
// Needs: raft, watercraft, itchain, pocket, checker, plugin
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { namedColumns } from '../../www/lab/element/table/columns.js';
import { CHECKS, allTours, readTour, readTry } from '../../xtask/build/tours.mjs';
import { holdsNow, stopTimeMs, toMoment } from '../../www/lab/run/time/moment.js';
import { scriptOf, tryOut } from '../../www/lab/run/guides/chapter.js';
import { turnOf } from '../../www/lab/run/guides/tour.js';
import { toursByRule } from '../../www/lab/run/guides/tours-by-rule.js';
import { isPlayedOut } from '../../www/lab/run/guides/tour-progress.js';
import { tourNamed } from '../../www/lab/element/tour/tour.js';
import { answersAt } from '../../www/lab/text/lessons.js';
import { openLab } from '../support/core.mjs';

/** The default seed, as in the page. */
const SEED = '1';
const ALIVE = new AbortController().signal;
const tours = allTours();

/** @param {string} id */
const scenario = (id) => readFileSync(new URL(`../scenarios/${id}.txt`, import.meta.url), 'utf8');

/** The conditions that are false at the lab's frame. xtask/build/tours.mjs describes them. Runs the lab to its end. */
async function falseOf(lab, conditions) {
  const { frame } = lab.status();
  const { frames } = await lab.finish();
  const wrong = [];
  for (const condition of conditions) {
    const [, when, query] = /^(?:(earlier|never|later|end) )?(.+)$/.exec(condition);
    lab.seek(when === 'end' ? frames : frame);
    const hits = (await lab.search(query)).map((hit) => hit.frame);
    const wasTrue = hits.some((hit) => hit <= frame);
    const verdicts = { earlier: wasTrue, never: !wasTrue, later: hits.some((hit) => hit > frame) };
    if (!(verdicts[when] ?? (await holdsNow(lab, query)))) wrong.push(`“${condition}” is false`);
  }
  lab.seek(frame);
  return wrong;
}

/** The red verdicts up to the lab's frame that a text does not mention. */
function unexplained(lab, text) {
  const { frame, outcome } = lab.status();
  const violated = lab.frame().properties.filter(({ status }) => status === 'broken');
  const titles = violated.map(({ id }) => lab.setup.properties.find((one) => one.id === id).title);
  const wrong = titles.filter((title) => !text.includes(title)).map((title) => `nothing explains why ${title} fails`);
  const failed = outcome.expectations.find((one) => one.status === 'broken' && one.frame <= frame);
  return { wrong, assertion: failed?.text };
}

/** What is wrong with a text at the lab's frame. */
async function faultsOf(lab, text, conditions = []) {
  const { wrong } = unexplained(lab, text);
  return [...(conditions.length > 0 ? [] : ['it has no check']), ...wrong, ...(await falseOf(lab, conditions))];
}

/** Whether the page shows the lab's frame with a red cell, or with a violation in the present tense. */
function isRed(lab) {
  const frame = lab.frame();
  return (
    frame.rows.some(({ cells }) => cells.some(({ isFailed }) => isFailed)) ||
    frame.properties.some((one) => one.status === 'broken' && !frame.past.includes(one.id))
  );
}

/** Whether the chapter's button replays the run with other rules. */
const isFix = ({ tries }) => tries.some((line) => /^(rule|ladder) /.test(line));

/** Whether a chapter's failure is prevented if its button makes another rule switch. */
async function prevents(line, chapter, lab) {
  const tries = chapter.tries.map((one) => (isFix({ tries: [one] }) ? line : one));
  const isSeen = await tryOut(lab, { ...chapter, actions: tries.map(readTry) }, ALIVE);
  return isSeen && (await faultsOf(lab, '', CHECKS.get(chapter).say)).length === 0;
}

/** The answers that the run contradicts. `lab` is where the button has led, and `open` opens the chapter again. */
async function faultsOfAnswers(chapter, lab, open) {
  const faults = [];
  for (const [index, { label, isRight, cell }] of chapter.choices.entries()) {
    const conditions = CHECKS.get(chapter).choices[index];
    const other = isFix({ tries: conditions }) ? await open() : null;
    const isTrue = other
      ? await prevents(conditions[0], chapter, other)
      : (await falseOf(lab, conditions)).length === 0;
    other?.dispose();
    if (isTrue !== isRight) faults.push(`the ${isRight ? 'right' : 'wrong'} answer “${label}” is ${isTrue}`);
    const isShown = cell && chapter.columns.split(' ').includes(cell.column);
    if (cell && !(isShown && lab.frame().rows.some(({ name }) => name === cell.node)))
      faults.push(`the cell of “${label}” is not in the table`);
  }
  return faults;
}

/** What is wrong with a chapter: its text when it opens or is skipped to, its button, and the text that follows. */
async function faultsOfChapter(chapter, next) {
  const open = async () => {
    const lab = await openLab(await scriptOf(scenario(chapter.scenario), chapter), { seed: SEED });
    assert.ok(await toMoment(lab, chapter.at, ALIVE), `${chapter.title}: there is no moment “${chapter.at}”`);
    return lab;
  };
  // Checking a text runs the lab on, which would change what the button does.
  const [opened, lab] = [await open(), await open()];
  const { errorMessage } = namedColumns(lab.setup, chapter.columns);
  const before = await faultsOf(opened, chapter.text, CHECKS.get(chapter)?.text);
  // `opened` has run to its end by now, and `lab` has not.
  for (const one of [opened, lab])
    if (await isPlayedOut(one, chapter, one === opened)) before.push('the card takes its button to be pressed already');
  const after = (await tryOut(lab, chapter, ALIVE)) ? [] : [`“${chapter.see}” is never satisfied`];
  const untilMs = stopTimeMs(lab, /^play until (.+)/.exec(chapter.tries.at(-1))?.[1] ?? '') ?? Infinity;
  if (lab.status().timeMs > untilMs) after.push(`the run plays on until “${chapter.see}”`);
  if (chapter.tries.length > 0 && chapter.tries.every((line) => line.startsWith('play '))) {
    const { frame } = opened.status();
    opened.seek(lab.status().frame);
    if (!(await isPlayedOut(opened, chapter, true))) after.push('the card would not follow a reader who steps there');
    opened.seek(frame);
  }
  if (chapter.tries.length > 0) {
    const [text, conditions] = chapter.say
      ? [chapter.say, CHECKS.get(chapter)?.say]
      : [next.text, CHECKS.get(next)?.text];
    const isChanged = lab.status().branch !== 0;
    const { assertion } = unexplained(lab, text);
    if (assertion && (isChanged || !/violat/.test(text))) after.push(`“${assertion}” fails unexplained`);
    if (chapter.result.startsWith('✓') && isRed(lab)) after.push('a success is marked red');
    after.push(...(await faultsOf(lab, text, conditions)), ...(await faultsOfAnswers(chapter, lab, open)));
    if (isChanged) {
      // The verdict on a new branch is about all of it. No text excuses a violation after a fix.
      lab.seek(lab.status().frames);
      const atEnd = unexplained(lab, isFix(chapter) ? '' : text);
      after.push(...atEnd.wrong, ...(atEnd.assertion ? [`“${atEnd.assertion}” fails later`] : []));
    }
  }
  for (const one of [opened, lab]) one.dispose();
  return [errorMessage || [], before, after.map((fault) => `after the button, ${fault}`)].flat();
}

for (const { title, chapters } of tours) {
  test(`the tour “${title}” plays as described`, async () => {
    const faults = [];
    for (const [index, chapter] of chapters.entries())
      for (const fault of await faultsOfChapter(chapter, chapters[index + 1]))
        faults.push(`${chapter.title}: ${fault}`);
    assert.deepEqual(faults, []);
  });
}

test('a false claim, a missing check and an unnamed violation are all reported', async () => {
  const [, chapter] = tours.find(({ id }) => id === 'raft/4-one-vote-each').chapters;
  const wrong = { ...chapter, text: 'All is well.' };
  const claims = [
    'role Aïcha is leader',
    'earlier Aïcha crashes',
    'never role Michel is leader',
    'later term Aïcha is 99',
  ];
  CHECKS.set(wrong, { text: claims });
  assert.deepEqual(await faultsOfChapter(wrong), [
    'nothing explains why Election safety fails',
    ...claims.map((claim) => `“${claim}” is false`),
    'after the button, it has no check',
  ]);
});

test('an answer that the run contradicts is reported, whether it is a prediction or a rule', async () => {
  const { chapters } = tours.find(({ id }) => id === 'raft/4-one-vote-each');
  const faults = [];
  for (const at of [3, 4]) {
    const choices = chapters[at].choices.map((choice) => ({ ...choice, isRight: !choice.isRight }));
    const swapped = { ...chapters[at], choices };
    CHECKS.set(swapped, CHECKS.get(chapters[at]));
    faults.push(...(await faultsOfChapter(swapped, chapters[at + 1])));
  }
  assert.deepEqual(faults, [
    'after the button, the wrong answer “Vote again” is true',
    'after the button, the right answer “Refuse” is false',
    'after the button, the right answer “Its log” is false',
    'after the button, the wrong answer “Its term and vote” is true',
  ]);
});

test('the tours lead from one to the next, and each chapter has a text', () => {
  const ids = new Set(tours.map(({ id }) => id));
  assert.equal(tours.length, 23);
  for (const { id, next, minutes, chapters } of tours) {
    assert.ok(next === '' || ids.has(next), `${id}: there is no tour ${next}`);
    assert.ok(minutes > 0 && chapters.length > 0, id);
    for (const { title, text, result, say } of chapters) assert.ok(title && text && !result === !say, `${id}: ${text}`);
  }
  assert.equal(tours.filter(({ next, level }) => next === '' && level !== 'talk').length, 1, 'one tour is the last');
});

test('at every key moment of the first tour, its card is true and its button has something left to do', async () => {
  const { chapters } = tours[0];
  const lab = await openLab(scenario(chapters[0].scenario), { seed: SEED });
  const { frames } = await lab.finish();
  const starts = chapters.map(({ at }) => lab.frameAt(lab.parseMoment(at).value, 'all'));
  const faults = [];
  for (let frame = starts[0]; frame <= frames; frame += 1) {
    if (!lab.frame({ frame }).isKey) continue;
    const chapter = chapters[starts.findLastIndex((start) => start <= frame)];
    const isLast = chapter === chapters.at(-1);
    lab.seek(frame);
    const wrong = await falseOf(lab, [...CHECKS.get(chapter).text, ...(isLast ? [] : [`not ${chapter.see}`])]);
    faults.push(...wrong.map((fault) => `${chapter.title}, frame ${frame}: ${fault}`));
  }
  lab.dispose();
  assert.deepEqual(faults, []);
});

test('the first tour of each protocol begins by playing a run that holds, with messages on their way', async () => {
  for (const { id, chapters } of tours.filter((tour) => tour.id.includes('/1-'))) {
    const [first] = chapters;
    assert.match(scenario(first.scenario), /^verdict +holds/m, id);
    assert.match(first.tries[0] ?? '', /^play /, id);
    const lab = await openLab(scenario(first.scenario), { seed: SEED });
    await toMoment(lab, first.at, ALIVE);
    const { frame: from } = lab.status();
    await tryOut(lab, first, ALIVE);
    const frames = Array.from({ length: lab.status().frame - from + 1 }, (_, step) => from + step);
    assert.ok(
      frames.some((frame) => lab.frame({ frame }).inFlight > 0),
      id,
    );
    lab.dispose();
  }
});

test('in the first tour the node with the shortest timeout is elected, twice', async () => {
  const lab = await openLab(scenario(tours[0].chapters[0].scenario), { seed: SEED });
  await lab.finish();
  const times = tours[0].chapters.map(({ at }) => lab.parseMoment(at).value);
  for (const [fromMs, untilMs] of [
    [times[0], times[2]],
    [times[4], times[5]],
  ]) {
    const rowsAt = (timeMs) => lab.frame({ frame: lab.frameAt(timeMs, 'all') }).rows;
    const leftOf = ({ timers }) => Math.min(...timers.map(({ leftMs }) => leftMs));
    const [first] = rowsAt(fromMs).sort((a, b) => leftOf(a) - leftOf(b) || 0);
    assert.equal(rowsAt(untilMs).find(({ cells }) => cells[0].tone === 'leader').name, first.name);
  }
  lab.dispose();
});

test('an unknown tour line is rejected, and a rule is switched with the fewest lines', () => {
  assert.throws(
    () => readTour('a/b', 'tour  x\nchapter a/c\nsees  more\n'),
    /Unknown keyword in line 3 of the tour a\/b: sees/,
  );
  const rules = ['a', 'b', 'c'].map((id) => ({
    id,
    title: id,
    source: '',
    breaksWithout: '',
    default: true,
    group: '',
  }));
  const presets = [{ id: 'A2', title: 'Second', rules: [0, 2] }];
  assert.deepEqual(turnOf(readTry('ladder A2'), { rules, presets }, [true, true, false]), {
    do: 'replay',
    lines: ['rule b off', 'rule c on'],
    name: 'A2: Second',
  });
});

test('every rule is switched in some tour, or has a documented exemption', async () => {
  const [rules, toured, switched, listed] = [new Set(), new Set(), new Set(), new Set()];
  for (const chapter of tours.flatMap(({ chapters }) => chapters)) {
    const tour = tours.find(({ chapters }) => chapters.includes(chapter));
    const lab = await openLab(await scriptOf(scenario(chapter.scenario), chapter), { seed: SEED });
    const { key } = lab.setup.protocol;
    for (const { id } of lab.setup.rules) rules.add(`${key} ${id}`);
    const turns = chapter.actions.map((action) => turnOf(action, lab.setup, lab.frame().rules));
    for (const line of turns.flatMap((turn) => (turn.do === 'replay' ? turn.lines : []))) {
      toured.add(`${key} ${line.split(' ')[1]}`);
      switched.add(`${key} ${line.split(' ')[1]} in ${tour?.id}`);
    }
    for (const [rule, using] of Object.entries(toursByRule(tours, lab.setup)))
      for (const { id } of using) listed.add(`${key} ${rule} in ${id}`);
    lab.dispose();
  }
  assert.deepEqual([...listed].sort(), [...switched].sort(), 'a rule’s card lists just the tours that switch it');
  const reasons = readFileSync(new URL('../data/lists/rules-without-tour.txt', import.meta.url), 'utf8');
  const excused = [...reasons.matchAll(/^(\w+): \S.*\.\n((?: {2}.*\n)+)/gm)].flatMap(([, key, ids = '']) =>
    ids
      .trim()
      .split(/\s+/)
      .map((id) => `${key} ${id}`),
  );
  assert.deepEqual(excused.sort(), [...rules].filter((rule) => !toured.has(rule)).sort());
});

test('an element finds each tour with or without its protocol, and suggests one for a typo', async () => {
  for (const tour of tours)
    for (const name of [tour.id, tour.id.replace(/^.*\//, '')]) assert.equal(await tourNamed(tours, name), tour);
  await assert.rejects(tourNamed(tours, '1-frist-steps'), /Did you mean “1-first-steps”/);
});

test('a chapter without text is followed by one in the same run', () => {
  for (const { id, chapters } of tours)
    for (const [at, { say, scenario, rules, tries }] of chapters.entries())
      assert.ok(
        say !== '' ||
          tries.length === 0 ||
          (chapters[at + 1]?.scenario === scenario && chapters[at + 1].rules === rules),
        `${id}, chapter ${at + 1}`,
      );
});

test('in the Raft course, the explanation of a failure names the rule that the card turns on', async () => {
  let explained = 0;
  for (const { chapters } of tours.filter(({ course }) => course === 'Raft')) {
    for (const [at, chapter] of chapters.entries()) {
      if (!isFix(chapter)) continue;
      // The reader usually arrives in the run of the chapter before.
      const opening = chapters[at - 1]?.say === '' ? chapters[at - 1] : chapter;
      const lab = await openLab(await scriptOf(scenario(chapter.scenario), opening), { seed: SEED });
      await toMoment(lab, chapter.at, ALIVE);
      if (lab.mainFailure() !== undefined) {
        const { rules } = await lab.explain(lab.mainFailure());
        const { lines } = turnOf(chapter.actions[0], lab.setup, lab.frame({ frame: 0 }).rules);
        assert.deepEqual(
          rules.map((id) => `rule ${id} on`),
          lines,
          chapter.title,
        );
        explained += 1;
      }
      lab.dispose();
    }
  }
  assert.ok(explained >= 10, `only ${explained} failures`);
});

test('a card lists only what clients know at its frame, and marks a wrong answer', async () => {
  const lab = await openLab(scenario('raft/lesson-stale-read'), { seed: SEED });
  const { frames } = await lab.finish();
  const calls = await lab.clients();
  assert.deepEqual(answersAt(calls, calls[0].askedFrame), [
    { request: 'write x=1 at Michel', answer: 'nothing yet', isWrong: false },
  ]);
  assert.deepEqual(answersAt(calls, frames).at(-1), { request: 'read x at Michel', answer: '“1”', isWrong: true });
});
