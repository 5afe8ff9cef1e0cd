/** `joinGroup`, which `pkg/runtime.d.ts` documents. */

import { checkObject, checkText, invalid } from '../checks.js';
import { listenersOf, shielded } from '../listeners.js';
import { Changes, errorOf } from './changes.js';
import { checkSize, jsonOf } from './json.js';
import { TIMEOUT_MS_MAX } from './links.js';
import { Mirror } from './mirror.js';
import { loadProgram } from './program.js';
import { Pulse } from './pulse.js';
import { seatingOf } from './seats.js';
import { Visits } from './visits.js';

/** @import { Problem } from '../../../pkg/runtime.js' */

/** A wireless link can stall for seconds without notice. */
const TIMEOUT_MS = { tab: 1500, own: 1500, device: 4000 };
const TIMEOUT_MS_MIN = 500;

/** @type {typeof import('../../../pkg/runtime.js').joinGroup} */
export async function joinGroup(id, options = {}) {
  checkText('name of the group', id);
  checkObject('options', options, ['name', 'transport', 'members', 'peerjs', 'store', 'timeoutMs', 'onProblem']);
  const report = listenersOf(options).onProblem;
  const seating = seatingOf(options);
  const { timeoutMs = TIMEOUT_MS[seating.kind] } = options;
  if (!(Number.isFinite(timeoutMs) && timeoutMs >= TIMEOUT_MS_MIN && timeoutMs <= TIMEOUT_MS_MAX))
    throw invalid('timeoutMs', `a number from ${TIMEOUT_MS_MIN} to ${TIMEOUT_MS_MAX}`, timeoutMs);
  const program = await loadProgram(id);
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
    notify(mirror.takeMembers({ name: mirror.name, host: null, peers: [], presence: [] }));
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
    checkText('key', key);
    if (end) throw errorOf({ status: 'failed', text: end });
    return changes.add(key, how);
  }

  const pulse = new Pulse(timeoutMs, (reason) => {
    const message = `The group’s worker has failed, so the others may drop this tab while it is hidden: ${reason}.`;
    report({ name: mirror.name, kind: 'transport', message });
  });
  const visits = new Visits(seating, {
    id,
    program,
    pulse,
    timeoutMs,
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
    get peers() {
      return mirror.peers;
    },
    get presence() {
      return mirror.presence;
    },
    get: (key) => mirror.get(key),
    entries: () => mirror.entries(),
    set: async (key, value) => change(key, { json: jsonOf(value) }),
    delete: async (key) => change(key, { json: null }),
    async update(key, compute) {
      if (typeof compute !== 'function') throw invalid('update', 'a function from the value to the next', compute);
      return change(key, { compute });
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
}
