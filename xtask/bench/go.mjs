// The command `go`, natively and under npx in turns. CONSENSUS_LAB_GO_FOLDERS lists the solutions, separated as in
// PATH. The repository has none, so the default is the tests' toy.

import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { targetFolder } from '../build/cargo.mjs';
import { buildProgram } from '../build/index.mjs';
import { WASI_TARGET, ensureTarget } from '../setup.mjs';
import { ROOT, Stop, must } from '../shell.mjs';
import { NO_GO, ensureGo } from '../test/go.mjs';

const POLL_MS = 200;

/**
 * The report of one search, and its peak memory where Linux tells it.
 * @param {string[]} command
 * @param {string} cache
 * @returns {Promise<Record<string, any>>}
 */
async function search([program = '', ...args], cache) {
  const child = spawn(program, args, {
    env: { ...process.env, CONSENSUS_LAB_CACHE: cache },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let kB = Number.NaN;
  const poll = setInterval(async () => {
    const status = await readFile(`/proc/${child.pid}/status`, 'utf8').catch(() => '');
    kB = Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? kB);
  }, POLL_MS);
  const report = /** @type {Record<string, any>} */ (await json(child.stdout).finally(() => clearInterval(poll)));
  if (report['error']) throw new Stop(report['error'].message);
  return { ...report, kB };
}

/** @param {Record<string, any>} report */
function summary({ realMs, simulatedMs, failure, runs, kB }) {
  const s = (/** @type {number} */ ms) => `${(ms / 1000).toFixed(1)} s`;
  const speed = (simulatedMs / realMs.search / availableParallelism()).toFixed(0);
  const outcome = failure
    ? `${failure.property}, ${failure.script.trim().split('\n').length} lines in ${s(realMs.shrink)}`
    : 'no failure';
  return `start ${s(realMs.build)}; ${runs} runs in ${s(realMs.search)}, ${speed} × per core; ${outcome}; ${(kB / 1000).toFixed(0)} MB`;
}

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function goRows(quick) {
  if (!(await ensureGo())) throw new Stop(NO_GO);
  await must('Compiling the command line', 'cargo', ['build', '--quiet', '--release', '--bin', 'consensus-lab']);
  await ensureTarget(WASI_TARGET);
  await buildProgram();
  const target = await targetFolder();
  const programs = {
    native: [path.join(target, 'release', 'consensus-lab')],
    npx: [process.execPath, path.join(ROOT, 'pkg', 'bin', 'consensus-lab.js')],
  };
  const rows = [];
  for (const folder of (process.env['CONSENSUS_LAB_GO_FOLDERS'] ?? path.join(ROOT, 'tests', 'go', 'toy')).split(
    path.delimiter,
  )) {
    for (const seed of quick ? ['1'] : ['1', '2', '3', '4', '5']) {
      for (const [name, program] of Object.entries(programs)) {
        const args = ['go', folder, '--json', '--fresh', '--seed', seed, '--time-limit', quick ? '10s' : '60s'];
        const report = await search([...program, ...args], path.join(target, 'tmp', 'cache'));
        rows.push({ what: `${path.basename(folder)}, seed ${seed}, ${name}`, measured: summary(report) });
      }
    }
  }
  return rows;
}
