// The root package.json, which `npm install git+URL` uses, mirrors pkg/package.json, which is published.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const [root, published] = ['package.json', 'pkg/package.json'].map((file) => JSON.parse(read(file)));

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

test('the root’s entry points and files are those of pkg/', () => {
  for (const field of ['bin', 'main', 'types', 'customElements']) {
    assert.deepEqual(root[field], inPkg(published[field]), field);
  }
  assert.deepEqual(root.exports, { ...inPkg(published.exports), './package.json': './package.json' });
  assert.deepEqual(root.files, [...inPkg(published.files), 'pkg/README.md', '/element.js', '/LICENSE-*']);
});
