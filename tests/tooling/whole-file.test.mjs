// How the npm program writes files: `writeWhole`, and `copy`, which replaces only what it has written.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { writeWhole } from '../../src/npm/whole-file.js';

const LAUNCHER = fileURLToPath(new URL('../../pkg/bin/consensus-lab.js', import.meta.url));
const SCRIPT = 'protocol raft\nnodes a b c\nrun 1s\n';

/** A folder with a page that needs the lab, and functions for its files. */
function site(t) {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
  t.after(() => fs.rmSync(cwd, { recursive: true }));
  const at = (name) => path.join(cwd, name);
  fs.writeFileSync(at('index.html'), `<consensus-lab><pre class="lab-script">${SCRIPT}</pre></consensus-lab>`);
  /** A limit on the size of files, in blocks, stands in for a full disk. */
  const call = (args, blocks = 'unlimited') => {
    const shell = ['-c', `trap '' XFSZ; ulimit -f ${blocks}; exec "$0" "$1" ${args}`, process.execPath, LAUNCHER];
    return spawnSync('sh', shell, { cwd, encoding: 'utf8' });
  };
  return { at, call, read: (name) => fs.readFileSync(at(name), 'utf8') };
}

test('a write keeps a link and permissions, and a new file takes no name that is in use', (t) => {
  const { at, read } = site(t);
  fs.mkdirSync(at('links'));
  fs.symlinkSync('../file', at('links/one'));
  assert.throws(() => writeWhole(at('links/one'), 'new', { isNew: true }), { code: 'EEXIST' });
  writeWhole(at('links/one'), 'first');
  fs.chmodSync(at('file'), 0o640);
  writeWhole(at('links/one'), 'second');
  assert.deepEqual([read('file'), fs.statSync(at('file')).mode & 0o777], ['second', 0o640]);
  const descriptor = fs.openSync(at('file'), 'a');
  writeWhole(`/dev/fd/${descriptor}`, ', third');
  fs.closeSync(descriptor);
  writeWhole(at('other'), 'new', { isNew: true });
  assert.deepEqual([read('file'), read('other')], ['second, third', 'new']);
  assert.deepEqual(fs.readdirSync(at('.')).sort(), ['file', 'index.html', 'links', 'other']);
});

test('copy replaces no file of the user’s, and none that is edited', (t) => {
  const { at, call, read } = site(t);
  assert.equal(call('copy . lab').status, 0);
  // A folder that has lost its record gets one again.
  fs.rmSync(at('lab/.consensus-lab.json'));
  assert.equal(call('copy . lab').status, 0);
  fs.copyFileSync(at('lab/embed.css'), at('embed.css'));
  for (const [folder, name] of [
    ['.', 'worker.js'],
    ['.', 'LICENSE-MIT'],
    ['lab', 'element.js'],
    ['lab', 'embed.css'],
    ['lab', 'lessons.json'],
  ]) {
    const file = path.join(folder, name);
    fs.appendFileSync(at(file), 'mine');
    const before = [read(file), fs.readdirSync(at(folder))];
    const { status, stderr } = call(`copy . ${folder}`);
    assert.deepEqual([status, read(file), fs.readdirSync(at(folder))], [2, ...before]);
    assert.ok(stderr.startsWith(`${file} exists`), stderr);
    fs.rmSync(at(file));
  }
  assert.equal(call('copy . lab').status, 0);
});

test('copy replaces the files of version 0.3.0 and its own, also after a failed write', (t) => {
  const { at, call, read } = site(t);
  call('copy . lab');
  const element = read('lab/element.js');
  const old = element.replace('var ', 'let ');
  fs.rmSync(at('lab/.consensus-lab.json'));
  fs.writeFileSync(at('lab/element.js'), old);
  // The record fits, and the script does not.
  assert.match(call('copy . lab', 16).stderr, /^Cannot copy .*EFBIG/);
  assert.equal(read('lab/element.js'), old);
  const rules = read('lab/rule-results.json');
  fs.writeFileSync(at('index.html'), read('index.html').replace('raft', 'itchain'));
  assert.equal(call('copy . lab').status, 0);
  assert.ok(old !== element && read('lab/element.js') === element && read('lab/rule-results.json') !== rules);
  assert.ok(!fs.readdirSync(at('lab')).some((name) => name.endsWith('.tmp')));
});

test('compress works again after a failed write', (t) => {
  const { at, call } = site(t);
  for (const blocks of ['unlimited', 0, 'unlimited']) {
    fs.appendFileSync(at('data.json'), '1'.repeat(2000));
    assert.equal(call('compress .', blocks).status, blocks === 0 ? 2 : 0);
  }
});
