// Which changes of the page's modules no unit test notices, for `node xtask/mutants.mjs --page`. Stryker makes the
// changes, one at a time, and each module is tried by the unit tests that have its name.
//
// Why a change may stay is written in xtask/mutants/page/reasons.txt.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { record, table } from './docs/figures.mjs';
import { ROOT, Stop, heading, must, say, seconds } from './shell.mjs';
import { plainName, reasonsIn, writePaper } from './unnoticed.mjs';

/** The modules whose every line is to be missed by a test. */
const MODULES = [
  'www/engine/bus.js',
  'www/run/journal.js',
  'www/run/link.js',
  'www/run/playback.js',
  'www/run/record.js',
];

/** Where Stryker is, which nothing else needs. */
const TOOL = path.join(ROOT, 'xtask', 'mutants', 'page');
const REASONS = path.join(TOOL, 'reasons.txt');
/** What it writes, from the top folder: it takes no other paths. */
const FOLDER = 'target/mutants/page';
const PAPER = path.join(ROOT, 'docs', 'unnoticed-page.md');

/** A change may make a test run without end: it is noticed when it takes so much longer than usual. */
const PATIENCE_MS = 8_000;

/**
 * What Stryker tells of a module, with the source that it had.
 * @typedef {{line: number, column: number}} Place
 * @typedef {{status: string, replacement: string, location: {start: Place, end: Place}}} Mutant
 * @typedef {{source: string, mutants: Mutant[]}} Tried
 */

/** @param {string} module */
const reportOf = (module) => `${FOLDER}/${path.basename(module, '.js')}.json`;

/** What the last run found, where the module is still the same. @param {string} module @returns {Tried | null} */
function lastTried(module) {
  const report = path.join(ROOT, reportOf(module));
  if (!existsSync(report)) return null;
  const tried = JSON.parse(readFileSync(report, 'utf8')).files[module];
  return tried.source === readFileSync(path.join(ROOT, module), 'utf8') ? tried : null;
}

/** Makes every change of a module and runs its tests. @param {string} module */
async function tryModule(module) {
  const name = path.basename(module, '.js');
  const config = {
    mutate: [module],
    testRunner: 'tap',
    tap: { testFiles: [`tests/unit/${name}{,-*}.test.mjs`] },
    coverageAnalysis: 'perTest',
    // What the copy has that the changes are made in.
    ignorePatterns: ['**', '!package.json', '!www/**', '!pkg/wasm/**', '!tests/unit/**', '!tests/fixture/**'],
    tempDirName: `${FOLDER}/copy`,
    symlinkNodeModules: false,
    reporters: ['json', 'progress-append-only'],
    jsonReporter: { fileName: reportOf(module) },
    allowConsoleColors: false,
    logLevel: 'warn',
    concurrency: 1,
    timeoutMS: PATIENCE_MS,
  };
  const file = path.join(ROOT, FOLDER, 'stryker.json');
  writeFileSync(file, JSON.stringify(config));
  const stryker = path.join(TOOL, 'node_modules', '@stryker-mutator', 'core', 'bin', 'stryker.js');
  await must(`Changing ${module}`, process.execPath, [stryker, 'run', file]);
}

/**
 * The name of a change, as cargo-mutants would give it.
 * @param {string} module
 * @param {Tried} tried
 * @param {Mutant} mutant
 */
function nameOf(module, { source }, { location: { start, end }, replacement }) {
  const lines = source.split('\n').slice(start.line - 1, end.line);
  lines.push((lines.pop() ?? '').slice(0, end.column - 1));
  const before = lines.join('\n').slice(start.column - 1);
  const [from, to] = [before, replacement].map((text) => text.replace(/\s+/g, ' '));
  return `${module}:${start.line}:${start.column}: replace ${from} with ${to}`;
}

/** How the changes of a module fared. @param {string} module */
function outcomeOf(module) {
  const tried = lastTried(module);
  if (!tried) throw new Stop(`${module} was changed while it was tried. Try it again.`);
  const isLeft = (/** @type {Mutant} */ { status }) => ['Survived', 'NoCoverage'].includes(status);
  const isNoticed = (/** @type {Mutant} */ { status }) => ['Killed', 'Timeout'].includes(status);
  const left = tried.mutants.filter(isLeft).map((mutant) => nameOf(module, tried, mutant));
  return { module, left: left.sort(), noticed: tried.mutants.filter(isNoticed).length };
}

/**
 * Tries modules of the page, and says what nothing notices.
 * @param {string[]} words  what their names have in them; all without any
 * @param {boolean} isRecorded  writes the figures of all modules into the documents
 * @returns {Promise<number>} the exit status
 */
export async function tryPage(words, isRecorded) {
  const isMeant = (/** @type {string} */ module) =>
    words.length === 0 || words.some((word) => module.includes(word)) || (isRecorded && !lastTried(module));
  const modules = MODULES.filter(isMeant);
  if (modules.length === 0) throw new Stop(`None of these is called so: ${MODULES.join(', ')}`);
  mkdirSync(path.join(ROOT, FOLDER), { recursive: true });
  if (!existsSync(path.join(TOOL, 'node_modules')))
    await must('Fetching Stryker', 'npm', ['ci', '--prefix', TOOL, '--no-audit', '--no-fund'], { mode: 'quiet' });
  for (const module of modules) {
    heading(module);
    const began = Date.now();
    await tryModule(module);
    say(`Done in ${seconds(began)}`);
  }
  const why = reasonsIn(REASONS);
  const isOpen = (/** @type {string} */ name) => !why.has(plainName(name));
  const outcomes = (isRecorded ? MODULES : modules).map(outcomeOf);
  if (isRecorded) {
    const rows = outcomes.map(({ module, left, noticed }) => {
      const open = left.filter(isOpen).length;
      return [`\`${module}\``, noticed + left.length, noticed, left.length - open, open];
    });
    record('changes of the page', table(['module', 'changes', 'noticed', 'left with a reason', 'left'], rows));
    const all = outcomes.flatMap(({ left }) => left);
    writePaper(PAPER, 'node xtask/mutants.mjs --page --record', all, why);
  }
  const open = outcomes.flatMap(({ left }) => left).filter(isOpen);
  for (const name of open) say(`Nothing notices ${name}`);
  const noticed = outcomes.reduce((sum, outcome) => sum + outcome.noticed, 0);
  process.stdout.write(`\n${noticed} passed, ${open.length} failed\n`);
  return open.length === 0 ? 0 : 1;
}
