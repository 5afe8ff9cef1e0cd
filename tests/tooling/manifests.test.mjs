// The published manifest is derived from the root's, and pkg/ holds only what a build writes.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { manifestOf, writeManifest } from '../../xtask/build/manifest.mjs';
import { inScratch } from '../../xtask/scratch.mjs';
import { ROOT, must } from '../../xtask/shell.mjs';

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
  for (const field of ['name', 'version', 'description', 'license', 'type', 'sideEffects']) {
    assert.equal(root[field], published[field], field);
  }
  assert.equal(root.version, /^version = "(.*)"$/m.exec(read('Cargo.toml'))?.[1]);
});

test('the published package requires the same Node.js as the checkout', () => {
  assert.deepEqual(published.engines, root.engines);
  assert.match(published.engines.node, /^>=\d+$/);
});

test('the root’s entry points and files are those of pkg/', () => {
  for (const field of ['bin', 'main', 'types', 'unpkg', 'jsdelivr', 'customElements']) {
    assert.deepEqual(root[field], inPkg(published[field]), field);
  }
  assert.deepEqual(root.exports, { ...inPkg(published.exports), './package.json': './package.json' });
  assert.deepEqual(root.files, [...inPkg(published.files), '/pkg/README.md', '/element.js', '/LICENSE-*']);
});

/** The names of the files that `npm pack` takes in a folder. */
async function packedIn(cwd) {
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const { output } = await must('Packing', 'npm', args, { cwd, mode: 'quiet' });
  // npm 11 prints a list, and npm 12 an object by name.
  const [{ files }] = Object.values(JSON.parse(output));
  return files.map((file) => file.path).sort();
}

test('after wasm-pack and a build, npm packs the lab without wasm-pack’s files, in pkg/ and in the root', () =>
  inScratch(async (checkout) => {
    const folder = path.join(checkout, 'pkg');
    const own = ['element.js', 'types/shapes.d.ts'];
    const module = ['consensus_lab.js', 'consensus_lab.d.ts', 'consensus_lab_bg.wasm', 'consensus_lab_bg.wasm.d.ts'];
    mkdirSync(path.join(folder, 'types'), { recursive: true });
    // A benchmark leaves such copies beside the files that it serves.
    const compressed = own.flatMap((name) => [`${name}.br`, `${name}.gz`]);
    for (const name of [...own, ...compressed, ...module, 'package.json', 'README.md', '.gitignore']) {
      writeFileSync(path.join(folder, name), '*');
    }
    writeManifest(folder);
    assert.deepEqual(await packedIn(folder), ['README.md', ...own, 'package.json'].sort());
    assert.equal(readFileSync(path.join(folder, 'README.md'), 'utf8'), read('xtask/build/package-readme.md'));

    writeFileSync(path.join(checkout, 'package.json'), JSON.stringify({ ...root, scripts: {} }));
    assert.deepEqual(await packedIn(checkout), ['package.json', ...inPkg(['README.md', ...own])].sort());
  }));

test('git tracks no output in pkg/, and its ignore file is the one that wasm-pack writes', async () => {
  const { output } = await must('Listing', 'git', ['ls-files', 'pkg'], { cwd: ROOT, mode: 'quiet' });
  assert.equal(output, 'pkg/.gitignore\n');
  assert.equal(read('pkg/.gitignore'), '*');
});
