// Records how `test` and `find` end with `--trust`. Only the npm program leaves the sandbox, but it takes minutes to
// build. The native one accepts the flag and has the same report, so it is recorded, and both are tested.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { ROOT } from '../shell.mjs';
import { Cli } from './cli.mjs';
import { inScratch } from './scratch.mjs';

/** @typedef {{status: number | null, stdout: string}} Ended */
/** @typedef {{status: number | null, outcome: string | null, keys: string[]}} Result */
/** `code` is the text of `mine.js`. @typedef {{name: string, args: string[], code: string, result: Result}} Sample */

const TRUSTED = ['--trust', '--json', '--threads=1'];
/** Only random walks, which are what leaves the sandbox. */
const FIND = ['find', '--plugin=mine.js', '--protocol=toy', '--states=0', '--events=0', '--moves=1000', ...TRUSTED];
/** This limit gives the shortest search, which is the same on any machine. */
const TEST = ['test', 'mine.js', '--time-limit=1ms', ...TRUSTED];

/** @param {string} poke - the body of its one request */
const toy = (poke) => `export default {
  name: 'toy',
  init: () => ({ n: 0 }),
  requests: { poke(ctx, s) { ${poke} } },
  invariants: { calm: (states) => states.every((s) => s.n < 2) },
};
`;

/** Only the outer keys, because the two engines may find different runs. @param {Ended} ended @returns {Result} */
function resultOf({ status, stdout }) {
  const report = JSON.parse(stdout || '{}');
  return { status, outcome: report.outcome ?? null, keys: Object.keys(report) };
}

/** The current result without the keys that are new, so that it equals a kept one. @param {Sample} sample @param {Ended} ended */
export function promisedResult({ result }, ended) {
  const now = resultOf(ended);
  return { ...now, keys: result.keys.filter((key) => now.keys.includes(key)) };
}

/** Runs the native program in a new folder. @param {{args: string[], code: string}} sample */
export async function runNatively({ args, code }) {
  const program = await commandLine();
  return inScratch((folder) => {
    writeFileSync(path.join(folder, 'mine.js'), code);
    return new Cli(program, folder).call(args);
  });
}

/** @param {string} folder - of the release; gets `trust.json` */
export async function writeTrust(folder) {
  const starter = readFileSync(path.join(ROOT, 'src', 'plugin', 'starter.js'), 'utf8');
  const samples = [];
  for (const sample of [
    { name: 'find with a bug', args: FIND, code: toy('s.n += 1;') },
    { name: 'find without a bug', args: FIND, code: toy('s.n = 1 - s.n;') },
    { name: 'test with a bug', args: TEST, code: toy('s.n += 2;') },
    { name: 'test without a bug', args: TEST, code: starter },
    { name: 'test with a syntax error', args: TEST, code: toy('s.n +=') },
  ])
    samples.push({ ...sample, result: resultOf(await runNatively(sample)) });
  writeFileSync(path.join(folder, 'trust.json'), `${JSON.stringify(samples, null, 1)}\n`);
}
