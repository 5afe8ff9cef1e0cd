// What a group tells its program of losses and of its status, and the deltas of a device's channel.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createBus, joinGroup, memoryStore } from '../../../pkg/runtime/index.js';
import { Deltas } from '../../../www/runtime/group/deltas.js';
import { poll } from '../../support/poll.mjs';
import { slowNetwork } from '../../support/slow-network.mjs';

/** Its `discarded` has each key and value that it was told of. */
async function join(context, name, options) {
  const discarded = [];
  const onProblem = ({ kind, key, value }) => kind === 'discarded' && discarded.push([key, value]);
  const defaults = { members: [...'ab'], timeoutMs: 1000, store: memoryStore, joinOnly: false, onProblem };
  const group = await joinGroup('test', { name, ...defaults, ...options });
  context.after(group.leave);
  return Object.assign(group, { discarded });
}

describe('a group', { concurrency: true }, () => {
  it('reports the value that a merge discards, and no other', async (context) => {
    const transport = createBus();
    const [a, b] = await Promise.all([...'ab'].map((name) => join(context, name, { transport })));
    await Promise.all([b.set('é', 0), b.set('replaced', 0), b.set('deleted', 0)]);
    transport.partition([['a'], ['b']]);
    await poll(() => b.status).equal('offline');
    await b.takeOver();
    await Promise.all([a.set('é', '😀 a'), b.set('é', ['ü 1 1 1 1 ']), a.set('replaced', 1), a.delete('deleted')]);
    transport.heal();
    await poll(() => b.entries()).deepEqual([
      ['replaced', 1],
      ['é', '😀 a'],
    ]);
    assert.deepEqual(b.discarded, [['é', ['ü 1 1 1 1 ']]]);
  });

  it('reports a stored value that loses while its peer joins', async (context) => {
    const transport = createBus();
    const stored = memoryStore();
    const first = await join(context, 'b', { transport, store: () => stored });
    await first.set('seat', 'b');
    await first.leave();
    await (await join(context, 'a', { transport })).set('seat', 'a');
    const b = await join(context, 'b', { transport, store: () => stored });
    assert.deepEqual([b.get('seat'), b.discarded], ['a', [['seat', 'b']]]);
  });

  it('tells its subscribers of its status', async (context) => {
    const a = await join(context, 'a', { transport: createBus() });
    const seen = [a.status];
    a.subscribe(() => seen.push(a.status));
    await a.leave();
    assert.deepEqual(seen, ['online', 'left']);
  });
});

it('a peer gives up on joining by the real time, however rare its pulses are', async (context) => {
  const transport = slowNetwork({ drops: (_from, _to, packet) => packet.includes('askCopy') });
  await join(context, 'a', { transport });
  const { now } = Date;
  const beganMs = now();
  // No mock, which would record each call.
  Date.now = () => beganMs + 50 * (now() - beganMs);
  context.after(() => Object.assign(Date, { now }));
  await assert.rejects(join(context, 'b', { transport }), /b cannot join: the group does not settle/);
});

it('deltas shorten similar packets, and restore any after the way through UTF-8', () => {
  const [sender, receiver] = [new Deltas(), new Deltas()];
  const texts = ['😀', '😁', '😁😁', '', 'aa', 'aaa', 'a', 'x'.repeat(3000), '😀', '"\\'];
  const lengths = texts.map((text) => {
    const packet = JSON.stringify({ header: 'h'.repeat(100), text, end: 1 });
    const sent = Buffer.from(sender.encode(packet)).toString();
    assert.equal(receiver.decode(sent), packet);
    return sent.length;
  });
  assert.equal(lengths.filter((length) => length < 30).length, texts.length - 2);
  assert.throws(() => new Deltas().decode('[0,1,1,""]'), /unknown packet/);
});
