/** `joinGroup`, which `pkg/runtime.d.ts` documents. */

import { checkObject, checkText, checkTexts, invalid } from '../checks.js';
import { listenersOf, shielded } from '../listeners.js';
import { loadProtocol } from '../step.js';
import { memoryStore } from '../stores.js';
import { jsonOf } from './json.js';
import { Mirror } from './mirror.js';
import { PLACES, startPeer } from './peer.js';
import { startTab } from './tab.js';

/** @import { GroupOptions, Problem } from '../../../pkg/runtime.js' */
/** @import { Listeners, News } from './peer.js' */

/** @param {string} id @param {GroupOptions} options @param {Listeners} listeners */
async function start(id, { name, transport, members, store: storeOf }, listeners) {
  if (storeOf !== undefined && typeof storeOf !== 'function')
    throw invalid('store', 'a function from a peer’s name to its store', storeOf);
  const { module } = (await loadProtocol('watercraft')).program;
  if (transport === undefined) {
    if (name === undefined && members === undefined) return startTab({ module, id, storeOf }, listeners);
    throw new TypeError('The options “name” and “members” need a transport: a tab takes a free name by itself.');
  }
  const names = checkTexts('members', members ?? PLACES);
  if (name === undefined || !names.includes(name))
    throw invalid('name', members ? 'one of the members' : 'a letter from a to p, or the option “members” too', name);
  return startPeer(
    { module, id, name },
    { members: names, transport, store: (storeOf ?? memoryStore)(name) },
    listeners,
  );
}

/** @type {typeof import('../../../pkg/runtime.js').joinGroup} */
export async function joinGroup(id, options = {}) {
  checkText('name of the group', id);
  checkObject('options', options, ['name', 'transport', 'members', 'store', 'onProblem']);
  const report = listenersOf(options).onProblem;
  const mirror = new Mirror();
  /** @type {Set<(value: undefined) => void>} */
  const subscribers = new Set();
  /** Why the peer has left. */
  let end = '';
  let onSettled = () => {};
  /** @type {Promise<void>} */
  const settled = new Promise((resolve) => {
    onSettled = resolve;
  });

  /** @param {News} news */
  function show(news) {
    if (news.host !== null || end) onSettled();
    if (!mirror.take(news)) return;
    for (const subscriber of [...subscribers]) if (subscribers.has(subscriber)) subscriber(undefined);
  }

  /** @param {string} reason */
  async function leave(reason) {
    end ||= reason;
    show({ name: mirror.name, host: null, peers: [], updates: [] });
    await (await starting).stop();
  }

  /** @param {Problem} problem */
  function onProblem(problem) {
    report(problem);
    // The cause has been reported, and a failure to stop would only repeat it.
    if (problem.kind === 'stopped') leave(problem.message).catch(() => {});
  }

  /** @param {string} key @param {string | null} json */
  async function change(key, json) {
    checkText('key', key);
    const { status, text } = end ? { status: 'failed', text: end } : await peer.change(key, json);
    if (status === 'done') return;
    const message = status === 'failed' ? text : `The change may or may not take effect: ${text}.`;
    throw Object.assign(new Error(message), { status });
  }

  const starting = start(id, options, { onNews: (news) => end || show(news), onProblem });
  const peer = await starting;
  await settled;
  if (end) throw new Error(end);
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
    get: (key) => mirror.get(key),
    entries: () => mirror.entries(),
    set: async (key, value) => change(key, jsonOf(value)),
    delete: (key) => change(key, null),
    subscribe(listener) {
      const subscriber = shielded('listener', listener);
      subscribers.add(subscriber);
      return () => void subscribers.delete(subscriber);
    },
    leave: () => leave(`${mirror.name} has left the group.`),
  };
}
