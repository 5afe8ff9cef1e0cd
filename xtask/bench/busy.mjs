// The cost of a busy Raft run with its linearizability check. An idle run of the same cluster is the unit, so the result
// depends little on the machine.

import { spawnSync } from 'node:child_process';
import { commandLine } from '../build/cargo.mjs';
import { Stop } from '../shell.mjs';

const CLUSTER = `protocol raft
nodes a b c
seed 1
params heartbeat=100ms no_leader=500ms spread=500ms
network latency=10ms jitter=20ms
expect property linearizability
verdict holds
`;
const IDLE = 'run 1000s\n';
const BUSY = `every 50ms write x={n} to leader
every 70ms read x at follower
every 90ms write y+=1 to follower
run 150s
`;
/** A check that keeps every possible order has a ratio of 3, and this one may take half as long again. */
const RATIO_MAX = 4.5;

/** The time per frame of a run, which has to be decided. @param {string} program @param {string} lines */
function frameMs(program, lines) {
  const began = performance.now();
  const { status, stdout, stderr } = spawnSync(program, ['run', '--json', '-'], {
    input: CLUSTER + lines,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Stop(stdout + stderr);
  return (performance.now() - began) / JSON.parse(stdout.split('\n')[0] ?? '').frames;
}

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function busyRows(quick) {
  const program = await commandLine();
  const ratios = Array.from({ length: quick ? 1 : 5 }, () => frameMs(program, BUSY) / frameMs(program, IDLE));
  const ratio = ratios.sort((one, other) => one - other)[ratios.length >> 1] ?? Number.NaN;
  const what = 'a frame of a busy Raft run with its check, against an idle one, in a debug build';
  return [{ what, measured: `${ratio.toFixed(1)} ×`, budget: `${RATIO_MAX} ×`, holds: ratio <= RATIO_MAX }];
}
