/** The three ways into a group: as a tab, as a device, or with the program's own name and transport. */

import { checkMethods, checkObject, checkText, checkTexts, invalid } from '../checks.js';
import { indexedDbStore, memoryStore } from '../stores.js';
import { pairChannels } from './channels.js';
import { connectDevice } from './devices.js';
import { PLACES, hasSiteLocks, takePlace, takenPlaces } from './places.js';
import { PULSE_MS } from './pulse.js';
import { checkSecret } from './secret.js';
import { Site } from './site.js';
import { ownStorage, siteStorage } from './storage.js';

/** @import { GroupOptions } from '../types/runtime.js' */
/** @import { Context, Seat } from './peer.js' */
/** @import { StoreOf } from './storage.js' */

/**
 * `take` prefers the name that the page had before, and calls `onLost` if another peer takes its name later.
 * @typedef {{mode: import('./copy.js').Mode, take: (context: Context, preferred: string | undefined, onLost: () => void) => Promise<Seat>}} Seating
 */

/** For how many timeouts a starting peer waits for a first answer, and for a tab that it knows to be there. */
const SEARCH_TIMEOUTS = 2;
const TAB_TIMEOUTS = 4;

/** As the names of nodes. */
const NAME = /^[\p{L}\p{N}][\p{L}\p{N}\p{M}_'-]{0,23}$/u;

/** IndexedDB. Throws if it cannot be used. @param {string} id @returns {NonNullable<GroupOptions['store']>} */
function defaultStore(id) {
  if (!hasSiteLocks() || !globalThis.indexedDB)
    throw new TypeError(
      'Except on a page with HTTPS or on localhost, a group needs the option “store”. To keep nothing, pass memoryStore.',
    );
  return (name) => indexedDbStore(`consensus-lab group ${id} ${name}`);
}

/** Throws if the options do not fit together. @param {string} id @param {GroupOptions} given @returns {Seating} */
export function seatingOf(id, given) {
  const { name, members, transport, peerjs } = given;
  if (given.store !== undefined && typeof given.store !== 'function')
    throw invalid('store', 'a function from a peer’s name to its store', given.store);
  if (transport !== undefined && peerjs !== undefined) throw new TypeError('Pass either “transport” or “peerjs”.');
  if (transport === undefined && (name !== undefined || members !== undefined))
    throw new TypeError('The options “name” and “members” need a transport: a tab takes a free name by itself.');
  if (peerjs !== undefined) checkPeerjs(id, peerjs);
  else if (transport === undefined && !hasSiteLocks())
    throw new Error('A group of tabs needs a page on HTTPS or localhost. Elsewhere, pass a name and a transport.');
  // A store in memory would end with its peer, and so holds nothing that the peer does not.
  const store = given.store === memoryStore ? undefined : (given.store ?? defaultStore(id));
  if (transport !== undefined) return ownSeating(transport, given, store);
  return peerjs === undefined ? tabSeating(store) : deviceSeating(peerjs, store);
}

/** @param {Seat['transport']} transport @param {GroupOptions} options @param {StoreOf} store @returns {Seating} */
function ownSeating(transport, { name, members: listed }, store) {
  checkMethods('transport', transport, ['open']);
  const members = checkTexts('members', listed ?? PLACES);
  for (const [index, member] of members.entries())
    if (!NAME.test(member) || members.indexOf(member) < index)
      throw invalid('member', "a name of its own, of 1 to 24 letters, digits, “-”, “_” or “'”", member);
  if (name === undefined || !members.includes(name))
    throw invalid('name', listed ? 'one of the members' : 'a letter from a to p, or the option “members” too', name);
  return {
    mode: 'own',
    async take(context) {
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

/** @param {StoreOf} store @returns {Seating} */
function tabSeating(store) {
  return {
    mode: 'tab',
    async take(context, preferred) {
      const place = await takePlace(context, preferred);
      const storage = store
        ? siteStorage(context, store, place, false)
        : { ...ownStorage(context, store, place.name, PLACES), close: async () => place.release() };
      const report = (/** @type {string} */ message) => context.onProblem({ name: place.name, kind: 'store', message });
      return {
        name: place.name,
        members: PLACES,
        transport: pairChannels(context.id),
        storage,
        site: new Site(context.id, storage, report),
        async expectsMore(links, waitedMs) {
          const isSilent = (/** @type {string} */ name) => name !== place.name && !links.get(name);
          const timeouts = links.running().length > 0 ? 1 : TAB_TIMEOUTS;
          return waitedMs < timeouts * context.timeoutMs && (await takenPlaces(context.id)).some(isSilent);
        },
      };
    },
  };
}

/** @param {string} id @param {NonNullable<GroupOptions['peerjs']>} peerjs */
function checkPeerjs(id, peerjs) {
  checkObject('peerjs', peerjs, ['Peer', 'options']);
  if (typeof peerjs.Peer !== 'function') throw invalid('peerjs.Peer', 'the class Peer of PeerJS', peerjs.Peer);
  checkObject('peerjs.options', peerjs.options);
  checkText('host of the signalling server', peerjs.options.host);
  if (Object(peerjs.options).token !== undefined)
    throw new TypeError(
      'A group cannot use PeerJS’s option “token”: the signalling server would give two devices with one token the same name.',
    );
  checkSecret(id);
}

/** @param {NonNullable<GroupOptions['peerjs']>} peerjs @param {StoreOf} store @returns {Seating} */
function deviceSeating(peerjs, store) {
  // Two tabs would otherwise overwrite each other's store.
  if (store && !hasSiteLocks() && 'document' in globalThis)
    throw new Error('A store needs a page on HTTPS or localhost. To keep nothing, pass memoryStore.');
  /** @type {Map<string, number>} */
  const lostMs = new Map();
  return {
    mode: 'device',
    async take(context, preferred, onLost) {
      // The store goes by a place within this site, whatever the device's name in the group is.
      const place = store && hasSiteLocks() ? await takePlace(context) : null;
      const storage =
        store && place ? siteStorage(context, store, place, true) : ownStorage(context, store, 'a', PLACES);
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
