// Peers of one version share a group, and a peer of another is refused with the reason.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createBus, joinGroup, memoryStore } from '../../../pkg/runtime/index.js';
import { fakePeerjs } from '../../support/fake-peerjs.mjs';
import { eventually } from '../../support/real-time.mjs';

const ID = '3b9f6c1e-0a74-4d25-8e5b-c7d2a41f9086';

/** Joins a peer, which leaves when the test ends. Its problems are added to the list. */
async function join(context, options, problems = []) {
  const defaults = { timeoutMs: 4000, store: memoryStore, joinOnly: false };
  const group = await joinGroup(ID, { ...defaults, onProblem: (one) => problems.push(one), ...options });
  context.after(group.leave);
  return group;
}

const over = ({ Peer }) => ({ peerjs: { Peer, options: { host: 'localhost', port: 9000 } } });
const refusals = (problems) => problems.filter(({ kind }) => kind === 'refused').map(({ message }) => message);

/** A transport whose packets to others have other fields. */
const rewriting = (bus, fields) => ({
  open(name, receive) {
    const { send, close } = bus.open(name, receive);
    return { send: (to, text) => to !== name && send(to, JSON.stringify({ ...JSON.parse(text), ...fields })), close };
  },
});

/** A PeerJS client with the id of the place b, beside the group's first device. */
async function clientBeside({ Peer, clients }) {
  const [id] = clients.keys();
  const client = new Peer(id.replace(/a$/, 'b'));
  await new Promise((resolve) => client.once('open', resolve));
  return { client, id };
}

describe('a group', { concurrency: true }, () => {
  for (const [fields, reason] of [
    [
      { format: 2, sentMs: undefined },
      /b has version \S+ \(packet format 2\), but a has .*format 3\)\. All peers need/,
    ],
    [{ version: '9.9.9' }, /b has version 9\.9\.9 \(packet format 3\), but a has version \d/],
  ]) {
    it(`refuses a peer with ${JSON.stringify(fields)}, and then admits one of its own version`, async (context) => {
      const [transport, members, problems] = [createBus(), ['a', 'b'], []];
      const a = await join(context, { name: 'a', members, transport }, problems);
      await a.set('x', 1);
      const other = { name: 'b', members, transport: rewriting(transport, fields), timeoutMs: 1000 };
      await assert.rejects(join(context, other), reason);
      assert.match(refusals(problems)[0], reason);
      const b = await join(context, { name: 'b', members, transport });
      assert.equal(b.get('x'), 1);
    });
  }

  it('shares values between devices, also through a relay', async (context) => {
    const server = fakePeerjs((...ids) => ids.some((id) => id.endsWith('-b')));
    const problems = [];
    const a = await join(context, over(server), problems);
    const text = 'é😀"\n'.repeat(2000);
    await a.set('text', text);
    const groups = [a, await join(context, over(server), problems), await join(context, over(server), problems)];
    assert.ok(groups.every((group) => group.get('text') === text));
    await Promise.all(groups.map((group) => group.update('count', (count = 0) => count + 1)));
    await eventually(() => groups.every((group) => group.get('count') === 3));
    assert.deepEqual(problems, []);
  });

  it('closes the channels that a device of another format dials, and reports them', async (context) => {
    const [server, problems] = [fakePeerjs(), []];
    await join(context, over(server), problems);
    const { client, id } = await clientBeside(server);
    for (const metadata of [undefined, { format: 2, boot: 'x' }])
      await new Promise((resolve) => client.connect(id, { metadata }).once('close', resolve));
    assert.ok(refusals(problems).length >= 2);
    assert.match(refusals(problems)[0], /a refuses a peer: b has another version of consensus-lab/);
  });
});

describe('the handshake between devices', { concurrency: true }, () => {
  it('shows the server nothing of its id, and closes the channel of a device that lacks it', async (context) => {
    const [server, problems] = [fakePeerjs(), []];
    await (await join(context, over(server), problems)).set('note', 'private');
    const { client, id } = await clientBeside(server);
    assert.ok(!id.includes(ID.slice(0, 8)) && !id.includes(Buffer.from(ID.slice(0, 4)).toString('hex')), id);
    const channel = client.connect(id, { metadata: { format: 3, boot: 'x', nonce: 'y' } });
    const received = [];
    channel.on('data', (text) => received.push(text) && channel.send(`!proof ${text.split(' ').at(-1)}`));
    await new Promise((resolve) => channel.once('close', resolve));
    assert.equal(received.length, 1);
    assert.match(refusals(problems)[0], /b does not know the group’s id/);
  });

  it('accepts only an id with a random UUID or 128 bits in hexadecimal', async () => {
    const found = (id) => joinGroup(id, { ...over(fakePeerjs()), store: memoryStore, joinOnly: false });
    const words = ['game', 'p2p-shopping-list', 'my-nextjs-chat-room', 'project1whiteboard', 'room-1767225600000'];
    const ofTimeOrName = ['6ba7b810-9dad-11d1-80b4-00c04fd430c8', '2ed6657d-e927-568b-95e1-2665a8aea6a2'];
    for (const id of [...words, ...ofTimeOrName, '00000000-0000-0000-0000-000000000000', 'a'.repeat(40)])
      await assert.rejects(found(id), /could be guessed.*getRandomValues/, id);
    const hex = crypto.getRandomValues(new Uint8Array(16)).toHex();
    const random = [crypto.randomUUID(), `game ${crypto.randomUUID().toUpperCase()}`, hex, `room_${hex.slice(2)}`];
    await Promise.all(random.map(async (id) => (await found(id)).leave()));
  });

  it('refuses a token, with which the server would give two devices one name', async (context) => {
    const { peerjs } = over(fakePeerjs());
    peerjs.options.token = 'shared';
    await assert.rejects(join(context, { peerjs }), { name: 'TypeError', message: /“token”/ });
  });

  it('closes a channel that it has dialled, if the other end does not accept its format', async (context) => {
    const [server, problems] = [fakePeerjs(), []];
    await join(context, over(server), problems);
    const { client, id } = await clientBeside(server);
    const closed = new Promise((resolve) =>
      client.on('connection', (channel) => channel.on('open', () => channel.send('{}')).on('close', resolve)),
    );
    // A call tells the device that the id is in use, so it dials back.
    client.connect(id, { metadata: { format: 3, boot: 'x', nonce: 'y' } }).on('data', function hangUp() {
      this.close();
    });
    await closed;
    assert.match(refusals(problems)[0], /b has another version/);
  });
});
