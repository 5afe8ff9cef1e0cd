// it-chain on real workers keeps committing while its nodes come, go and restart.
//
// Tier: long

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { startCluster } from 'consensus-lab/runtime';
import { insist } from '../../support/real-time.mjs';
import { blockWatcher, keptStores, running, serve, untilAll } from '../../support/serving.mjs';

/** A chain whose stores outlive its clusters. */
function chainOf(t, members) {
  const { store } = keptStores();
  const blocks = blockWatcher();
  const world = [];
  const problems = [];
  const onProblem = (problem) => problems.push(problem);
  return {
    async start(options) {
      const { onStep } = blocks;
      const cluster = await startCluster({ protocol: 'itchain', members, store, onStep, onProblem, ...options });
      t.after(() => cluster.stop());
      return cluster;
    },
    /** Commits a transaction. All running nodes then have it and each earlier one, exactly once. */
    async commit(cluster) {
      const key = `k${world.length}`;
      world.push(key);
      await serve(cluster, 'itchain', key);
      for (const name of running(cluster)) {
        for (const earlier of world)
          assert.equal(await insist(() => cluster.request(name, `query get ${earlier}`)), '1', `${earlier} at ${name}`);
      }
      await blocks.assertOneChain(cluster);
      assert.deepEqual(problems, []);
    },
  };
}

/** Waits until the running nodes agree that they are the members. */
function untilAgreed(cluster) {
  return untilAll(cluster, 'members', (names) => isDeepStrictEqual(names.toSorted(), running(cluster).sort()));
}

describe('it-chain on workers commits', { concurrency: true }, () => {
  test('after all its nodes have restarted', async (t) => {
    const chain = chainOf(t, [...'wxyz']);
    for (let starts = 0; starts < 3; starts += 1) {
      const cluster = await chain.start();
      await chain.commit(cluster);
      await cluster.stop();
    }
  });

  test('after it has grown from one node to six, had all replaced, and restarted', async (t) => {
    const [founder, ...joiners] = 'abcdef';
    const left = [founder, ...joiners];
    const successors = [...'ghijkl'];
    const chain = chainOf(t, [founder]);
    const first = await chain.start();
    for (const name of joiners) {
      await first.add(name);
      await untilAgreed(first);
    }
    await chain.commit(first);
    for (const [index, name] of left.entries()) {
      await first.leave(name);
      await untilAgreed(first);
      await first.add(successors[index]);
      await untilAgreed(first);
      await chain.commit(first);
    }
    await first.stop();

    const added = [...joiners, ...successors];
    const second = await chain.start({ added, left });
    assert.deepEqual(running(second), successors);
    await chain.commit(second);
    await untilAgreed(second);
    await second.stop();

    // The former members return with their outdated chains, and the founder is everyone's contact.
    const third = await chain.start({ added });
    await untilAgreed(third);
    await chain.commit(third);
  });
});
