/** A name in a group of tabs, with its store. A Web Lock holds it, so even a tab that crashes gives it back. */

import { checkMethods } from '../checks.js';
import { openDisk } from '../disk.js';
import { PLACES, protocolNameOf } from './peer.js';

/** @import { Store } from '../../../pkg/runtime.js' */
/** @typedef {NonNullable<Awaited<ReturnType<typeof takePlace>>>} Place */

/** The only entry of a store whose values another place has taken over. A store has no method to empty it. */
const VACANT = '{}';

/** @param {string} lock @returns {Promise<(() => void) | null>} releases it; null if it is held */
function tryLock(lock) {
  return new Promise((resolve, reject) => {
    const hold = () => new Promise((release) => resolve(() => release(undefined)));
    navigator.locks.request(lock, { ifAvailable: true }, (held) => (held ? hold() : resolve(null))).catch(reject);
  });
}

/** Resolves with null if another tab has it. @param {string} id @param {string} name @param {(name: string) => Store} storeOf */
export async function takePlace(id, name, storeOf) {
  const unlock = await tryLock(`consensus-lab group ${id} ${name}`);
  if (!unlock) return null;
  /** @type {Store} */
  let store;
  try {
    store = storeOf(name);
    checkMethods('store', store, ['read', 'append', 'replace']);
  } catch (error) {
    unlock();
    throw error;
  }
  return {
    name,
    store,
    async readRecords() {
      const read = async () => (await store.read()).filter((entry) => entry !== VACANT);
      const owner = { protocol: protocolNameOf(id), name, members: PLACES, added: [] };
      return (await openDisk({ ...store, read }, owner, 0, () => false)).records;
    },
    vacate: () => store.replace(VACANT),
    async release() {
      try {
        await store.close?.();
      } finally {
        unlock();
      }
    },
  };
}
