// `cargo install --git URL consensus-lab`, and what the default features that make it work mean for other builds.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { targetFolder, toolProgram } from '../../../xtask/build/index.mjs';
import { WASM_TARGET } from '../../../xtask/setup.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { SCRIPT, call, createFolder, repositoryUrl, succeed } from './projects.mjs';

test('cargo install --git installs the program', async () => {
  const cwd = createFolder('cargo');
  await succeed(['cargo', 'install', '--git', await repositoryUrl(), 'consensus-lab', '--root', cwd], { cwd });
  const program = path.join(cwd, 'bin', 'consensus-lab');
  assert.match(await succeed([program, 'run', '-'], { cwd, input: SCRIPT }), /\n1 passed, 0 failed\n$/);
  const search = [program, 'find', '--protocol', 'paxos', '--off', 'adopt_highest'];
  assert.match(await succeed(search, { cwd }), /^# agreement is violated/);
  const { status, stderr } = await call([program, 'serve'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /npx consensus-lab serve/);
  const refused = await call([program, 'go'], { cwd });
  assert.equal(refused.status, 2);
  assert.match(refused.stderr, /cargo install --features jit/);
});

test('Wasmtime is compiled only with the feature jit', async () => {
  const tree = ['cargo', 'tree', '--package', 'consensus-lab', '--locked', '--prefix', 'none'];
  assert.doesNotMatch(await succeed(tree, { cwd: ROOT }), /^wasmtime /m);
  assert.match(await succeed([...tree, '--features', 'jit'], { cwd: ROOT }), /^wasmtime /m);
});

test('without default features the library has none of the program’s dependencies', async () => {
  const tree = ['cargo', 'tree', '--package', 'consensus-lab', '--locked', '--edges', 'normal', '--prefix', 'none'];
  const ofProgram = /^(clap|pulldown-cmark|signal-hook|unicode-normalization) /m;
  assert.match(await succeed(tree, { cwd: ROOT }), ofProgram);
  const lean = await succeed([...tree, '--no-default-features', '--features', 'protocols'], { cwd: ROOT });
  assert.doesNotMatch(lean, ofProgram);
});

/**
 * Builds the library for the browser as wasm-pack does, and imports it.
 * @param {string[]} features  cargo's options
 */
async function browserModule(features) {
  const target = await targetFolder();
  const build = ['cargo', 'build', '--locked', '--lib', '--target', WASM_TARGET, '--target-dir', target, ...features];
  await succeed([...build, '--config', 'profile.dev.opt-level=0'], { cwd: ROOT });
  const cwd = createFolder('module', { 'package.json': '{"type": "module"}' });
  const compiled = path.join(target, WASM_TARGET, 'debug', 'consensus_lab.wasm');
  await succeed([await toolProgram('xtask'), 'bindgen', compiled, cwd], { cwd });
  const glue = await import(pathToFileURL(path.join(cwd, 'core.js')).href);
  glue.initSync({ module: readFileSync(path.join(cwd, 'core_bg.wasm')) });
  return glue;
}

test('a browser build with the default features exports Core and Step', async () => {
  const { Core, Step, Checker } = await browserModule([]);
  assert.equal(new Core('protocol raft\nnodes a b c\n', '1', false).setup().protocol.key, 'raft');
  const node = new Step('raft', JSON.stringify({ name: 'a', members: ['a', 'b', 'c'] }));
  node.step('timer', 'no_leader', '');
  assert.match(node.output(), /^send\nb\n/m);
  assert.equal(Checker, undefined);
});
