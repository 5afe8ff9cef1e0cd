// Fresh input for the fuzz targets, starting from what is kept in fuzz/corpus. It takes a nightly toolchain and
// cargo-fuzz; where these are not there it says so, and is no failure.
//
//   node xtask/test/fuzz.mjs [SECONDS]     all targets together; 60 where nothing is said
//   node xtask/test/fuzz.mjs --plain 10000 --record
//                                     so many inputs a target by chance alone, which takes neither, and the figures
//                                     into docs/reliability.md

import { randomInt } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { record, table } from '../docs/figures.mjs';
import { ROOT, Stop, command, heading, isMain, run, say } from '../shell.mjs';

const USUAL_S = 60;
/** An input that takes longer than this would hang a page, and one that takes more memory would end it. */
const LIMITS = ['-timeout=20', '-rss_limit_mb=2048', '-max_len=512'];

/**
 * @param {number} seconds
 * @returns {Promise<{passed: number, failed: number}>}
 */
export async function fuzz(seconds = USUAL_S) {
  if ((await run('cargo', ['+nightly', 'fuzz', '--version'], { mode: 'capture' })).status !== 0) {
    say(
      'Fresh input was NOT tried: it takes a nightly toolchain (rustup toolchain install nightly) and cargo-fuzz (cargo install --locked cargo-fuzz).',
    );
    say('What is kept in fuzz/corpus is tried by cargo test all the same.');
    return { passed: 0, failed: 0 };
  }
  const targets = readdirSync(path.join(ROOT, 'fuzz', 'fuzz_targets'))
    .map((file) => path.parse(file).name)
    .sort();
  let failed = 0;
  for (const target of targets) {
    const share = Math.max(1, Math.round(seconds / targets.length));
    heading(`${target}, ${share} s`);
    // What is found stays outside the repository, until somebody chooses what is worth keeping.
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

/** What each target's bytes are taken for. @type {Record<string, string>} */
const MEANINGS = {
  step: 'a message, a timer or a request at a node of any protocol',
  events: 'a story of such events',
  socket: 'the bytes that come over a socket',
  trace: 'a file that is dropped on the page',
  script: 'a script, in the editor or in a link',
};

/**
 * Inputs by chance, without a compiler that counts branches.
 * @param {string} count - a target
 * @param {boolean} isRecorded
 * @returns {Promise<number>} the exit status
 */
async function byChance(count, isRecorded) {
  const seed = `${randomInt(2 ** 31)}`;
  const { status, output } = await run(
    'cargo',
    ['test', '--features', 'cli', '--test', 'any_bytes', '--', '--nocapture'],
    { mode: 'capture', env: { CONSENSUS_LAB_INPUTS: count, CONSENSUS_LAB_SEED: seed } },
  );
  if (status !== 0) {
    say(output);
    return 1;
  }
  const rows = [...output.matchAll(/^inputs (\w+) (\d+)$/gm)].map(([, target = '', tried]) => [
    MEANINGS[target] ?? target,
    Number(tried),
  ]);
  const found = `${table(['what the bytes were taken for', 'inputs'], rows)}\n\nSeed ${seed}. Each ended in a step or a sentence.`;
  say(found);
  if (isRecorded) record('inputs', found);
  return 0;
}

if (isMain(import.meta.url)) {
  await command(async () => {
    const { values, positionals } = parseArgs({
      options: { plain: { type: 'string' }, record: { type: 'boolean' } },
      allowPositionals: true,
    });
    if (values.plain !== undefined) return byChance(values.plain, values.record === true);
    const seconds = Number(positionals[0] ?? USUAL_S);
    if (!(seconds > 0)) throw new Stop(`“${positionals[0]}” is no number of seconds.`);
    return (await fuzz(seconds)).failed;
  });
}
