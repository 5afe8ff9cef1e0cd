// The `save` records, stores and recordings of a release's real-time nodes open whole.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { releases } from '../../xtask/release/releases.mjs';
import { SIMULATED_ONLY, protocolOf, restartFromRecords, restartFromStore } from '../../xtask/release/runtime.mjs';
import { shownBy } from '../../xtask/release/stored-runs.mjs';
import { openLab } from '../support/core.mjs';

/** Columns may be added. */
function assertValues(found, stored, what) {
  const known = Object.fromEntries(Object.keys(stored).map((id) => [id, found[id]]));
  assert.deepEqual({ [what]: known }, { [what]: stored });
}

/** The runtime refuses the protocol, but its step still starts from the records of a store. */
function restartStep(protocol, members, name, entries) {
  const records = entries.flatMap((entry) => JSON.parse(entry).records);
  return restartFromRecords(protocol, members, records, name);
}

/** These clusters had the default rules. `startCluster` lists those, but a recording of the page does not. */
async function assertReplays(recording) {
  assert.deepEqual(await follow(recording.replace(/^rules .*\n/m, '')), await follow(recording));
}

/** Returns the rows at the end. */
async function follow(recording) {
  const lab = await openLab(recording);
  await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: recording.match(/^> /gm).length });
  assert.deepEqual(lab.status().notices, []);
  assert.ok(lab.follower.isRecorded());
  const { rows } = shownBy(lab);
  lab.dispose();
  return rows;
}

for (const release of releases().filter((one) => one.has('runtime'))) {
  const folder = path.join(release.folder, 'runtime');
  for (const file of readdirSync(folder)) {
    const { key, members, step, restarted, stores, recording } = release.json(`runtime/${file}`);

    test(`${key} restarts from the records and the stores of ${release.name}`, async () => {
      const protocol = await protocolOf(key);
      assertValues(restartFromRecords(protocol, members, step.saved), restarted, 'from the save effects');
      assertValues(restartFromRecords(protocol, members, step.compacted), restarted, 'from disk()');
      const restart = SIMULATED_ONLY.includes(key) ? restartStep : restartFromStore;
      for (const { name, entries, values } of stores)
        assertValues(await restart(protocol, members, name, entries), values, `from ${name}’s store`);
    });

    if (recording)
      test(`the recording of ${key} by ${release.name} replays to its end`, () => assertReplays(recording));
  }
}

for (const release of releases().filter((one) => one.has('grown.json'))) {
  for (const { name, recording } of release.json('grown.json'))
    test(`the recording of the grown ${name} by ${release.name} replays to its end`, () => assertReplays(recording));
}
