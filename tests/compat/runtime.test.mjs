// Programs written against a release's step and runtime still work, and its records, stores and recordings open whole.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { brokenKeys } from '../../xtask/release/json-keys.mjs';
import { releases } from '../../xtask/release/releases.mjs';
import { protocolOf, restartFromRecords, restartFromStore, stepThrough } from '../../xtask/release/runtime.mjs';
import { ROOT } from '../../xtask/shell.mjs';
import { openLab } from '../fixture/core.mjs';

const HANG_MS = 300_000;
const TSC = 'node_modules/typescript/bin/tsc --noEmit --strict --allowJs --checkJs --module nodenext --types node';

function node(args) {
  const options = { cwd: ROOT, encoding: 'utf8', timeout: HANG_MS };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

/** Columns may be added. */
function assertValues(found, released, what) {
  const promised = Object.fromEntries(Object.keys(released).map((id) => [id, found[id]]));
  assert.deepEqual({ [what]: promised }, { [what]: released });
}

function testProgram(release, file) {
  test(`the program of ${release} for the step and the runtime compiles and runs`, () => {
    node([...TSC.split(' '), file]);
    assert.equal(node([file]), 'finished\n');
  });
}

testProgram('the next release', 'tests/fixture/runtime-program.mjs');

for (const release of releases().filter((one) => one.has('runtime'))) {
  const folder = path.join(release.folder, 'runtime');
  testProgram(release.name, path.join(folder, 'program.mjs'));

  for (const file of readdirSync(folder).filter((name) => name.endsWith('.json'))) {
    const { key, members, request, step, restarted, stores, recording } = release.json(`runtime/${file}`);

    test(`the step of ${key} has the effects, answers and values of ${release.name}`, async () => {
      const now = await stepThrough(await protocolOf(key), members, request);
      assert.deepEqual(brokenKeys(step.keys, now.keys), []);
      assert.deepEqual(now.answers, step.answers);
      const isCorrected = (id) => release.exceptions('runtime').includes(`${key} ${id}`);
      for (const [id, values] of Object.entries(step.values)) {
        if (isCorrected(id)) assert.notDeepEqual(now.values[id], values, `${id} is listed, but has not changed`);
        else assertValues(now.values, { [id]: values }, 'after the request');
      }
    });

    test(`${key} restarts from the records and the stores of ${release.name}`, async () => {
      const protocol = await protocolOf(key);
      assertValues(restartFromRecords(protocol, members, step.saved), restarted, 'from the save effects');
      assertValues(restartFromRecords(protocol, members, step.compacted), restarted, 'from disk()');
      for (const { name, entries, values } of stores)
        assertValues(await restartFromStore(protocol, members, name, entries), values, `from the store of ${name}`);
    });

    test(`the recording of ${key} by ${release.name} replays to its end`, async () => {
      const lab = await openLab(recording);
      await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: recording.match(/^> /gm).length });
      assert.deepEqual(lab.status().notices, []);
      assert.ok(lab.follower.isRecorded());
      lab.dispose();
    });
  }
}
