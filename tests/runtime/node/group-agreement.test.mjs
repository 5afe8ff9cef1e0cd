// A group's agreement under random splits, losses, goodbyes and crashes. CONSENSUS_LAB_SEEDS=N plays more runs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedGroup } from '../../support/simulated-group.mjs';

const SEEDS = Number(process.env['CONSENSUS_LAB_SEEDS'] ?? 40);
const ROUNDS = 150;

/** Every peer appends items to one list. Returns how many were confirmed during the faults. */
async function play(kind, seed) {
  const names = [...'abcde'].slice(0, 2 + (seed % 4));
  const group = new SimulatedGroup(kind, names, seed);
  const { peers, below } = group;
  const confirmed = [];
  const refused = [];
  let items = 0;

  async function append(peer) {
    if (peer.isAppending) return;
    peer.isAppending = true;
    const held = peer.agreement.copy.values.get('list');
    const earlier = confirmed.at(-1) ?? [];
    items += 1;
    const list = [...JSON.parse(held?.json ?? '[]'), items];
    const outcome = await peer.agreement.request({ key: 'list', json: JSON.stringify(list), seen: held?.mark ?? null });
    peer.isAppending = false;
    if (outcome === 'stale' || outcome === 'failed') refused.push(list.at(-1));
    if (outcome !== 'done') return;
    assert.deepEqual(list.slice(0, earlier.length), earlier);
    confirmed.push(list);
    confirmed.sort((one, other) => one.length - other.length);
  }
  async function settle(pulses) {
    for (let count = 0; count < pulses; count += 1) {
      group.pulse();
      while (await group.step());
    }
  }

  for (const name of names) {
    group.start(name, name === 'a');
    await settle(10);
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    const name = names[below(names.length)];
    const fault = below(24);
    if (fault === 0) group.sides = new Map(names.map((one) => [one, below(3)]));
    else if (fault === 1) group.sides = new Map();
    else if (fault === 2) group.lossPercent = [0, 0, 20][below(3)];
    else if (fault < 5 && peers.has(name)) group.stop(name, fault === 3);
    else if (fault < 12 && !peers.has(name)) group.start(name);
    for (const peer of peers.values()) if (below(2) === 0) void append(peer);
    group.pulse();
    for (let steps = below(40); steps > 0; steps -= 1) await group.step();
  }
  const duringFaults = confirmed.length;

  Object.assign(group, { sides: new Map(), lossPercent: 0 });
  for (const name of names) if (!peers.has(name)) group.start(name);
  await settle(60);
  for (const peer of peers.values()) {
    const count = confirmed.length;
    void append(peer);
    await settle(2);
    assert.equal(confirmed.length, count + 1, `${peer.id} confirms nothing after the faults`);
  }
  const last = confirmed.at(-1);
  for (const peer of peers.values()) assert.deepEqual(JSON.parse(peer.shown.get('list')), last);
  for (const list of confirmed) assert.deepEqual(list, last.slice(0, list.length));
  assert.deepEqual(
    last.filter((item, index) => refused.includes(item) || last.indexOf(item) < index),
    [],
  );
  return duringFaults;
}

for (const kind of ['own', 'device', 'tab'])
  test(`peers of the kind ${kind} confirm one history, and go on once all are back`, async () => {
    let count = 0;
    for (let seed = 1; seed <= SEEDS; seed += 1)
      count += await play(kind, seed).catch((cause) => assert.fail(new Error(`seed ${seed}: ${cause.stack}`)));
    assert.ok(count > 10 * SEEDS, `only ${count} changes were confirmed during the faults`);
  });
