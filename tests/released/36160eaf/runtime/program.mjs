// A user's program with every type, function, option and field of `consensus-lab/step` and `consensus-lab/runtime`.
// Each release keeps a copy, which has to compile and run against every later version. Add each new name here.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as runtime from 'consensus-lab/runtime';
import { loadProtocol } from 'consensus-lab/step';

/** @import * as S from 'consensus-lab/step' */
/** @import * as R from 'consensus-lab/runtime' */

const members = ['a', 'b', 'c'];
/** @type {S.Settings & R.Settings} */
const settings = { members, rules: { pre_vote: false }, params: { heartbeat: '100ms', spread: '1s', batch: 8 } };

/** @type {S.ProtocolName[]} */
const names = ['raft', 'watercraft', 'itchain', 'pocket', 'paxos', '2pc', 'vr'];
for (const name of names) assert.equal((await loadProtocol(name)).name, name);
assert.equal((await runtime.loadProtocol('raft', { sockets: true })).name, 'raft-sockets');

/** @type {S.Protocol & R.Protocol} */
const raft = await loadProtocol('raft');
assert.match(raft.version, /^\d+\.\d+\.\d+/);

/** @param {S.Effect & R.Effect} effect @returns {(string | number | S.Connection | undefined)[]} */
function fieldsOf(effect) {
  if (effect.type === 'send') return [effect.to, effect.kind, effect.message, effect.connection];
  if (effect.type === 'setTimer') return [effect.timer, effect.minMs, effect.maxMs];
  if (effect.type === 'cancelTimer') return [effect.timer];
  if (effect.type === 'save') return [effect.record];
  if (effect.type === 'reply') return [effect.request, effect.status, effect.text];
  if (effect.type === 'connect') return [effect.peer];
  if (effect.type === 'disconnect') return [effect.peer, effect.connection.dialler, effect.connection.attempt];
  if (effect.type === 'apply') return [effect.value];
  if (effect.type === 'note') return [effect.kind, effect.text];
  return [];
}

function useStep() {
  /** @type {S.StartOptions} */
  const options = { ...settings, name: 'a', contact: null, disk: [], diskGeneration: 0, nowMs: 0 };
  /** @type {{node: S.StepNode, effects: S.Effect[]}} */
  const { node: a, effects } = raft.start(options);
  assert.ok(effects.some((effect) => fieldsOf(effect)[0] === 'no_leader'));
  const b = raft.start({ ...options, name: 'b' }).node;
  const before = b.copy();
  const reply = b.step({ type: 'request', request: 'read x' }).find(({ type }) => type === 'reply');
  assert.deepEqual(reply && fieldsOf(reply).slice(0, 2), ['read x', 'failed']);
  for (const effect of a.step({ type: 'timer', timer: 'no_leader', nowMs: 5 })) {
    if (effect.type === 'send' && effect.to === 'b')
      b.step({ type: 'message', from: 'a', message: effect.message, connection: effect.connection });
  }
  /** @type {S.Cells & R.Cells} */
  const cells = raft.start({ ...settings, name: 'b', disk: b.disk() }).node.cells();
  assert.deepEqual([cells.voted_for.values, cells.term.text, before.cells().term.values], [['a'], '1', ['0']]);
  assert.throws(() => b.step({ type: 'timer', timer: 'none' }), Error);
  before.free();
}

async function useStepError() {
  const js = "export default { name: 'buggy', init: () => ({}), requests: { go: (ctx, s) => s.no.field } }";
  const { node } = (await loadProtocol({ js })).start({ name: 'a', members });
  /** @type {S.StepError['kind'][]} */
  const kinds = ['plugin', 'limit', 'panic'];
  assert.throws(() => node.step({ type: 'request', request: 'go' }), { kind: kinds[0] });
}

async function useConnections() {
  const { node, effects } = (await loadProtocol('watercraft')).start({ name: 'b', members, contact: 'a' });
  assert.deepEqual(effects.filter(({ type }) => type === 'connect').map(fieldsOf), [['a']]);
  /** @type {S.NodeEvent & R.NodeEvent} */
  const event = { type: 'connected', peer: 'a', connection: { dialler: 'b', attempt: 0 } };
  assert.ok(node.step(event).some(({ type }) => type === 'send'));
  node.step({ ...event, type: 'disconnected' });
}

/** @param {() => Promise<S.Answer & R.Answer>} send */
async function insist(send) {
  for (;;) {
    /** @type {{status: 'done' | 'failed' | 'unknown', text: string}} */
    const { status, text } = await send();
    if (status === 'done') return text;
    await sleep(100);
  }
}

async function useOwnTransportAndStore() {
  /** @type {S.ProtocolSource & R.ProtocolSource} */
  const protocol = {
    js: "export default { name: 'echo', init: () => ({ n: 1 }), requests: { hi: (ctx, s, a, to) => ctx.reply(to, 'ho') } }",
  };
  /** @type {R.Bus} */
  const bus = runtime.createBus({ latencyMs: 1 });
  /** @type {R.Transport} */
  const transport = {
    async open(name, receive) {
      /** @type {R.Endpoint} */
      const inner = await bus.open(name, receive);
      return { send: (to, packet) => inner.send(to, packet), close: () => inner.close() };
    },
  };
  const inner = runtime.memoryStore();
  let isClosed = false;
  /** @type {R.Store} */
  const store = {
    read: async () => inner.read(),
    append: (entry) => inner.append(entry),
    replace: async (entry) => inner.replace(entry),
    close() {
      isClosed = true;
    },
  };
  /** @type {R.Step[]} */
  const steps = [];
  /** @type {R.Problem[]} */
  const problems = [];
  /** @type {R.RunOptions} */
  const run = { protocol, members, onStep: (step) => steps.push(step), onProblem: (one) => problems.push(one) };
  /** @type {R.NodeOptions} */
  const options = { ...run, name: 'a', transport, store, joinMs: 10, contact: null };
  /** @type {R.RunningNode} */
  const node = await runtime.runNode(options);
  assert.equal(await insist(() => node.request('hi')), 'ho');
  assert.deepEqual([node.name, node.cells().n.values], ['a', ['1']]);
  const [{ name, event, effects, cells }] = steps;
  assert.deepEqual([name, event, Array.isArray(effects), cells.n.text], ['a', null, true, '1']);

  const stranger = await bus.open('b', () => {});
  stranger.send('a', 'nonsense');
  while (problems.length === 0) await sleep(10);
  stranger.close();
  /** @type {R.Problem['kind'][]} */
  const kinds = [
    'malformed',
    'overflow',
    'refused',
    'settings',
    'store',
    'plugin',
    'transport',
    'stopped',
    'recording-full',
  ];
  assert.deepEqual([problems[0].name, problems[0].kind, typeof problems[0].message], ['a', kinds[0], 'string']);
  await node.stop();
  assert.deepEqual([await node.stopped, isClosed], [null, true]);
}

async function useCluster() {
  /** @type {R.BusConditions} */
  const bus = { latencyMs: 1, jitterMs: 1, loss: 0 };
  /** @type {R.ClusterOptions} */
  const options = {
    ...settings,
    protocol: raft,
    added: [],
    left: [],
    bus,
    store: () => runtime.memoryStore(),
    record: { charsMax: 1e6 },
  };
  /** @type {R.Cluster} */
  const cluster = await runtime.startCluster(options);
  /** @type {R.RequestOptions} */
  const patiently = { timeoutMs: 5000, waitForLeader: true };
  await insist(() => cluster.request('a', 'write x=7', patiently));
  await assert.rejects(cluster.request('a', 'nonsense'));
  await cluster.crash('a');
  assert.deepEqual([cluster.members, cluster.isUp('a'), await cluster.cells('a')], [members, false, null]);
  assert.equal((await cluster.request('a', 'read x')).status, 'failed');
  await cluster.restart('a', { contact: 'b' });
  cluster.bus.configure({ latencyMs: 2 });
  cluster.bus.cut([['a', 'b']]);
  cluster.bus.heal([['a', 'b']]);
  cluster.bus.partition([['a'], ['b', 'c']]);
  cluster.bus.heal();
  assert.equal(await insist(() => cluster.request('a', 'read x')), '7');
  await cluster.add('d', { contact: 'a' });
  await cluster.pause('d');
  await cluster.resume('d');
  await assert.rejects(cluster.force('d', 'none'));
  await cluster.switchRule('pre_vote', true);
  await cluster.leave('d');
  await cluster.stop();
  assert.match(cluster.recording(), /^protocol raft$/m);
}

async function useGroup() {
  /** @type {R.GroupOptions} */
  const options = {
    name: 'a',
    members: ['a'],
    transport: runtime.createBus(),
    store: runtime.memoryStore,
    timeoutMs: 500,
    onProblem: console.log,
  };
  /** @type {R.Group<R.Json>} */
  const group = await runtime.joinGroup('list', options);
  const unsubscribe = group.subscribe(() => {});
  await group.set('oat milk', { count: 2 });
  await group.delete('eggs');
  unsubscribe();
  assert.deepEqual(group.entries(), [['oat milk', group.get('oat milk')]]);
  assert.deepEqual([group.name, group.host, group.isHost, group.peers], ['a', 'a', true, ['a']]);
  assert.equal(await group.update('count', (count) => Number(count ?? 0) + 1), 1);
  group.setPresence('here');
  assert.deepEqual(group.presence, { a: 'here' });
  /** @type {import('consensus-lab/group').GroupOptions['peerjs']} */
  const peerjs = { Peer: class {}, options: { host: 'localhost', config: { iceServers: [] } } };
  await assert.rejects((await import('consensus-lab/group')).joinGroup('list', { ...options, peerjs }), TypeError);
  await group.leave();
  await assert.rejects(group.delete('eggs'), (error) => /** @type {R.GroupError} */ (error).status === 'failed');
}

/** These need a browser. @type {[(database: string) => R.Store, (channel: string) => R.Transport]} */
const forBrowsers = [runtime.indexedDbStore, runtime.broadcastTransport];
for (const create of forBrowsers) assert.equal(typeof create, 'function');

useStep();
await useStepError();
await useConnections();
await useOwnTransportAndStore();
await useCluster();
await useGroup();
console.log('finished');
