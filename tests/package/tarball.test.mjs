// `npm install` of a tarball made by `npm pack`, in pkg/ or in the root.

import assert from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe } from 'node:test';
import { ROOT } from '../../xtask/shell.mjs';
import { fullTest, isFull } from '../../xtask/test/tier.mjs';
import { testInstalledPackage } from '../install/installed.mjs';
import { NPX, call, installTarball, lazy, publishedProject, succeed } from '../install/projects.mjs';

const PROGRAM = path.join('bin', 'consensus-lab.wasm');
const rootProject = lazy(() => installTarball('.'));

describe('a tarball packed in pkg/', () => {
  testInstalledPackage(publishedProject, 'node_modules/consensus-lab');
});

describe('a tarball packed in the root', () => {
  if (isFull()) testInstalledPackage(rootProject, 'node_modules/consensus-lab/pkg');

  fullTest('has the same files', async () => {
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

// npm's hook builds with the profile `dist`, which only `npm run test:release` has compiled.
for (const folder of ['pkg', '.']) {
  fullTest(`npm pack in ${folder} replaces a stale program`, async () => {
    writeFileSync(path.join(ROOT, 'pkg', PROGRAM), 'stale');
    const cwd = await installTarball(folder, { isRebuilt: true });
    assert.match(await succeed([...NPX, '--version'], { cwd }), /^consensus-lab \d/);
  });
}

fullTest('a package without its program says that it was not built', async () => {
  const cwd = await installTarball('pkg');
  rmSync(path.join(cwd, 'node_modules', 'consensus-lab', PROGRAM));
  const { status, stderr } = await call([...NPX, '--version'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /^This copy of consensus-lab has not been built/);
});
