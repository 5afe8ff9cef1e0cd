// The README's story and the manual's example of `find` are what the program prints, and the install lines name this version.
//
// Needs: program
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { commandLine, workspace } from '../../xtask/build/cargo.mjs';
import { ROOT } from '../../xtask/shell.mjs';
import { README, assertPrints, sessionOf } from '../support/readme.mjs';

test('find prints what the manual shows', async () => {
  const { args, shown } = sessionOf('find');
  const { status, stdout, stderr } = spawnSync(await commandLine(), args, { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  assertPrints(stdout, shown);
});

test('the README’s image is its story, as rendered now', async () => {
  const mode = process.env['CONSENSUS_LAB_UPDATE'] ? '--output' : '--check';
  const args = ['render', '--as', 'svg', mode, 'docs/story.svg', 'docs/story.txt'];
  const { status, stderr } = spawnSync(await commandLine(), args, { cwd: ROOT, encoding: 'utf8' });
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' }, `${stderr}CONSENSUS_LAB_UPDATE=1 writes it again.`);
  assert.match(readFileSync(new URL('../../README.md', import.meta.url), 'utf8'), /!\[.+\]\(docs\/story\.svg\)/);
});

test('the install lines name the tarball of this version', async () => {
  const { version } = await workspace();
  for (const file of ['README.md', 'docs/install.md', 'docs/handbook/go.md']) {
    const named = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8').match(/consensus-lab-\S+\.tgz/g);
    assert.deepEqual([...new Set(named)], [`consensus-lab-${version}.tgz`], file);
  }
});

test('the README’s frames show a partition, and then a failure', async () => {
  const options = { input: README.blocks('json')[0], encoding: 'utf8' };
  const { stdout, stderr } = spawnSync(await commandLine(), ['render', '--as', 'markdown', '-'], options);
  assert.match(stdout, /The network splits.*Bob becomes host.*Property violated/s, stderr);
});
