// The README's commands for a checkout, as written. The test runner has packed, so the package is up to date.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { PKG, filesUnder, modifiedMs } from '../../../xtask/build/files.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { testedTarball } from '../../../xtask/test/tarball.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, untilHead } from '../../support/browser/lab.mjs';
import { README } from '../../support/readme.mjs';
import { testInstalledPackage } from '../install/installed.mjs';
import { whileServing } from '../install/pages.mjs';
import { createFolder, installTarball, lazy, publishedProject, succeed } from '../install/projects.mjs';
import { poll } from '../../support/poll.mjs';

const IN_CHECKOUT = { cwd: ROOT, env: { ...process.env, NODE_TEST_CONTEXT: undefined } };
const tarball = await testedTarball();
const installed = path.join(await publishedProject(), 'node_modules', 'consensus-lab');
const namesUnder = (folder) => filesUnder(folder).map((file) => path.relative(folder, file));
const packed = namesUnder(installed);
const writeTimes = () => Object.fromEntries(packed.map((name) => [name, modifiedMs(path.join(PKG, name))]));

/** Returns the path of the new tarball, which is kept out of the checkout. */
async function pack(command) {
  const folder = createFolder('packed');
  await succeed(command, { ...IN_CHECKOUT, env: { ...IN_CHECKOUT.env, npm_config_pack_destination: folder } });
  return path.join(folder, path.basename(tarball));
}

eachBrowser('npm start serves the build that was packed', async ({ open }) => {
  const before = writeTimes();
  await whileServing(README.command('npm start'), IN_CHECKOUT, async ({ url, printed }) => {
    const page = await open('/tests/data/pages/blank.html');
    await page.goto(url);
    await untilHead(page);
    await poll(() => ask(page, (element) => element.lab.engine)).equal('workers');
    const [, handbook] = await printed(/The handbook is at (\S+)\n/);
    assert.match(await (await fetch(handbook)).text(), /<consensus-lab /);
  });
  assert.deepEqual(writeTimes(), before);
});

test('npm pack then builds nothing again, and writes the same tarball', async () => {
  const before = writeTimes();
  const again = await pack(README.command('npm pack'));
  assert.deepEqual(writeTimes(), before);
  assert.ok(readFileSync(again).equals(readFileSync(tarball)));
});

/** An install from git packs in the root too. */
const packedInRoot = lazy(async () => {
  writeFileSync(path.join(PKG, 'bin', 'consensus-lab.wasm.brotli'), 'stale');
  return installTarball(await pack(['npm', 'pack']));
});

test('npm pack in the root replaces a stale program, and has the same files', async () => {
  const folder = path.join(await packedInRoot(), 'node_modules', 'consensus-lab', 'pkg');
  const isDifferent = (name) => !readFileSync(path.join(folder, name)).equals(readFileSync(path.join(installed, name)));
  const names = new Set([...packed, ...namesUnder(folder)]);
  names.delete('package.json');
  assert.deepEqual([...names].filter(isDifferent), []);
});

testInstalledPackage(packedInRoot, 'node_modules/consensus-lab/pkg');
