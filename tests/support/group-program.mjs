// A user's program with every type, function, option and field of `consensus-lab/group`. Add each new name here.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { indexedDbStore, joinGroup, memoryStore } from 'consensus-lab/group';

/** @import * as G from 'consensus-lab/group' */
/** @typedef {G.Group<number, {cursor: number}>} Counters */

/** @type {Map<string, (packet: string) => void>} */
const receivers = new Map();
/** The names whose packets are lost. @type {Set<string>} */
const silenced = new Set();
/** @type {G.Transport} */
const transport = {
  open(name, receive) {
    receivers.set(name, receive);
    /** @type {G.Endpoint} */
    const endpoint = {
      send(to, packet) {
        if (!silenced.has(name) && !silenced.has(to)) setTimeout(() => receivers.get(to)?.(packet));
      },
      close: () => void receivers.delete(name),
    };
    return endpoint;
  },
};

/** @param {string} id @param {string} name @param {number} timeoutMs @returns {Promise<Counters>} */
function join(id, name, timeoutMs) {
  /** @type {G.GroupOptions} */
  const options = {
    name,
    members: [`${id}-1`, `${id}-2`],
    transport,
    timeoutMs,
    store: memoryStore,
    joinOnly: false,
    onProblem: (/** @type {G.Problem} */ { message }) => console.error(message),
  };
  return joinGroup(id, options);
}

/** @param {string} id @param {number} timeoutMs */
async function pair(id, timeoutMs) {
  const [a, b] = await Promise.all([join(id, `${id}-1`, timeoutMs), join(id, `${id}-2`, timeoutMs)]);
  for (const group of [a, b]) await until(group, () => group.peers.length === 2);
  return [a, b];
}

/** Relies on the group's notifications. @param {Counters} group @param {() => boolean} isSo @returns {Promise<void>} */
function until(group, isSo) {
  return new Promise((resolve) => {
    const unsubscribe = group.subscribe(check);
    function check() {
      if (!isSo()) return;
      unsubscribe();
      resolve();
    }
    check();
  });
}

/** @param {Counters} a @param {Counters} b */
async function useUpdate(a, b) {
  /** @type {(number | undefined)[]} */
  const results = await Promise.all([a, b, a, b].map((group) => group.update('n', (n) => (n ?? 0) + 1)));
  assert.deepEqual(results.sort(), [1, 2, 3, 4]);
  await until(b, () => b.get('n') === 4);
  assert.equal(await b.update('n', () => undefined), 4);
  const refuse = () => {
    throw new RangeError('sold out');
  };
  await assert.rejects(b.update('n', refuse), RangeError);
  await b.set('m', 1);
  await b.delete('m');
  assert.deepEqual(b.entries(), [['n', 4]]);
}

/** @param {Counters} a @param {Counters} b */
async function usePresence(a, b) {
  const { setPresence } = b;
  setPresence({ cursor: 7 });
  await until(a, () => a.presence[b.name]?.cursor === 7);
  assert.deepEqual({ ...a.presence }, { [b.name]: { cursor: 7 } });
  assert.ok(Object.isFrozen(a.presence[b.name]));
  assert.throws(() => setPresence(/** @type {never} */ (() => {})), TypeError);
  setPresence(undefined);
  await until(a, () => !(b.name in a.presence));
  setPresence({ cursor: 8 });
  await until(a, () => b.name in a.presence);
  await b.leave();
  await until(a, () => !(b.name in a.presence) && a.isHost && a.host === a.name);
  await assert.rejects(
    b.update('n', () => 0),
    (error) => /** @type {G.GroupError} */ (error).status === 'failed',
  );
}

/** Of two groups that fall silent together, only the impatient one loses a peer, also after the default timeout. */
async function useTimeout() {
  for (const timeoutMs of [499, 20_001]) await assert.rejects(join('wrong', 'wrong-1', timeoutMs), /timeoutMs/);
  const [impatient, patient] = await Promise.all([pair('impatient', 500), pair('patient', 20_000)]);
  for (const [first] of [impatient, patient]) silenced.add(first.name);
  await until(impatient[1], () => impatient[1].peers.length === 1);
  await until(impatient[1], () => impatient[1].status === 'offline');
  await impatient[1].takeOver();
  await sleep(2500);
  assert.equal(patient[1].peers.length, 2);
  for (const group of [...impatient, ...patient]) await group.leave();
}

/** These need a browser. @param {typeof import('peerjs').Peer} Peer @returns {Promise<G.Group<G.Json, G.Json>>} */
function useDevices(Peer) {
  /** @type {(name: string) => G.Store} */
  const store = (name) => indexedDbStore(`game-${name}`);
  const options = { host: 'localhost', port: 9000, path: '/', secure: false, config: { iceServers: [] } };
  return joinGroup(crypto.randomUUID(), { peerjs: { Peer, options }, store, timeoutMs: 4000 });
}

for (const create of [useDevices, indexedDbStore]) assert.equal(typeof create, 'function');
const [a, b] = await pair('counters', 5000);
await useUpdate(a, b);
await usePresence(a, b);
await a.leave();
await useTimeout();
console.log('finished');
