/** The stores that come with the runtime. */

import { checkText } from './checks.js';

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
/** After a reload, the browser takes a moment to release the locks of the page before. */
const LOCK_WAIT_MS = 3000;

/**
 * It uses IndexedDB directly, because idb-keyval cannot ask for strict durability.
 * @param {string} database
 * @returns {Store}
 */
export function indexedDbStore(database) {
  checkText('name of the database', database);
  if (!globalThis.indexedDB) throw new Error('There is no IndexedDB here. Use another store.');
  if (!navigator.locks) throw new Error('This store needs Web Locks, so the page has to be on HTTPS or localhost.');
  /** @type {IDBDatabase | undefined} */
  let connection;
  /** @type {(() => void) | undefined} */
  let unlock;

  /** @template T @param {IDBTransactionMode} mode @param {(entries: IDBObjectStore) => IDBRequest<T>} work */
  async function transact(mode, work) {
    connection ??= await connect(database);
    return transactOn(connection, mode, work);
  }

  async function peek() {
    const own = await connect(database, false).catch((error) => {
      if (error?.name !== 'AbortError') throw error;
    });
    if (!own) return [];
    return transactOn(own, 'readonly', (entries) => entries.getAll()).finally(() => own.close());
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
        // Only a start may reconnect. A node whose database was deleted must fail, and not continue in an empty one.
        connection?.close();
        connection = undefined;
        return transact('readonly', (entries) => entries.getAll());
      },
      async append(entry) {
        await transact('readwrite', (entries) => entries.add(entry));
      },
      async replace(entry) {
        await transact('readwrite', (entries) => {
          entries.clear();
          return entries.add(entry);
        });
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

/** @param {string} database @param {boolean} creates - otherwise a missing one is an `AbortError` @returns {Promise<IDBDatabase>} */
function connect(database, creates = true) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(database, 1);
    opening.onupgradeneeded = () => {
      if (creates) opening.result.createObjectStore(ENTRIES, { autoIncrement: true });
      else opening.transaction?.abort();
    };
    opening.onerror = (event) => {
      // Firefox would also raise it as an error of the page.
      event.preventDefault();
      reject(opening.error);
    };
    opening.onsuccess = () => {
      opening.result.onversionchange = () => opening.result.close();
      resolve(opening.result);
    };
  });
}

/** @template T @param {IDBDatabase} connection @param {IDBTransactionMode} mode @param {(entries: IDBObjectStore) => IDBRequest<T>} work @returns {Promise<T>} */
function transactOn(connection, mode, work) {
  const transaction = connection.transaction(ENTRIES, mode, { durability: 'strict' });
  const request = work(transaction.objectStore(ENTRIES));
  // WebKit freezes a page that is left with a transaction open, and then blocks the database.
  transaction.commit();
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => {
      // Chromium delivers a large value after its transaction has completed.
      if (request.readyState === 'done') resolve(request.result);
      else request.onsuccess = () => resolve(request.result);
    };
    request.onerror = () => reject(transaction.error ?? request.error);
    transaction.onabort = () => reject(transaction.error ?? new Error('The transaction was aborted.'));
  });
}
