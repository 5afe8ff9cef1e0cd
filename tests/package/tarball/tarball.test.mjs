// `npm install` of the tarball.

import assert from 'node:assert/strict';
import { appendFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../../xtask/shell.mjs';
import { checkPackedFrom, testedTarball } from '../../../xtask/test/tarball.mjs';
import { testInstalledPackage } from '../install/installed.mjs';
import { NPX, call, installTarball, publishedProject, succeed } from '../install/projects.mjs';

testInstalledPackage(publishedProject, 'node_modules/consensus-lab');

test('the check for other systems passes on this one', async () => {
  const stdout = await succeed(['node', 'tests/package/tarball/smoke.mjs', await testedTarball()], {
    cwd: ROOT,
    env: process.env,
  });
  assert.match(stdout, /^The tarball works/m);
});

test('a package without its program says that it was not built', async () => {
  const cwd = await installTarball(await testedTarball());
  rmSync(path.join(cwd, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.wasm.brotli'));
  const { status, stderr } = await call([...NPX, '--version'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /^This copy of consensus-lab has not been built/);
});

test('the test runner refuses a folder that differs from the tarball', async () => {
  const tarball = await testedTarball();
  const folder = path.join(await installTarball(tarball), 'node_modules', 'consensus-lab');
  appendFileSync(path.join(folder, 'element.js'), ' ');
  rmSync(path.join(folder, 'worker.js'));
  await assert.rejects(checkPackedFrom(tarball, folder), /Files that differ: 2, such as (element|worker)\.js/);
});
