/**
 * The stored runs that no tab has open: lists them, chooses the one that a visit continues, and hands them to this tab.
 *
 * A page writes only under keys that it has made itself, and moves an entry to such a key before it opens it. So tabs
 * never overwrite each other and never wait for each other. A page holds a Web Lock on each of its keys, only so that
 * other tabs leave those runs out of their lists.
 */

import { isLink } from '../../lab/run/saved/link.js';
import { readRecord } from '../../lab/run/saved/record.js';
import * as store from './store.js';

/** @typedef {import('./store.js').Entry} Entry */
/** @typedef {{key: string, release: () => void}} Claim */
/** @typedef {{key: string, entry: Entry, record: import('../../lab/run/saved/record.js').Record}} StoredRun */

/** The sessionStorage key of the run that this tab showed when it closed; empty if that was not stored. */
export const SHOWN = 'consensus-lab.shown';
const LOCK = 'consensus-lab.run.';
/** How long an unedited run is kept for its tab, which the browser may be restoring. */
const PLACE_KEPT_MS = 24 * 3600 * 1000;

/** Locks a key until it is released or the tab closes. @param {string} [key] @returns {Claim} */
export function claimKey(key = store.newKey()) {
  let release = () => {};
  const released = new Promise((resolve) => {
    release = () => resolve(undefined);
  });
  // Web Locks are only available in secure contexts.
  navigator.locks?.request(LOCK + key, () => released).catch(() => {});
  return { key, release };
}

async function lockedKeys() {
  const { held = [] } = (await navigator.locks?.query().catch(() => null)) ?? {};
  return held.map(({ name = '' }) => name.replace(LOCK, ''));
}

/** @param {string} why */
export const cannotContinue = (why) =>
  `The stored run cannot be continued: ${why.replace(/\.$/, '')}. It can be downloaded.`;

/**
 * @param {object} options
 * @param {(entries: Record<string, Entry | null>) => Promise<unknown>} options.write
 * @param {(key: string) => boolean} options.isOpen - this page has that run open
 * @param {() => void} options.onChange
 */
export function createStoredRuns({ write, isOpen, onChange }) {
  /** @type {Map<string, Entry>} */
  let entries = new Map();
  /** Counts this page's changes, which a slower read of the store must not undo. */
  let changes = 0;

  /** @param {string | null} [own] - this tab's key, which the page before a reload may still have locked */
  async function refresh(own = null) {
    const before = changes;
    const [all, locked] = await Promise.all([store.load(), lockedKeys()]);
    if (changes !== before) return refresh(own);
    entries = new Map([...all].filter(([key]) => key === own || !(locked.includes(key) || isOpen(key))));
    onChange();
  }

  /** @param {string} key @param {Entry | null} entry */
  function list(key, entry) {
    changes += 1;
    entries.delete(key);
    if (entry) entries = new Map([[key, entry], ...entries]);
    onChange();
  }

  return {
    refresh,
    list,
    all: () => entries,
    get: (/** @type {string} */ key) => runsOf(entries).find((run) => run.key === key),
    edited: () => runsOf(entries).filter(({ entry }) => entry.hasWork && entry.problem === undefined),
    problem: () => firstProblem(entries),
    discard(/** @type {string} */ key) {
      list(key, null);
      void write({ [key]: null });
    },
    /** The run that this page load continues. Also deletes the unedited runs that no tab has returned to. */
    async choose() {
      const own = store.setting(SHOWN, 'sessionStorage');
      await refresh(own);
      // A duplicate of this tab gets a copy of its sessionStorage, and must not take its run.
      store.setSetting(SHOWN, null, 'sessionStorage');
      const chosen = continued(entries, own);
      const isStale = (/** @type {Entry} */ { hasWork, savedAt }) => !hasWork && Date.now() - savedAt > PLACE_KEPT_MS;
      const stale = [...entries].filter(([key, entry]) => isStale(entry) && key !== chosen?.run.key);
      if (stale.length > 0) void write(Object.fromEntries(stale.map(([key]) => [key, null])));
      return chosen;
    },
  };
}

/** @type {WeakMap<Entry, import('../../lab/run/saved/record.js').Reading>} */
const readings = new WeakMap();

/** @param {Entry} entry */
function readingOf(entry) {
  const reading = readings.get(entry) ?? readRecord(entry.text);
  readings.set(entry, reading);
  return reading;
}

/** The entries that can be read. @param {Map<string, Entry>} entries @returns {StoredRun[]} */
function runsOf(entries) {
  return [...entries].flatMap(([key, entry]) => {
    const reading = readingOf(entry);
    return 'record' in reading ? [{ key, entry, record: reading.record }] : [];
  });
}

/** The first entry with the user's work that cannot be continued as it was. @param {Map<string, Entry>} entries */
function firstProblem(entries) {
  for (const [key, entry] of entries) {
    const reading = readingOf(entry);
    const words = entry.problem ?? ('error' in reading ? cannotContinue(reading.error) : '');
    // This version may be able to open a run that an earlier one rejected.
    if (entry.hasWork && words !== '') return { key, words, text: entry.text, canOpen: 'record' in reading };
  }
  return null;
}

/**
 * After a reload, the tab's own run; otherwise the one that the address is a link to, or the last shown if it is empty.
 * @param {Map<string, Entry>} entries
 * @param {string | null} own - the key of the run that this tab showed
 */
function continued(entries, own) {
  const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  // A reload uses the address from when it began, which may be older than the run's last action.
  const isReload = own !== null && arrival?.type === 'reload';
  const fits = runsOf(entries).filter(({ key, entry, record }) => {
    if (entry.problem !== undefined) return false;
    if (isReload || (key === own && arrival?.type === 'back_forward' && location.hash === record.address))
      return key === own;
    // A stored run has its own code, which would take the place of the plug-in that the address names.
    if (location.hash === '') return entry.isShown && !/[?&](plugin|src)=/.test(location.search);
    return isLink(location.hash) && location.hash === record.address;
  });
  const run = fits.find(({ key }) => key === own) ?? fits[0];
  return run ? { run, isReload } : null;
}
