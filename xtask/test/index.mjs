// Runs a tier of the tests, or some named parts of them, and sums up.

import { Stop, collected, heading, say, seconds } from '../shell.mjs';
import { prepare } from './needs.mjs';
import { PARTS, lanes, quickParts } from './parts.mjs';
import { summary } from './results.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./parts.mjs').Tier | 'all'} Tier */
/** @typedef {ReturnType<typeof prepare>} Ready */

const rows = Object.entries(PARTS).map(
  ([name, { title, tiers }]) => `  ${name.padEnd(12)}${(tiers.join(', ') || 'all').padEnd(14)}${title}\n`,
);
export const help = `\nParts, with their tiers. A named part runs its tests of both tiers.\n${rows.join('')}`;

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { quick, long, all }, positionals }) {
  if ([quick, long, all].filter(Boolean).length > 1) throw new Stop('Choose one of --quick, --long and --all.');
  const began = Date.now();
  /** @type {Tier | undefined} */
  let tier;
  if (all) tier = 'all';
  else if (long) tier = 'long';
  else if (!quick && positionals.length === 0) tier = 'short';
  if (tier) process.env['CONSENSUS_LAB_TESTS'] = tier;

  const parts = quick ? quickParts(positionals) : chosenParts(positionals, tier);
  const ready = prepare(new Set(Object.values(parts).flatMap(({ needs }) => needs)));
  const used = (quick ? [Object.keys(parts)] : lanes())
    .map((names) => names.filter((name) => name in parts))
    .filter((lane) => lane.length > 0);
  const results = await Promise.all(used.map((lane) => runLane(lane, parts, ready, used.length > 1)));

  heading(`Total (${seconds(began)})`);
  const { text, status } = summary(results.flat(), leftOut(parts, tier));
  process.stdout.write(text);
  return status;
}

/** @param {string[]} names @param {Tier | undefined} tier @returns {Record<string, Part>} */
function chosenParts(names, tier) {
  const unknown = names.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown) throw new Stop(`Unknown part "${unknown}": expected one of ${Object.keys(PARTS).join(', ')}.`);
  const chosen = Object.entries(PARTS).filter(([name, { tiers }]) => {
    if (names.length > 0) return names.includes(name);
    return tier === 'all' || tiers.some((one) => one === tier);
  });
  return Object.fromEntries(chosen);
}

/**
 * The tests that this run skips, each with the command that runs them.
 * @param {Record<string, Part>} parts
 * @param {Tier | undefined} tier
 */
function leftOut(parts, tier) {
  /** @type {Record<Tier, string[]>} */
  const skipped = { short: [], long: [], all: [] };
  for (const [name, { tiers }] of Object.entries(PARTS)) {
    if (!(name in parts)) skipped[tiers[0] ?? 'all'].push(name);
    else if (tiers.length > 1 && tier === 'short') skipped.long.push(`the rest of ${name}`);
    else if (tiers.length > 1 && tier === 'long') skipped.short.push(`the rest of ${name}`);
  }
  if (tier !== 'all') skipped.all.push('the slowest browser tests, Firefox beyond the main paths, exhaustive cases');
  const commands = [
    { names: skipped.short, command: 'npm test' },
    { names: skipped.long, command: 'npm run test:long' },
    { names: skipped.all, command: 'npm run test:all' },
    { names: ['public data'], command: 'npm run test:public -- FOLDER' },
  ];
  return commands
    .filter(({ names }) => names.length > 0)
    .map(({ names, command }) => `${names.join(', ')} (${command})`);
}

/**
 * @param {string[]} lane  names of `parts`, in order
 * @param {Record<string, Part>} parts
 * @param {Ready} ready
 * @param {boolean} isShared  another lane prints too, so a part's output is held back until it ends
 */
async function runLane(lane, parts, ready, isShared) {
  const results = [];
  for (const name of lane) {
    const part = /** @type {Part} */ (parts[name]);
    await Promise.allSettled(part.needs.map(ready));
    const began = Date.now();
    const work = () => {
      heading(part.title);
      return outcomeOf(part, ready);
    };
    if (isShared) say(`Running the part ${name} …`);
    const count = await (isShared ? collected(work) : work());
    results.push({ name, count, time: seconds(began) });
  }
  return results;
}

/**
 * Runs one part. A `Stop` counts as one failure, and the next part still runs.
 * @param {Part} part
 * @param {Ready} ready
 * @returns {Promise<import('./results.mjs').Count>}
 */
async function outcomeOf(part, ready) {
  try {
    await Promise.all(part.needs.map(ready));
    return await part.run();
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    say(`This part failed: ${error.message.trimEnd()}`);
    return { passed: 0, failed: 1 };
  }
}
