/**
 * The stores of a peer. A tab writes to that of its place, and starts with the values of all places, taken or not.
 * No store is ever emptied, and each write includes all that it replaces. So values never move away from a tab that is
 * looking for them, and a start can be interrupted anywhere.
 */

import { checkMethods } from '../checks.js';
import { openDisk } from '../disk.js';
import { peekerOf } from '../stores.js';
import { watchedStore } from '../watched-store.js';
import { inTurn, tryPlace } from './places.js';
import { PLACES } from './program.js';

/** @import { Store } from '../types/runtime.js' */
/** @import { Context } from './peer.js' */
/** @typedef {((name: string) => Store) | undefined} StoreOf */

/**
 * @typedef {object} Storage
 * @property {() => Promise<{disk: import('./journal.js').Disk | null, snapshots: string[]}>} open
 * @property {(answerCount: number) => Promise<string[]>} readAgain - reads the other stores again. If
 *   fewer peers have sent their values than other tabs were open, it insists on all of them.
 * @property {() => Promise<void>} close
 */

/** The only entry of a store that an earlier version has emptied. */
const VACANT = '{}';

/** @param {Context} context @param {Store} given @param {string} name @param {readonly string[]} members */
async function load({ program, onProblem }, given, name, members) {
  checkMethods('store', given, ['read', 'append', 'replace']);
  const store = watchedStore(given, name, onProblem);
  const read = async () => {
    const entries = await store.read();
    return entries?.[0] === VACANT ? entries.slice(1) : entries;
  };
  const owner = { protocol: program.name, name, members, added: [] };
  const { disk, records } = await openDisk({ ...store, read }, owner, 0, () => false);
  return { disk, snapshots: records.length > 0 ? [program.snapshotOf(records)] : [] };
}

/** One store, or none. @param {Context} context @param {StoreOf} storeOf @param {string} name @param {readonly string[]} members @returns {Storage} */
export function ownStorage(context, storeOf, name, members) {
  /** @type {Store | undefined} */
  let store;
  return {
    async open() {
      if (!storeOf) return { disk: null, snapshots: [] };
      store = storeOf(name);
      return load(context, store, name, members);
    },
    readAgain: async () => [],
    close: async () => store?.close?.(),
  };
}

/** @param {Context} context @param {StoreOf} storeOf @param {import('./places.js').Place} place @returns {Storage} */
export function siteStorage(context, storeOf, place) {
  const own = ownStorage(context, storeOf, place.name, PLACES);
  const close = () => own.close().finally(place.release);
  if (!storeOf) return { ...own, close };
  const others = PLACES.filter((name) => name !== place.name);
  /** @type {Set<string>} */
  const taken = new Set();

  /** @param {string[]} known @param {boolean} insists - on reading a program's own store that another tab is using */
  const readOthers = async (known, insists) => {
    /** @type {(() => unknown)[]} */
    const cleanups = [];
    /** @param {string} name */
    const readOne = async (name) => {
      const store = storeOf(name);
      const free = await tryPlace(context.id, name);
      const read = free ? null : peekerOf(store);
      if (!free) taken.add(name);
      if (!free && !read && !insists) return { disk: null, snapshots: [] };
      if (!read)
        cleanups.push(() =>
          Promise.resolve()
            .then(() => store.close?.())
            .finally(free?.release),
        );
      // Opening a database would create it.
      if (free && (await peekerOf(store)?.())?.length === 0) return { disk: null, snapshots: [] };
      const { disk, snapshots } = await load(context, read ? { ...store, read } : store, name, PLACES);
      return { disk: free && disk, snapshots };
    };
    const reads = others.map(readOne);
    try {
      const found = await Promise.all(reads);
      const merged = context.program.merge([...known, ...found.flatMap(({ snapshots }) => snapshots)]);
      // A group forgets old writers, so a store that stayed behind for good could bring back their values.
      for (const { disk, snapshots } of found)
        if (snapshots.some((one) => one !== merged)) await disk?.write([], () => [merged]);
      return [merged];
    } finally {
      await Promise.allSettled(reads);
      await Promise.allSettled(cleanups.map((cleanup) => cleanup()));
    }
  };

  return {
    async open() {
      const { disk, snapshots } = await own.open();
      return { disk, snapshots: await inTurn(context.id, () => readOthers(snapshots, false)) };
    },
    async readAgain(answerCount) {
      if (taken.size === 0 && answerCount === 0) return [];
      return inTurn(context.id, () => readOthers([], answerCount < taken.size));
    },
    close,
  };
}
