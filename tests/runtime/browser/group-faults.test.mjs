// Tabs, and then devices, change a group with the default options through every kind of fault. The confirmed changes have
// to be linearizable, and changes have to succeed again after each fault. For the long form:
//
//   CONSENSUS_LAB_SECONDS=600 node --test tests/runtime/browser/group-faults.test.mjs
//
// Needs: program

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runsLong } from '../../../xtask/test/tier.mjs';
import { startDevices } from '../../support/devices.mjs';
import { pick, startClients } from '../../support/group-clients.mjs';
import { eventually, sleep } from '../../support/real-time.mjs';

const SECONDS = Number(process.env['CONSENSUS_LAB_SECONDS'] ?? 0);
/** In the long form, a fault may end before, at or after the timeout. */
const FAULT_MS_MAX = 9000;

const nameOf = ({ page }) => page.evaluate(() => window.group.name);
const shuffled = (list) =>
  list
    .map((one) => [Math.random(), one])
    .sort(([one], [other]) => one - other)
    .map(([, one]) => one);

/** Holds back what each member sends to those for which `isCut` says so. Returns the function that heals that. */
async function cut(members, isCut) {
  const names = await Promise.all(members.map(nameOf));
  const apply = (cuts) =>
    Promise.all(members.map(({ page }, at) => page.evaluate((to) => window.cutOff(to), cuts(at))));
  await apply((from) => names.filter((_, to) => isCut(from, to)));
  return () => apply(() => []);
}

/**
 * Each fault gets the members, whose first is the victim. It resolves with the function that ends it, and with the members
 * that have to go on meanwhile.
 */
const alone =
  (fault) =>
  async ([victim, ...others]) => ({ end: await fault(victim), goOn: others });
const SHARED_FAULTS = {
  suspend: alone((member) => member.suspend()),
  crash: alone((member) => member.crash().then(() => member.reopen)),
  close: alone((member) => member.close().then(() => member.reopen)),
  'cut off one': async (members) => ({ end: await cut(members, (from, to) => !from !== !to), goOn: members.slice(1) }),
  'cut off two': async (members) => ({
    end: await cut(members, (from, to) => from < 2 !== to < 2),
    goOn: members.slice(2),
  }),
  'split in three': async (members) => ({ end: await cut(members, (from, to) => from % 3 !== to % 3), goOn: [] }),
  'cut one link': async (members) => ({ end: await cut(members, (from, to) => from + to === 1), goOn: members }),
  'cut at random, one way': async (members) => ({ end: await cut(members, () => Math.random() < 0.5), goOn: [] }),
  async 'crash one of two'([victim, survivor, ...others], clients) {
    for (const member of others) {
      await member.close();
      await clients.untilServed([victim, survivor]);
    }
    await clients.untilServed([victim, survivor]);
    await victim.crash();
    return {
      end: () => Promise.all([victim, ...others].map(({ reopen }) => reopen())),
      goOn: [survivor],
      mustGoOn: true,
    };
  },
  async 'crash all'(members) {
    await Promise.all(members.map((member) => member.crash()));
    return { end: () => Promise.all(members.map(({ reopen }) => reopen())), goOn: [] };
  },
};
const DEVICE_FAULTS = {
  stall: alone((member) => member.stall()),
  disconnect: alone((member) => member.disconnect()),
  async 'lose the server'(members) {
    const ends = await Promise.all(members.map((member) => member.loseServer()));
    return { end: () => ends.map((end) => end()), goOn: members };
  },
};

async function runFaults(t, lab, members, faults) {
  const ask = (question) => Promise.all(members.map(({ page }) => page.evaluate(question)));
  const clients = startClients(members);
  t.after(clients.stop);
  async function untilWhole() {
    const isWhole = () => window.group.status === 'online' && window.group.peers.length === 5 && window.group.host;
    await eventually(async () => (await ask(isWhole)).every(Boolean) || sleep(200));
    await clients.untilServed(members);
  }
  const planned = Object.keys(faults);
  let count = 0;
  await untilWhole();
  for (const endMs = Date.now() + SECONDS * 1000; count < planned.length || Date.now() < endMs; count += 1) {
    // Each kind of fault hits the host first, and lasts until the others have gone on.
    const name = planned[count] ?? pick(planned);
    const host = members[(await ask(() => window.group.isHost)).indexOf(true)];
    const first = count < planned.length || Math.random() < 0.5 ? (host ?? members[0]) : pick(members);
    const beganMs = Date.now();
    const { end, goOn, mustGoOn } = await faults[name](
      [first, ...shuffled(members.filter((one) => one !== first))],
      clients,
    );
    const waits = goOn.length > 0 && (mustGoOn || count < planned.length || Math.random() < 0.5);
    await (waits ? clients.untilServed(goOn) : sleep(count < planned.length ? 6000 : Math.random() * FAULT_MS_MAX));
    const endedMs = Date.now();
    await end();
    await untilWhole();
    console.log(`${name}: lasted ${endedMs - beganMs} ms, and all were served ${Date.now() - endedMs} ms later`);
  }
  await clients.stop();
  await eventually(async () => new Set(await ask(() => JSON.stringify(window.group.entries()))).size === 1);
  t.diagnostic(`${count} faults; ${await clients.judge()}`);
  const problems = (await ask(() => window.problems)).flat().filter(({ kind }) => kind !== 'transport');
  assert.deepEqual([problems, lab.errors], [[], []]);
}

for (const [kind, faults] of [
  ['tabs', SHARED_FAULTS],
  ['devices', { ...SHARED_FAULTS, ...DEVICE_FAULTS }],
])
  if (runsLong())
    test(`five ${kind} confirm only linearizable changes, and go on`, {
      timeout: (900 + SECONDS) * 1000,
    }, async (t) => {
      const lab = await startDevices();
      t.after(lab.close);
      const site = kind === 'tabs' ? await lab.browser.createBrowserContext() : undefined;
      const members = [];
      while (members.length < 5) members.push(await lab.member('game', site));
      await runFaults(t, lab, members, faults);
    });
