// Searches run wasm plug-ins on Wasmtime, and report what they do on the interpreter. `npm test -- wasmtime` builds
// both programs.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { poller, starter } from '../../support/wasm-plugins.mjs';

const { CONSENSUS_LAB_TESTED_PROGRAM: INTERPRETING, CONSENSUS_LAB_WITH_WASMTIME: COMPILING } = process.env;
assert.ok(INTERPRETING && COMPILING, 'Run this with: npm test -- wasmtime');

const scratch = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-wasmtime-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const MODULES = { mine: await starter(), poller: await poller(scratch) };

function call(program, args) {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  return { status, stdout, stderr };
}

const LIMITS = '--states 300 --moves 2000 --events 2000';

for (const [name, protocol, words, status, pattern] of [
  ['a counterexample', 'mine', 'find --off vote_once', 0, /one_leader is violated[\s\S]*both lead/],
  ['a search without one', 'mine', `find ${LIMITS}`, 1, /states/],
  ['a WASI program’s clock and random numbers', 'poller', 'find --property same_draw', 0, /drew \d+, but/],
  ['a WASI program under random faults', 'poller', 'swarm --transport direct --seeds 2', 1, /0 passed, 2 failed/],
  ['a WASI program’s exit', 'poller', 'find --property plugin_runs --request quit', 2, /has exited/],
]) {
  test(`${name}: the same on both engines`, () => {
    const args = [...words.split(' '), '--plugin', MODULES[protocol], '--protocol', protocol, '--threads', '1'];
    const expected = call(INTERPRETING, args);
    assert.equal(expected.status, status, expected.stdout + expected.stderr);
    assert.match(expected.stdout + expected.stderr, pattern);
    assert.deepEqual(call(COMPILING, args), expected);
  });
}

test('only the interpreter warns, once, that a search of a wasm plug-in covers less within its time limit', () => {
  const plugin = ['--plugin', MODULES.mine, '--protocol', 'mine'];
  const limits = ['--threads', '1', '--time-limit', '1ms'];
  const warnings = (program, args) => call(program, [...args, ...limits]).stderr.match(/--features jit/g)?.length ?? 0;
  const tested = ['test', MODULES.mine, '--failures', path.join(scratch, 'failures')];
  for (const args of [tested, ['find', ...plugin], ['swarm', ...plugin, '--transport', 'direct']]) {
    assert.equal(warnings(INTERPRETING, args), 1, args[0]);
  }
  assert.equal(warnings(COMPILING, tested), 0);
  assert.equal(warnings(INTERPRETING, ['find', '--protocol', 'paxos']), 0, 'JavaScript runs in the linked QuickJS');
});

test('with Wasmtime, go accepts a time limit', () => {
  const { stderr } = spawnSync(COMPILING, ['go'], { encoding: 'utf8', cwd: scratch, env: { PATH: scratch } });
  assert.match(stderr, /Go cannot be run/);
});

test('a WASI program that works hard moves to Wasmtime within a run, with its memory, clock and seed', () => {
  const file = path.join(scratch, 'work.txt');
  writeFileSync(file, `protocol poller\nnodes a b\nseed 1\nat 1500ms work at a\nrun 3.5s\n`);
  const args = ['run', '--notes', '--plugin', MODULES.poller, file];
  const expected = call(INTERPRETING, args);
  assert.match(expected.stdout, /a logs “3000 ms, drew/, expected.stderr);
  assert.deepEqual(call(COMPILING, args), expected);
});

test('a search does use Wasmtime: the engines word a failed start differently', () => {
  // One empty function, an empty memory, and a byte of data that does not fit into it.
  const sections = {
    header: [0, ...Buffer.from('asm'), 1, 0, 0, 0],
    types: [1, 4, 1, 0x60, 0, 0],
    functions: [3, 2, 1, 0],
    memories: [5, 3, 1, 0, 0],
    exports: [7, 14, 2, 6, ...Buffer.from('memory'), 2, 0, 1, ...Buffer.from('f'), 0, 0],
    code: [10, 4, 1, 2, 0, 0x0b],
    data: [11, 7, 1, 0, 0x41, 0, 0x0b, 1, 0],
  };
  const file = path.join(scratch, 'overfull.wasm');
  writeFileSync(file, Buffer.from(Object.values(sections).flat()));
  const message = (program, command) => call(program, [...command, '--plugin', file]).stderr;
  const search = ['find', '--protocol', 'x'];
  assert.match(message(COMPILING, search), /wasm trap: out of bounds memory access/);
  assert.doesNotMatch(message(INTERPRETING, search), /wasm trap/);
  assert.equal(message(COMPILING, ['rules']), message(INTERPRETING, ['rules']));
});
