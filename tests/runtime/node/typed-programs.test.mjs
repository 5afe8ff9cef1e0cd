// Programs that use all of the step, the runtime and the group compile against the shipped types, and run.
//
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { ROOT } from '../../../xtask/shell.mjs';

const HANG_MS = 300_000;
const TSC = 'node_modules/typescript/bin/tsc --noEmit --strict --allowJs --checkJs --module nodenext --types node';

function node(args) {
  const options = { cwd: ROOT, encoding: 'utf8', timeout: HANG_MS };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

for (const file of ['tests/support/runtime-program.mjs', 'tests/support/group-program.mjs']) {
  test(`${file} compiles and runs`, () => {
    node([...TSC.split(' '), file]);
    assert.equal(node([file]), 'finished\n');
  });
}

test('a misspelled rule, parameter, timer or column does not compile', () => {
  node([...TSC.split(' '), 'tests/support/misspelled-program.mjs']);
});
