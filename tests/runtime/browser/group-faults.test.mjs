// Five devices update with the default timeout, while one at a time sleeps or loses connections. For the long form:
//
//   CONSENSUS_LAB_SECONDS=600 node --test tests/runtime/browser/group-faults.test.mjs
//
// Needs: step-watercraft

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runsLong } from '../../../xtask/test/tier.mjs';
import { startDevices } from '../../support/devices.mjs';
import { poll } from '../../support/poll.mjs';
import { sleep } from '../../support/real-time.mjs';

const SECONDS = Number(process.env['CONSENSUS_LAB_SECONDS'] ?? 0);
const FAULTS = ['suspend', 'stall', 'disconnect', 'closeChannels', 'loseServer'];
/** In the long form, a fault may end before, at or after the timeout. */
const FAULT_MS_MAX = 9000;

const pick = (list) => list[Math.floor(Math.random() * list.length)];

/** Runs in a page: appends numbers to a list that all devices change, and to one that they change rarely. */
function play(first) {
  Object.assign(window, { confirmed: [], rejected: [], isPlaying: true });
  window.playing = (async () => {
    for (let item = first; window.isPlaying; item += 10) {
      const key = Math.random() < 0.2 ? 'rare' : `busy ${Math.floor(Date.now() / 60_000)}`;
      await window.group
        .update(key, (items = []) => [...items, item])
        .then(
          () => window.confirmed.push(item),
          ({ status }) => window.rejected.push({ item, status }),
        );
      await new Promise((resolve) => setTimeout(resolve, Math.random() * 1000));
    }
  })();
}

async function fiveDevices(t) {
  const lab = await startDevices();
  t.after(lab.close);
  const devices = [];
  for (let index = 0; index < 5; index += 1) {
    devices.push(await lab.open());
    await devices[index].join('game', { hasStore: index % 2 === 0 });
  }
  const ask = (some, question) => Promise.all(some.map((device) => device.run(question)));
  async function untilEachConfirms(some) {
    await ask(some, () => Object.assign(window, { goal: window.confirmed.length + 2 }).goal);
    await poll(() => ask(some, () => window.confirmed.length >= window.goal)).deepEqual(some.map(() => true));
  }
  const untilWhole = () =>
    poll(() => ask(devices, () => `${window.group.status} ${window.group.peers.length}`)).deepEqual(
      devices.map(() => 'online 5'),
    );
  await untilWhole();
  for (const [index, device] of devices.entries()) await device.run(play, index);

  let count = 0;
  for (const endMs = Date.now() + SECONDS * 1000; count < FAULTS.length || Date.now() < endMs; count += 1) {
    // Each kind of fault hits the host first, and lasts until the others have gone on.
    const planned = FAULTS[count];
    const host = devices[(await ask(devices, () => window.group.isHost)).indexOf(true)];
    const victim = planned || Math.random() < 0.5 ? host : pick(devices);
    const others = devices.filter((device) => device !== victim);
    const fault = planned ?? pick(FAULTS);
    const rejections = () => ask(others, () => window.rejected.length);
    const before = await rejections();
    t.diagnostic(
      `${fault} at device ${devices.indexOf(victim)}, after ${await victim.run(() => window.confirmed.length)} of its updates`,
    );
    const end = await victim[fault]();
    await (planned || Math.random() < 0.3 ? untilEachConfirms(others) : sleep(Math.random() * FAULT_MS_MAX));
    await end();
    await untilWhole();
    await untilEachConfirms(devices);
    const after = await rejections();
    assert.deepEqual(after, before, `fault ${count}, ${fault}: another device’s update was rejected`);
  }
  await ask(devices, () => Object.assign(window, { isPlaying: false }).playing);
  await poll(async () => new Set(await ask(devices, () => JSON.stringify(window.group.entries()))).size).equal(1);

  const items = Object.values((await devices[0].view()).values).flat();
  const confirmed = (await ask(devices, () => window.confirmed)).flat();
  const rejected = (await ask(devices, () => window.rejected)).flat();
  const discarded = (await ask(devices, () => window.problems)).flat().filter(({ kind }) => kind === 'discarded');
  t.diagnostic(`${count} faults; ${confirmed.length} confirmed and ${rejected.length} rejected updates`);
  for (const { name, key, value } of discarded) t.diagnostic(`${name} has discarded ${key}: … ${value.slice(-3)}`);
  const lost = confirmed.filter((item) => !items.includes(item));
  const doubled = items.filter((item, index) => items.indexOf(item) !== index);
  const failedYetApplied = rejected.filter(({ item, status }) => status === 'failed' && items.includes(item));
  assert.deepEqual({ lost, doubled, failedYetApplied }, { lost: [], doubled: [], failedYetApplied: [] });
  assert.deepEqual([discarded.map(({ key }) => key), lab.errors], [[], []]);
}

if (runsLong())
  test(
    'five devices lose no update while one at a time sleeps or goes offline',
    { timeout: (600 + SECONDS) * 1000 },
    fiveDevices,
  );
