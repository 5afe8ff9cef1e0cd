// Whether the steps of an explanation show a bug that no rule prevents. Each bug of tests/planted, and of its folders
// `published` and `declared`, is hard-coded. It is explained on its witness, and on what `find` finds with one thread.
//
// A step is faulty if the code with the rule would act differently in it: given the same state and input, it leaves
// another state or has other effects. A twin of the plug-in takes each step both ways and logs those that differ. A bug
// counts as shown if one of them has a row, with a line in the innermost function that reads the rule.
//
// The time is that of `run --json`, the least of several. CONSENSUS_LAB_BASELINE may name another build of the program to
// compare it with. `--quick` leaves out the searches.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parser } from '@lezer/javascript';
import { targetFolder } from '../build/cargo.mjs';
import { ROOT, Stop, must, run, say } from '../shell.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {{rule: string, protocol: string, source: string, witness: string}} Bug */
/** @typedef {{isShown: boolean, rows: number, lines: number[], ms: number, baselineMs: number}} Result */

const SHARE_MIN = 0.9;
const ROWS_MAX = 20;
const SLOWDOWN_MAX = 3;
const TIMINGS = 3;
const BASELINE = process.env['CONSENSUS_LAB_BASELINE'];
/** The folders of the bugs, each with that of its witnesses. */
const FOLDERS = {
  planted: 'audit/witnesses',
  'planted/published': 'audit/witnesses',
  'planted/declared': 'planted/declared',
};

/** Follows a plug-in whose export is named `planted`, and whose rule is replaced by `isFixed`. */
const TWIN = `
let isFixed = false;
function conduct(handler, ctx, args) {
  const effects = [];
  const record = (name) => (...values) => void (name === 'note' || effects.push(JSON.stringify([name, values])));
  const recorder = new Proxy({}, { get: (_, name) => (typeof ctx[name] === 'function' ? record(name) : ctx[name]) });
  const copies = JSON.parse(JSON.stringify(args));
  const result = handler(recorder, ...copies);
  return JSON.stringify([handler === planted.init ? result : copies[0], effects]);
}
const twinOf = (handler) => (ctx, ...args) => {
  isFixed = true;
  const fixed = conduct(handler, ctx, args);
  isFixed = false;
  if (fixed !== conduct(handler, ctx, args)) console.log('faulty');
  return handler(ctx, ...args);
};
for (const table of [planted.on, planted.timers, planted.requests]) {
  for (const [id, entry] of Object.entries(table ?? {})) table[id] = { ...entry, run: twinOf(entry.run ?? entry) };
}
export default { ...planted, init: twinOf(planted.init) };`;

/** @param {number[]} all */
const median = (all) => [...all].sort((one, other) => one - other)[all.length >> 1] ?? Number.NaN;
/** @param {...string} parts */
const read = (...parts) => readFileSync(path.join(ROOT, 'tests', ...parts), 'utf8');
/** @param {Bug} bug */
const usesOf = ({ rule }) => RegExp(`ctx\\.rules\\.${rule}\\b`, 'g');

/** @returns {Bug[]} */
function plantedBugs() {
  return Object.entries(FOLDERS).flatMap(([folder, witnesses]) => {
    /** @type {{plugin: string, protocol: string, rule: string}[]} */
    const listed = JSON.parse(read(folder, 'bugs.json'));
    return listed.map(({ plugin, protocol, rule }) => {
      const witness = read(witnesses, `${rule}.txt`)
        .replace(/^rules .*\n/m, '')
        .replace(/, fixed by .*/, '');
      return { rule, protocol, source: read(folder, plugin), witness };
    });
  });
}

/** The first and the last line of each function that reads the rule. @param {Bug} bug */
function faultyFunctions(bug) {
  const tree = parser.parse(bug.source);
  const lineAt = (/** @type {number} */ offset) => bug.source.slice(0, offset).split('\n').length;
  return [...bug.source.matchAll(usesOf(bug))].map(({ index }) => {
    let node = tree.resolveInner(index, 1);
    while (!node.getChild('ParamList')) {
      if (!node.parent) throw new Stop(`The rule ${bug.rule} is read outside a function.`);
      node = node.parent;
    }
    return { first: lineAt(node.from), last: lineAt(node.to) };
  });
}

/** @param {string} program @param {string[]} args */
async function timed(program, args) {
  let [ms, output] = [Number.POSITIVE_INFINITY, ''];
  for (let round = 0; round < TIMINGS; round++) {
    const began = performance.now();
    ({ output } = await run(program, args, { mode: 'capture' }));
    ms = Math.min(ms, performance.now() - began);
  }
  return { ms, output };
}

/** @param {string} folder @param {string} name @param {string} text */
function written(folder, name, text) {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

/** @param {string} folder @param {Bug} bug */
const hardCoded = (folder, bug) => written(folder, 'bug.js', bug.source.replace(usesOf(bug), 'false'));

/**
 * @param {string} program @param {string} folder - for its files @param {Bug} bug @param {string} script
 * @returns {Promise<Result>}
 */
async function measure(program, folder, bug, script) {
  const file = written(folder, 'run.txt', script);
  const twin = bug.source.replace(usesOf(bug), 'isFixed').replace('export default', 'const planted =') + TWIN;
  const twinArgs = ['run', '--notes', '--plugin', written(folder, 'twin.js', twin), file];
  const notes = await must(`The twin of ${bug.rule}`, program, twinArgs, { mode: 'quiet' });
  const faulty = [...notes.output.matchAll(/^ *(\d+) +\S+ +\S+ +Log .*“faulty”/gm)].map(([, frame]) => Number(frame));
  if (faulty.length === 0) throw new Stop(`No step of the run without ${bug.rule} is faulty.`);

  const args = ['run', '--json', '--plugin', hardCoded(folder, bug), file];
  const { ms, output } = await timed(program, args);
  const baselineMs = BASELINE ? (await timed(BASELINE, args)).ms : Number.NaN;
  /** @type {import('../../www/engine/shapes.js').Explanation} */
  const { steps } = JSON.parse(/^\{.*/m.exec(output)?.[0] ?? output).explanation;
  const lines = steps.filter(({ frame }) => faulty.includes(frame)).flatMap((step) => step.lines);
  const isShown = faultyFunctions(bug).some(({ first, last }) => lines.some((line) => first <= line && line <= last));
  say(`${bug.rule}: ${isShown ? 'shown' : 'not shown'} in ${steps.length} rows, after ${ms.toFixed(0)} ms`);
  return { isShown, rows: steps.length, lines: steps.map((step) => step.lines.length), ms, baselineMs };
}

/** @param {string} runs @param {Result[]} results @returns {Row[]} */
function summary(runs, results) {
  const shown = results.filter((it) => it.isShown).length;
  const rows = median(results.map((it) => it.rows));
  const slowdown = median(results.map((it) => it.ms / it.baselineMs));
  const time = `${median(results.map((it) => it.ms)).toFixed(0)} ms`;
  const compared = {
    measured: `${time}, ${slowdown.toFixed(1)} ×`,
    budget: `${SLOWDOWN_MAX} ×`,
    holds: slowdown <= SLOWDOWN_MAX,
  };
  return [
    {
      what: `${runs}: a faulty step has a row, with a line in the faulty function`,
      measured: `${shown} of ${results.length}`,
      budget: `${100 * SHARE_MIN} %`,
      holds: shown > 0 && shown >= SHARE_MIN * results.length,
    },
    { what: `${runs}: rows, median`, measured: `${rows}`, budget: `${ROWS_MAX}`, holds: rows <= ROWS_MAX },
    { what: `${runs}: lines of a row, median`, measured: `${median(results.flatMap((it) => it.lines))}` },
    { what: `${runs}: time until the rows, median`, ...(BASELINE ? compared : { measured: time }) },
  ];
}

/** @param {string} program @param {string} folder @param {Bug} bug @returns {Promise<string | undefined>} */
async function counterexample(program, folder, bug) {
  const file = path.join(folder, 'found.txt');
  const args = [
    'find',
    '--plugin',
    hardCoded(folder, bug),
    '--protocol',
    bug.protocol,
    '--threads=1',
    '--output',
    file,
  ];
  const { status, output } = await run(program, [...args, '--time-limit=60s'], { mode: 'capture' });
  if (status !== 0 && status !== 1) throw new Stop(output);
  return status === 0 ? readFileSync(file, 'utf8') : undefined;
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function stepRows(quick) {
  await must('Compiling the command line', 'cargo', ['build', '--quiet', '--release', '--bin', 'consensus-lab']);
  const target = await targetFolder();
  const [program, folder] = [path.join(target, 'release', 'consensus-lab'), path.join(target, 'tmp', 'steps')];
  const witnessed = [];
  for (const bug of plantedBugs()) witnessed.push(await measure(program, folder, bug, bug.witness));
  if (quick) return summary('witnesses', witnessed);
  const found = [];
  for (const bug of plantedBugs()) {
    const script = await counterexample(program, folder, bug);
    if (script) found.push(await measure(program, folder, bug, script));
    else say(`${bug.rule}: not found`);
  }
  return [...summary('witnesses', witnessed), ...summary('found', found)];
}
