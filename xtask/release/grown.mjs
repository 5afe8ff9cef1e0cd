// Records the stores and recordings of real-time clusters that have gained and lost nodes.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { load, protocolOf, runtime } from './runtime.mjs';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const CHAIN = { rule: 'gossip_tables', durable: ['height', 'chain', 'world', 'members'] };
/**
 * The first `founders` start, and the other names are added. `rule` is off by default, and is switched on for a moment.
 * The `durable` columns are the same after a restart. `afterAdd` is a request to the first node.
 * @type {Record<string, {key: string, founders: number, rule: string, durable: string[], afterAdd?: string}>}
 */
const CLUSTERS = {
  itchain: { key: 'itchain', founders: 4, ...CHAIN },
  'itchain-from-one': { key: 'itchain', founders: 1, ...CHAIN },
  'itchain-sockets': { key: 'itchain-sockets', founders: 4, ...CHAIN },
  watercraft: { key: 'watercraft', founders: 3, rule: 'notice_closed', durable: ['addresses'] },
  'watercraft-sockets': { key: 'watercraft-sockets', founders: 3, rule: 'notice_closed', durable: ['addresses'] },
  pocket: { key: 'pocket', founders: 4, rule: 'check_at_writer', durable: [], afterAdd: 'broadcast hello' },
  raft: { key: 'raft', founders: 4, rule: 'lease_read', durable: ['log'], afterAdd: 'add e' },
};
/** The time that a cluster gets to notice a node that has come or gone. */
const SETTLE_MS = 2000;

/** @param {(typeof CLUSTERS)[string]} plan */
async function grow({ key, founders, rule, durable, afterAdd }) {
  const { startCluster } = await runtime();
  const { insist, sleep } = await load('tests/support/real-time.mjs');
  const { keptStores, serve } = await load('tests/support/serving.mjs');
  const members = NAMES.slice(0, founders);
  const added = NAMES.slice(founders);
  const { store, dump } = keptStores();
  const cluster = await startCluster({ protocol: await protocolOf(key), members, store, record: true });
  try {
    await sleep(SETTLE_MS);
    if (founders > 1) await serve(cluster, key, 'founded');
    for (const name of added) {
      await cluster.add(name);
      if (afterAdd) await insist(() => cluster.request('a', afterAdd));
      await sleep(SETTLE_MS);
    }
    await serve(cluster, key, 'joined');
    await cluster.pause('c');
    await cluster.switchRule(rule, true);
    await cluster.switchRule(rule, false);
    await cluster.resume('c');
    await cluster.leave('b');
    await sleep(SETTLE_MS);
    await serve(cluster, key, 'left');
    const cells = await cluster.cells('e');
    await cluster.stop();
    const kept = { e: Object.fromEntries(durable.map((id) => [id, cells?.[id]?.values ?? null])) };
    return { key, members, added, left: ['b'], kept, stores: dump(), recording: cluster.recording() };
  } finally {
    await cluster.stop();
  }
}

/**
 * @param {string} folder - of the release; gets `grown.json`
 * @returns {Promise<Record<string, string>>} each cluster's recording, as `grown-NAME`
 */
export async function writeGrown(folder) {
  const clusters = [];
  for (const [name, plan] of Object.entries(CLUSTERS)) clusters.push({ name, ...(await grow(plan)) });
  writeFileSync(path.join(folder, 'grown.json'), `${JSON.stringify(clusters)}\n`);
  return Object.fromEntries(clusters.map(({ name, recording }) => [`grown-${name}`, recording]));
}
