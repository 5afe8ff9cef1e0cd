/** The stores that come with the runtime. */

import { checkText } from './checks.js';
import { connect } from './indexed-db.js';

/** @import { Store } from './types/runtime.js' */

/**
 * Where a cluster's hub finds a store. `page` is the program's own object, for which a node has to wait.
 * @typedef {{kind: 'page' | 'page-memory' | 'hub-memory'} | {kind: 'database', database: string}} Placement
 */

/** @type {WeakMap<Store, {methods: [string, unknown][], lend: () => Placement}>} */
const builtIn = new WeakMap();
/** By a store's `read`, so that a program may wrap its other methods. @type {WeakMap<Store['read'], Store['read']>} */
const peekers = new WeakMap();

/** @param {() => Placement} lend @param {Store} store @param {Store['read']} [peek] */
function register(lend, store, peek) {
  builtIn.set(store, { methods: Object.entries(store), lend });
  if (peek) peekers.set(store.read, peek);
  return store;
}

/** Gives a store to a cluster, until its `close`. @param {Store} store @returns {Placement} */
export function lendStore(store) {
  const found = builtIn.get(store);
  const isUnchanged = found?.methods.every(([name, method]) => Object(store)[name] === method);
  return found && isUnchanged ? found.lend() : { kind: 'page' };
}

/** The function that reads a store without taking or creating it, if it has one. @param {Store} store */
export const peekerOf = (store) => peekers.get(store.read);

/** @returns {Store} */
export function memoryStore() {
  /** @type {string[]} */
  let entries = [];
  return register(() => ({ kind: 'page-memory' }), {
    read: () => [...entries],
    append(entry) {
      entries.push(entry);
    },
    replace(entry) {
      entries = [entry];
    },
  });
}

const ENTRIES = 'entries';
/** A write must be on the disk before its step's outputs leave. */
const DURABLE = /** @type {const} */ ({ autoIncrement: true, durability: 'strict' });
/** After a reload, the browser takes a moment to release the locks of the page before. */
const LOCK_WAIT_MS = 3000;

/**
 * @param {string} database
 * @returns {Store}
 */
export function indexedDbStore(database) {
  checkText('name of the database', database);
  if (!globalThis.indexedDB) throw new Error('There is no IndexedDB here. Use another store.');
  if (!navigator.locks) throw new Error('This store needs Web Locks, so the page has to be on HTTPS or localhost.');
  /** @type {import('./indexed-db.js').Connection | undefined} */
  let connection;
  /** @type {(() => void) | undefined} */
  let unlock;
  let hasEntries = false;

  /** @type {import('./indexed-db.js').Connection['transact']} */
  async function transact(mode, request) {
    connection ??= await connect(database, ENTRIES, DURABLE);
    try {
      return await connection.transact(mode, request);
    } catch (error) {
      // Safari closes the connections of a tab in the background. A transaction then fails without any effect.
      if (!unlock || !['InvalidStateError', 'UnknownError'].includes(Object(error).name)) throw error;
      connection.close();
      // A node whose database was deleted must fail, and not continue in an empty one.
      const reopened = await connect(database, ENTRIES, { ...DURABLE, mustExist: true }).catch(() => null);
      if (!reopened) throw error;
      connection = reopened;
      const [count] = await reopened.transact('readonly', (entries) => [entries.count()]);
      if (count === 0 && hasEntries) throw error;
      return reopened.transact(mode, request);
    }
  }

  async function peek() {
    // Opening a missing database locks it until this page has answered, which a frozen one does not.
    if (!(await indexedDB.databases()).some(({ name }) => name === database)) return [];
    const own = await connect(database, ENTRIES, { mustExist: true }).catch((error) => {
      if (error?.name !== 'AbortError') throw error;
    });
    return own ? readAll(own.transact).finally(own.close) : [];
  }

  /** @returns {Placement} */
  function lend() {
    // The program has read it, so this thread has the lock.
    if (unlock) return { kind: 'page' };
    // The hub takes the lock for this object.
    unlock = () => {};
    return { kind: 'database', database };
  }

  return register(
    lend,
    {
      async read() {
        unlock ??= await lock(database);
        connection?.close();
        connection = undefined;
        hasEntries = false;
        return readAll(transact);
      },
      async append(entry) {
        await transact('readwrite', (entries) => [entries.add(entry)]);
      },
      async replace(entry) {
        await transact('readwrite', (entries) => [entries.clear(), entries.add(entry)]);
        hasEntries = true;
      },
      close() {
        connection?.close();
        unlock?.();
        unlock = undefined;
      },
    },
    peek,
  );
}

/**
 * Takes a database for one node. Two would overwrite each other's acknowledged writes.
 * @param {string} database
 * @returns {Promise<() => void>} releases it
 */
function lock(database) {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(LOCK_WAIT_MS);
    const hold = () => new Promise((release) => resolve(() => release(undefined)));
    navigator.locks.request(`consensus-lab store ${database}`, { signal }, hold).catch((error) => {
      const inUse = `The database ${database} is in use by another node, in this tab or another.`;
      reject(signal.aborted ? new Error(inUse) : error);
    });
  });
}

/** @param {import('./indexed-db.js').Connection['transact']} transact @returns {Promise<string[]>} */
async function readAll(transact) {
  const [all] = await transact('readonly', (entries) => [entries.getAll()]);
  return all;
}
