/** IndexedDB as promises, for a database with one object store. The runtime's stores and the lab page's both use it. */

/**
 * @typedef {object} Connection
 * @property {(mode: IDBTransactionMode, request: (store: IDBObjectStore) => IDBRequest[]) => Promise<any[]>} transact -
 *   runs one transaction, and resolves with the results of its requests when it is complete. `request` makes them all
 *   at once.
 * @property {() => void} close
 */

/**
 * @param {string} database
 * @param {string} store
 * @param {object} [options]
 * @param {boolean} [options.mustExist] - a missing database is an `AbortError`, and is not created
 * @param {boolean} [options.autoIncrement] - a new store numbers its entries
 * @param {IDBTransactionDurability} [options.durability]
 * @returns {Promise<Connection>}
 */
export function connect(database, store, { mustExist = false, autoIncrement = false, durability = 'default' } = {}) {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(database, 1);
    request.onupgradeneeded = () => {
      if (mustExist) request.transaction?.abort();
      else request.result.createObjectStore(store, { autoIncrement });
    };
    request.onerror = (event) => {
      // Firefox would also raise it as an error of the page.
      event.preventDefault();
      reject(request.error);
    };
    request.onsuccess = () => {
      const opened = request.result;
      const close = () => opened.close();
      opened.onversionchange = close;
      resolve({
        async transact(mode, makeRequests) {
          const transaction = opened.transaction(store, mode, { durability });
          return commit(transaction, makeRequests(transaction.objectStore(store)));
        },
        close,
      });
    };
  });
}

/** @param {IDBTransaction} transaction @param {IDBRequest[]} requests */
async function commit(transaction, requests) {
  // WebKit freezes a page that is left with a transaction open, and then blocks the database.
  transaction.commit();
  const completed = new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error ?? new Error('The transaction was aborted.'));
  });
  // Chromium delivers a large value after its transaction has completed.
  const results = requests.map(
    (request) =>
      new Promise((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(transaction.error ?? request.error);
      }),
  );
  return (await Promise.all([completed, ...results])).slice(1);
}
