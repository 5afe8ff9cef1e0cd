// The README's example of `find` is what the program prints, and its install lines name this version.
//
// Needs: program

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { commandLine, workspace } from '../../xtask/build/cargo.mjs';
import { assertPrints, sessionOf } from '../support/readme.mjs';

test('find prints what the README shows', async () => {
  const { args, shown } = sessionOf('find');
  const { status, stdout, stderr } = spawnSync(await commandLine(), args, { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  assertPrints(stdout, shown);
});

test('the install lines name the tarball of this version', async () => {
  const { version } = await workspace();
  for (const file of ['README.md', 'docs/install.md', 'docs/handbook/go.md']) {
    const named = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8').match(/consensus-lab-\S+\.tgz/g);
    assert.deepEqual([...new Set(named)], [`consensus-lab-${version}.tgz`], file);
  }
});
