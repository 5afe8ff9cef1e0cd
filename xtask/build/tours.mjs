// Reads the tours in tests/scenarios/<protocol>/*.tour and writes pkg/tours.json. tests/docs/tours.test.mjs plays them.
//
//   tour      One vote each             # then level first | regular | deep | talk, minutes N, next ID
//   course    Raft                      # optional: makes it a lesson, with the number that its file's name begins with
//   about     What a lesson teaches.    # for the contents page, as is the next line
//   handbook  raft-elections.md         # one or more chapters in docs/handbook
//   summary   A node votes once.        # the lesson's rules, for its last card
//   covers    raft/fig-8                # optional: a scenario that tells the same story with other nodes
//   formerly  raft/7-unfair-networks    # optional: an earlier id, which keeps opening
//   edition   2                         # raise it when the chapters change so much that stored progress is wrong
//
//   chapter   raft/r-vote-once
//   at        first-failure             # or 4.2s, end, frame 12, when CONDITION
//   since     7                         # optional: the frame that the table is compared with
//   rules     ladder A8                 # optional: replaces the scenario's rules
//   part      d                         # optional: a letter in place of the progress bar
//   columns   role term voted_for       # optional: the columns that the text is about
//   hide      terms                     # optional: for a run without terms or commits; `sides` hides “Majority”
//   show      clients                   # optional: the card lists what clients have been told
//   lost      Michel log                # optional: marks a log red for an overwritten entry that no invariant reports
//   title     Two leaders in one term
//   text      What the reader sees, and why it matters. **Bold** marks a new term.
//   check     role a b is leader; earlier a crashes    # what that text claims, for the test
//   ask       Who will win?             # optional: a question about what the button will show
//   right     Michel | role Michel is leader
//   wrong     Aïcha’s log [Aïcha log] | log Aïcha is x=1 | Why that is wrong.
//   button    Crash s1                  # optional where the first `try` names the action
//   try       rule vote_once on         # a script line, or ladder A5, play until …, seek 4s, view messages
//   see       end role Michel is leader # what is true afterwards; with `end`, at the end of the run
//   result    One vote per term         # the title afterwards
//   say       The text afterwards. After a `rule` or `ladder`, nothing may be violated.
//   check     never role b is leader
//
// A `talk` is listed among the stories, and opens as a presentation.
// Each text has a `check` line. Its conditions are search queries, and must be true at the frame where the text is
// shown. `earlier` and `never` look at the frames up to that one, `later` at those after it, and `end` at the last.
// An answer has conditions too, which after the button must all be true for the right one, and not for a wrong one. In
// their place it may have a `rule` or `ladder` line: only the right one may prevent the failure. The reader can also pick
// an answer by clicking the node that it names, or the cell in its brackets.
// Without `result` and `say`, the button leads straight to the next chapter. Such chapters share a run, and the card
// moves between them as the reader moves through it.
//
// An indented line continues the one above it, and a line that starts with `#` is a comment. No other line is ignored.

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { SCENARIOS, protocolFolders } from './scenario-folders.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { readText, writeList } from './files.mjs';

/** @typedef {import('../../www/lab/engine/messages.js').Tour} Tour */
/** @typedef {import('../../www/lab/engine/messages.js').Chapter} Chapter */
/** @typedef {{text?: string[], say?: string[], choices?: string[][]}} Checks */

const LIST = path.join(ROOT, 'pkg', 'tours.json');

const OF_TOUR = 'tour level minutes next course about summary handbook covers formerly edition'.split(' ');
const NO_LESSON = { course: '', about: '', summary: '', handbook: '', covers: '', formerly: '' };
const LEVELS = ['first', 'regular', 'deep', 'talk'];
const OF_CHAPTER = 'at since rules part columns hide show lost title text ask button see result say'.split(' ');
const REPEATABLE = ['try', 'wrong'];
const EMPTY_CHAPTER = /** @type {Omit<Chapter, 'scenario' | 'tries' | 'actions' | 'seeAtEnd' | 'choices' | 'fix'>} */ (
  Object.fromEntries(OF_CHAPTER.map((word) => [word, '']))
);

/** The conditions behind each chapter's texts. The page does not get them. @type {WeakMap<Chapter, Checks>} */
export const CHECKS = new WeakMap();

/** @typedef {{word: string, value: string, line: number}} Entry - a keyword, what follows it, and its line number */

/** @param {string} id @param {Entry} entry @param {string} problem */
function invalid(id, { word, value, line }, problem) {
  return new Stop(`${problem} in line ${line} of the tour ${id}: ${word} ${value}`.trimEnd());
}

/**
 * The lines of a tour without its comments, each joined with the indented lines below it.
 * @param {string} id
 * @param {string} text
 */
function entriesOf(id, text) {
  /** @type {Entry[]} */
  const entries = [];
  /** What an indented line would continue. @type {Entry | undefined} */
  let above;
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const [word = '', ...rest] = line.trim().split(/\s+/);
    const entry = { word, value: rest.join(' '), line: index + 1 };
    if (word === '' || line.startsWith('#')) {
      above = undefined;
    } else if (/^[ \t]/.test(line)) {
      if (!above) throw invalid(id, entry, 'Indented text that continues nothing');
      above.value = [above.value, word, ...rest].join(' ').trim();
    } else {
      entries.push(entry);
      above = entry;
    }
  }
  return entries;
}

/**
 * @param {string} id - "raft/4-one-vote-each"
 * @param {string} text
 * @returns {Tour}
 */
export function readTour(id, text) {
  /** @type {Tour} */
  const tour = { id, title: '', level: 'first', minutes: 0, next: '', edition: 1, chapters: [], ...NO_LESSON };
  /** The keywords of the current chapter, or of the tour's head. A second one would replace the first. */
  const seen = new Set();
  for (const entry of entriesOf(id, text)) {
    const { word, value } = entry;
    const chapter = tour.chapters.at(-1);
    const known = chapter ? [...OF_CHAPTER, 'try', 'check', 'right', 'wrong'] : OF_TOUR;
    if (word !== 'chapter' && !known.includes(word)) throw invalid(id, entry, 'Unknown keyword');
    if (value === '') throw invalid(id, entry, 'Missing value');
    const checked = chapter?.say ? 'say' : 'text';
    const key = word === 'check' ? `check of ${checked}` : word;
    if (!REPEATABLE.includes(word) && seen.has(key)) throw invalid(id, entry, 'Repeated keyword');
    seen.add(key);

    if (word === 'chapter') {
      tour.chapters.push({ ...EMPTY_CHAPTER, scenario: value, tries: [], actions: [], choices: [] });
      seen.clear();
    } else if (!chapter) {
      Object.assign(tour, headField(id, entry));
    } else if (word === 'try') {
      if (/^rule (?!\S+ (on|off)$)/.test(value)) throw invalid(id, entry, 'Expected one rule, and “on” or “off”');
      chapter.tries.push(value);
      chapter.actions.push(readTry(value));
    } else if (word === 'see' && value.startsWith('end ')) {
      Object.assign(chapter, { see: value, seeAtEnd: value.slice('end '.length) });
    } else if (word === 'right' || word === 'wrong') {
      addChoice(id, entry, chapter);
    } else if (word === 'hide' && !['terms', 'sides'].includes(value)) {
      throw invalid(id, entry, 'Expected “terms” or “sides”');
    } else if (word === 'since' && !/^\d+$/.test(value)) {
      throw invalid(id, entry, 'Expected the number of a frame');
    } else if (word === 'show' && value !== 'clients') {
      throw invalid(id, entry, 'Expected “clients”');
    } else if (word === 'check') {
      CHECKS.set(chapter, { ...CHECKS.get(chapter), [checked]: value.split('; ') });
    } else {
      Object.assign(chapter, { [word]: value });
    }
  }
  for (const { title, ask, choices, tries } of tour.chapters) {
    const isWhole = ask !== '' && choices.length > 1 && choices.some(({ isRight }) => isRight) && tries.length > 0;
    if ((ask !== '' || choices.length > 0) && !isWhole)
      throw new Stop(`The question of “${title}” in the tour ${id} needs these lines: ask, right, wrong and try.`);
  }
  nameFixes(tour.chapters);
  return tour;
}

/** @param {string} line - what follows `try` @returns {import('../../www/lab/engine/messages.js').ChapterAction} */
export function readTry(line) {
  const [word, ...words] = line.split(' ');
  const rest = words.join(' ');
  if (word === 'ladder') return { do: word, id: rest };
  if (word === 'rule') return { do: word, id: words[0] ?? '', state: words[1] ?? '' };
  if (word === 'play') return { do: word, until: rest.replace(/^until /, '') };
  if (word === 'seek') return { do: word, at: rest };
  if (word === 'view') return { do: word, view: rest };
  return { do: 'act', line };
}

/** Gives the chapters that share a run the rules that their last button turns on. @param {Chapter[]} chapters */
function nameFixes(chapters) {
  /** @type {string[]} */
  let rules = [];
  for (const chapter of chapters.toReversed()) {
    if (chapter.say !== '' || chapter.tries.length === 0)
      rules = chapter.actions.flatMap((action) => (action.do === 'rule' && action.state === 'on' ? action.id : []));
    if (rules.length > 0) chapter.fix = rules;
  }
}

/** @param {string} id @param {Entry} entry @param {Chapter} chapter */
function addChoice(id, entry, chapter) {
  const isRight = entry.word === 'right';
  const parts = entry.value.split(' | ');
  if (parts.length !== (isRight ? 2 : 3))
    throw invalid(id, entry, `Expected “answer | conditions${isRight ? '' : ' | why it is wrong'}”`);
  const [answer = '', conditions = '', why = ''] = parts;
  const [, label = answer, node, column] = /^(.+) \[(\S+) (\S+)\]$/.exec(answer) ?? [];
  chapter.choices.push({ label, isRight, why, ...(node && column ? { cell: { node, column } } : {}) });
  const checks = CHECKS.get(chapter);
  CHECKS.set(chapter, { ...checks, choices: [...(checks?.choices ?? []), conditions.split('; ')] });
}

/** The field of a tour that a line above its first chapter sets. @param {string} id @param {Entry} entry */
function headField(id, entry) {
  const { word, value } = entry;
  if (word === 'tour') return { title: value };
  if (word === 'level' && !LEVELS.includes(value)) throw invalid(id, entry, `Expected one of ${LEVELS.join(', ')}`);
  if (word !== 'minutes' && word !== 'edition') return { [word]: value };
  if (!/^\d+$/.test(value)) throw invalid(id, entry, 'Expected a whole number');
  return { [word]: Number(value) };
}

/** All tours: first the courses' lessons, each of which leads to the next. Then the others by protocol and number, and talks last. */
export function allTours() {
  const tours = protocolFolders().flatMap((folder) =>
    readdirSync(path.join(SCENARIOS, folder))
      .filter((file) => file.endsWith('.tour'))
      .sort((one, other) => Number.parseInt(one, 10) - Number.parseInt(other, 10))
      .map((file) => readTour(`${folder}/${path.parse(file).name}`, readText(path.join(SCENARIOS, folder, file)))),
  );
  const rankOf = (/** @type {Tour} */ { course, level }) => Number(course === '') + Number(level === 'talk');
  return tours.sort((one, other) => rankOf(one) - rankOf(other));
}

/** Writes the list, if it has changed. */
export const listTours = () => writeList(LIST, allTours());
