// The tours through the scenarios: the files tests/scenarios/<protocol>/*.tour come in, pkg/tours.json goes out, for
// the page's library. tests/unit/tours.test.mjs plays them.
//
//   tour      One vote each             # then level first | regular | deep, minutes N, next ID
//   chapter   raft/r-vote-once
//   at        failure                   # or 4.2s, end, frame 12, when CONDITION
//   rules     ladder A8                 # in the place of the scenario's own; may be left out
//   text      What the reader sees, and why it matters.
//   button    Crash s1                  # may be left out where the first `try` says it
//   try       rule vote_once on         # a script's line, or ladder A5, play until …, seek 4s, view messages
//   see       end role Michel is leader # what then comes true; with `end`: at the end of the run
//   say       What the reader has seen.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { SCENARIOS, protocolFolders } from './scenario-folders.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { writeList } from './files.mjs';

/** @typedef {import('../../www/engine/messages.js').Tour} Tour */
/** @typedef {import('../../www/engine/messages.js').Chapter} Chapter */

const LIST = path.join(ROOT, 'pkg', 'tours.json');

const OF_TOUR = ['tour', 'level', 'minutes', 'next'];
const OF_CHAPTER = ['at', 'rules', 'text', 'button', 'try', 'see', 'say'];

/**
 * @param {string} id - "raft/4-one-vote-each"
 * @param {string} text
 * @returns {Tour}
 */
export function readTour(id, text) {
  /** @type {Tour} */
  const tour = { id, title: '', level: 'first', minutes: 0, next: '', chapters: [] };
  // A line that begins with blanks goes on with the one before.
  for (const [index, line] of text
    .replace(/\n[ \t]+/g, (gap) => gap.replace(/\S|\n/g, ' '))
    .split('\n')
    .entries()) {
    const [, word = '', rest = ''] = /^(\S+)\s+(.*?)\s*$/.exec(line) ?? [];
    if (word === '' || word.startsWith('#')) continue;
    const value = rest.replace(/\s+/g, ' ');
    const chapter = tour.chapters.at(-1);
    if (word === 'chapter')
      tour.chapters.push({ scenario: value, at: '', rules: '', text: '', button: '', tries: [], see: '', say: '' });
    else if (!chapter && OF_TOUR.includes(word))
      Object.assign(tour, { [word === 'tour' ? 'title' : word]: word === 'minutes' ? Number(value) : value });
    else if (chapter && word === 'try') chapter.tries.push(value);
    else if (chapter && OF_CHAPTER.includes(word)) Object.assign(chapter, { [word]: value });
    else throw new Stop(`The tour ${id} has a line that no tour has, the ${index + 1}th: ${line}`);
  }
  return tour;
}

/** All tours, those of the first protocol first, each protocol's in the order of their numbers. */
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
