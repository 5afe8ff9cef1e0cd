/** The three ways into a group: as a tab, as a device, or with the program's own name and transport. */

import { checkMethods, checkObject, checkText, checkTexts, invalid } from '../checks.js';
import { pairChannels } from './channels.js';
import { connectDevice } from './devices.js';
import { hasSiteLocks, takePlace, takenPlaces } from './places.js';
import { PLACES } from './program.js';
import { PULSE_MS } from './pulse.js';
import { ownStorage, siteStorage } from './storage.js';

/** @import { GroupOptions } from '../types/runtime.js' */
/** @import { Context, Seat } from './peer.js' */

/**
 * `take` prefers the name that the page had before, and calls `onLost` if another peer takes its name later.
 * @typedef {{kind: 'tab' | 'device' | 'own', take: (context: Context, preferred: string | undefined, onLost: () => void) => Promise<Seat>}} Seating
 */

/** For how many timeouts a starting peer waits for a first answer, and for a tab that it knows to be there. */
const SEARCH_TIMEOUTS = 2;
const TAB_TIMEOUTS = 4;

/** Throws if the options do not fit together. @param {GroupOptions} options @returns {Seating} */
export function seatingOf(options) {
  const { name, members, transport, peerjs, store } = options;
  if (store !== undefined && typeof store !== 'function')
    throw invalid('store', 'a function from a peer’s name to its store', store);
  if (transport !== undefined && peerjs !== undefined) throw new TypeError('Pass either “transport” or “peerjs”.');
  if (transport !== undefined) return ownSeating(transport, options);
  if (name !== undefined || members !== undefined)
    throw new TypeError('The options “name” and “members” need a transport: a tab takes a free name by itself.');
  return peerjs === undefined ? tabSeating(options) : deviceSeating(peerjs, options);
}

/** @param {Seat['transport']} transport @param {GroupOptions} options @returns {Seating} */
function ownSeating(transport, { name, members: listed, store }) {
  checkMethods('transport', transport, ['open']);
  const members = checkTexts('members', listed ?? PLACES);
  if (name === undefined || !members.includes(name))
    throw invalid('name', listed ? 'one of the members' : 'a letter from a to p, or the option “members” too', name);
  return {
    kind: 'own',
    async take(context) {
      // This reports an invalid name before the peer greets anyone.
      context.program.start({ name, members }).node.free();
      /** @type {Seat['expectsMore']} */
      function expectsMore(links, waitedMs) {
        const hasAll = links.names().length === members.length - 1;
        // Another peer with this name needs a moment to say so.
        if (hasAll || (links.running().length > 0 && !links.knowsOfMore())) return waitedMs < 2 * PULSE_MS;
        return waitedMs < SEARCH_TIMEOUTS * links.timeoutMs();
      }
      return { name, members, transport, storage: ownStorage(context, store, name, members), expectsMore };
    },
  };
}

/** @param {GroupOptions} options @returns {Seating} */
function tabSeating({ store }) {
  if (!hasSiteLocks())
    throw new Error('A group of tabs needs a page on HTTPS or localhost. Elsewhere, pass a name and a transport.');
  return {
    kind: 'tab',
    async take(context, preferred) {
      const place = await takePlace(context, preferred);
      return {
        name: place.name,
        members: PLACES,
        transport: pairChannels(context.id),
        storage: siteStorage(context, store, place),
        async expectsMore(links, waitedMs) {
          const isSilent = (/** @type {string} */ name) => name !== place.name && !links.get(name);
          const timeouts = links.running().length > 0 ? 1 : TAB_TIMEOUTS;
          return waitedMs < timeouts * context.timeoutMs && (await takenPlaces(context.id)).some(isSilent);
        },
      };
    },
  };
}

/** @param {NonNullable<GroupOptions['peerjs']>} peerjs @param {GroupOptions} options @returns {Seating} */
function deviceSeating(peerjs, { store }) {
  checkObject('peerjs', peerjs, ['Peer', 'options']);
  if (typeof peerjs.Peer !== 'function') throw invalid('peerjs.Peer', 'the class Peer of PeerJS', peerjs.Peer);
  checkObject('peerjs.options', peerjs.options);
  checkText('host of the signalling server', peerjs.options.host);
  // Two tabs would otherwise overwrite each other's store.
  if (store && !hasSiteLocks() && 'document' in globalThis)
    throw new Error('A store needs a page on HTTPS or localhost.');
  /** @type {Map<string, number>} */
  const lostMs = new Map();
  return {
    kind: 'device',
    async take(context, preferred, onLost) {
      // The store goes by a place within this site, whatever the device's name in the group is.
      const place = store && hasSiteLocks() ? await takePlace(context) : null;
      const storage = place ? siteStorage(context, store, place) : ownStorage(context, store, 'a', PLACES);
      try {
        const device = await connectDevice(peerjs, context, { preferred, lostMs, onLost });
        return {
          name: device.name,
          members: PLACES,
          transport: device,
          storage,
          device,
          expectsMore: (...given) => device.expectsMore(...given),
        };
      } catch (error) {
        await storage.close();
        throw error;
      }
    },
  };
}
