// Records the failures that the command `test` saves, and what it reports of them with other versions of the plug-in.

import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { Cli } from '../cli.mjs';
import { inScratch } from '../scratch.mjs';
import { ROOT, Stop } from '../shell.mjs';

const FAILURES = 'mine.failures';

/**
 * Tests a plug-in in a new folder. The default limit gives the shortest search, which is the same on any machine.
 * @param {string} code @param {Record<string, string>} failures - the saved ones, by file name
 */
export async function runTest(code, failures, timeLimit = '1ms') {
  const program = await commandLine();
  return inScratch((folder) => {
    const saved = path.join(folder, FAILURES);
    mkdirSync(saved);
    writeFileSync(path.join(folder, 'mine.js'), code);
    for (const [name, script] of Object.entries(failures)) writeFileSync(path.join(saved, name), script);
    const args = ['test', 'mine.js', '--json', '--threads', '1', '--time-limit', timeLimit];
    const { status, stdout } = new Cli(program, folder).call(args);
    const report = JSON.parse(stdout);
    const { passed, outcome } = report;
    const replays = report.saved.map((/** @type {{outcome: string, skipped: {line: number}[]}} */ one) => ({
      outcome: one.outcome,
      skipped: one.skipped.map(({ line }) => line),
    }));
    const files = readdirSync(saved).map((name) => [name, readFileSync(path.join(saved, name), 'utf8')]);
    return {
      result: { status, passed, outcome, replays },
      failures: Object.fromEntries(files),
    };
  });
}

/** @param {string} folder - of the release; gets `test.json` */
export async function writeTestCommand(folder) {
  const fixed = readFileSync(path.join(ROOT, 'src', 'plugin', 'starter.js'), 'utf8');
  const buggy = fixed.replace('ctx.rules.vote_once', 'false');
  const renamed = fixed.replace("name: 'mine'", "name: 'other'");
  const { failures } = await runTest(buggy, {}, '600s');
  if (Object.keys(failures).length === 0) throw new Stop('The command test did not find the planted bug.');
  const plugins = [];
  for (const [name, code] of Object.entries({ buggy, fixed, renamed })) {
    const { result } = await runTest(code, failures);
    plugins.push({ name, code, result });
  }
  writeFileSync(path.join(folder, 'test.json'), `${JSON.stringify({ failures, plugins }, null, 1)}\n`);
}
