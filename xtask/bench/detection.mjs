// Whether `find` finds each bug of tests/planted within limits on work, and nothing in the correct versions within the
// same limits and seeds. The results do not depend on the machine. The counterexamples are left in
// target/tmp/witnesses; the tests replay those of tests/planted/witnesses. stalls.mjs adds the bugs that only stop
// progress.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine, targetFolder } from '../build/cargo.mjs';
import { ROOT, Stop, run, say, seconds } from '../shell.mjs';
import { stallRows } from './stalls.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {{plugin: string, protocol: string, rule: string}} Bug */
/** @typedef {{protocol: string, code: string, limits: string, seeds: number}} Search */

const PLANTED = path.join(ROOT, 'tests', 'planted');

/** The code without `starts` and `workload`, which are its last fields. @param {string} code */
const bare = (code) => code.replace(/ {2}starts:[\s\S]*/, '};');

/** How the bugs of each list are searched. @type {Record<string, (protocol: string, code: string) => Search>} */
const LISTS = {
  'bugs.json'(protocol, code) {
    // The observer of ABD tries every order of the open operations, so a move takes it many times longer.
    const moves = protocol === 'abd' ? 40_000 : 400_000;
    return { protocol, code: bare(code), limits: `--moves ${moves} --states 20000 --events 10000`, seeds: 1 };
  },
  'deep.json'(protocol, code) {
    if (protocol === 'vr')
      return { protocol, code: bare(code), limits: '--moves 400000 --states 1 --events 0', seeds: 1 };
    return { protocol, code, limits: '--moves 400000 --states 0 --events 0', seeds: 1 };
  },
  'published/bugs.json'(protocol, code) {
    return { protocol, code, limits: '--moves 150000 --states 1000 --events 60000', seeds: 5 };
  },
  'stale/bugs.json'(protocol, code) {
    return { protocol, code, limits: '--moves 150000 --states 1000 --events 40000', seeds: 5 };
  },
};

/** Rewrites a counterexample for the unedited plug-in, where the bug is a rule. @param {string} script @param {string} rule */
function witnessOf(script, rule) {
  return script
    .replace(/^#.*\n/gm, '')
    .replace(/^title .*/m, `title      Without ${rule}`)
    .replace(/^seed /m, `rules      -${rule}\nseed `)
    .replace(/^(expect +)broken /m, '$1')
    .replace(/^verdict .*/m, `$&, fixed by ${rule}`);
}

/** @returns {Promise<Row[]>} */
export async function detectionRows() {
  const program = await commandLine();
  const folder = path.join(await targetFolder(), 'tmp', 'witnesses');
  mkdirSync(folder, { recursive: true });

  /** The first counterexample, and the number of seeds tried. @param {Search} search @param {string[]} more */
  async function find({ protocol, code, limits, seeds }, ...more) {
    const file = path.join(folder, `${protocol}.js`);
    writeFileSync(file, code);
    const args = ['find', '--plugin', file, '--protocol', protocol, '--threads=1', ...limits.split(' '), ...more];
    for (let seed = 1; seed <= seeds; seed++) {
      const { status, output } = await run(program, [...args, `--seed=${seed}`], { mode: 'quiet' });
      if (status === 0) return { script: output, tried: seed };
      if (status !== 1) throw new Stop(`The search of ${protocol} failed:\n${output}`);
    }
    return { script: undefined, tried: seeds };
  }

  /** @type {Row[]} */
  const rows = [];
  let began = Date.now();
  /** @param {string} what @param {string | undefined} script @param {'found' | 'nothing'} budget */
  function report(what, script, budget) {
    const measured = script ? 'found' : 'nothing';
    say(`${what}: ${measured} (${seconds(began)})`);
    began = Date.now();
    rows.push({ what, measured, budget, holds: measured === budget });
  }

  /** The correct version of each protocol, with every seed that one of its bugs got. @type {Map<string, Search>} */
  const controls = new Map();
  for (const [list, searchOf] of Object.entries(LISTS)) {
    /** @type {Bug[]} */
    const bugs = JSON.parse(readFileSync(path.join(PLANTED, list), 'utf8'));
    for (const { plugin, protocol, rule } of bugs) {
      const correct = searchOf(protocol, readFileSync(path.join(PLANTED, path.dirname(list), plugin), 'utf8'));
      const { script, tried } = await find({ ...correct, code: correct.code.replaceAll(`ctx.rules.${rule}`, 'false') });
      report(`${protocol} without ${rule}`, script, 'found');
      if (script) writeFileSync(path.join(folder, `${protocol}-${rule}.txt`), witnessOf(script, rule));
      if (list === 'bugs.json') report('the same, with --off', (await find(correct, '--off', rule)).script, 'found');
      controls.set(protocol, { ...correct, seeds: Math.max(tried, controls.get(protocol)?.seeds ?? 0) });
    }
  }
  for (const [protocol, search] of controls) report(`the correct ${protocol}`, (await find(search)).script, 'nothing');
  return [...rows, ...(await stallRows(program))];
}
