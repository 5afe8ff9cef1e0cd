/** The places of a group's tabs within one site. A Web Lock holds each, so even a tab that crashes gives it back. */

/** @typedef {{name: string, release: () => void}} Place */

/** The names of a group without a list of members. */
export const PLACES = [...'abcdefghijklmnop'];

/** A place is still taken for a moment after a reload. */
const PLACE_WAIT_MS = 3000;
/** A tab that takes longer over its turn is frozen. */
const TURN_WAIT_MS = 10_000;

/** @param {string} id @param {string} name */
const lockOf = (id, name) => `consensus-lab group ${id} ${name}`;

/** Node.js has locks too, but each process has its own. */
export const hasSiteLocks = () =>
  Boolean(globalThis.navigator?.locks) && ('document' in globalThis || 'WorkerGlobalScope' in globalThis);

/** @param {string} id @param {string} name @returns {Promise<Place | null>} null if another tab has it */
export function tryPlace(id, name) {
  return new Promise((resolve, reject) => {
    const hold = () => new Promise((release) => resolve({ name, release: () => release(undefined) }));
    navigator.locks
      .request(lockOf(id, name), { ifAvailable: true }, (lock) => (lock ? hold() : resolve(null)))
      .catch(reject);
  });
}

/** Starting tabs take turns, because each holds the free places while it reads their stores. @template T @param {string} id @param {() => Promise<T>} work @returns {Promise<T>} */
export async function inTurn(id, work) {
  const signal = AbortSignal.timeout(TURN_WAIT_MS);
  let hasBegun = false;
  try {
    return await navigator.locks.request(`consensus-lab joining ${id}`, { signal }, () => {
      hasBegun = true;
      return work();
    });
  } catch (error) {
    if (hasBegun || !signal.aborted) throw error;
    return work();
  }
}

/** @param {import('./peer.js').Context} context @param {string} [preferred] */
export function takePlace({ id, pulse }, preferred) {
  return inTurn(id, async () => {
    for (const endMs = pulse.nowMs + PLACE_WAIT_MS; pulse.nowMs < endMs; await pulse.next()) {
      for (const name of preferred ? [preferred, ...PLACES] : PLACES) {
        const place = await tryPlace(id, name);
        if (place) return place;
      }
    }
    throw new Error(`The group “${id}” is full: it has ${PLACES.length} peers.`);
  });
}

/** @param {string} id */
export async function takenPlaces(id) {
  const { held = [] } = await navigator.locks.query();
  return PLACES.filter((place) => held.some(({ name }) => name === lockOf(id, place)));
}
