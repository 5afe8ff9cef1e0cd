// Finds or installs Go, lints the Go sources, and runs the tests in tests/go.

import path from 'node:path';
import { targetFolder } from '../build/cargo.mjs';
import { ROOT, Stop, announced, run, say } from '../shell.mjs';
import { nodeTests } from './node-tests.mjs';
import { countExit, sum } from './results.mjs';

const MINOR_MIN = 24;
const ADAPTER = path.join(ROOT, 'src', 'cli', 'go', 'adapter');
const FIXTURE = path.join(ROOT, 'tests', 'go', 'toy');
export const NO_GO = `Go 1.${MINOR_MIN} or newer is missing, and neither micromamba, mamba nor conda could install it (https://go.dev/dl/)`;

async function hasGo() {
  const { output } = await run('go', ['version'], { mode: 'capture' });
  return Number(/go1\.(\d+)/.exec(output)?.[1]) >= MINOR_MIN;
}

/** Puts Go on this process's PATH. Returns whether that has worked. */
export async function ensureGo() {
  if (await hasGo()) return true;
  const prefix = path.join(await targetFolder(), 'go');
  process.env['PATH'] = path.join(prefix, 'bin') + path.delimiter + process.env['PATH'];
  const args = [
    'create',
    '--yes',
    '--prefix',
    prefix,
    '--override-channels',
    '--channel',
    'conda-forge',
    `go-nocgo>=1.${MINOR_MIN}`,
  ];
  for (const installer of ['micromamba', 'mamba', 'conda']) {
    if ((await hasGo()) || (await run(installer, ['--version'], { mode: 'capture' })).status !== 0) continue;
    await announced(`Installing Go with ${installer}`, () => run(installer, args, { mode: 'quiet' }));
  }
  return hasGo();
}

/** @returns {Promise<import('./results.mjs').Count>} */
export async function goTests() {
  if (!(await ensureGo())) {
    if (process.env['CONSENSUS_LAB_REQUIRE_GO']) throw new Stop(NO_GO);
    return { passed: 0, failed: 0, notRun: NO_GO };
  }
  const { status, output } = await run('gofmt', ['-l', ADAPTER, FIXTURE], { mode: 'capture' });
  if (output) say(`Run gofmt -w on:\n${output}`);
  const env = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
  const vet = (/** @type {string} */ cwd) => run('go', ['vet', '-trimpath', './...'], { cwd, env }).then(countExit);
  return sum([
    countExit({ status: status || output.length }),
    await vet(ADAPTER),
    await vet(FIXTURE),
    await nodeTests('tests/go'),
  ]);
}
