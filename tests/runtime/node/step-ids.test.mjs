// Each protocol's step returns the id of a request with its reply, and an id changes nothing else.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProtocol } from 'consensus-lab/step';
import { MEMBERS, QUICK_RAFT } from '../../support/real-time.mjs';

const MODE = { hasChecksums: true, hasNotes: false, isInPlace: true };
const LATENCY_MS = 10;
const FIRST_REQUEST_MS = 6000;
const BURSTS = 12;
const BURST_MS = 700;
/** Long enough for each protocol to give up on what it cannot finish. */
const END_MS = 120_000;
/** During this time, all messages from and to the first node are lost. */
const [CUT_MS, HEALED_MS] = [9500, 12_500];

/** Runs a cluster in virtual time. Each node gets bursts of the requests, each of them twice. */
function run(protocol, settings, requests, hasIds) {
  const result = { checksums: [], open: new Map(), lateCount: 0 };
  const nodes = {};
  let agenda = [];
  let nowMs = 0;
  let dialCount = 0;
  let requestCount = 0;

  function plan(afterMs, name, event) {
    const atMs = nowMs + afterMs;
    agenda.splice(agenda.findLastIndex((other) => other.atMs <= atMs) + 1, 0, { atMs, name, event });
  }

  function perform(name, effect) {
    const { type, to, peer, message, connection, timer } = effect;
    if (timer) agenda = agenda.filter((item) => item.name !== name || item.event.timer !== timer);
    if (type === 'setTimer') {
      const share = MEMBERS.indexOf(name) / MEMBERS.length;
      plan(Math.round(effect.minMs + share * (effect.maxMs - effect.minMs)), name, { type: 'timer', timer });
    }
    const isLost = nowMs >= CUT_MS && nowMs < HEALED_MS && [name, to].includes(MEMBERS[0]);
    if (type === 'send' && !isLost) plan(LATENCY_MS, to, { type: 'message', from: name, message, connection });
    if (type === 'disconnect') plan(LATENCY_MS, peer, { type: 'disconnected', peer: name, connection });
    if (type === 'connect') {
      dialCount += 1;
      const dialled = { dialler: name, attempt: dialCount };
      plan(LATENCY_MS, peer, { type: 'connected', peer: name, connection: dialled });
      plan(LATENCY_MS, name, { type: 'connected', peer, connection: dialled });
    }
  }

  function step(name, event) {
    let id = 0;
    if (hasIds && event.type === 'request') {
      requestCount += 1;
      id = requestCount;
      result.open.set(id, `${name}: ${nodes[name].canonical(event.request)}`);
    }
    const { effects, checksum, requestId, replyIds } = nodes[name].advance(event, id);
    assert.equal(requestId, id);
    result.checksums.push(checksum);
    for (const effect of effects) perform(name, effect);
    if (!hasIds) return;
    for (const [index, { request }] of effects.filter(({ type }) => type === 'reply').entries()) {
      assert.equal(result.open.get(replyIds[index]), `${name}: ${request}`);
      result.open.delete(replyIds[index]);
      if (replyIds[index] !== id) result.lateCount += 1;
    }
  }

  for (const name of MEMBERS) {
    const contact = name === MEMBERS[0] ? null : MEMBERS[0];
    const { node, effects } = protocol.start({ name, members: MEMBERS, contact, ...settings }, {}, MODE);
    nodes[name] = node;
    for (const effect of effects) perform(name, effect);
    for (let burst = 0; burst < BURSTS; burst += 1) {
      for (const request of [...requests, ...requests])
        plan(FIRST_REQUEST_MS + burst * BURST_MS, name, { type: 'request', request });
    }
  }
  while (agenda[0]?.atMs < END_MS) {
    const { atMs, name, event } = agenda.shift();
    nowMs = atMs;
    step(name, event);
  }
  for (const node of Object.values(nodes)) node.free();
  return result;
}

const RAFT = ['write x+=1', 'read x', 'cas y 1 2', 'compact', 'learn c', 'add c'];
const ORDERS = ['ask hello of b', 'ping a', 'transmit hello to c', 'flood 3 to a', 'fill 9 to b', 'broadcast hello'];

for (const { name, sockets = false, requests, ...settings } of [
  { name: 'raft', requests: RAFT, params: QUICK_RAFT },
  { name: 'raft', requests: RAFT, params: QUICK_RAFT, rules: { lease_read: true } },
  { name: 'raft', sockets: true, requests: [...RAFT, 'ping b'], params: QUICK_RAFT },
  { name: 'watercraft', requests: ['set colour red', 'append list x', 'delete colour', 'send hello'] },
  { name: 'watercraft', requests: ['set colour red'], rules: { version_values: false } },
  { name: 'itchain', requests: ['tx mint alice 1', 'query get alice'], params: { engine: 'solo' } },
  { name: 'pocket', requests: [...ORDERS, 'raw 00 to c', 'send hello to b'] },
  { name: 'vr', requests: ['write x', 'read'] },
  { name: 'vr', sockets: true, requests: ['write x', 'read', 'ping b'] },
  { name: '2pc', requests: ['commit'] },
]) {
  const title = `${name}${sockets ? ' over sockets' : ''}${settings.rules ? ` with ${JSON.stringify(settings.rules)}` : ''}`;
  test(`${title} answers each request once with its id, and steps as it does without ids`, async () => {
    const protocol = await loadProtocol(name, { sockets });
    const { checksums, open, lateCount } = run(protocol, settings, requests, true);
    assert.deepEqual([...open.values()], []);
    assert.ok(lateCount > 0);
    assert.deepEqual(checksums, run(protocol, settings, requests, false).checksums);
  });
}
