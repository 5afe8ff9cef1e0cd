// Finds or installs Go, lints the Go sources, and runs their own tests and those in tests/go.

import path from 'node:path';
import { ROOT, Stop, printFailure, run, say } from '../shell.mjs';
import { ensureProgram } from './conda.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit, sum } from './results.mjs';

const MINOR_MIN = 24;
const ADAPTER = path.join(ROOT, 'src', 'go', 'adapter');
const FIXTURE = path.join(ROOT, 'tests', 'data', 'go-toy');
export const NO_GO = `Go 1.${MINOR_MIN} or newer is missing, and neither micromamba, mamba nor conda could install it (https://go.dev/dl/)`;

async function hasGo() {
  const { output } = await run('go', ['version'], { mode: 'capture' });
  return Number(/go1\.(\d+)/.exec(output)?.[1]) >= MINOR_MIN;
}

/** Puts Go on this process's PATH. Returns whether that has worked. */
export function ensureGo() {
  return ensureProgram({ name: 'Go', spec: `go-nocgo>=1.${MINOR_MIN}`, works: hasGo });
}

/** @param {string[]} files @returns {Promise<import('./results.mjs').Count>} */
export async function goTests(files) {
  if (!(await ensureGo())) {
    if (process.env['CONSENSUS_LAB_REQUIRE_GO']) throw new Stop(NO_GO);
    return { passed: 0, failed: 0, notRun: NO_GO };
  }
  const own = [await lintGo(), await adapterTests()];
  if (sum(own).failed > 0) printFailure('The Go sources fail their lints or their own tests.');
  return sum([...own, await nodeTests(files)]);
}

/** @returns {Promise<import('./results.mjs').Count>} */
async function adapterTests() {
  const args = ['test', '-trimpath', '-vet=off', '-ldflags=-checklinkname=0', './...'];
  return countExit(await run('go', args, { cwd: ADAPTER, env: { CGO_ENABLED: '0' } }));
}

/** @returns {Promise<import('./results.mjs').Count>} */
async function lintGo() {
  const { status, output } = await run('gofmt', ['-l', ADAPTER, FIXTURE], { mode: 'capture' });
  if (output) say(`Run gofmt -w on:\n${output}`);
  const env = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
  const vet = (/** @type {string} */ cwd) => run('go', ['vet', '-trimpath', './...'], { cwd, env }).then(countExit);
  return sum([countExit({ status: status || output.length }), await vet(ADAPTER), await vet(FIXTURE)]);
}
