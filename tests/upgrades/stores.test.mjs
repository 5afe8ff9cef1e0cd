// Whole clusters and groups continue from a release's stores: they have their data, and take more.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { createBus, joinGroup, startCluster } from 'consensus-lab/runtime';
import { releases } from '../../xtask/release/releases.mjs';
import { protocolOf } from '../../xtask/release/runtime.mjs';
import { eventually } from '../support/real-time.mjs';
import { blockWatcher, keptStores, running, serve, untilAll } from '../support/serving.mjs';

/** `kept` has, by node and column, the values with which it has to start. */
async function assertContinues(t, { key, members, added = [], left = [], kept, stores }) {
  const started = {};
  const blocks = blockWatcher();
  const cluster = await startCluster({
    protocol: await protocolOf(key),
    members,
    added,
    left,
    store: keptStores(stores).store,
    onStep({ name, cells }) {
      started[name] ??= cells;
      blocks.onStep({ cells });
    },
  });
  t.after(() => cluster.stop());
  await serve(cluster, key, 'upgraded');
  for (const [name, columns] of Object.entries(kept)) {
    for (const [id, values] of Object.entries(columns)) assert.deepEqual(started[name][id].values, values, id);
    if (columns.chain) await assertExtends(cluster, blocks, columns);
  }
}

/** Every node's chain is valid and continues the stored one, also at a node that joins now. */
async function assertExtends(cluster, blocks, { chain, world }) {
  assert.ok(chain.length > 1, 'the stored chain has blocks');
  await cluster.add('newcomer');
  await serve(cluster, 'itchain', 'welcomed');
  await untilAll(cluster, 'members', (names) => names.includes('newcomer'));
  for (const name of running(cluster)) {
    const cells = await cluster.cells(name);
    assert.deepEqual(cells.world.values.toSorted(), [...world, 'upgraded=1', 'welcomed=1'].sort());
  }
  await blocks.assertOneChain(cluster);
}

for (const release of releases().filter((one) => one.has('runtime'))) {
  for (const key of ['itchain', 'itchain-sockets']) {
    test(`the chain that ${key} of ${release.name} has stored grows`, (t) => {
      const { members, stores } = release.json(`runtime/${key}.json`);
      const [{ name, values }] = stores;
      const kept = { [name]: { chain: values.chain, world: values.world } };
      return assertContinues(t, { key, members, stores, kept });
    });
  }
}

for (const release of releases().filter((one) => one.has('grown.json'))) {
  for (const grown of release.json('grown.json'))
    test(`the grown cluster ${grown.name} continues from the stores of ${release.name}`, (t) =>
      assertContinues(t, grown));
}

for (const release of releases().filter((one) => one.has('group.json'))) {
  const { id, members, stores, entries } = release.json('group.json').peers;
  for (const order of [members, members.toReversed()]) {
    test(`a group continues from the stores of ${release.name}, in the order ${order}`, async (t) => {
      const options = { members, transport: createBus(), store: keptStores(stores).store };
      const peers = [];
      t.after(() => Promise.all(peers.map((peer) => peer.leave())));
      // The member without a store founds an empty group if it is first, and the stored one is merged into that.
      const isStored = (name) => stores.some((store) => store.name === name);
      for (const name of order) peers.push(await joinGroup(id, { ...options, name, joinOnly: isStored(name) }));
      await eventually(() => peers.every((peer) => isDeepStrictEqual(peer.entries(), entries)));
      const [[key]] = entries;
      for (const writer of peers) {
        await writer.set(key, writer.name);
        await eventually(() => peers.every((peer) => peer.get(key) === writer.name));
      }
    });
  }
}
