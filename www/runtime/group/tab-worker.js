/** The worker's side of tab.js. A browser slows down the timers of a hidden tab, but not those of its worker. */

import { Remote } from '../remote.js';
import { pairChannels } from './channels.js';
import { PLACES, startPeer } from './peer.js';

/** @typedef {import('./peer.js').Listeners & {onFarewell: (packet: string) => void, write: (method: 'append' | 'replace', entry: string) => Promise<void>}} Page */

/** Tabs answer a greeting within milliseconds. One that is too busy is met a second later. */
const JOIN_MS = 200;

export class TabWorker {
  /** @type {Remote<Page>} */
  #page;
  /** @type {import('./peer.js').Peer | undefined} */
  #peer;

  /** @param {MessagePort} port */
  constructor(port) {
    this.#page = new Remote((message) => port.postMessage(message), this);
    port.onmessage = ({ data }) => this.#page.receive(data);
  }

  /** @param {import('./peer.js').Seat} seat @param {boolean} isDurable - otherwise no step waits for the page's store */
  async start(seat, isDurable) {
    const page = this.#page;
    /** @param {'append' | 'replace'} method */
    const writer = (method) => async (/** @type {string} */ entry) => {
      if (isDurable) await page.call('write', method, entry);
      else page.notify('write', method, entry);
    };
    // The page has read the store, and passes its records with the inherited ones.
    const store = { read: () => [], append: writer('append'), replace: writer('replace') };
    this.#peer = await startPeer(
      seat,
      { members: PLACES, transport: pairChannels(seat.id), store, joinMs: JOIN_MS },
      {
        onNews: (news) => page.notify('onNews', news),
        onProblem: (problem) => page.notify('onProblem', problem),
        onFarewell: (packet) => page.notify('onFarewell', packet),
      },
    );
  }

  /** @param {string} key @param {string | null} json */
  change(key, json) {
    return this.#peer?.change(key, json);
  }
}
