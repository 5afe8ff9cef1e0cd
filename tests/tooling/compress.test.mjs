// `consensus-lab compress`, which writes precompressed copies.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync, gunzipSync, gzipSync } from 'node:zlib';

test('the command compresses the scripts of a folder, and names a folder that is missing', (t) => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const launcher = fileURLToPath(new URL('../../pkg/bin/consensus-lab.js', import.meta.url));
  const call = (...args) => spawnSync(process.execPath, [launcher, 'compress', ...args], { encoding: 'utf8' });
  const [script, picture, text] = [path.join(folder, 'sub', 'a.js'), path.join(folder, 'b.png'), 'a;'.repeat(1000)];
  mkdirSync(path.dirname(script));
  for (const file of [script, picture]) writeFileSync(file, text);
  assert.equal(call(folder).stdout, 'Wrote .br and .gz copies of 1 file.\n');
  assert.equal(brotliDecompressSync(readFileSync(`${script}.br`)).toString(), text);
  assert.equal(gunzipSync(readFileSync(`${script}.gz`)).toString(), text);
  assert.ok(!existsSync(`${picture}.br`));
  const missing = call(path.join(folder, 'none'));
  assert.equal(missing.status, 2);
  assert.match(missing.stderr, /^Cannot compress .*none: ENOENT/);
  assert.match(call().stderr, /^Usage: /);
});

test('the command renews its own copies, and replaces no other archive', (t) => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const launcher = fileURLToPath(new URL('../../pkg/bin/consensus-lab.js', import.meta.url));
  const call = () => spawnSync(process.execPath, [launcher, 'compress', folder], { encoding: 'utf8' });
  const [data, other] = [path.join(folder, 'data.json'), path.join(folder, 'other.json')];
  for (const text of ['1'.repeat(2000), '2'.repeat(2000)]) {
    writeFileSync(data, text);
    assert.equal(call().status, 0);
    assert.equal(gunzipSync(readFileSync(`${data}.gz`)).toString(), text);
  }
  writeFileSync(other, '3'.repeat(2000));
  for (const archive of [gzipSync('last year’s data'), Buffer.from('no archive')]) {
    writeFileSync(`${other}.gz`, archive);
    const { status, stderr } = call();
    assert.equal(status, 2);
    assert.match(stderr, /other\.json\.gz exists/);
    assert.deepEqual(readFileSync(`${other}.gz`), archive);
  }
});
