// What the static site takes from a package, and what it leaves alone in its folder.
//
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { PKG, filesUnder } from '../../xtask/build/files.mjs';
import { ROOT } from '../../xtask/shell.mjs';
import { writeSite } from '../../xtask/site.mjs';

const scratch = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-site-'));
after(() => rmSync(scratch, { recursive: true }));

function write(files, folder = mkdtempSync(path.join(scratch, 'folder-'))) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  return folder;
}

const read = (folder) =>
  Object.fromEntries(
    filesUnder(folder).map((file) => [
      path.relative(folder, file).replaceAll(path.sep, '/'),
      readFileSync(file, 'utf8'),
    ]),
  );

/** A package with the real manifest. */
const packageWith = (files) =>
  write({
    'package.json': readFileSync(path.join(PKG, 'package.json')),
    'page/index.html': '',
    'handbook/index.html': '',
    ...files,
  });

test('the site has only what the manifest ships for the browser', () => {
  const leftOut = ['bin/serve.js', 'wasm/core.d.ts', 'element.js.br', 'handbook/deep/a.html.gz', 'lib/codemirror.js'];
  const pkg = packageWith({ ...Object.fromEntries(leftOut.map((name) => [name, ''])), 'embed.css': 'a {\n}\n' });
  const folder = path.join(scratch, 'new', 'site');
  const names = ['.nojekyll', 'embed.css', 'handbook/index.html', 'index.html', 'page/index.html'];
  assert.deepEqual(writeSite(folder, pkg), names);
  assert.equal(read(folder)['embed.css'], 'a {\n}\n');
});

test('a second site replaces the first, and keeps what was added', () => {
  const folder = write({});
  writeSite(folder, packageWith({ 'page/old.js': '', 'element.js': 'old' }));
  write({ 'page/mine.js': 'mine' }, folder);
  writeSite(folder, packageWith({ 'element.js': 'new' }));
  const files = read(folder);
  assert.deepEqual([files['page/old.js'], files['element.js'], files['page/mine.js']], [undefined, 'new', 'mine']);

  assert.throws(() => writeSite(folder, packageWith({ 'page/mine.js': 'ours' })), /mine\.js is in the way/);
  assert.throws(() => writeSite(folder, write({ 'package.json': '{"files": []}' })), /Build the package first/);
  assert.deepEqual(read(folder), files);
});

test('the command refuses a folder that it did not write, before it builds', () => {
  const folder = write({ 'notes.txt': 'mine' });
  for (const [args, message] of [
    [[folder], /is not empty, and this command did not write it/],
    [[path.join(folder, 'notes.txt')], /is not a folder/],
    [[], /Name one folder/],
    [[folder, '--fast'], /Unknown option '--fast'/],
  ]) {
    const command = [path.join(ROOT, 'xtask', 'main.mjs'), 'site', ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
    assert.match(stderr, message);
    assert.deepEqual([status, stdout], [1, '']);
  }
  assert.deepEqual(read(folder), { 'notes.txt': 'mine' });
});
