// Reads the tours in tests/scenarios/<protocol>/*.tour and writes pkg/tours.json. tests/unit/tours.test.mjs plays them.
//
//   tour      One vote each             # then level first | regular | deep, minutes N, next ID
//   chapter   raft/r-vote-once
//   at        failure                   # or 4.2s, end, frame 12, when CONDITION
//   rules     ladder A8                 # optional: replaces the scenario's rules
//   part      d                         # optional: a letter in place of the progress bar
//   columns   role term voted_for       # optional: the columns that the text is about
//   title     Two leaders in one term
//   text      What the reader sees, and why it matters. **Bold** marks a new term.
//   check     role a b is leader; earlier a crashes    # what that text claims, for the test
//   button    Crash s1                  # optional where the first `try` names the action
//   try       rule vote_once on         # a script line, or ladder A5, play until …, seek 4s, view messages
//   see       end role Michel is leader # what is true afterwards; with `end`, at the end of the run
//   result    One vote per term         # the title afterwards
//   say       The text afterwards. After a `rule` or `ladder`, nothing may be violated.
//   check     never role b is leader
//
// Each text has a `check` line. Its conditions are search queries, and must be true at the frame where the text is
// shown. `earlier` and `never` look at the frames up to that one, `later` at those after it, and `end` at the last.
// Without `result` and `say`, the button leads straight to the next chapter. Such chapters share a run, and the card
// moves between them as the reader moves through it.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { SCENARIOS, protocolFolders } from './scenario-folders.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { writeList } from './files.mjs';

/** @typedef {import('../../www/engine/messages.js').Tour} Tour */
/** @typedef {import('../../www/engine/messages.js').Chapter} Chapter */
/** @typedef {{text?: string[], say?: string[]}} Checks */

const LIST = path.join(ROOT, 'pkg', 'tours.json');

const OF_TOUR = ['tour', 'level', 'minutes', 'next'];
const OF_CHAPTER = ['at', 'rules', 'part', 'columns', 'title', 'text', 'button', 'see', 'result', 'say'];
const EMPTY_CHAPTER = /** @type {Omit<Chapter, 'scenario' | 'tries'>} */ (
  Object.fromEntries(OF_CHAPTER.map((word) => [word, '']))
);

/** The conditions behind each chapter's texts. The page does not get them. @type {WeakMap<Chapter, Checks>} */
export const CHECKS = new WeakMap();

/**
 * @param {string} id - "raft/4-one-vote-each"
 * @param {string} text
 * @returns {Tour}
 */
export function readTour(id, text) {
  /** @type {Tour} */
  const tour = { id, title: '', level: 'first', minutes: 0, next: '', chapters: [] };
  // An indented line continues the previous one.
  for (const [index, line] of text
    .replace(/\n[ \t]+/g, (gap) => gap.replace(/\S|\n/g, ' '))
    .split('\n')
    .entries()) {
    const [, word = '', rest = ''] = /^(\S+)\s+(.*?)\s*$/.exec(line) ?? [];
    if (word === '' || word.startsWith('#')) continue;
    const value = rest.replace(/\s+/g, ' ');
    const chapter = tour.chapters.at(-1);
    if (word === 'chapter') tour.chapters.push({ ...EMPTY_CHAPTER, scenario: value, tries: [] });
    else if (!chapter && OF_TOUR.includes(word))
      Object.assign(tour, { [word === 'tour' ? 'title' : word]: word === 'minutes' ? Number(value) : value });
    else if (chapter && word === 'try') chapter.tries.push(value);
    else if (chapter && word === 'check')
      CHECKS.set(chapter, { ...CHECKS.get(chapter), [chapter.say === '' ? 'text' : 'say']: value.split('; ') });
    else if (chapter && OF_CHAPTER.includes(word)) Object.assign(chapter, { [word]: value });
    else throw new Stop(`Unknown keyword in line ${index + 1} of the tour ${id}: ${line}`);
  }
  return tour;
}

/** All tours, ordered by protocol and then by number. */
export function allTours() {
  return protocolFolders().flatMap((folder) =>
    readdirSync(path.join(SCENARIOS, folder))
      .filter((file) => file.endsWith('.tour'))
      .sort((one, other) => Number.parseInt(one, 10) - Number.parseInt(other, 10))
      .map((file) =>
        readTour(
          `${folder}/${file.slice(0, -'.tour'.length)}`,
          readFileSync(path.join(SCENARIOS, folder, file), 'utf8'),
        ),
      ),
  );
}

/** Writes the list, if it has changed. */
export const listTours = () => writeList(LIST, allTours());
