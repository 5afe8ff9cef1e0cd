/**
 * The record of a run that can be taken up again: script, seed and all actions come in, a text goes out, and back. Its
 * first line has the length and the CRC-32 of the rest, so that a record that was cut or changed is known as such. No
 * state of a node is in it: the run is played again, and the fingerprint tells whether the frame is the same.
 */

import { crc32 } from './link.js';

/**
 * Something that was done by hand, and where: the shown branch and frame, and how far the branch had been recorded by
 * then.
 * @typedef {{do: 'act', branch: number, frame: number, frames: number, line: string, timeMs: number | null}
 *   | {do: 'strike', branch: number, frame: number, frames: number}
 *   | {do: 'rename', branch: number, name: string}} Action
 */

/**
 * @typedef {object} Record
 * @property {string} version - of the lab that made it
 * @property {string} title
 * @property {string} script - as it was opened
 * @property {string} seed
 * @property {boolean} isFree - no scenario was asked for, the cluster just ran
 * @property {Action[]} actions - in the order in which they were done
 * @property {{frames: number, isDecided: boolean}[]} branches - how far each was recorded, and whether all that is
 *   expected of it was decided
 * @property {number} branch - the shown one
 * @property {number} frame - the shown one
 * @property {string} fingerprint - of the shown frame, with the disks of all nodes
 * @property {string} address - the fragment of the page's address then
 * @property {string} [tab] - the shown view
 * @property {'key' | 'all'} [unit] - which frames were walked
 * @property {number[]} [removed] - the branches that were deleted
 */

/** @typedef {{record: Record} | {error: string}} Reading */

/** A text longer than this is neither written nor read. */
export const CHARS_MAX = 2_000_000;
/** Nor is a run of more frames, all branches together: to play it again would take longer than anybody waits. */
export const FRAMES_MAX = 100_000;

/**
 * @param {Record} record
 * @returns {{text: string} | {error: string}}
 */
export function writeRecord(record) {
  const frames = framesOf(record);
  if (frames > FRAMES_MAX) return { error: `it has ${frames} frames, and ${FRAMES_MAX} is the most that is kept` };
  if (record.script.length > CHARS_MAX) return { error: `it has more than the ${CHARS_MAX} characters that are kept` };
  const body = JSON.stringify(record);
  if (body.length > CHARS_MAX)
    return { error: `its record has ${body.length} characters, and ${CHARS_MAX} is the most that is kept` };
  return { text: `consensus-lab run 1 ${body.length} ${sumOf(body)}\n${body}` };
}

/**
 * Never throws: whatever lay in the store, a record or a sentence's end comes out.
 * @param {unknown} stored
 * @returns {Reading}
 */
export function readRecord(stored) {
  if (typeof stored !== 'string') return { error: 'it is no record of this lab' };
  const head = /^consensus-lab run (\d+) (\d+) ([0-9a-f]{8})(?:\n|$)/.exec(stored);
  if (!head) return { error: 'it is no record of this lab' };
  const [line, kind, length, sum] = head;
  if (kind !== '1')
    return { error: 'it is of a kind that this page does not know; a newer version of the lab may have made it' };
  const body = stored.slice(line.length);
  if (Math.max(body.length, Number(length)) > CHARS_MAX)
    return { error: `it is longer than the ${CHARS_MAX} characters of a record` };
  if (body.length < Number(length))
    return { error: `it is incomplete: ${body.length} of its ${length} characters are there` };
  if (sumOf(body) !== sum) return { error: 'it is damaged: its check sum does not fit' };
  return unpack(body);
}

/** @param {string} body @returns {Reading} */
function unpack(body) {
  try {
    const record = /** @type {Record} */ (JSON.parse(body));
    if (!isRecord(record)) return { error: 'it holds something that is no run' };
    const frames = framesOf(record);
    return frames > FRAMES_MAX
      ? { error: `it has ${frames} frames, and ${FRAMES_MAX} is the most that is played again` }
      : { record };
  } catch {
    return { error: 'it holds something that is no run' };
  }
}

/** @param {Record} record */
function framesOf({ branches }) {
  return branches.reduce((sum, { frames }) => sum + frames, 0);
}

/** @param {any} record */
function isRecord(record) {
  const texts = ['version', 'title', 'script', 'seed', 'fingerprint', 'address'];
  return (
    texts.every((name) => typeof record[name] === 'string') &&
    ['string', 'undefined'].includes(typeof record.tab) &&
    ['key', 'all', undefined].includes(record.unit) &&
    (record.removed === undefined || isListOf(record.removed, isIndex)) &&
    typeof record.isFree === 'boolean' &&
    isIndex(record.branch) &&
    isIndex(record.frame) &&
    isListOf(record.actions, isAction) &&
    isListOf(record.branches, isBranch)
  );
}

/** @param {unknown} value @param {(item: any) => boolean} isOne */
function isListOf(value, isOne) {
  return Array.isArray(value) && value.every(isOne);
}

/** @param {any} branch */
function isBranch(branch) {
  return isIndex(branch.frames) && typeof branch.isDecided === 'boolean';
}

/** @param {any} action */
function isAction(action) {
  if (!isIndex(action.branch)) return false;
  if (action.do === 'rename') return typeof action.name === 'string';
  if (!isIndex(action.frame) || !isIndex(action.frames) || action.frames > FRAMES_MAX) return false;
  return (
    action.do === 'strike' ||
    (action.do === 'act' && typeof action.line === 'string' && (action.timeMs === null || isIndex(action.timeMs)))
  );
}

/** @param {unknown} number */
function isIndex(number) {
  return Number.isSafeInteger(number) && /** @type {number} */ (number) >= 0;
}

/** @param {string} body */
function sumOf(body) {
  return crc32(new TextEncoder().encode(body)).toString(16).padStart(8, '0');
}
