/**
 * Finds the places that a plug-in's texts name in its source files, such as `main.c:12` and
 * `main.c:12, called from main.c:80`.
 */

/**
 * @typedef {object} Place
 * @property {string} file
 * @property {number} line - from 1
 */

/**
 * A place as a text names it.
 * @typedef {object} Mention
 * @property {Place} place
 * @property {number} start - the index of its first character
 * @property {number} end
 * @property {Place | undefined} callee - the place that it calls, if it is named as a caller
 */

/** The lines of each file, by its name. @typedef {Map<string, string[]>} Files */

const CALLED_FROM = /^,? called from $/;

/** @param {Record<string, string>} texts @returns {Files} */
export function filesOf(texts) {
  return new Map(Object.entries(texts).map(([name, text]) => [name, text.replace(/\r?\n$/, '').split(/\r?\n/)]));
}

/** @param {Place} place */
export const nameOfPlace = ({ file, line }) => `${file}:${line}`;

/**
 * A function that lists the places in a text. The end of a longer path is none, and neither is a line that the file
 * lacks or a number that an ellipsis may have cut.
 * @param {Files} files
 * @returns {(text: string) => Mention[]}
 */
export function placeFinder(files) {
  const names = [...files.keys()].map((name) => name.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
  const pattern = new RegExp(`(?<![\\p{L}\\p{N}_./\\\\…-])(${names.join('|')}):(\\d+)(?![\\d…])`, 'gu');
  return (text) => {
    /** @type {Mention[]} */
    const mentions = [];
    for (const { 0: whole, 1: file = '', 2: digits, index: start } of text.matchAll(pattern)) {
      const line = Number(digits);
      if (line < 1 || line > (files.get(file)?.length ?? 0)) continue;
      const before = mentions.at(-1);
      const callee = before && CALLED_FROM.test(text.slice(before.end, start)) ? before.place : undefined;
      mentions.push({ place: { file, line }, start, end: start + whole.length, callee });
    }
    return mentions;
  };
}

/**
 * A line that the notes of a step name.
 * @typedef {object} Mark
 * @property {Place} place
 * @property {string[]} notes - those that name the line itself
 * @property {Place[]} callees - the places that were called from it
 */

/**
 * The lines that these notes name, each once, in the order of the notes.
 * @param {string[]} notes
 * @param {(text: string) => Mention[]} findPlaces
 * @returns {Mark[]}
 */
export function marksOf(notes, findPlaces) {
  /** @type {Map<string, Mark>} */
  const marks = new Map();
  for (const note of new Set(notes)) {
    for (const { place, callee } of findPlaces(note)) {
      const mark = marks.get(nameOfPlace(place)) ?? { place, notes: [], callees: [] };
      marks.set(nameOfPlace(place), mark);
      if (!callee && !mark.notes.includes(note)) mark.notes.push(note);
      if (callee && !mark.callees.map(nameOfPlace).includes(nameOfPlace(callee))) mark.callees.push(callee);
    }
  }
  return [...marks.values()];
}
