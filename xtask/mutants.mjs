// Which changes of the core no test notices. `cargo mutants` lists what can be changed, all of it is compiled at once
// behind switches (xtask/mutants), and each change is tried by the tests that come by its place.
//
//   node xtask/mutants.mjs                    all rooms: most of an hour, on two cores
//   node xtask/mutants.mjs src/world          what is in these files
//   node xtask/mutants.mjs --again --record   only what was left the last time; the figures into the documents
//   node xtask/mutants.mjs --page link.js     modules of the page, which page-mutants.mjs tries; all without a name
//
// Why a change may stay is written in xtask/mutants/reasons.txt.

import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { record, table } from './docs/figures.mjs';
import { tryPage } from './page-mutants.mjs';
import { ROOT, Stop, command, heading, inParallel, must, run, say, seconds } from './shell.mjs';
import { plainName, reasonsIn, writePaper } from './unnoticed.mjs';

/** The rooms whose every line is to be missed by a test. */
const ROOMS = ['src/world', 'src/network', 'src/timeline', 'src/scenario/judge.rs', 'src/protocol/raft'];
/** The tests that are asked, beside those in the library itself. */
const TESTS = ['golden', 'script', 'check'];
/** And these runs. */
const KEPT = ['tests/swarm/kept'];

const FOLDER = path.join(ROOT, 'target', 'mutants');
/** The sources as they are, and with all changes. */
const [PLAIN, SWITCHED] = [path.join(FOLDER, 'plain'), path.join(FOLDER, 'switched')];
const LIST = path.join(FOLDER, 'list.json');
/** What is known from the last time. */
const KNOWN = path.join(FOLDER, 'known.json');
const REASONS = path.join(ROOT, 'xtask', 'mutants', 'reasons.txt');
const PAPER = path.join(ROOT, 'docs', 'unnoticed.md');

/** For so long the tests of one change are run, the shortest first; the longer ones are not asked. */
const PATIENCE_S = 30;
/** So many tests are asked at first, the shortest; then three times as many, and so on. */
const FIRST = 8;
/** A change may make a run grow without end. */
const MEMORY_KB = 4_000_000;

/** How a change fared. @typedef {'noticed' | 'left' | 'does not compile'} Fate */
/**
 * A test, a scenario of the golden frames or a kept random run, with what it takes and the places that it comes by.
 * @typedef {{program: string, kind: 'test' | 'golden' | 'run', name: string, took_s: number,
 *   places: Set<number>}} Trial
 */

/** The sources, as they stand. @param {string} to */
async function copySources(to) {
  rmSync(to, { recursive: true, force: true });
  const { output } = await must(
    'Listing the sources',
    'git',
    ['ls-files', '-z', '--cached', '--others', '--exclude-standard'],
    { mode: 'capture' },
  );
  for (const file of output.split('\0').filter((name) => name !== '' && existsSync(path.join(ROOT, name))))
    cpSync(path.join(ROOT, file), path.join(to, file));
}

/**
 * The names of all that can be changed. cargo-mutants follows `mod` and sees no module that a macro declares: while it
 * looks, those are declared.
 * @returns {Promise<string[]>}
 */
async function listChanges() {
  /** @type {[string, string][]} */
  const declared = [];
  const declare = (/** @type {string} */ file, /** @type {RegExp} */ modules) => {
    const text = readFileSync(path.join(PLAIN, file), 'utf8');
    declared.push([file, text]);
    const lines = [...text.matchAll(modules)].map(([, name]) => `mod ${name};\n`);
    writeFileSync(path.join(PLAIN, file), `${text}\n${[...new Set(lines)].join('')}`);
  };
  declare('src/protocol/mod.rs', /=> (\w+)::\w+,$/gm);
  for (const protocol of readdirSync(path.join(PLAIN, 'src', 'protocol')))
    if (existsSync(path.join(PLAIN, 'src', 'protocol', protocol, 'rules', 'mod.rs')))
      declare(`src/protocol/${protocol}/rules/mod.rs`, /^ {4}mod (\w+);$/gm);
  const files = ROOMS.flatMap((room) => ['-f', room.endsWith('.rs') ? room : `${room}/**`]);
  const { status, output } = await run('cargo', ['mutants', '--list', '--json', '--no-config', ...files], {
    mode: 'quiet',
    cwd: PLAIN,
  });
  for (const [file, text] of declared) writeFileSync(path.join(PLAIN, file), text);
  if (status !== 0) throw new Stop('It takes cargo-mutants: cargo install --locked cargo-mutants');
  writeFileSync(LIST, output);
  return JSON.parse(output).map((/** @type {{name: string}} */ { name }) => name);
}

/**
 * Compiles all changes at once, without those that do not compile.
 * @param {Set<number>} dropped  those of which it is known; the others are added
 * @returns {Promise<Map<number, number>>}  the numbers of the changes, each with that of the first one at its place
 */
async function switchAll(dropped) {
  const manifest = path.join(ROOT, 'xtask', 'mutants', 'Cargo.toml');
  const tool = path.join(FOLDER, 'tool');
  await must('Compiling xtask/mutants', 'cargo', ['build', '--quiet', '--release', '--manifest-path', manifest], {
    env: { CARGO_TARGET_DIR: tool },
  });
  for (;;) {
    const args = [LIST, PLAIN, SWITCHED, ...[...dropped].map(String)];
    const placed = await must('Switching', path.join(tool, 'release', 'mutants'), args, { mode: 'quiet' });
    const check = ['check', '--lib', '--features', 'cli', '--message-format', 'json', '--quiet'];
    const { status, output } = await run('cargo', check, { mode: 'capture', cwd: SWITCHED, env: BUILD });
    const bad = numbersIn(output);
    if (status === 0) {
      const places = Object.entries(JSON.parse(placed.output));
      say(`${places.length} changes, and ${dropped.size} that do not compile`);
      return new Map(places.map(([number, place]) => [Number(number), Number(place)]));
    }
    if (bad.every((number) => dropped.has(number))) throw new Stop(`The changes do not compile:\n${output}`);
    for (const number of bad) dropped.add(number);
  }
}

const BUILD = { CARGO_TARGET_DIR: path.join(FOLDER, 'build'), RUSTFLAGS: '--cap-lints=warn' };

/** The changes that errors of the compiler speak of: of each the last one before it. @param {string} output */
function numbersIn(output) {
  const messages = output
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line));
  const errors = messages.filter(({ message }) => message?.level === 'error').map(({ message }) => message);
  const spans = errors.flatMap(({ spans }) => spans).filter((span) => span.is_primary);
  return spans.flatMap(({ file_name: file, byte_end: end }) => {
    if (!existsSync(path.join(SWITCHED, file))) return [];
    const before = readFileSync(path.join(SWITCHED, file)).subarray(0, end).toString();
    const last = [...before.matchAll(/mutants::on\((\d+)\)|[{,] (\d+) => /g)].at(-1);
    return last ? [Number(last[1] ?? last[2])] : [];
  });
}

/** The tests, each with the places that it comes by. @returns {Promise<Trial[]>} */
async function findTrials() {
  const tests = ['--lib', ...TESTS.flatMap((name) => ['--test', name])];
  const args = ['test', '--no-run', '--features', 'cli', '--message-format', 'json', '--quiet', ...tests];
  const { output } = await must('Compiling the tests', 'cargo', args, { mode: 'quiet', cwd: SWITCHED, env: BUILD });
  const built = output.split('\n').filter((line) => line.includes('"executable":"'));
  /** @type {Trial[]} */
  const trials = [];
  for (const { target, executable: program } of built.map((line) => JSON.parse(line))) {
    const kind = target.kind.includes('bin') ? 'run' : target.name === 'golden' ? 'golden' : 'test';
    const names = kind === 'test' ? await testsOf(program) : kind === 'run' ? KEPT.flatMap(filesIn) : scenarios();
    for (const name of names) trials.push({ program, kind, name, took_s: 0, places: new Set() });
  }
  await inParallel(trials, os.availableParallelism(), async (trial, worker) => {
    const seen = path.join(FOLDER, `seen-${worker}.txt`);
    rmSync(seen, { force: true });
    const began = Date.now();
    if (await passes([trial], { MUTANT: 'seen', MUTANT_SEEN: seen }, 600)) {
      trial.took_s = (Date.now() - began) / 1000;
      const places = existsSync(seen) ? readFileSync(seen, 'utf8').split('\n').filter(Boolean) : [];
      trial.places = new Set(places.map(Number));
    } else say(`${trial.name} fails without any change, and is not asked`);
  });
  if (trials.every(({ places }) => places.size === 0)) throw new Stop('No test passes by itself, or there is no sh.');
  return trials.sort((one, other) => one.took_s - other.took_s);
}

/** @param {string} program */
async function testsOf(program) {
  const { output } = await must('Listing tests', program, ['--list'], { mode: 'capture', cwd: SWITCHED });
  return [...output.matchAll(/^(.*): test$/gm)].map(([, name = '']) => name);
}

/** The scripts in a folder. @param {string} folder */
function filesIn(folder) {
  const files = readdirSync(path.join(SWITCHED, folder), { recursive: true, encoding: 'utf8' });
  return files.filter((file) => file.endsWith('.txt')).map((file) => [folder, ...file.split(path.sep)].join('/'));
}

/** What the golden frames are of. */
function scenarios() {
  const files = [...filesIn('tests/scenarios'), ...filesIn('tests/golden/storms')];
  return files.map((file) => file.replace(/^tests\/(scenarios|golden)\//, '').replace('.txt', ''));
}

/**
 * Whether tests of one program pass, in time and within the memory.
 * @param {Trial[]} trials
 * @param {Record<string, string>} env
 * @param {number} limit_s
 * @returns {Promise<boolean>}
 */
function passes(trials, env, limit_s) {
  const [first] = trials;
  if (!first) return Promise.resolve(true);
  const names = trials.map(({ name }) => name);
  const args = { test: ['--exact', '--test-threads=1', ...names], golden: [], run: ['run', ...names] }[first.kind];
  const only = first.kind === 'golden' ? { CONSENSUS_LAB_ONLY: names.join(' ') } : {};
  const limited = ['-c', `ulimit -v ${MEMORY_KB} 2>/dev/null; exec "$0" "$@"`, first.program, ...args];
  return new Promise((resolve) => {
    const child = spawn('sh', limited, {
      cwd: SWITCHED,
      env: { ...process.env, RUST_BACKTRACE: '0', ...only, ...env },
      stdio: 'ignore',
      timeout: Math.ceil(limit_s * 1000),
      killSignal: 'SIGKILL',
    });
    child.on('close', (status) => resolve(status === 0));
    child.on('error', () => resolve(false));
  });
}

/**
 * Whether a test notices a change.
 * @param {number} number
 * @param {Trial[]} trials  those that come by its place, the shortest first
 */
async function isNoticed(number, trials) {
  let left_s = PATIENCE_S;
  const asked = trials.filter(({ took_s }) => took_s < PATIENCE_S && (left_s -= took_s) > -took_s);
  for (let at = 0, many = FIRST; at < asked.length; at += many, many *= 3) {
    const part = asked.slice(at, at + many);
    for (const program of new Set(part.map((trial) => trial.program))) {
      const own = part.filter((trial) => trial.program === program);
      const usual_s = own.reduce((sum, { took_s }) => sum + took_s, 0);
      if (!(await passes(own, { MUTANT: String(number) }, 5 + 4 * usual_s))) return true;
    }
  }
  return false;
}

/**
 * How changes fared the last time. Lines move: a change whose line nobody knows fared as all of its name did, if they
 * fared alike.
 * @param {Record<string, Fate>} known
 * @returns {(name: string) => Fate | undefined}
 */
function memoryOf(known) {
  /** @type {Map<string, Set<Fate>>} */
  const byName = new Map();
  for (const [name, fate] of Object.entries(known))
    byName.set(plainName(name), (byName.get(plainName(name)) ?? new Set()).add(fate));
  return (name) => {
    const fates = byName.get(plainName(name)) ?? new Set();
    return known[name] ?? (fates.size === 1 ? [...fates][0] : undefined);
  };
}

/** The figures, and each change that no test notices. @param {Record<string, Fate>} known */
function writeDown(known) {
  const why = reasonsIn(REASONS);
  const rows = ROOMS.map((room) => {
    const own = Object.entries(known).filter(([name, fate]) => name.startsWith(room) && fate !== 'does not compile');
    const left = own.filter(([, fate]) => fate === 'left');
    const explained = left.filter(([name]) => why.has(plainName(name)));
    return [`\`${room}\``, own.length, own.length - left.length, explained.length, left.length - explained.length];
  });
  record('changes', table(['room', 'changes', 'noticed', 'left with a reason', 'left'], rows));
  const left = Object.keys(known)
    .filter((name) => known[name] === 'left')
    .sort();
  writePaper(PAPER, 'node xtask/mutants.mjs --record', left, why);
}

await command(async () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { again: { type: 'boolean' }, record: { type: 'boolean' }, page: { type: 'boolean' } },
  });
  if (values.page && values.again) throw new Stop('A module of the page is tried as a whole: leave out --again.');
  if (values.page) return tryPage(positionals, values.record ?? false);
  const began = Date.now();
  mkdirSync(FOLDER, { recursive: true });
  const before = memoryOf(existsSync(KNOWN) ? JSON.parse(readFileSync(KNOWN, 'utf8')) : {});
  heading('What can be changed');
  await copySources(PLAIN);
  const names = await listChanges();
  const numbers = names.map((_, place) => place + 1);
  const nameOf = (/** @type {number} */ number) => names[number - 1] ?? '';
  await copySources(SWITCHED);
  const dropped = new Set(numbers.filter((number) => before(nameOf(number)) === 'does not compile'));
  const places = await switchAll(dropped);
  heading('The tests, and where they come by');
  const trials = await findTrials();
  heading('Each change');
  /** What is not tried now is as it was the last time. @type {Record<string, Fate>} */
  const known = {};
  for (const number of dropped) known[nameOf(number)] = 'does not compile';
  for (const number of places.keys()) {
    const fate = before(nameOf(number));
    if (fate === 'noticed' || fate === 'left') known[nameOf(number)] = fate;
  }
  const isMeant = (/** @type {string} */ name) =>
    (positionals.length === 0 || positionals.some((words) => name.includes(words))) &&
    !(values.again && known[name] === 'noticed');
  const wanted = [...places.keys()].filter((number) => isMeant(nameOf(number)));
  let tried = 0;
  await inParallel(wanted, os.availableParallelism(), async (number) => {
    const place = places.get(number) ?? number;
    const asked = trials.filter((trial) => trial.places.has(place));
    const fate = (await isNoticed(number, asked)) ? 'noticed' : 'left';
    known[nameOf(number)] = fate;
    if (fate === 'left') say(`Nothing notices ${nameOf(number)}`);
    tried += 1;
    if (tried % 100 !== 0) return;
    say(`${tried} of ${wanted.length}, ${seconds(began)}`);
    writeFileSync(KNOWN, JSON.stringify(known));
  });
  writeFileSync(KNOWN, JSON.stringify(known));
  if (values.record) writeDown(known);
  const why = reasonsIn(REASONS);
  const left = Object.keys(known).filter((name) => known[name] === 'left' && !why.has(plainName(name)));
  const noticed = Object.values(known).filter((fate) => fate === 'noticed');
  process.stdout.write(`\n${noticed.length} passed, ${left.length} failed\n`);
  return left.length === 0 ? 0 : 1;
});
