// What a peer of a group remembers of its earlier starts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBus, joinGroup, memoryStore } from 'consensus-lab/runtime';
import { ownStorage } from '../../../www/runtime/group/storage.js';

test('a peer keeps the id that has a vote, however often it starts without a quorum', async () => {
  const [store, members] = [memoryStore(), ['a']];
  const group = await joinGroup('test', {
    name: 'a',
    members,
    transport: createBus(),
    store: () => store,
    joinOnly: false,
  });
  await group.set('x', 1);
  await group.leave();
  const { protocol } = JSON.parse(store.read()[0]);
  const start = (id) => ownStorage({ protocol, mode: 'own' }, () => store, 'a', members).open(id, null);
  for (let count = 0; count < 100; count += 1) await start(`a ${count}`);
  const { past } = await start('a last');
  assert.ok(past.formers.includes(past.copy.view.roll.members[0]), `${past.formers}`);
  assert.ok(past.formers.length < 100);
});
