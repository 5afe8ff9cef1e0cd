/** The stores that come with the runtime. */

import { checkText } from './checks.js';

/** @import { Store } from '../../pkg/runtime.js' */

/** @returns {Store} */
export function memoryStore() {
  /** @type {string[]} */
  let entries = [];
  return {
    read: () => [...entries],
    append(entry) {
      entries.push(entry);
    },
    replace(entry) {
      entries = [entry];
    },
  };
}

const ENTRIES = 'entries';

/**
 * It uses IndexedDB directly, because idb-keyval cannot ask for strict durability.
 * @param {string} database
 * @returns {Store}
 */
export function indexedDbStore(database) {
  checkText('name of the database', database);
  if (!globalThis.indexedDB) throw new Error('There is no IndexedDB here. Use another store.');
  /** @type {IDBDatabase | undefined} */
  let connection;

  /** @template T @param {IDBTransactionMode} mode @param {(entries: IDBObjectStore) => IDBRequest<T>} work @returns {Promise<T>} */
  async function transact(mode, work) {
    connection ??= await connect(database);
    const transaction = connection.transaction(ENTRIES, mode, { durability: 'strict' });
    const request = work(transaction.objectStore(ENTRIES));
    // WebKit freezes a page that is left with a transaction open, and then blocks the database.
    transaction.commit();
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error ?? new Error('The transaction was aborted.'));
    });
  }

  return {
    read() {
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
  };
}

/** @param {string} database @returns {Promise<IDBDatabase>} */
function connect(database) {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(database, 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(ENTRIES, { autoIncrement: true });
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      opening.result.onversionchange = () => opening.result.close();
      resolve(opening.result);
    };
  });
}
