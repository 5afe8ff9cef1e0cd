/**
 * Encodes a run with all its branches as text, and decodes the saved runs of every released version. The first line has
 * the format number, and the length and CRC-32 of the JSON that follows. No node state is stored: the actions are
 * replayed, and fingerprints verify that the result is the same. www/lab/run/README.md specifies the format.
 */

import { isIndex, isListOf, isTrail } from './field-checks.js';
import { FRAMES_MAX } from './journal.js';
import { crc32 } from '../../../runtime/crc32.js';
import { COMPARISON_FORMAT, FORMAT, formatOf, hasValidCards, hasValidPlugin } from './link.js';

/** @typedef {import('../../engine/messages.js').Action} Action */

/**
 * @typedef {object} Record
 * @property {string} version - the version of the lab that made it
 * @property {string} title
 * @property {string} script - the script that the run was opened with
 * @property {string | null} settings - all rules and parameters; for format 1 see `fromFormat1`
 * @property {string} seed
 * @property {boolean} isFree - the cluster ran without a scenario
 * @property {Action[]} actions - in chronological order
 * @property {import('../../engine/messages.js').SavedRun['branches']} branches - each
 *   branch's recorded length, whether all its expectations were decided, and its fingerprints
 * @property {number} branch - the current branch
 * @property {number} frame - the current frame
 * @property {string[] | null} columns - the columns that the fingerprints cover; null if there are none to compare
 * @property {string} fingerprint - the current frame's fingerprint
 * @property {string} address - the page's URL fragment when it was saved
 * @property {string} [tab] - the shown view
 * @property {'key' | 'all'} [unit] - the step unit
 * @property {number[]} [removed] - the branches that were deleted
 * @property {import('./kept-cards.js').KeptCards | undefined} [cards]
 * @property {import('../plugin-code.js').StoredPlugin} [plugin]
 */

/** @typedef {{record: Record} | {error: string}} Reading */

/** The size limit for writing and reading a record. */
export const CHARS_MAX = 2_000_000;

/**
 * @param {Record} record
 * @returns {{text: string} | {error: string}}
 */
export function writeRecord(record) {
  if (record.script.length > CHARS_MAX) return { error: `it exceeds the limit of ${CHARS_MAX} characters` };
  const body = JSON.stringify(record);
  if (body.length > CHARS_MAX)
    return { error: `its record has ${body.length} characters, and the limit is ${CHARS_MAX}` };
  return { text: `consensus-lab run ${formatOf(record)} ${body.length} ${sumOf(body)}\n${body}` };
}

/** Whether a text claims to be a saved run, intact or not. @param {string} text */
export function isSavedRun(text) {
  return text.startsWith('consensus-lab run ');
}

/**
 * Parses a stored value. Never throws; an error is a clause that completes a sentence for the user.
 * @param {unknown} stored
 * @returns {Reading}
 */
export function readRecord(stored) {
  if (typeof stored !== 'string') return { error: 'it is not a saved run' };
  const head = /^consensus-lab run (\d+) (\d+) ([0-9a-f]{8})(?:\n|$)/.exec(stored);
  if (!head) return { error: 'it is not a saved run' };
  const [line, kind, length, sum] = head;
  if (Number(kind) > FORMAT) return { error: `it has format ${kind}, which needs a newer version of the lab` };
  if ([0, COMPARISON_FORMAT].includes(Number(kind))) return { error: 'it is not a saved run' };
  // An editor may have added a line ending to a downloaded file.
  const body = stored.slice(line.length).trimEnd();
  if (Math.max(body.length, Number(length)) > CHARS_MAX)
    return { error: `it exceeds the limit of ${CHARS_MAX} characters` };
  if (body.length < Number(length))
    return { error: `it is incomplete: ${body.length} of its ${length} characters are there` };
  if (sumOf(body) !== sum) return { error: 'it is damaged: its checksum does not match' };
  return unpack(body, Number(kind));
}

/** @param {string} body @param {number} format @returns {Reading} */
function unpack(body, format) {
  try {
    const record = /** @type {Record} */ (format === 1 ? fromFormat1(JSON.parse(body)) : JSON.parse(body));
    if (!isRecord(record) || !hasValidPlugin(record.plugin, format) || !hasValidCards(record.cards, format))
      return { error: 'its content is not a valid run' };
    return { record };
  } catch {
    return { error: 'its content is not a valid run' };
  }
}

/**
 * Format 1 records no settings, and its fingerprint hashed internal state. The first release called the actions
 * `deeds`; with that word as the settings, the core plays by the rules of that release.
 * @param {any} fields
 */
function fromFormat1({ deeds, ...fields }) {
  return { actions: deeds, ...fields, settings: deeds ? 'deeds' : null, columns: null, fingerprint: '' };
}

/** @param {any} record */
function isRecord(record) {
  const texts = ['version', 'title', 'script', 'seed', 'fingerprint', 'address'];
  return (
    texts.every((name) => typeof record[name] === 'string') &&
    (record.settings === null || typeof record.settings === 'string') &&
    (record.columns === null || isListOf(record.columns, (id) => typeof id === 'string')) &&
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

/** @param {any} branch */
function isBranch(branch) {
  return (
    isIndex(branch.frames) &&
    branch.frames <= FRAMES_MAX &&
    typeof branch.isDecided === 'boolean' &&
    (branch.trail === undefined || isTrail(branch.trail))
  );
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

/** @param {string} body */
function sumOf(body) {
  return crc32(new TextEncoder().encode(body)).toString(16).padStart(8, '0');
}
