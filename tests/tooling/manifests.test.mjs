// The published manifest is derived from the root's, and a build puts it back after wasm-pack has replaced it.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { manifestOf, writeManifest } from '../../xtask/build/manifest.mjs';
import { inScratch } from '../../xtask/release/scratch.mjs';
import { must } from '../../xtask/shell.mjs';

const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const root = JSON.parse(read('package.json'));
const published = JSON.parse(manifestOf(root));

/** A manifest's field with each path moved into pkg/. */
function inPkg(value) {
  if (typeof value === 'string') return value.replace(/^(\.\/|!)?\/?/, '$1pkg/');
  if (Array.isArray(value)) return value.map(inPkg);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, inPkg(inner)]));
}

test('both manifests describe the same package, in the crate’s version', () => {
  assert.equal(read('pkg/package.json'), manifestOf(root));
  for (const field of ['name', 'version', 'description', 'license', 'type', 'sideEffects']) {
    assert.equal(root[field], published[field], field);
  }
  assert.equal(root.version, /^version = "(.*)"$/m.exec(read('Cargo.toml'))?.[1]);
});

test('the root’s entry points and files are those of pkg/', () => {
  for (const field of ['bin', 'main', 'types', 'unpkg', 'jsdelivr', 'customElements']) {
    assert.deepEqual(root[field], inPkg(published[field]), field);
  }
  assert.deepEqual(root.exports, { ...inPkg(published.exports), './package.json': './package.json' });
  assert.deepEqual(root.files, [...inPkg(published.files), '/pkg/README.md', '/element.js', '/LICENSE-*']);
});

test('after wasm-pack, the package has its own files again, and none of wasm-pack’s', () =>
  inScratch(async (folder) => {
    const own = ['element.js', 'types/shapes.d.ts'];
    const module = ['consensus_lab.js', 'consensus_lab.d.ts', 'consensus_lab_bg.wasm', 'consensus_lab_bg.wasm.d.ts'];
    mkdirSync(path.join(folder, 'types'));
    for (const name of [...own, ...module, 'package.json', 'README.md', '.gitignore']) {
      writeFileSync(path.join(folder, name), '*');
    }
    writeManifest(folder);
    const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
    const { output } = await must('Packing', 'npm', args, { cwd: folder, mode: 'quiet' });
    const packed = JSON.parse(output)[0].files.map((file) => file.path);
    assert.deepEqual(packed.sort(), ['README.md', ...own, 'package.json'].sort());
    assert.equal(readFileSync(path.join(folder, 'README.md'), 'utf8'), read('xtask/build/package-readme.md'));
  }));
