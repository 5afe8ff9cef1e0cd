// Runs a tier of the tests, or some named parts or files of them, and sums up.

import path from 'node:path';
import { ensureRust } from '../setup.mjs';
import { Stop, collected, heading, say, seconds } from '../shell.mjs';
import { isPath, testFilesIn } from './files.mjs';
import { prepare } from './needs.mjs';
import { PARTS, partsAt, publicDataPart, quickParts } from './parts.mjs';
import { runQueue } from './queue.mjs';
import { slowest, summary } from './results.mjs';
import { runsLong } from './tier.mjs';
import { measured, timeTable } from './times.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./parts.mjs').Tier} Tier */
/** @typedef {ReturnType<typeof prepare>} Ready */

/** A part uses every processor when it can. The second part fills the times when the first cannot. */
const PARTS_AT_ONCE = 2;

const rows = Object.entries(PARTS).map(
  ([name, { title, tiers }]) => `  ${name.padEnd(12)}${(tiers.join(', ') || 'release').padEnd(14)}${title}\n`,
);
export const help = `\nParts, with their tiers. A named part or file runs its tests of both tiers.\n${rows.join('')}`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { quick, long, ci, public: folder, tarball }, positionals }) {
  if ([quick, long, ci].filter(Boolean).length > 1) throw new Stop('Choose one of --quick, --long and --ci.');
  /** @type {Tier | undefined} */
  let tier;
  if (long) tier = 'long';
  else if (!quick && !ci && positionals.length === 0) tier = 'short';
  if (tier) process.env['CONSENSUS_LAB_TESTS'] = tier;

  const areFiles = !quick && positionals.some(isPath);
  if (areFiles && !positionals.every(isPath)) throw new Stop('Name either parts or files.');
  /** @type {Record<string, Part>} */
  let parts;
  if (quick) parts = quickParts(positionals);
  else if (areFiles) parts = partsAt(positionals);
  else parts = chosenParts(positionals, tier);
  if (folder) parts['public'] = publicDataPart(folder);

  await ensureRust();
  const notRun = areFiles ? ['the other files (npm test)'] : leftOut(parts, tier);
  return runParts(parts, { notRun, tarball });
}

/**
 * @param {Record<string, Part>} parts
 * @param {object} options
 * @param {string[]} options.notRun  for the summary
 * @param {string} [options.tarball]  to test in place of a new build
 * @returns {Promise<number>} the exit status
 */
export async function runParts(parts, { notRun, tarball }) {
  const began = Date.now();
  const needs = Object.values(parts).flatMap(needsOf);
  const ready = prepare(needs, tarball && path.resolve(tarball));
  const isAlone = Object.keys(parts).length === 1;
  /** @type {import('./results.mjs').Result[]} */
  const results = [];
  const jobs = Object.entries(parts).map(([name, part]) => ({
    ready: Promise.allSettled(needsOf(part).map(ready)),
    lock: part.lock,
    async run() {
      say(`Running the part ${name}, after ${seconds(began)} …`);
      results.push(await (isAlone ? resultOf(name, part, ready) : collected(() => resultOf(name, part, ready))));
    },
  }));
  await runQueue(jobs, PARTS_AT_ONCE);

  const slow = slowest(results);
  if (slow) heading('The slowest tests');
  process.stdout.write(slow);
  heading('Parts and build steps');
  process.stdout.write(timeTable());
  // A part's own output may be thousands of lines back, and a CI service may keep only the end.
  const reports = results.flatMap(({ count }) => count.reports ?? []);
  if (reports.length > 0) heading('The failed tests');
  for (const report of reports) process.stdout.write(`${report}\n`);
  heading(`Total (${seconds(began)})`);
  const { text, status } = summary(results, notRun);
  process.stdout.write(text);
  return status;
}

/** @param {Part} part */
function needsOf({ needs, shortNeeds }) {
  return shortNeeds && !runsLong() ? shortNeeds : needs;
}

/**
 * @param {string[]} names - the names of parts
 * @param {Tier} [tier]  both if undefined
 * @returns {Record<string, Part>}
 */
export function chosenParts(names, tier) {
  const unknown = names.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown) throw new Stop(`Unknown part "${unknown}": expected one of ${Object.keys(PARTS).join(', ')}.`);
  const chosen = Object.entries(PARTS).filter(([name, { tiers }]) => {
    if (names.length > 0) return names.includes(name);
    return tier ? tiers.includes(tier) : tiers.length > 0;
  });
  return Object.fromEntries(chosen);
}

/**
 * The tests that this run skips, each with the command that runs them.
 * @param {Record<string, Part>} parts
 * @param {Tier | undefined} tier
 */
function leftOut(parts, tier) {
  /** @type {Record<Tier | 'release', string[]>} */
  const skipped = { short: [], long: [], release: [] };
  for (const [name, { tiers }] of Object.entries(PARTS)) {
    if (!(name in parts)) skipped[tiers[0] ?? 'release'].push(name);
    else if (tiers.length > 1 && tier === 'short') skipped.long.push(`the rest of ${name}`);
    else if (tiers.length > 1 && tier === 'long') skipped.short.push(`the rest of ${name}`);
  }
  skipped.release.push('the slowest browser tests, Firefox beyond the main paths, exhaustive cases');
  const commands = [
    { names: skipped.short, command: 'npm test' },
    { names: skipped.long, command: 'npm run test:long' },
    { names: skipped.release, command: 'npm run test:release -- JOB' },
    { names: 'public' in parts ? [] : ['public data'], command: 'npm run test:public -- FOLDER' },
  ];
  return commands
    .filter(({ names }) => names.length > 0)
    .map(({ names, command }) => `${names.join(', ')} (${command})`);
}

/**
 * Runs one part. A `Stop` counts as one failure, and the next part still runs.
 * @param {string} name
 * @param {Part} part
 * @param {Ready} ready
 * @returns {Promise<import('./results.mjs').Result>}
 */
async function resultOf(name, part, ready) {
  heading(part.title);
  try {
    await Promise.all(needsOf(part).map(ready));
    return { name, count: await measured(name, () => part.run(testFilesIn(part.folders ?? []))) };
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    say(`This part failed: ${error.message.trimEnd()}`);
    return { name, count: { passed: 0, failed: 1 } };
  }
}
