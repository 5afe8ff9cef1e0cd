// Fuzzes each target, starting from fuzz/corpus. Installs a nightly toolchain and cargo-fuzz if they are missing.

import { randomInt } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ensureCargoTool, ensureNightly } from '../setup.mjs';
import { ROOT, Stop, heading, run, say } from '../shell.mjs';

const DEFAULT_SECONDS = 60;
/** An input that exceeds the time limit would hang a page; one that exceeds the memory limit would crash it. */
const LIMITS = ['-timeout=20', '-rss_limit_mb=2048', '-max_len=512'];

/**
 * @param {number} seconds
 * @returns {Promise<import('./results.mjs').Count>}
 */
export async function fuzz(seconds = DEFAULT_SECONDS) {
  if (!(await ensureNightly()) || !(await ensureCargoTool('fuzz'))) {
    return { passed: 0, failed: 0, notRun: 'a nightly toolchain or cargo-fuzz could not be installed' };
  }
  const targets = readdirSync(path.join(ROOT, 'fuzz', 'fuzz_targets'))
    .map((file) => path.parse(file).name)
    .sort();
  let failed = 0;
  for (const target of targets) {
    const share = Math.max(1, Math.round(seconds / targets.length));
    heading(`${target}, ${share} s`);
    // New inputs go to an untracked folder. Copy those worth keeping to fuzz/corpus.
    const found = path.join(ROOT, 'fuzz', 'target', 'found', target);
    mkdirSync(found, { recursive: true });
    cpSync(path.join(ROOT, 'fuzz', 'corpus', target), found, { recursive: true });
    const { status } = await run('cargo', [
      '+nightly',
      'fuzz',
      'run',
      target,
      found,
      '--',
      `-max_total_time=${share}`,
      '-print_final_stats=1',
      ...LIMITS,
    ]);
    if (status !== 0) failed += 1;
  }
  return { passed: targets.length - failed, failed };
}

/** How each target interprets its input. @type {Record<string, string>} */
const MEANINGS = {
  step: 'a message, a timer or a request at a node of any protocol',
  events: 'a sequence of such events',
  socket: 'the bytes that come over a socket',
  trace: 'a file that is dropped on the page',
  script: 'a script, in the editor or in a link',
};

/**
 * Runs the targets on random inputs, without coverage guidance.
 * @param {string} count - inputs per target
 * @returns {Promise<number>} the exit status
 */
async function randomInputs(count) {
  const seed = `${randomInt(2 ** 31)}`;
  const { status, output } = await run(
    'cargo',
    ['test', '--test', 'any_bytes', '--', '--include-ignored', '--nocapture'],
    { mode: 'capture', env: { CONSENSUS_LAB_INPUTS: count, CONSENSUS_LAB_SEED: seed } },
  );
  if (status !== 0) {
    say(output);
    return 1;
  }
  for (const [, target = '', tried] of output.matchAll(/^inputs (\w+) (\d+)$/gm)) {
    say(`${tried} inputs: ${MEANINGS[target] ?? target}`);
  }
  say(`Seed ${seed}. Every input was processed or rejected with an error.`);
  return 0;
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { plain }, positionals }) {
  if (plain !== undefined) return randomInputs(plain);
  const seconds = Number(positionals[0] ?? DEFAULT_SECONDS);
  if (!(seconds > 0)) throw new Stop(`Invalid duration “${positionals[0]}”: expected a number of seconds.`);
  const { failed, notRun } = await fuzz(seconds);
  if (notRun) throw new Stop(`Not run: ${notRun}`);
  return failed;
}
