/**
 * The runs that are stored in the browser, one IndexedDB entry each. Errors have messages that complete a sentence for
 * the user.
 */

import { connect } from '../../runtime/indexed-db.js';

/**
 * @typedef {object} Entry
 * @property {1} format
 * @property {unknown} text - a saved run; not trusted
 * @property {number} savedAt - in milliseconds since 1970
 * @property {boolean} hasWork - the user has edited it; otherwise it is only a place to return to
 * @property {boolean} isShown - its tab was showing it
 * @property {Partial<import('../runs/runs.js').About>} about
 * @property {string} [problem] - why it could not be continued as it was
 */

/** How long the page waits for the store to be read, which never completes in some browsers. */
const TIMEOUT_MS = 10_000;
/** The localStorage key that is set before the first write, so that first-time visitors skip opening IndexedDB. */
const STORED = 'consensus-lab.stored';
/** The localStorage prefix of entries that were saved while a page closed, when IndexedDB may not finish a write. */
const UNWRITTEN = 'consensus-lab.unwritten.';
/** The sessionStorage key under which version 0.1.0 kept such a run. */
const OLD_UNWRITTEN = 'consensus-lab.last';

/** @typedef {import('../../runtime/indexed-db.js').Connection} Connection */

/** @type {Promise<Connection> | null} */
let connecting = null;

/** @type {Connection['transact']} */
async function transact(mode, request) {
  try {
    const connection = await (connecting ?? reconnect());
    return await connection.transact(mode, request).catch((error) => {
      // Safari closes a connection without being asked to.
      if (error?.name !== 'InvalidStateError') throw error;
      return reconnect().then((again) => again.transact(mode, request));
    });
  } catch (error) {
    // The next operation opens a new connection.
    connecting = null;
    throw new Error(messageOf(error));
  }
}

function reconnect() {
  connecting = connect('consensus-lab', 'runs');
  return connecting;
}

/** The localStorage key that is "no" if the user has disabled saving. */
export const SWITCH = 'consensus-lab.keep';
export const isSaving = () => setting(SWITCH) !== 'no';
export const isUsed = () => setting(STORED) !== null;

export const newKey = () => crypto.getRandomValues(new Uint32Array(3)).join('-');

/** All entries by key, the latest first. @returns {Promise<Map<string, Entry>>} */
export async function load() {
  const unwritten = unwrittenEntries();
  const reading = transact('readonly', (runs) => [runs.getAllKeys(), runs.getAll()]);
  const [keys, values] = /** @type {[IDBValidKey[], unknown[]]} */ (await withTimeout(reading));
  const found = keys.map((key, index) => ({ key: String(key), value: values[index] }));
  const entries = new Map(found.flatMap(({ key, value }) => (value === null ? [] : [[key, entryOf(key, value)]])));
  const newer = unwritten.filter(([key, { savedAt }]) => savedAt >= (entries.get(key)?.savedAt ?? 0));
  for (const [key, entry] of newer) entries.set(key, entry);
  if (newer.length > 0) await put(Object.fromEntries(newer));
  for (const [key] of unwritten) setSetting(UNWRITTEN + key, null);
  setSetting(OLD_UNWRITTEN, null, 'sessionStorage');
  return new Map([...entries].sort(([, one], [, other]) => other.savedAt - one.savedAt));
}

/** @returns {[string, Entry][]} */
function unwrittenEntries() {
  try {
    const values = settingsFrom(UNWRITTEN).map(([key, json]) => [key, JSON.parse(json)]);
    const old = setting(OLD_UNWRITTEN, 'sessionStorage');
    return [...values, ...(old ? [['run', old]] : [])].map(([key, value]) => [key, entryOf(key, value)]);
  } catch {
    return [];
  }
}

/**
 * Earlier versions had three keys: `run` for the last shown run, `aside` for one that a link had replaced, and
 * `refused` for one that could not be continued, as `{thing, words}`.
 * @param {string} key
 * @param {any} value
 * @returns {Entry}
 */
function entryOf(key, value) {
  if (value?.format === 1) return value;
  const entry = { format: /** @type {const} */ (1), savedAt: 0, hasWork: true, isShown: key === 'run', about: {} };
  if (key !== 'refused') return { ...entry, text: value };
  const problem = typeof value?.words === 'string' ? value.words : 'A stored run could not be continued.';
  return { ...entry, text: value?.thing ?? value, problem };
}

/**
 * Writes several entries atomically.
 * @param {Record<string, Entry | null>} entries - null deletes an entry
 */
export async function put(entries) {
  setSetting(STORED, 'yes');
  await transact('readwrite', (runs) =>
    Object.entries(entries).map(([key, entry]) => (entry ? runs.put(entry, key) : runs.delete(key))),
  );
}

/** Writes an entry synchronously, for the next `load`. @param {string} key @param {Entry} entry */
export function putWhileClosing(key, entry) {
  setSetting(UNWRITTEN + key, JSON.stringify(entry));
}

export async function empty() {
  setSetting(STORED, null);
  for (const [key] of unwrittenEntries()) setSetting(UNWRITTEN + key, null);
  await transact('readwrite', (runs) => [runs.clear()]);
}

/** @param {string} name @param {'localStorage' | 'sessionStorage'} [area] */
export function setting(name, area = 'localStorage') {
  try {
    return window[area].getItem(name);
  } catch {
    return null;
  }
}

/**
 * The settings whose names have a prefix, each with the rest of its name.
 * @param {string} prefix
 * @param {'localStorage' | 'sessionStorage'} [area]
 * @returns {[string, string][]}
 */
export function settingsFrom(prefix, area = 'localStorage') {
  try {
    const names = Object.keys(window[area]).filter((name) => name.startsWith(prefix));
    return names.map((name) => [name.slice(prefix.length), setting(name, area) ?? '']);
  } catch {
    return [];
  }
}

/**
 * @param {string} name
 * @param {string | null} value
 * @param {'localStorage' | 'sessionStorage'} [area]
 * @returns {boolean} false if the storage is unavailable or full
 */
export function setSetting(name, value, area = 'localStorage') {
  try {
    if (value === null) window[area].removeItem(name);
    else window[area].setItem(name, value);
    return true;
  } catch {
    return false;
  }
}

/** @template T @param {Promise<T>} work @returns {Promise<T>} */
async function withTimeout(work) {
  let timer = 0;
  const late = new Promise((_, reject) => {
    timer = window.setTimeout(() => reject(new Error('the browser’s store does not answer')), TIMEOUT_MS);
  });
  return /** @type {T} */ (await Promise.race([work, late]).finally(() => clearTimeout(timer)));
}

/** @param {unknown} error */
function messageOf(error) {
  const { name = '', message = '' } = /** @type {Partial<Error>} */ (error ?? {});
  if (name === 'QuotaExceededError') return 'the browser’s storage is full';
  if (name === 'Error') return message;
  return `the browser does not allow it (${name || 'unknown'}: ${message})`;
}
