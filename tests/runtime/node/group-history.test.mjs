// With the default options, devices and processes never give a group a second history.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createBus, joinGroup, memoryStore } from '../../../pkg/runtime/index.js';
import { choose } from '../../../www/runtime/group/choice.js';
import { fakePeerjs } from '../../support/fake-peerjs.mjs';
import { poll } from '../../support/poll.mjs';
import { slowNetwork } from '../../support/slow-network.mjs';

const ID = '3b9f6c1e-0a74-4d25-8e5b-c7d2a41f9086';
const FOUND = { joinOnly: false };
const issueTicket = (group) => group.update('ticket', (last = 0) => last + 1);

/** Each connects its peers, and gives the options of the one with this name. */
const MODES = {
  processes() {
    const transport = createBus();
    return (name) => ({ name, transport });
  },
  devices() {
    const { Peer } = fakePeerjs();
    return () => ({ peerjs: { Peer, options: { host: 'localhost' } } });
  },
};

async function join(context, store, options) {
  const group = await joinGroup(ID, { timeoutMs: 1000, store: () => store, ...options });
  context.after(group.leave);
  return group;
}

describe('a group', { concurrency: true }, () => {
  for (const [mode, connect] of Object.entries(MODES)) {
    it(`of ${mode} needs a store`, async (context) => {
      const options = { ...connect()('a'), ...FOUND, store: undefined };
      await assert.rejects(join(context, null, options), { name: 'TypeError', message: /needs the option “store”/ });
    });

    it(`of ${mode} is founded only on request`, async (context) => {
      const [as, laptop, phone] = [connect(), memoryStore(), memoryStore()];
      const founder = await join(context, laptop, { ...as('a'), ...FOUND });
      await issueTicket(founder);
      await founder.leave();
      await assert.rejects(join(context, phone, as('b')), /No peer of the group .* is running/);
      const groups = [await join(context, laptop, as('a')), await join(context, phone, as('b'))];
      assert.deepEqual([await issueTicket(groups[0]), await issueTicket(groups[1])], [2, 3]);
    });

    it(`of ${mode} is founded by a peer that starts with a guest, who becomes host`, async (context) => {
      const as = connect();
      const [guest, founder] = await Promise.all([
        join(context, memoryStore(), { ...as('a'), joinOnly: true }),
        join(context, memoryStore(), { ...as('b'), ...FOUND }),
      ]);
      assert.deepEqual([await issueTicket(guest), await issueTicket(founder)], [1, 2]);
    });

    it(`of ${mode} is not joined in another mode with its store`, async (context) => {
      const [as, store] = [connect(), memoryStore()];
      const first = await join(context, store, { ...as('a'), ...FOUND });
      await issueTicket(first);
      await first.leave();
      const before = store.read();
      const other = Object.values(MODES).find((one) => one !== connect)();
      await assert.rejects(join(context, store, { ...other('a'), ...FOUND }), /It belongs to a group of/);
      assert.deepEqual(store.read(), before);
      assert.equal(await issueTicket(await join(context, store, as('a'))), 2);
    });
  }

  it('waits for the store with the latest values, although its process has returned without it', async (context) => {
    const [transport, store] = [slowNetwork(), memoryStore()];
    const as = (name) => ({ name, members: ['a', 'b'], transport });
    const a = await join(context, store, { ...as('a'), ...FOUND });
    const b = await join(context, memoryStore(), as('b'));
    await issueTicket(b);
    transport.drops = () => true;
    assert.equal(await issueTicket(a), 2);
    await poll(() => b.status).equal('offline');
    await a.leave();
    transport.drops = () => false;
    const empty = await join(context, memoryStore(), { ...as('a'), ...FOUND });
    assert.deepEqual([empty.status, b.status], ['offline', 'offline']);
    await empty.leave();
    await join(context, store, as('a'));
    assert.equal(await issueTicket(b), 3);
  });
});

it('a tab takes a member without a lock for dead only if the roll is known to be of tabs', () => {
  const goesOn = (mode) => {
    const view = { roll: { id: 'roll', members: ['a 1', 'b 1'], mode } };
    const copies = [{ mark: ['era', 1, 1], marks: [], view }];
    const pledge = { id: 'a 2', copies, farewells: [], formers: [], tie: null };
    const survey = { term: 1, copies: [], stored: ['b 1'], alive: ['a 2'] };
    return choose({ pledges: [pledge], survey, hasWitness: false }) !== null;
  };
  assert.deepEqual([goesOn('tab'), goesOn(undefined)], [true, false]);
});
