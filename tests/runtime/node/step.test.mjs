// `consensus-lab/step`, as it is published.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProtocol } from 'consensus-lab/step';
import { MEMBERS } from '../../support/real-time.mjs';
import { REQUESTS, StepNetwork, membersFor } from '../../support/step-network.mjs';

const raft = await loadProtocol('raft');
const startRaft = (options) => raft.start({ name: 'a', members: MEMBERS, ...options });

for (const [name, request] of Object.entries(REQUESTS)) {
  for (const sockets of ['pocket', '2pc', 'vr'].includes(name) ? [false] : [false, true]) {
    test(`${name}${sockets ? ' over sockets' : ''} serves a request, and a copy takes each step alike`, async () => {
      const protocol = await loadProtocol(name, { sockets });
      const members = membersFor(name);
      const network = new StepNetwork(protocol, members, (node, event) => {
        const before = node.cells();
        const [one, other] = [node.copy(), node.copy()];
        assert.deepEqual(JSON.parse(JSON.stringify(one.step(event))), other.step(event));
        assert.deepEqual(one.cells(), other.cells());
        assert.deepEqual(node.cells(), before);
      }).serve(request);
      assert.deepEqual(
        network.replies.map((reply) => [reply.request, reply.status]),
        [[request, 'done']],
      );
      const restarted = (disk) => protocol.start({ name: 'a', members, disk }).node;
      assert.deepEqual(restarted(network.disks.a).disk(), restarted(network.nodes.a.disk()).disk());
    });
  }
}

test('a node restarts from its disk, and takes rules and parameters', () => {
  const { disks } = new StepNetwork(raft, MEMBERS).serve('write x=1');
  const { node, effects } = startRaft({
    disk: disks.a,
    params: { no_leader: '7s', batch: 2 },
    rules: { pre_vote: false },
  });
  assert.deepEqual(node.cells().log.values, ['∅', 'x=1']);
  assert.ok(effects.some(({ timer, minMs }) => timer === 'no_leader' && minMs === 7000));
  const sent = node.step({ type: 'timer', timer: 'no_leader' }).filter(({ type }) => type === 'send');
  assert.deepEqual(
    sent.map(({ to, kind }) => `${kind} ${to}`),
    ['RequestVote b', 'RequestVote c'],
  );
});

test('a bad event names its cause, and leaves the node unchanged', () => {
  const { node } = startRaft();
  const untouched = node.copy();
  for (const [event, cause] of [
    [null, /Invalid event: expected an object/],
    [{ type: 'tick' }, /type of event.*"tick"/],
    [{ type: 'timer', timer: 'replicate' }, /no running timer “replicate”: expected one of .*no_leader/],
    [{ type: 'timer', timer: 'no_leader', nowMs: -1 }, /nowMs/],
    [{ type: 'message', from: 'z', message: '{}' }, /no member “z”/],
    [{ type: 'message', from: 'b', message: '{"Vote":1}' }, /cannot be read: unknown variant `Vote`/],
    [{ type: 'message', from: 'b', message: {} }, /Invalid message: expected a string/],
    [{ type: 'request', request: 'wirte x=1' }, /no request “wirte”/],
    [{ type: 'request', request: `write ${'x'.repeat(5000)}=1` }, /A key has 1 to 1,000 bytes/],
    [{ type: 'request', request: 'write \ud800' }, /surrogate/],
    [{ type: 'connected', peer: 'b' }, /Invalid connection/],
    [{ type: 'connected', peer: 'b', connection: { dialler: 'c', attempt: 0 } }, /“c”/],
    [{ type: 'connected', peer: 'b', connection: { dialler: 'b', attempt: 65_536 } }, /attempt/],
  ]) {
    assert.throws(() => node.step(event), cause);
  }
  const timer = { type: 'timer', timer: 'no_leader' };
  assert.deepEqual(node.step(timer), untouched.step(timer));
  node.free();
  assert.throws(() => node.cells(), /freed/);
});

test('a bad option names its cause', async () => {
  for (const [options, cause] of [
    [{ name: 'z' }, /no member “z”/],
    [{ members: ['a', 'a'] }, /already a node called “a”/],
    [{ members: ['a', 'b c'] }, /cannot be a node's name/],
    [{ contact: 'a' }, /own contact/],
    [{ rule: {} }, /"rule"/],
    [{ rules: { vote_twice: true } }, /no rule “vote_twice”/],
    [{ rules: { vote_once: 'off' } }, /true or false/],
    [{ params: { heartbeet: '1s' } }, /no parameter “heartbeet”/],
    [{ params: { heartbeat: 'soon' } }, /heartbeat/],
    [{ disk: ['{"write":'] }, /Record 1 of the disk/],
  ]) {
    assert.throws(() => startRaft(options), cause);
  }
  await assert.rejects(loadProtocol('zab'), /expected one of raft/);
  await assert.rejects(loadProtocol({ js: 'export default {' }), /plug-in cannot be loaded/);
});

test('a plug-in that throws leaves its node unchanged and usable', async () => {
  const js = `export default { name: 'counter', init: () => ({ count: 0 }), requests: {
    'add {n}'(ctx, state, { n }, request) {
      state.count += Number(n);
      if (n === '13') throw new Error('unlucky');
      ctx.reply(request, String(state.count));
    } } };`;
  const { node } = (await loadProtocol({ js })).start({ name: 'a', members: ['a'] });
  assert.throws(() => node.step({ type: 'request', request: 'add 13' }), /unlucky/);
  assert.equal(node.step({ type: 'request', request: 'add 2' })[0].text, '2');
});
