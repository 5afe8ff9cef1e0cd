// `npm run test:release -- JOB`: the tests before a release, as jobs that each run alone in a fresh clone.

import { Stop } from '../shell.mjs';
import { runParts } from './index.mjs';
import { PARTS } from './parts.mjs';

const E2E_SHARDS = 4;
/** The parts of CI that have more cases in a release job, or use the published build there. */
const WITH_FULL_FORM = ['rust', 'unit', 'compat', 'go', 'package', 'webkit'];

/** A job is a part, or a shard of the browser tests, like `e2e:1/4`. */
export const JOBS = [
  ...Array.from({ length: E2E_SHARDS }, (_, index) => `e2e:${index + 1}/${E2E_SHARDS}`),
  ...WITH_FULL_FORM,
  ...Object.keys(PARTS).filter((name) => PARTS[name]?.tiers.length === 0),
];

export const help = `\nJobs: ${JOBS.join(' ')}\n`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { list }, positionals: [job = '', ...rest] }) {
  if (list) return void process.stdout.write(`${JSON.stringify(JOBS)}\n`);
  const [name = '', shard] = job.split(':');
  const part = PARTS[name];
  if (!part || !JOBS.includes(job) || rest.length > 0) throw new Stop(`Name one job.${help}`);
  process.env['CONSENSUS_LAB_TESTS'] = 'all';
  if (shard) process.env['CONSENSUS_LAB_SHARD'] = shard;
  return runParts({ [job]: part }, [`the jobs ${JOBS.filter((other) => other !== job).join(', ')}`]);
}
