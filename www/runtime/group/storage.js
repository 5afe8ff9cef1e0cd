/**
 * The stores of a peer. A tab or a device writes to that of its place within its site, and reads those of all other
 * places, taken or not. No store is ever emptied, so a start can be interrupted anywhere.
 */

import { checkMethods, messageOf } from '../checks.js';
import { openDisk } from '../disk.js';
import { peekerOf } from '../stores.js';
import { watchedStore } from '../watched-store.js';
import { uncovered } from './copy.js';
import { PLACES, inTurn, tryPlace } from './places.js';
import { readRecords, recordsOf } from './records.js';

/** @import { Store } from '../types/runtime.js' */
/** @import { Past } from './agreement.js' */
/** @import { Disk } from './journal.js' */
/** @import { Context } from './peer.js' */
/** @import { Stored } from './records.js' */
/** @typedef {((name: string) => Store) | undefined} StoreOf */
/** @typedef {Stored & {disk: Disk | null}} Opened */

/**
 * @typedef {object} Storage
 * @property {(id: string, inherited: Stored | null) => Promise<{disk: Disk | null, past: Past}>} open - makes it the
 *   store of this id. `inherited` is from the page's previous peer, and counts if the store is empty
 * @property {(skipped: string[]) => Promise<Stored[]>} readOthers - the site's stores, except for those of these places
 * @property {() => Promise<void>} close
 */

/** The only entry of a store that an earlier version has emptied. */
const VACANT = '{}';
/** A roll can name only the latest few starts of a store. */
const IDS_MAX = 32;
const MODE_TEXTS = {
  tab: 'tabs, which is joined without “peerjs” or “transport”',
  device: 'devices, which is joined with “peerjs”',
  own: 'processes, which is joined with “transport”',
};

/** @returns {Opened} */
const nothing = () => ({ ...readRecords([]), disk: null });

/** @param {Context} context @param {Store} given @param {string} name @param {readonly string[]} members @returns {Promise<Opened>} */
async function load({ protocol, mode, onProblem }, given, name, members) {
  checkMethods('store', given, ['read', 'append', 'replace']);
  const store = watchedStore(given, name, onProblem);
  const read = async () => {
    const entries = await store.read();
    return entries?.[0] === VACANT ? entries.slice(1) : entries;
  };
  const { disk, records } = await openDisk({ ...store, read }, { protocol, name, members, added: [] }, 0, () => false);
  try {
    const stored = readRecords(records);
    // Each mode has its own proof that absent members decide nothing, which does not hold for those of another.
    const storedMode = stored.copy.view?.roll.mode ?? mode;
    if (storedMode !== mode) throw new Error(`It belongs to a group of ${MODE_TEXTS[storedMode]}.`);
    return { ...stored, disk };
  } catch (error) {
    throw new Error(`The store of ${name} cannot be used. ${messageOf(error)}`, { cause: error });
  }
}

/**
 * @param {string} id
 * @param {Opened} own
 * @param {Stored | null} inherited
 * @param {Stored[]} others - the site's
 * @param {string[]} adopted - the ids that it takes over from those
 */
async function begin(id, own, inherited, others, adopted) {
  const first = inherited && own.ids.length === 0 ? inherited : own;
  const all = [first, own, ...others];
  const copies = uncovered(all.map(({ copy }) => copy));
  // Its own copy is about to be overwritten, so it stays the peer's unless another has all of it.
  const copy = copies.find((one) => one === first.copy) ?? copies.find(({ view }) => view) ?? copies[0] ?? first.copy;
  const term = Math.max(...all.map((stored) => stored.term));
  const ids = [...adopted, ...first.ids];
  // Those with a vote stay, however often the peer starts without a quorum.
  const voters = copies.flatMap(({ view }) => [...(view?.roll.members ?? []), ...(view?.former?.members ?? [])]);
  const formers = [...new Set([...ids.filter((one) => voters.includes(one)), ...ids])].slice(0, IDS_MAX);
  await own.disk?.write([], () => recordsOf({ ids: [id, ...formers], term, copy }));
  return { disk: own.disk, past: { term, formers, copy, strays: copies.filter((one) => one !== copy) } };
}

/** One store, or none. @param {Context} context @param {StoreOf} storeOf @param {string} name @param {readonly string[]} members @returns {Storage} */
export function ownStorage(context, storeOf, name, members) {
  /** @type {Store | undefined} */
  let store;
  return {
    async open(id, inherited) {
      store = storeOf?.(name);
      return begin(id, store ? await load(context, store, name, members) : nothing(), inherited, [], []);
    },
    readOthers: async () => [],
    close: async () => store?.close?.(),
  };
}

/**
 * @param {Context} context
 * @param {NonNullable<StoreOf>} storeOf
 * @param {import('./places.js').Place} place
 * @param {boolean} adoptsVotes - whether it speaks for the ended peers of the site's other stores, as a device has to
 * @returns {Storage}
 */
export function siteStorage(context, storeOf, place, adoptsVotes) {
  /** @type {Store | undefined} */
  let own;

  /**
   * @template T
   * @param {string[]} skipped
   * @param {boolean} isStarting - it then holds the free places, and leaves out a program's own store that is in use
   * @param {(found: Opened[]) => Promise<T>} use - only the stores of the held places have a disk
   */
  async function withOthers(skipped, isStarting, use) {
    /** @type {(() => unknown)[]} */
    const cleanups = [];
    /** @param {string} name @returns {Promise<Opened>} */
    const readOne = async (name) => {
      const store = storeOf(name);
      const peek = peekerOf(store);
      const mayWrite = isStarting && (adoptsVotes || !peek);
      const free = mayWrite ? await tryPlace(context.id, name) : null;
      if (mayWrite && !free && !peek) return nothing();
      const takesStore = free !== null || !peek;
      if (takesStore)
        cleanups.push(() =>
          Promise.resolve()
            .then(() => store.close?.())
            .finally(free?.release),
        );
      // Opening a database would create it.
      if (free && (await peek?.())?.length === 0) return nothing();
      const opened = await load(context, takesStore ? store : { ...store, read: peek }, name, PLACES);
      return { ...opened, disk: free && opened.disk };
    };
    const reads = PLACES.filter((name) => name !== place.name && !skipped.includes(name)).map(readOne);
    try {
      return await use(await Promise.all(reads));
    } finally {
      await Promise.allSettled(reads);
      await Promise.allSettled(cleanups.map((cleanup) => cleanup()));
    }
  }

  /** @param {string} id @param {Opened} opened @param {Stored | null} inherited @param {Opened[]} others */
  async function start(id, opened, inherited, others) {
    const ended = others.filter(({ disk, ids }) => adoptsVotes && disk && ids.length > 0);
    const adopted = ended.flatMap(({ ids }) => ids);
    const begun = await begin(id, opened, inherited, others, adopted);
    // Two peers must not speak for the same one.
    for (const { disk, term, copy } of ended) await disk?.write([], () => recordsOf({ ids: [], term, copy }));
    return begun;
  }

  return {
    async open(id, inherited) {
      own = storeOf(place.name);
      const opened = await load(context, own, place.name, PLACES);
      return inTurn(context.id, () => withOthers([], true, (others) => start(id, opened, inherited, others)));
    },
    readOthers: (skipped) => withOthers(skipped, false, async (others) => others),
    close: () =>
      Promise.resolve()
        .then(() => own?.close?.())
        .finally(place.release),
  };
}
