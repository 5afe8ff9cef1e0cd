/** `joinGroup`, which `www/runtime/types/runtime.d.ts` documents. */

import { checkObject, checkText, invalid } from '../checks.js';
import { listenersOf, shielded } from '../listeners.js';
import { Changes } from './changes.js';
import { checkKey, checkSize, failure, jsonOf } from './json.js';
import { TIMEOUT_MS_MAX } from './links.js';
import { Mirror } from './mirror.js';
import { PULSE_MS, Pulse } from './pulse.js';
import { seatingOf } from './seats.js';
import { Visits } from './visits.js';

/** @import { Group, GroupOptions, Problem } from '../types/runtime.js' */

/** A wireless link can stall for seconds without notice. */
const TIMEOUT_MS = { tab: 1500, own: 1500, device: 4000 };
const TIMEOUT_MS_MIN = 500;
/** An idle link has about this many greetings in a timeout. */
const HEARTBEATS = { tab: 3, own: 3, device: 4 };
/** Greetings also find routes and repair presence. A device's traffic may be metered, so it sends fewer. */
const HEARTBEAT_MS_MAX = { tab: 400, own: 400, device: 5000 };
/** Stores have this name, followed by the group's id. */
const PROTOCOL = 'watercraft-group';
/** The bundler fills it in. @type {string} */
const VERSION = /** @type {any} */ (globalThis).CONSENSUS_LAB_VERSION;
const OPTIONS = ['name', 'transport', 'members', 'peerjs', 'store', 'timeoutMs', 'joinOnly', 'onProblem'];

/** Throws if one is invalid. @param {GroupOptions} options @param {import('./copy.js').Mode} mode */
function settingsOf(options, mode) {
  // Only a tab can see that a group does not exist. To any other peer, its members may just be out of reach.
  const { timeoutMs = TIMEOUT_MS[mode], joinOnly = mode !== 'tab' } = options;
  if (!(Number.isFinite(timeoutMs) && timeoutMs >= TIMEOUT_MS_MIN && timeoutMs <= TIMEOUT_MS_MAX))
    throw invalid('timeoutMs', `a number from ${TIMEOUT_MS_MIN} to ${TIMEOUT_MS_MAX}`, timeoutMs);
  if (typeof joinOnly !== 'boolean') throw invalid('joinOnly', 'true or false', joinOnly);
  const pulses = Math.floor(Math.min(timeoutMs / HEARTBEATS[mode], HEARTBEAT_MS_MAX[mode]) / PULSE_MS);
  return { timeoutMs, heartbeatMs: Math.max(1, pulses) * PULSE_MS, joinOnly };
}

/** The members of a group that only read. @param {Mirror} mirror */
function viewOf(mirror) {
  return {
    get name() {
      return mirror.name;
    },
    get host() {
      return mirror.host;
    },
    get isHost() {
      return mirror.host === mirror.name;
    },
    get status() {
      return mirror.status;
    },
    get peers() {
      return mirror.peers;
    },
    get presence() {
      return mirror.presence;
    },
    get: (/** @type {string} */ key) => mirror.get(key),
    entries: () => mirror.entries(),
  };
}

/** @type {typeof import('../types/runtime.js').joinGroup} */
export async function joinGroup(id, options = {}) {
  checkText('name of the group', id);
  checkObject('options', options, OPTIONS);
  const report = listenersOf(options).onProblem;
  const seating = seatingOf(id, options);
  const { timeoutMs, heartbeatMs, joinOnly } = settingsOf(options, seating.mode);
  const mirror = new Mirror();
  /** @type {Set<(value: undefined) => void>} */
  const subscribers = new Set();
  /** Why the peer has left. */
  let end = '';

  /** @param {boolean} hasChanged */
  function notify(hasChanged) {
    if (!hasChanged) return;
    for (const subscriber of [...subscribers]) if (subscribers.has(subscriber)) subscriber(undefined);
  }

  /** @param {string} reason */
  async function leave(reason) {
    end ||= reason;
    notify(mirror.takeMembers({ name: mirror.name, host: null, peers: [], presence: [], status: 'left' }));
    await visits.stop();
    pulse.close();
  }

  /** @param {Problem} problem */
  function onProblem(problem) {
    report(problem);
    if (problem.kind === 'stopped') void leave(problem.message);
  }

  /** @type {Changes['add']} */
  function change(key, how) {
    checkKey(key);
    if (end) throw failure(end);
    return changes.add(key, how);
  }

  // The others count a silence from the last heartbeat, which may be earlier than the stall.
  const pulse = new Pulse(timeoutMs - (heartbeatMs - PULSE_MS), (reason) => {
    const message = `The group’s worker has failed, so the others may drop this tab while it is hidden: ${reason}.`;
    report({ name: mirror.name, kind: 'transport', message });
  });
  const visits = new Visits(seating, {
    id,
    protocol: `${PROTOCOL} ${id}`,
    version: VERSION,
    mode: seating.mode,
    pulse,
    timeoutMs,
    heartbeatMs,
    joinOnly,
    onMembers: (members) => notify(!end && mirror.takeMembers(members)),
    onUpdate: (update) => notify(mirror.takeUpdate(update)),
    onProblem,
  });
  const changes = new Changes(visits);
  try {
    await visits.start();
  } catch (error) {
    await leave('It could not join.');
    throw error;
  }
  /** @type {Omit<Group<any, any>, keyof ReturnType<typeof viewOf>>} */
  const methods = {
    set: async (key, value) => change(key, { json: checkSize(jsonOf(value)) }),
    delete: async (key) => change(key, { json: null }),
    async update(key, compute) {
      if (typeof compute !== 'function') throw invalid('update', 'a function from the value to the next', compute);
      return change(key, { compute });
    },
    async takeOver() {
      if (!end) await visits.withPeer((peer) => peer.takeOver());
      if (end) throw failure(end);
    },
    setPresence(value) {
      const json = value === undefined ? '' : checkSize(jsonOf(value));
      if (!end) visits.setPresence(json);
    },
    subscribe(listener) {
      const subscriber = shielded('listener', listener);
      subscribers.add(subscriber);
      return () => void subscribers.delete(subscriber);
    },
    leave: () => leave(`${mirror.name} has left the group.`),
  };
  return Object.assign(viewOf(mirror), methods);
}
