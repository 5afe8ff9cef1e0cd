// Which crates the third-party notices name, and which of their files they quote.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { formatNotices, linkedCrates } from '../../xtask/build/notices.mjs';

const scratch = mkdtempSync(path.join(tmpdir(), 'consensus-lab-notices-'));
after(() => rmSync(scratch, { recursive: true }));

function crate(name, files = {}, kind = 'lib') {
  mkdirSync(path.join(scratch, name));
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(scratch, name, file), text);
  const manifest = path.join(scratch, name, 'Cargo.toml');
  return { id: name, name, version: '1.0.0', license: 'MIT', manifest_path: manifest, targets: [{ kind: [kind] }] };
}

test('linked crates are listed; those that only run on the build machine are not', () => {
  const dep = (pkg, kind = null) => ({ pkg, dep_kinds: [{ kind }] });
  const libraries = ['root', 'direct', 'indirect', 'tester', 'builder', 'parser'].map((name) => crate(name));
  const nodes = [
    { id: 'root', deps: [dep('direct'), dep('tester', 'dev'), dep('builder', 'build'), dep('derive')] },
    { id: 'direct', deps: [dep('indirect')] },
    { id: 'derive', deps: [dep('parser')] },
  ];
  const packages = [...libraries, crate('derive', {}, 'proc-macro')];
  const names = linkedCrates({ packages, resolve: { root: 'root', nodes } }).map(({ name }) => name);
  assert.deepEqual(names, ['direct', 'indirect']);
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
