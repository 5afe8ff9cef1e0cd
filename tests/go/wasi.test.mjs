// The kind of plug-in of docs/wasm-plugins.md, with a program in Rust.

import assert from 'node:assert/strict';
import test from 'node:test';
import { poller, waiter } from '../support/wasm-plugins.mjs';
import { lab, scratch } from './student.mjs';

const module = await poller(scratch);

const play = (lines) => lab(['run', '--notes', '--plugin', module, '-'], { input: `protocol poller\n${lines}` });
const times = ({ stdout }) => [...stdout.matchAll(/logs “(\d+) ms, drew/g)].map(([, ms]) => Number(ms));

test('polls cost no frame, and the clock is that of the run', () => {
  const played = play('nodes a\nrun 3.5s');
  assert.deepEqual(times(played), [1000, 2000, 3000]);
  assert.match(played.stdout, /\(4 frames/);
});

test('random numbers depend on the seed and the node, and on nothing else', () => {
  const [first, again, other] = [1, 1, 2].map((seed) =>
    play(`nodes a b\nseed ${seed}\nrun 2s\nexpect property same_draw`),
  );
  assert.match(first.stdout, /a drew \d+, but b drew \d+/);
  assert.match(first.stdout, /may not need all of these \d+ steps[\s\S]*b: Timer wake/);
  assert.equal(again.stdout, first.stdout);
  assert.notEqual(other.stdout, first.stdout);
});

test('forcing the timer runs the polls up to the next that does something', () => {
  assert.deepEqual(times(play('nodes a\nat 100ms force wake at a\nrun 1.5s')), [1000, 2000]);
});

test('a restart begins with fresh memory, and the clock goes on', () => {
  assert.deepEqual(times(play('nodes a\nat 500ms crash a\nat 700ms restart a\nrun 2s')), [1700]);
});

test('an exit is a failure with the last output', () => {
  const { status, stderr } = play('nodes a\nat 50ms quit at a\nrun 1s');
  assert.equal(status, 2);
  assert.match(stderr, /has exited: \(46 bytes of output are lost\) -+last words/);
});

test('a long wait is explained without playing each variation to its end', async () => {
  const file = await waiter(scratch);
  // The wait has 9,000 steps, which is more than all replays of a plug-in may take.
  const needs = (lines) => {
    const input = `protocol waiter\nnodes a\nat 1s crash a\nat 1s restart a\n${lines}run 91.1s\nexpect property ready\n`;
    const { stdout, stderr } = lab(['run', '--json', '--plugin', file, '-'], { input });
    assert.ok(stdout, stderr);
    return JSON.parse(stdout.split('\n')[0]).explanation.needs;
  };
  assert.match(needs(''), /^One crash\. Without it, this failure does not happen/);
  // Without the crash, the node gets stuck all the same, only a little later.
  assert.equal(needs('at 5s jam at a\n'), '');
});

test('find searches such a program too', () => {
  const { status, stdout } = lab([
    'find',
    '--plugin',
    module,
    '--protocol',
    'poller',
    '--property',
    'same_draw',
    '--threads',
    '1',
  ]);
  assert.match(stdout, /drew \d+, but/, String(status));
});
