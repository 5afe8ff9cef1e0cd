// Which crates the third-party notices name, and which of their files they quote.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { formatNotices, thirdPartyNotices } from '../../xtask/build/notices.mjs';

const scratch = mkdtempSync(path.join(tmpdir(), 'consensus-lab-notices-'));
after(() => rmSync(scratch, { recursive: true }));

function crate(name, files = {}) {
  mkdirSync(path.join(scratch, name));
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(scratch, name, file), text);
  const manifest = path.join(scratch, name, 'Cargo.toml');
  return { id: name, name, version: '1.0.0', license: 'MIT', manifest_path: manifest };
}

test('linked crates are listed; those that only run on the build machine are not', async () => {
  const notices = await thirdPartyNotices();
  const isListed = (name) => new RegExp(`^${name} \\d`, 'm').test(notices);
  // Direct, indirect, for WASI only and for the browser only.
  for (const name of ['serde', 'curve25519-dalek', 'clap', 'wasm-bindgen']) assert.ok(isListed(name), name);
  for (const name of ['proptest', 'ts-rs', 'serde_derive', 'syn', 'consensus-lab-api'])
    assert.ok(!isListed(name), name);
});

test('each distinct licence text is quoted once, under every crate that ships it', () => {
  const notices = formatNotices([
    crate('b', { LICENSE: 'Shared terms\r\n', NOTICE: 'Copyright B', 'README.md': 'How to use b' }),
    crate('a', { 'LICENSE-MIT': 'Shared terms\n' }),
  ]);
  assert.match(notices, /^a 1\.0\.0: LICENSE-MIT\nb 1\.0\.0: LICENSE\n=+\n\nShared terms\n/m);
  assert.equal(notices.match(/Shared terms/g).length, 1);
  assert.match(notices, /Copyright B/);
  assert.doesNotMatch(notices, /How to use/);
});

test('a crate without a licence file stops the build', () => {
  assert.throws(() => formatNotices([crate('bare')]), /The crate bare 1\.0\.0 has no licence file/);
});
