// `npm run test:release -- JOB`: what takes too long for each commit. A tag requires every job.

import { randomInt } from 'node:crypto';
import { Stop, say } from '../shell.mjs';
import { chosenParts, runParts } from './index.mjs';

/** The parts of each job. Those that CI has too run with every case. @type {Record<string, string[]>} */
export const JOBS = {
  browsers: ['e2e', 'access'],
  runs: ['rust', 'unit', 'go', 'swarm', 'detection', 'fuzz'],
  integrations: ['hosts', 'libraries', 'sweep'],
  source: ['install', 'wasm-pack', 'api', 'audit'],
};

/** Every test can take a seed below this. */
const SEED_END = 2 ** 31;

const rows = Object.entries(JOBS).map(([job, parts]) => `  ${job.padEnd(16)}${parts.join(', ')}\n`);
export const help = `\nJobs, with their parts. A part can be named in place of a job.\n${rows.join('')}`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { tarball, seed = String(randomInt(1, SEED_END)) }, positionals }) {
  if (positionals.length === 0) throw new Stop(`Name a job.${help}`);
  if (!/^\d+$/.test(seed) || Number(seed) >= SEED_END)
    throw new Stop(`Invalid seed "${seed}": expected a whole number below ${SEED_END}.`);
  const parts = chosenParts(positionals.flatMap((name) => JOBS[name] ?? [name]));
  Object.assign(process.env, { CONSENSUS_LAB_TESTS: 'all', CONSENSUS_LAB_SEED: seed, PROPTEST_RNG_SEED: seed });
  const repeat = `To repeat this run: npm run test:release -- ${positionals.join(' ')} --seed ${seed}`;
  say(repeat);
  const others = Object.values(JOBS).flatMap((names) => names.filter((name) => !(name in parts)));
  const status = await runParts(parts, others.length > 0 ? [others.join(', ')] : [], tarball);
  if (status !== 0) say(repeat);
  return status;
}
