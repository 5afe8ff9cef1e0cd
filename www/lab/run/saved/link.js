/**
 * Encodes one moment of one run as a URL fragment, and decodes the fragments of every released version. A fragment is
 * `#v2.` and base64url of: length (4 bytes), CRC-32 (4 bytes), deflated JSON. The length and the checksum distinguish a
 * truncated link from a mistyped one. www/lab/run/README.md specifies the format.
 */

import { crc32 } from '../../../runtime/crc32.js';
import { isTrail } from './field-checks.js';
import { isKeptCards } from './kept-cards.js';

/**
 * What a link carries.
 * @typedef {object} Kept
 * @property {string} version - the version of the lab that made it; only used in messages
 * @property {string} script
 * @property {string | null} settings - all rules and parameters; null in format 1, empty for an imported trace
 * @property {number} frame
 * @property {string[] | null} columns - the columns that the fingerprints cover; null in format 1
 * @property {string} fingerprint - the frame's fingerprint; empty if there is none to compare
 * @property {import('../../engine/shapes.js').Trail | null} trail
 * @property {'key' | 'all'} unit - the step unit
 * @property {boolean} isFree - the cluster ran without a scenario
 * @property {Seen} seen
 * @property {import('../plugin-code.js').StoredPlugin} [plugin]
 * @property {import('./kept-cards.js').KeptCards | undefined} [cards]
 * @property {string | undefined} [traceTitle] - a trace's own text may have no title, and takes that of its file
 * @property {Comparison & {run: string}} [comparison] - `run` is a saved run, which has the other branch
 */
/**
 * Two branches that are shown side by side, and the index of the shown moment.
 * @typedef {{a: number, b: number, at: number, search?: {title: string, facts: [string, string][]}}} Comparison
 */
/**
 * `frames` is the recorded length of the branch, `isEnded` whether all expectations were decided, `branch` the branch
 * name and `tab` the view.
 * @typedef {{frames: number, isEnded: boolean, branch: string, tab: string}} Seen
 */
/** @typedef {{kept: Kept} | {error: string}} Reading */

/** Format 3 adds `plugin`, format 4, which only links have, `comparison`, format 5 `cards`, and format 6 their details. */
export const [PLUGIN_FORMAT, COMPARISON_FORMAT, CARDS_FORMAT, FORMAT] = [3, 4, 5, 6];

/**
 * The oldest format that has all the fields, so that older versions read what they can.
 * @param {Pick<Kept, 'plugin' | 'comparison' | 'cards' | 'traceTitle'>} fields
 */
export function formatOf({ plugin, comparison, cards, traceTitle }) {
  if (traceTitle || cards?.tables.some((tables) => tables?.own || tables?.steps)) return FORMAT;
  if (cards) return CARDS_FORMAT;
  if (comparison) return COMPARISON_FORMAT;
  return plugin ? PLUGIN_FORMAT : 2;
}

/** The prefix of a link of any format, possibly truncated. */
const PREFIX = /^v(\d*)(?:\.|$)/;
/** Limits on the length of a fragment and on its decompressed size. */
const CHARS_MAX = 200_000;
const BYTES_MAX = 2_000_000;
/** Links of earlier versions can end in `_`, which Markdown cuts off. The checksum tells whether that is what is missing. */
const LOST_BYTES_MAX = 3;

const TOO_LONG = 'This run is too long for a link. Download it and share the file.';
const INCOMPLETE = 'This link is incomplete. Copy all of it.';
const DAMAGED = 'This link is damaged. Copy it again.';

/**
 * @param {Kept} kept
 * @returns {Promise<string>} the fragment, with its `#`
 * @throws {Error} if the link would exceed the size limits
 */
export async function writeLink(kept) {
  const bytes = new TextEncoder().encode(JSON.stringify(kept));
  if (bytes.length > BYTES_MAX) throw new Error(TOO_LONG);
  const packed = await through(bytes, new CompressionStream('deflate-raw'));
  const whole = new Uint8Array(8 + packed.length);
  const view = new DataView(whole.buffer);
  view.setUint32(0, packed.length);
  view.setUint32(4, crc32(packed));
  whole.set(packed, 8);
  // Markdown leaves a final `_` out of a link. A lone further character holds no byte, so every reader ignores it.
  const fragment = `v${formatOf(kept)}.${toBase64Url(whole).replace(/_$/, '_A')}`;
  if (fragment.length > CHARS_MAX) throw new Error(TOO_LONG);
  return `#${fragment}`;
}

/** Whether a fragment is meant as a link, intact or not. @param {string} fragment - with its `#` */
export function isLink(fragment) {
  return PREFIX.test(fragment.slice(1));
}

/**
 * @param {string} fragment - with or without its `#`
 * @returns {Promise<Reading | null>} null if the fragment is not a link
 */
export async function readLink(fragment) {
  const text = fragment.replace(/^#/, '');
  const [prefix, digits] = PREFIX.exec(text) ?? [];
  if (prefix === undefined) return null;
  const format = Number(digits);
  if (format > FORMAT) return { error: `This link has format ${digits}, which needs a newer version of the lab.` };
  if (format === 0) return { error: prefix === text ? INCOMPLETE : DAMAGED };
  if (text.length > CHARS_MAX) return { error: 'This link is too long to be valid.' };
  const whole = fromBase64Url(text.slice(prefix.length));
  if (!whole) return { error: 'This link is damaged: it contains invalid characters. Copy it again.' };
  if (whole.length < 8) return { error: INCOMPLETE };
  const view = new DataView(whole.buffer);
  const packed = whole.subarray(8);
  const wanted = view.getUint32(0);
  if (packed.length < wanted) {
    const repaired = wanted - packed.length <= LOST_BYTES_MAX ? await readLink(`${text}_`) : null;
    if (repaired && 'kept' in repaired) return repaired;
    return {
      error: `This link is incomplete: ${packed.length} of its ${wanted} bytes are here. Copy all of it.`,
    };
  }
  if (packed.length > wanted || crc32(packed) !== view.getUint32(4)) return { error: DAMAGED };
  try {
    const json = JSON.parse(new TextDecoder().decode(await through(packed, new DecompressionStream('deflate-raw'))));
    return validated(format === 1 ? fromFormat1(json) : json, format);
  } catch {
    return { error: DAMAGED };
  }
}

/**
 * A link to another frame of the same branch.
 * @param {string} url - returned unchanged if it is not a link to a run
 * @param {Pick<Kept, 'frame' | 'fingerprint'>} moment
 */
export async function linkAt(url, { frame, fingerprint }) {
  const [page = '', fragment = ''] = url.split('#');
  const reading = await readLink(fragment);
  return reading && 'kept' in reading
    ? page + (await writeLink({ ...reading.kept, frame, fingerprint, comparison: undefined, cards: undefined }))
    : url;
}

/**
 * Format 1 is an array. Its fingerprint hashed internal state, which no other version can reproduce.
 * @param {unknown[]} fields
 */
function fromFormat1([version, script, frame, , unit, isFree, seen]) {
  return { version, script, settings: null, frame, columns: null, fingerprint: '', trail: null, unit, isFree, seen };
}

/**
 * @param {any} fields
 * @param {number} format
 * @returns {Reading}
 */
function validated(fields, format) {
  const { version, script, settings, frame, columns, fingerprint, trail, unit, isFree, seen } = fields;
  const { plugin, comparison, cards, traceTitle } = fields;
  const isValid =
    hasValidPlugin(plugin, format) &&
    hasValidCards(cards, format) &&
    (format === COMPARISON_FORMAT ? isComparison(comparison) : comparison === undefined) &&
    [version, script, fingerprint, traceTitle ?? ''].every((text) => typeof text === 'string') &&
    (settings === null || typeof settings === 'string') &&
    Number.isSafeInteger(frame) &&
    frame >= 0 &&
    (columns === null || (Array.isArray(columns) && columns.every((id) => typeof id === 'string'))) &&
    (trail === null || isTrail(trail));
  if (!isValid) return { error: 'This link does not point into a run.' };
  const view = { unit: unit === 'all' ? unit : 'key', isFree: isFree === true, seen: seenOf(seen, frame) };
  const added = {
    ...(plugin && { plugin }),
    ...(comparison && { comparison }),
    ...(cards && { cards }),
    ...(traceTitle && { traceTitle }),
  };
  return { kept: { version, script, settings, frame, columns, fingerprint, trail, ...view, ...added } };
}

/** @param {any} comparison */
function isComparison({ run, a, b, at, search }) {
  const texts = search
    ? [run, search.title, ...search.facts.flatMap((/** @type {unknown[]} */ fact) => [fact[0], fact[1]])]
    : [run];
  return [a, b, at].every((one) => Number.isInteger(one) && one >= 0) && texts.every((one) => typeof one === 'string');
}

/** @param {unknown} cards @param {number} format */
export function hasValidCards(cards, format) {
  return cards === undefined ? format !== CARDS_FORMAT : format >= CARDS_FORMAT && isKeptCards(cards);
}

/** Format 3 has a plug-in, and later formats may have one. @param {any} plugin @param {number} format */
export function hasValidPlugin(plugin, format) {
  if (plugin === undefined || format < PLUGIN_FORMAT) return plugin === undefined && format !== PLUGIN_FORMAT;
  const hasCode = plugin?.js === undefined ? Number.isInteger(plugin?.crc32) : typeof plugin.js === 'string';
  return hasCode && /^[\w-]{1,40}$/.test(plugin.name ?? '') && [undefined, 'link', 'file'].includes(plugin.from);
}

/**
 * Reads a link's `seen` field, with defaults for missing values.
 * @param {Partial<Record<keyof Seen, unknown>> | null | undefined} seen
 * @param {number} frame
 * @returns {Seen}
 */
function seenOf(seen, frame) {
  const { frames, isEnded, branch, tab } = seen ?? {};
  return {
    frames: Number.isSafeInteger(frames) ? Math.max(frame, /** @type {number} */ (frames)) : frame,
    isEnded: isEnded === true,
    branch: typeof branch === 'string' ? branch : '',
    tab: typeof tab === 'string' ? tab : '',
  };
}

/**
 * @param {Uint8Array} bytes
 * @param {CompressionStream | DecompressionStream} stream
 * @returns {Promise<Uint8Array>}
 */
async function through(bytes, stream) {
  const writer = stream.writable.getWriter();
  // The reader reports the same error, so only suppress the unhandled rejection here.
  writer.write(/** @type {BufferSource} */ (bytes)).catch(() => {});
  writer.close().catch(() => {});
  const reader = stream.readable.getReader();
  /** @type {Uint8Array[]} */
  const parts = [];
  let length = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    parts.push(next.value);
    length += next.value.length;
    if (length > BYTES_MAX) throw new Error('too long');
  }
  const whole = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

/** @param {Uint8Array} bytes */
function toBase64Url(bytes) {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/**
 * @param {string} text
 * @returns {Uint8Array<ArrayBuffer> | null}
 */
function fromBase64Url(text) {
  if (!/^[\w-]*$/.test(text)) return null;
  // A single trailing character holds no complete byte; it is left over from truncation.
  const whole = text.length % 4 === 1 ? text.slice(0, -1) : text;
  return Uint8Array.from(atob(whole.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));
}
