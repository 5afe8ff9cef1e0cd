// Records the stores of `joinGroup`: those of peers with a transport, and the databases that tabs leave in Chromium.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { BLANK, inChromium } from './page.mjs';
import { load, runtime } from './runtime.mjs';

const ID = 'list';
const VALUES = { 'oat milk': { count: 2, tags: ['é', null] }, 'a=b %': 'two\nlines 😀', eggs: 6, tea: false };

/** a leaves first, so its store has a replaced and a deleted value, which must not come back. */
async function recordPeers() {
  const { createBus, joinGroup } = await runtime();
  const { eventually } = await load('tests/support/real-time.mjs');
  const { store, dump } = (await load('tests/support/serving.mjs')).keptStores();
  const options = { members: ['a', 'b', 'c'], transport: createBus(), store };
  const a = await joinGroup(ID, { ...options, name: 'a', joinOnly: false });
  const b = await joinGroup(ID, { ...options, name: 'b' });
  await eventually(() => a.peers.length === 2 && b.peers.length === 2);
  for (const [key, value] of Object.entries(VALUES)) await b.set(key, value);
  await a.leave();
  await b.set('eggs', 12);
  await b.delete('tea');
  await b.leave();
  return { id: ID, members: options.members, stores: dump(), entries: b.entries() };
}

/** Runs in a page. @param {string} id @returns {Promise<import('../../www/runtime/types/runtime.js').Group>} */
export async function joinInTab(id) {
  const { indexedDbStore, joinGroup } = await import(`${location.origin}/pkg/runtime/index.js`);
  return joinGroup(id, { store: (/** @type {string} */ name) => indexedDbStore(`${id}-${name}`) });
}

/** Runs in a page: every database, without the code that the runtime reads them with. */
async function dumpDatabases() {
  /** @type {(request: IDBRequest) => Promise<any>} */
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const stores = [];
  for (const { name = '' } of await indexedDB.databases()) {
    const database = await done(indexedDB.open(name));
    stores.push({ name, entries: await done(database.transaction('entries').objectStore('entries').getAll()) });
    database.close();
  }
  return stores;
}

/** Two visits leave an outdated store, the latest one, and one whose values were taken over. @param {() => Promise<import('puppeteer-core').Page>} open */
async function recordTabs(open) {
  const { eventually } = await load('tests/support/real-time.mjs');
  const join = async () => (await open()).evaluateHandle(joinInTab, ID);
  const first = await join();
  const visitors = [first, await join(), await join()];
  for (const pair of Object.entries(VALUES)) await first.evaluate((group, [key, value]) => group.set(key, value), pair);
  for (const tab of visitors) await tab.evaluate((group) => group.leave());
  const a = await join();
  const b = await join();
  await eventually(() => b.evaluate((group) => group.get('tea') !== undefined));
  await a.evaluate((group) => group.leave());
  const entries = await b.evaluate(async (group) => {
    await group.set('eggs', 12);
    await group.delete('tea');
    await group.leave();
    return group.entries();
  });
  return { id: ID, stores: await (await open()).evaluate(dumpDatabases), entries };
}

/** @param {string} folder - of the release; gets `group.json` */
export async function writeGroup(folder) {
  const peers = await recordPeers();
  const tabs = await inChromium((open) => recordTabs(() => open(BLANK)));
  writeFileSync(path.join(folder, 'group.json'), `${JSON.stringify({ peers, tabs })}\n`);
}
