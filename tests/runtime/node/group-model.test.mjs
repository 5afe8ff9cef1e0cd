// The lab's checker attacks the rule by which a group decides: it finds no fault, and finds one without each of its parts.
//
// Needs: package
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { LAUNCHER } from '../../../xtask/build/program.mjs';
import { ROOT } from '../../../xtask/shell.mjs';

const FIND =
  'find --plugin tests/runtime/group-model.js --protocol group --trust --threads 1 --states 1000 --events 0 --json';

function search(options) {
  const args = [LAUNCHER, ...`${FIND} ${options}`.split(' ')];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' });
  assert.equal(stderr, '');
  return JSON.parse(stdout);
}

test('no two sides confirm different changes', () => {
  const { script, moves } = search('--moves 2000000');
  assert.ok(!script && moves >= 2_000_000, script);
});

for (const rule of ['joint_rolls', 'goodbye_has_floor', 'restart_is_goodbye'])
  test(`they do without ${rule}`, () => {
    assert.match(
      search(`--moves 20000000 --off ${rule}`).script,
      /^expect +property one_history\nverdict +broken, fixed by /m,
    );
  });
