// `npm install git+URL`, which compiles every module from scratch.

import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import { INSTALL } from '../../support/readme.mjs';
import { testInstalledPackage } from './installed.mjs';
import { call, createFolder, createProject, lazy, repositoryUrl, succeed, withoutRust } from './projects.mjs';

test('without Rust, an install from git fails and says what is missing', async () => {
  const cwd = createProject();
  await succeed(INSTALL.command('npm config set --location'), { cwd });
  const { status, stderr } = await call(['npm', 'install', `git+${await repositoryUrl()}`], {
    cwd,
    env: withoutRust(),
  });
  assert.notEqual(status, 0);
  assert.match(stderr, /Rust is missing\. Install it with rustup/);
  assert.match(stderr, /installs without Rust/);
  assert.equal(existsSync(path.join(cwd, 'node_modules', 'consensus-lab')), false);
});

test('npm ci and npm install in a clone build nothing, so they need no Rust', async () => {
  const cwd = createFolder('clone');
  await succeed(['git', 'clone', await repositoryUrl(), '.'], { cwd });
  for (const command of ['ci', 'install']) await succeed(['npm', command], { cwd, env: withoutRust() });
  assert.equal(existsSync(path.join(cwd, 'node_modules', 'esbuild')), true);
  assert.deepEqual(readdirSync(path.join(cwd, 'pkg')), ['.gitignore']);
});

describe('an install from git', () => {
  const installed = lazy(async () => {
    const cwd = createProject();
    await succeed(INSTALL.command('npm config set --location'), { cwd });
    await succeed(['npm', 'install', `git+${await repositoryUrl()}`], { cwd });
    return cwd;
  });
  testInstalledPackage(installed, 'node_modules/consensus-lab/pkg');
});
