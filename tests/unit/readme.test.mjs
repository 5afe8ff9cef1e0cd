// The README's example of `find` is what the program prints, its install lines name this version, and it has no code
// that the tests do not know.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { commandLine, workspace } from '../../xtask/build/cargo.mjs';
import { README, REAL_TIME, assertPrints, sessionOf } from '../fixture/readme.mjs';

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

/** How each command starts that a test runs as written: in tests/checkout, tests/package or the part `wasm-pack`. */
const EXECUTED = [
  'npm start',
  'npm test',
  'npm pack',
  'npm install ./',
  'npm install --global',
  'npx consensus-lab serve',
  'npx consensus-lab find',
  'npx consensus-lab new',
  'npx consensus-lab test',
  'consensus-lab go',
  'node',
  'wasm-pack',
];

test('the README and the real-time chapter have no command or block beyond those that are run', () => {
  const notRun = (document, starts) => {
    const run = starts.map((start) => document.command(start).join(' '));
    return document.commands.filter((command) => !run.includes(command));
  };
  assert.deepEqual(notRun(README, EXECUTED), []);
  assert.deepEqual(notRun(REAL_TIME, ['npx consensus-lab serve', 'node']), []);
  assert.deepEqual(README.languages, ['sh', 'html', 'js', 'console', 'console']);
  assert.deepEqual(REAL_TIME.languages, ['html', 'js', 'js', 'js']);
});
