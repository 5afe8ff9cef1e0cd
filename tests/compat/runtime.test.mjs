// Programs written against a release's step and runtime still work, and its records, stores and recordings open whole.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { brokenKeys } from '../../xtask/release/json-keys.mjs';
import { releases, releasesSince } from '../../xtask/release/releases.mjs';
import { protocolOf, restartFromRecords, restartFromStore, stepThrough } from '../../xtask/release/runtime.mjs';
import { shownBy } from '../../xtask/release/stored-runs.mjs';
import { ROOT } from '../../xtask/shell.mjs';
import { openLab } from '../support/core.mjs';

const HANG_MS = 300_000;
const TSC = 'node_modules/typescript/bin/tsc --noEmit --strict --allowJs --checkJs --module nodenext --types node';

function node(args) {
  const options = { cwd: ROOT, encoding: 'utf8', timeout: HANG_MS };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

/** Tells whether a column is listed in a release's exceptions, as `PREFIX COLUMN`. */
const corrected = (release, prefix) => (id) => release.exceptions('runtime').includes(`${prefix} ${id}`);

/** Columns may be added. */
function assertValues(found, released, isCorrected, what) {
  const ids = Object.keys(released);
  for (const id of ids.filter(isCorrected))
    assert.notDeepEqual(found[id], released[id], `${id} is listed, but has not changed ${what}`);
  const promised = (values) => Object.fromEntries(ids.filter((id) => !isCorrected(id)).map((id) => [id, values[id]]));
  assert.deepEqual({ [what]: promised(found) }, { [what]: promised(released) });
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

function testProgram(release, file, subject = 'the step and the runtime') {
  test(`the program of ${release} for ${subject} compiles and runs`, () => {
    node([...TSC.split(' '), file]);
    assert.equal(node([file]), 'finished\n');
  });
}

testProgram('the next release', 'tests/support/runtime-program.mjs');
testProgram('the next release', 'tests/support/group-program.mjs', 'groups');

for (const release of releasesSince('0.2.2'))
  testProgram(release.name, path.join(release.folder, 'group', 'program.mjs'), 'groups');

for (const release of releases().filter((one) => one.has('runtime'))) {
  const folder = path.join(release.folder, 'runtime');
  testProgram(release.name, path.join(folder, 'program.mjs'));

  for (const file of readdirSync(folder).filter((name) => name.endsWith('.json'))) {
    const { key, members, request, step, restarted, stores, recording } = release.json(`runtime/${file}`);

    test(`the step of ${key} has the effects, answers and values of ${release.name}`, async () => {
      const now = await stepThrough(await protocolOf(key), members, request);
      assert.deepEqual(brokenKeys(step.keys, now.keys), []);
      assert.deepEqual(now.answers, step.answers);
      assertValues(now.values, step.values, corrected(release, key), 'after the request');
    });

    test(`${key} restarts from the records and the stores of ${release.name}`, async () => {
      const protocol = await protocolOf(key);
      const changed = corrected(release, `${key} restarted`);
      assertValues(restartFromRecords(protocol, members, step.saved), restarted, changed, 'from the save effects');
      assertValues(restartFromRecords(protocol, members, step.compacted), restarted, changed, 'from disk()');
      for (const { name, entries, values } of stores)
        assertValues(await restartFromStore(protocol, members, name, entries), values, changed, `from ${name}’s store`);
    });

    test(`the recording of ${key} by ${release.name} replays to its end`, () => assertReplays(recording));
  }
}

for (const release of releases().filter((one) => one.has('grown.json'))) {
  for (const { name, recording } of release.json('grown.json'))
    test(`the recording of the grown ${name} by ${release.name} replays to its end`, () => assertReplays(recording));
}
