// The Rust SDK, through its starter: compiled to wasm, and run by the command line.
//
// Needs: program
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { commandLine } from '../../xtask/build/cargo.mjs';
import { starter } from '../support/wasm-plugins.mjs';

const program = await commandLine();
const plugin = await starter();

function run(lines) {
  const input = `protocol mine\nnodes a b c\nspacing 0s\nrun 400ms\n${lines.join('\n')}\n`;
  const args = ['run', '--tables', '--plugin', plugin, '-'];
  const { status, stdout, stderr } = spawnSync(program, args, { input, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

test('messages, timers, requests, cells and the disk cross the interface', () => {
  const output = run([
    'at 10ms force election at a',
    'at 300ms status at a',
    'at 310ms crash b',
    'at 320ms restart b',
    'expect answer status at a is leader',
    'expect voters a is a b c',
    'expect vote everyone is a',
    'verdict holds',
  ]);
  assert.match(output, /a wins the election/);
});

test('a rule that is off violates the invariant', () => {
  const output = run([
    'rules -vote_once',
    'at 10ms force election at a',
    'at 10ms force election at c',
    'expect property one_leader',
    'verdict broken, fixed by vote_once',
  ]);
  assert.match(output, /a and c both lead/);
});

test('a search asks for the condition of a property', () => {
  const args = [
    'swarm',
    '--every-run',
    '--plugin',
    plugin,
    '--protocol=mine',
    '--transport=direct',
    '--faults=loss',
    '--seeds=1',
    '--json',
  ];
  const [trial] = spawnSync(program, args, { encoding: 'utf8' }).stdout.split('\n');
  assert.ok(JSON.parse(trial).goals.reached.includes('some node leads (one_leader)'), trial);
});
