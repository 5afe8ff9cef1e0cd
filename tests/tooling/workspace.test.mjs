// Cargo rebuilds a crate only when something that it depends on changes, so these rules keep the edit loop short.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { workspace } from '../../xtask/build/cargo.mjs';

const packages = new Map((await workspace()).packages.map((one) => [one.name, one]));
const protocols = [...packages.values()]
  .filter((one) => path.basename(path.join(one.manifest_path, '../..')) === 'protocol')
  .map((one) => one.name);

/** The members that a crate's library needs, directly or not. */
function needs(name) {
  const direct = packages.get(name).dependencies.filter((one) => one.kind === null && packages.has(one.name));
  return direct.flatMap((one) => [one.name, ...needs(one.name)]);
}

test('the engine, the command line and the bindings depend on no protocol', () => {
  assert.equal(protocols.length, 4);
  for (const name of ['engine', 'cli', 'wasm']) {
    const found = needs(`consensus-lab-${name}`).filter((one) => protocols.includes(one));
    assert.deepEqual(found, [], name);
  }
});

test('a protocol depends on the API and the history checker only', () => {
  for (const name of protocols) {
    const found = needs(name).filter((one) => !['consensus-lab-api', 'consensus-lab-history'].includes(one));
    assert.deepEqual(found, [], name);
  }
});

test('a program that only steps Raft compiles neither the engine nor the checker', () => {
  const args =
    'tree --locked --package consensus-lab --no-default-features --features raft --edges normal --prefix none';
  const tree = execFileSync('cargo', args.split(' '), { encoding: 'utf8' });
  const ours = new Set(tree.match(/^consensus-lab-\w+/gm));
  assert.deepEqual([...ours].sort(), [
    'consensus-lab-api',
    'consensus-lab-history',
    'consensus-lab-protocols',
    'consensus-lab-raft',
  ]);
});

test('the default features compile no Wasmtime', () => {
  const treeWith = (...args) =>
    execFileSync('cargo', ['tree', '--locked', '--prefix', 'none', ...args], { encoding: 'utf8' });
  assert.doesNotMatch(treeWith(), /^wasmtime /m);
  assert.match(treeWith('--features', 'jit'), /^wasmtime /m);
});

test('the engine’s folders import in one direction, apart from re-exports', () => {
  const order = ['scenario', 'timed', 'lab', 'figure', 'explanation', 'checker', 'swarm'];
  for (const [index, name] of order.entries()) {
    const folder = path.join(path.dirname(packages.get('consensus-lab-engine').manifest_path), name);
    for (const file of readdirSync(folder, { recursive: true }).filter((one) => one.endsWith('.rs'))) {
      const code = readFileSync(path.join(folder, file), 'utf8').replace(/^ *(pub use |\/\/).*/gm, '');
      const later = order.slice(index + 1).filter((other) => RegExp(`crate::(lab::)?${other}\\b`).test(code));
      assert.deepEqual(later, [], `${name}/${file}`);
    }
  }
});
