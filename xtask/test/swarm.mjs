// Runs `consensus-lab swarm` on every protocol. CI's seeds are fixed, so a commit fails only for what it has changed.
// A release job draws others.

import os from 'node:os';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { inParallel, printFailure, run } from '../shell.mjs';
import { sum } from './results.mjs';

/** A failure is saved here, where the native tests replay it from then on. */
const KEPT = path.join('tests', 'data', 'swarm', 'kept');
/** Beyond the seeds of the native tests. */
const FIRST_SEED = 1_000_000;
const BUILT_IN = ['raft', 'watercraft', 'itchain', 'pocket'];
const PLUGINS = ['paxos', '2pc', 'vr'];
/** About 230 runs in all. Runs over sockets and of plug-ins are slower, so they get fewer seeds. */
const BATCHES = [
  ...PLUGINS.map((name) => ['--protocol', name, '--transport', 'direct', '--seeds', '8']),
  ...BUILT_IN.flatMap((name) => [
    ['--protocol', name, '--transport', 'direct', '--seeds', '35'],
    ...(name === 'pocket' ? [] : [['--protocol', name, '--transport', 'sockets', '--seeds', '10']]),
    ['--protocol', name, '--faults', 'corruption', '--seeds', '4'],
  ]),
];

/** @returns {Promise<import('./results.mjs').Count>} */
export async function swarmTests() {
  const program = await commandLine();
  const firstSeed = FIRST_SEED + Number(process.env['CONSENSUS_LAB_SEED'] ?? 0);
  /** @type {import('./results.mjs').Count[]} */
  const counts = [];
  await inParallel(BATCHES, os.availableParallelism(), async (batch) => {
    const { output, status } = await run(
      program,
      ['swarm', '--threads=1', `--from=${firstSeed}`, '--save', KEPT, ...batch],
      {
        mode: 'tee',
      },
    );
    const [, passed = 0, failed = 0] = (/^# (\d+) passed, (\d+) failed/m.exec(output) ?? []).map(Number);
    if (status !== 0) printFailure(`swarm ${batch.join(' ')}\n${output}`);
    counts.push({ passed, failed: failed === 0 && status !== 0 ? 1 : failed });
  });
  return sum(counts);
}
