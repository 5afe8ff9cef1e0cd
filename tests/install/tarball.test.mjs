// `npm install` of a tarball made by `npm pack`, in pkg/ or in the root.

import assert from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import { ROOT } from '../../xtask/shell.mjs';
import { testInstalledPackage } from './installed.mjs';
import { NPX, call, installTarball, lazy, publishedProject, succeed } from './projects.mjs';

const PROGRAM = path.join('bin', 'consensus-lab.wasm');
const rootProject = lazy(() => installTarball('.'));

describe('a tarball packed in pkg/', () => {
  testInstalledPackage(publishedProject, 'node_modules/consensus-lab');
});

describe('a tarball packed in the root', () => {
  testInstalledPackage(rootProject, 'node_modules/consensus-lab/pkg');

  test('has the same files', async () => {
    const list = (/** @type {string} */ folder) =>
      readdirSync(folder, { recursive: true })
        .filter((file) => file !== 'package.json')
        .sort();
    assert.deepEqual(
      list(path.join(await rootProject(), 'node_modules/consensus-lab/pkg')),
      list(path.join(await publishedProject(), 'node_modules/consensus-lab')),
    );
  });
});

for (const folder of ['pkg', '.']) {
  test(`npm pack in ${folder} replaces a stale program`, async () => {
    writeFileSync(path.join(ROOT, 'pkg', PROGRAM), 'stale');
    assert.match(await succeed([...NPX, '--version'], { cwd: await installTarball(folder) }), /^consensus-lab \d/);
  });
}

test('a package without its program says that it was not built', async () => {
  const cwd = await installTarball('pkg');
  rmSync(path.join(cwd, 'node_modules', 'consensus-lab', PROGRAM));
  const { status, stderr } = await call([...NPX, '--version'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /^This copy of consensus-lab has not been built/);
});
