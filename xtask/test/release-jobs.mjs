// `npm run test:release -- JOB`: what takes too long for each commit. A tag requires every job.

import { randomInt } from 'node:crypto';
import { ensureRust } from '../setup.mjs';
import { Stop, say } from '../shell.mjs';
import { chosenParts, runParts } from './index.mjs';

/** The parts of each job. Those that CI has too run with every case. @type {Record<string, string[]>} */
export const JOBS = {
  browsers: ['e2e', 'access'],
  runs: ['rust', 'node', 'go', 'swarm', 'detection', 'fuzz'],
  integrations: ['hosts', 'libraries', 'jobs'],
  source: ['install', 'audit'],
};

/** Every test can take a seed below this. */
const SEED_END = 2 ** 31;

const rows = Object.entries(JOBS).map(([job, parts]) => `  ${job.padEnd(16)}${parts.join(', ')}\n`);
export const help = `\nJobs, with their parts. A part can be named in place of a job.\n${rows.join('')}`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { tarball, seed: given }, positionals }) {
  if (positionals.length === 0) throw new Stop(`Name a job.${help}`);
  if (given !== undefined && (!/^\d+$/.test(given) || Number(given) >= SEED_END))
    throw new Stop(`Invalid seed "${given}": expected a whole number below ${SEED_END}.`);
  const parts = chosenParts(positionals.flatMap((name) => JOBS[name] ?? [name]));
  process.env['CONSENSUS_LAB_TESTS'] = 'all';
  await ensureRust();
  const seed = given ?? String(randomInt(1, SEED_END));
  Object.assign(process.env, { CONSENSUS_LAB_SEED: seed, PROPTEST_RNG_SEED: seed });
  const repeat = `To repeat this run: npm run test:release -- ${positionals.join(' ')} --seed ${seed}`;
  say(repeat);
  const others = Object.values(JOBS).flatMap((names) => names.filter((name) => !(name in parts)));
  const status = await runParts(parts, {
    notRun: others.length > 0 ? [others.join(', ')] : [],
    tarball,
  });
  if (status !== 0) say(repeat);
  return status;
}
