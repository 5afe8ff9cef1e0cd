/**
 * Makes this tab a peer. It leaves when the page is closed or goes into the back/forward cache, and joins again with the
 * values that it had. A frozen tab is just a silent peer.
 */

import { messageOf } from '../checks.js';
import { Remote } from '../remote.js';
import { startWorker } from '../start-worker.js';
import { stepFile } from '../step-files.js';
import { memoryStore } from '../stores.js';
import { pairChannels } from './channels.js';
import { PLACES } from './peer.js';
import { takePlace } from './place.js';

/** @import { Store } from '../../../pkg/runtime.js' */
/** @import { Listeners, Peer } from './peer.js' */
/** @import { Place } from './place.js' */
/** @typedef {{module: WebAssembly.Module, id: string, storeOf?: (name: string) => Store}} Options */

/** A place is still taken for a moment after a reload, and while a new tab reads its store. */
const PLACE_WAIT_MS = 3000;
const PLACE_RETRY_MS = 100;

/** @param {Options} options @param {Listeners} listeners @returns {Promise<Peer>} */
export async function startTab(options, listeners) {
  if (!globalThis.navigator?.locks)
    throw new Error('A group of tabs needs a page on HTTPS or localhost. Elsewhere, pass a name and a transport.');
  let visit = await startVisit(options, listeners);
  let joining = Promise.resolve();
  let onReturn = () => {};
  const events = new AbortController();

  /** @param {unknown} error */
  function fail(error) {
    listeners.onProblem({ name: visit.place.name, kind: 'stopped', message: messageOf(error) });
  }

  async function rejoin() {
    await visit.stop();
    if (events.signal.aborted) return;
    listeners.onNews({ name: visit.place.name, host: null, peers: [], updates: [] });
    visit = await startVisit(options, listeners, visit.place);
  }

  /** Later changes wait for the page's return, because its own listeners may hear of that first. */
  function onHide() {
    visit.stop().catch(fail);
    const returned = new Promise((resolve) => {
      onReturn = () => resolve(undefined);
    });
    joining = Promise.all([joining, returned]).then(rejoin).catch(fail);
  }

  globalThis.addEventListener?.('pagehide', onHide, { signal: events.signal });
  globalThis.addEventListener?.('pageshow', () => onReturn(), { signal: events.signal });
  return {
    change: (key, json) => joining.then(() => visit.change(key, json)),
    async stop() {
      events.abort();
      onReturn();
      await joining;
      await visit.stop();
    },
  };
}

/**
 * Takes a place and runs a worker in it. The last tab to close may have had any place, so with stores it also takes over
 * the values of all free ones.
 * @param {Options} options
 * @param {Listeners} listeners
 * @param {Place} [previous] - where this page was before it was hidden
 */
async function startVisit({ module, id, storeOf }, listeners, previous) {
  const inherited = previous && !storeOf ? [await previous.readRecords()] : [];
  const own = await findPlace(id, storeOf ?? memoryStore, previous?.name);
  const visit = new Visit(id, own, listeners);
  /** @type {Place[]} */
  const others = [];
  try {
    if (storeOf) {
      inherited.push(await own.readRecords());
      for (const name of PLACES) {
        const place = await takePlace(id, name, storeOf);
        if (!place) continue;
        others.push(place);
        const records = await place.readRecords();
        if (records.length > 0) inherited.push(records);
        else await others.pop()?.release();
      }
    }
    await visit.start({ module, id, name: visit.place.name, inherited }, Boolean(storeOf));
    for (const place of others) await place.vacate();
    return visit;
  } catch (error) {
    await visit.stop();
    throw error;
  } finally {
    await Promise.allSettled(others.map((place) => place.release()));
  }
}

/** @param {string} id @param {(name: string) => Store} storeOf @param {string} [preferred] */
async function findPlace(id, storeOf, preferred) {
  for (let waitedMs = 0; waitedMs < PLACE_WAIT_MS; waitedMs += PLACE_RETRY_MS) {
    for (const name of preferred ? [preferred, ...PLACES] : PLACES) {
      const place = await takePlace(id, name, storeOf);
      if (place) return place;
    }
    await new Promise((resolve) => setTimeout(resolve, PLACE_RETRY_MS));
  }
  throw new Error(`The group “${id}” is full: it has ${PLACES.length} peers.`);
}

/** The worker in a place. */
class Visit {
  place;
  #id;
  #worker;
  /** @type {Remote<import('./tab-worker.js').TabWorker>} */
  #remote;
  #farewell = '';
  #failure = '';
  /** @type {void | Promise<void>} */
  #writing = undefined;
  /** @type {Promise<void> | undefined} */
  #stopping;

  /** @param {string} id @param {Place} place @param {Listeners} listeners */
  constructor(id, place, listeners) {
    this.place = place;
    this.#id = id;
    /** @type {import('./tab-worker.js').Page} */
    const served = {
      ...listeners,
      onFarewell: (packet) => {
        this.#farewell = packet;
      },
      write: async (method, entry) => {
        this.#writing = place.store[method](entry);
        await this.#writing;
      },
    };
    this.#remote = new Remote((message) => this.#worker.postMessage(message), served);
    this.#worker = startWorker(
      stepFile('worker'),
      'group',
      (message) => this.#remote.receive(message),
      (reason) => {
        this.#failure = `The group’s worker has failed: ${reason}.`;
        this.#remote.close();
        listeners.onProblem({ name: place.name, kind: 'stopped', message: this.#failure });
      },
    );
  }

  /** @param {import('./peer.js').Seat} seat @param {boolean} isDurable */
  async start(seat, isDurable) {
    await this.#remote.call('start', seat, isDurable);
    if (this.#failure) throw new Error(this.#failure);
  }

  /** @type {Peer['change']} */
  async change(key, json) {
    return (await this.#remote.call('change', key, json)) ?? { status: 'unknown', text: 'the tab has left the group' };
  }

  /** A page that is closing gets no further turn, so it says goodbye for its worker, and at once. */
  stop() {
    if (this.#stopping) return this.#stopping;
    this.#worker.terminate();
    this.#remote.close();
    if (this.#farewell) {
      const endpoint = pairChannels(this.#id).open(this.place.name, () => {});
      for (const peer of PLACES) endpoint.send(peer, this.#farewell);
      endpoint.close();
    }
    this.#stopping = Promise.allSettled([this.#writing]).then(this.place.release);
    return this.#stopping;
  }
}
