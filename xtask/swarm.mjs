// Random runs that search: each seed draws a cluster, its network, rules that are off for speed, and what befalls it.
// Seeds come in, scripts are played by the native command line, and what broke goes out as a script that plays it
// again.
//
//   node xtask/swarm.mjs                  the seeds of this commit, and all that ever broke
//   node xtask/swarm.mjs --fresh --minutes 60 --shard 2/8
//                                         seeds that nobody has tried, for as long as one likes
//   node xtask/swarm.mjs --fresh --events 1e8 --jobs 2 --record
//                                         until so many events were taken, by two processes, and the figures into
//                                         docs/reliability.md
//   node xtask/swarm.mjs --seed 7 --runs 1 --show
//                                         the script of a seed
//   node xtask/swarm.mjs --run 7-12 --protocol raft --rules=-vote_once
//                                         one run by its name, here without a rule
//   node xtask/swarm.mjs --protocol raft --rules=-vote_once
//                                         the same runs without a rule: what they find is its harm
//   node xtask/swarm.mjs --protocol raft --harm
//                                         a table of the protocol's rules: what the first run breaks without each;
//                                         with --record into tests/swarm/harms.json, of all protocols if none is named
//
// What protocols want drawn stands in tests/swarm/subjects.json; what broke is kept in tests/swarm/kept.

import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { commandLine } from './build/index.mjs';
import { diceOf } from './dice.mjs';
import { grouped, record, table } from './docs/figures.mjs';
import { ROOT, Stop, command, inParallel, isMain, run, say, seconds } from './shell.mjs';
import { brokenScenarios, switchesOf, variationOf } from './variations.mjs';

/**
 * What a protocol wants drawn. `times` go together, `params` do not. `settles` are properties that hold in the end,
 * after `rest` seconds without faults. `betrayed` is what remains of them where disks lie and rules are switched while
 * it runs, which no protocol is made to bear.
 * @typedef {{nodes: [number, number], times: string[], params: Record<string, string[]>, speed: string[],
 *   faults: string[], asks: string[], always: string[], settles: string[], rest: number,
 *   betrayed: {always: string[], settles: string[]}}} Subject
 */

/**
 * @typedef {object} Result
 * @property {Record<string, {runs: number, events: number, faults: number}>} protocols  what was played of each
 * @property {{file: string, words: string, script: string}[]} broken
 * @property {number} undecided  runs in which clients asked so much at once that no judge can tell
 */

/** @typedef {{file: string, passed: boolean, words: string, protocol?: string, frames?: number,
 *   disturbances?: number, given?: {expectations: {standing: string, words: string}[]}}} Report */

const FOLDER = path.join(ROOT, 'tests', 'swarm');
const KEPT = path.join(FOLDER, 'kept');
/** What the rules are needed for: of each protocol and rule the property that breaks without it, and in which run. */
const HARMS = path.join(FOLDER, 'harms.json');
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
/** So many runs are part of the tests. */
const RUNS = 200;
/** Disks that forget or spoil what they said was safe, and rules that are switched while it runs. */
const BETRAYALS = ['lose', 'tear', 'corrupt', 'rule'];
/** So many variations of a scenario are tried. */
const VARIATIONS = 60;
/** So many are played by one process. */
const BATCH = 12;
/** When faults begin, and for how long they go on, in seconds. */
const CALM_S = 3;
const STORM_S = [5, 30];

/** @type {Record<string, Subject>} */
const subjects = JSON.parse(readFileSync(path.join(FOLDER, 'subjects.json'), 'utf8'));

/**
 * The script of a seed.
 * @param {string} seed
 * @param {{protocol?: string}} [wanted]
 */
export function scriptOf(seed, { protocol: wanted } = {}) {
  const dice = diceOf(seed);
  const drawn = dice.oneOf(Object.keys(subjects));
  const protocol = wanted ?? drawn;
  const subject = subjects[protocol];
  if (!subject) throw new Stop(`There is no protocol ${protocol} in tests/swarm: ${Object.keys(subjects).join(', ')}.`);
  const nodes = NAMES.slice(0, dice.between(...subject.nodes));
  const stormMs = 1000 * dice.between(STORM_S[0] ?? 0, STORM_S[1] ?? 0);
  const isOverSockets = dice.happens(20) && protocol !== 'pocket';
  const lines = [
    `title      Seed ${seed}`,
    `protocol   ${protocol}`,
    ...(isOverSockets ? ['transport  sockets'] : []),
    `nodes      ${nodes.join(' ')}`,
    `spacing    ${dice.between(0, 100)}ms`,
    `seed       ${createHash('sha256').update(seed).digest().readUInt32BE(0)}`,
  ];
  const off = subject.speed.filter(() => dice.happens(25));
  if (off.length > 0) lines.push(`rules      ${off.map((rule) => `-${rule}`).join(' ')}`);
  const params = Object.entries(subject.params).filter(() => dice.happens(50));
  const set = [dice.oneOf(subject.times), ...params.map(([id, values]) => `${id}=${dice.oneOf(values)}`)]
    .join(' ')
    .trim();
  if (set !== '') lines.push(`params     ${set}`);
  const network = [`latency=${dice.between(1, 40)}ms`, `jitter=${dice.between(0, 40)}ms`];
  for (const id of ['loss', 'duplication', 'reordering'])
    if (dice.happens(50)) network.push(`${id}=${dice.between(1, 8)}%`);
  lines.push(`network    ${network.join(' ')}`);

  /** @type {[number, string][]} */
  const actions = [];
  // Each seed knows some kinds of faults alone: what is rare among many is common among few.
  const isBetrayed = dice.happens(15);
  const faults = [...subject.faults, ...(isBetrayed ? BETRAYALS : [])];
  const kinds = faults.filter(() => dice.happens(60)).map((kind) => `${kind}=${dice.between(1, 8)}`);
  const every = dice.oneOf(['50ms', '200ms', '500ms', '2s']);
  const rare = dice.oneOf(['', ' buggify=5%', ' buggify=25%', ' buggify=50%']);
  const storm = `chaos seed=${dice.between(1, 1_000_000)} every=${every} aim=${dice.between(0, 9)}0% down=${dice.between(0, nodes.length)}${rare}`;
  if (kinds.length > 0) actions.push([CALM_S * 1000, `${storm} ${kinds.join(' ')} for ${stormMs}ms`]);
  for (let number = dice.between(0, 60); number > 0; number -= 1) {
    const [node, other] = [dice.oneOf(nodes), dice.oneOf(nodes)];
    const ask = dice.oneOf(subject.asks);
    if (node === other && ask.includes('{other}')) continue;
    const words = { key: dice.oneOf(['x', 'y']), number: String(number), node, other };
    const filled = Object.entries(words).reduce((text, [blank, word]) => text.replaceAll(`{${blank}}`, word), ask);
    actions.push([dice.between(1000, CALM_S * 1000 + stormMs), filled]);
  }
  // What is off for speed alone may be switched on at any moment, and what is on off: nobody can tell.
  for (const rule of subject.speed.filter(() => dice.happens(20)))
    actions.push([dice.between(1000, CALM_S * 1000 + stormMs), `rule ${rule} ${off.includes(rule) ? 'on' : 'off'}`]);
  actions.sort(([one], [other]) => one - other);
  // Then a good network has its time, and whoever was asked for nothing more has everything.
  actions.push([CALM_S * 1000 + stormMs, 'network loss=0%']);
  // A socket that misses a piece ends, whether the piece is lost or overtaken: no cluster settles while that goes on.
  if (isOverSockets) actions.push([CALM_S * 1000 + stormMs, 'network reordering=0%']);
  // A whole disk is lost once all is mended: until then a machine may be down. Dice of its own leave the others as they
  // are.
  const loss = diceOf(`${seed} wipe`);
  if (isBetrayed && loss.happens(50)) {
    const node = loss.oneOf(nodes);
    actions.push([CALM_S * 1000 + stormMs + 1, `wipe ${node}`], [CALM_S * 1000 + stormMs + 200, `restart ${node}`]);
  }
  for (const [at, words] of actions) lines.push(`${`at ${at}ms`.padEnd(10)} ${words}`);
  lines.push(`run        ${CALM_S * 1000 + stormMs + 1000 * subject.rest}ms`);
  const { always, settles } = isBetrayed ? subject.betrayed : subject;
  for (const id of always) lines.push(`expect     from 0s property ${id}`);
  for (const id of settles) lines.push(`expect     property ${id}`);
  // Of what nothing is expected, it is only wanted that it ends.
  if (always.length + settles.length > 0) lines.push('verdict    holds');
  return `${lines.join('\n')}\n`;
}

/**
 * Plays scripts; what broke, in words.
 * @param {string} program
 * @param {[string, string][]} scripts  names and texts
 * @param {string[]} options
 * @returns {Promise<Result>}
 */
async function play(program, scripts, options) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-swarm-'));
  try {
    for (const [name, script] of scripts) writeFileSync(path.join(folder, `${name}.txt`), script);
    const { output, status } = await run(program, ['run', '--json', ...options, folder], { mode: 'capture' });
    /** @type {(Report & {kind: string})[]} */
    const reports = output
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line))
      .filter(({ kind }) => kind === 'scenario');
    const texts = new Map(scripts);
    const reported = new Set(reports.map(({ file }) => path.basename(file, '.txt')));
    const [culprit, ...others] = [...texts.keys()].sort().filter((name) => !reported.has(name));
    if (culprit !== undefined && reported.size === 0 && status === 2)
      throw new Stop(`The runs were not understood:\n${output.slice(-2000)}`);
    // Where nothing is expected, a run may fill its history: a rule was off that kept nodes from talking for ever.
    const isFull = (/** @type {string} */ file, /** @type {string} */ words) =>
      words.startsWith('The history is full') && !/^verdict/m.test(texts.get(path.basename(file, '.txt')) ?? '');
    const isUndecided = (/** @type {Report} */ { passed, given }) => {
      const failed = given?.expectations.filter(({ standing }) => standing === 'broken') ?? [];
      return !passed && failed.length > 0 && failed.every(({ words }) => words.endsWith('they fit too many orders.'));
    };
    const undecided = reports.filter(isUndecided).length;
    const failed = reports
      .filter((report) => !report.passed && !isFull(report.file, report.words) && !isUndecided(report))
      .map(({ file, words }) => [path.basename(file, '.txt'), words]);
    // The first that was not reported is the one that brought the program down, or took all the memory.
    if (culprit !== undefined) failed.push([culprit, 'it did not end']);
    const broken = failed.map(([file = '', words = '']) => ({ file, words, script: texts.get(file) ?? '' }));
    /** @type {Result['protocols']} */
    const protocols = {};
    for (const { file, protocol, frames = 0, disturbances = 0 } of reports) {
      const script = texts.get(path.basename(file, '.txt')) ?? '';
      const its = protocol ?? /^protocol +(\S+)/m.exec(script)?.[1] ?? 'none';
      count(protocols, its, { runs: 1, events: frames, faults: disturbances });
    }
    if (culprit === undefined) return { protocols, broken, undecided };
    count(protocols, 'none', { runs: 1, events: 0, faults: 0 });
    const rest = others.map((name) => /** @type {[string, string]} */ ([name, texts.get(name) ?? '']));
    return joined([{ protocols, broken, undecided }, await play(program, rest, options)]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Adds to what was played of a protocol.
 * @param {Result['protocols']} protocols
 * @param {string} protocol
 * @param {Result['protocols'][string]} more
 */
function count(protocols, protocol, more) {
  const { runs, events, faults } = protocols[protocol] ?? { runs: 0, events: 0, faults: 0 };
  protocols[protocol] = { runs: runs + more.runs, events: events + more.events, faults: faults + more.faults };
}

/** Several results as one. @param {Result[]} results @returns {Result} */
function joined(results) {
  /** @type {Result} */
  const total = { protocols: {}, broken: results.flatMap(({ broken }) => broken), undecided: 0 };
  for (const { undecided } of results) total.undecided += undecided;
  for (const { protocols } of results)
    for (const [protocol, counted] of Object.entries(protocols)) count(total.protocols, protocol, counted);
  return total;
}

/** What was played of all protocols together. @param {Result} result */
function sum({ protocols }) {
  /** @type {Result['protocols']} */
  const all = {};
  for (const counted of Object.values(protocols)) count(all, 'all', counted);
  return all['all'] ?? { runs: 0, events: 0, faults: 0 };
}

/** The first seed of the commit that is checked out: each commit tries others, and a run can be repeated. */
async function seedOfCommit() {
  const { status, output } = await run('git', ['rev-parse', 'HEAD'], { mode: 'capture' });
  return status === 0 ? output.slice(0, 10) : 'without-a-commit';
}

/**
 * @param {{from: string, runs: number, until_ms?: number, events_max?: number, shard?: string,
 *   protocol?: string, rules?: string, program?: string, jobs?: number}} wanted  `jobs` processes play at the same time
 * @returns {Promise<Result>}
 */
export async function swarm({ from, runs, shard = '1/1', rules, program, jobs = 1, ...wanted }) {
  const { until_ms = Infinity, events_max = Infinity } = wanted;
  const [, part = 1, of = 1] = (/^([1-9]\d*)\/([1-9]\d*)$/.exec(shard) ?? []).map(Number);
  if (part > of || !/^\d+\/\d+$/.test(shard)) throw new Stop(`“${shard}” is no part: write one like 2/8.`);
  const lab = program ?? (await commandLine());
  const options = rules ? [`--rules=${rules}`] : [];
  /** @type {Result[]} */
  const results = [];
  let events = 0;
  const kept = existsSync(KEPT) && !rules ? readdirSync(KEPT).filter((name) => name.endsWith('.txt')) : [];
  if (kept.length > 0)
    results.push(
      await play(
        lab,
        kept.map((name) => [path.basename(name, '.txt'), readFileSync(path.join(KEPT, name), 'utf8')]),
        [],
      ),
    );
  const numbers = Array.from({ length: Math.min(runs, 1e7) }, (_, number) => number).filter(
    (number) => number % of === part - 1,
  );
  const batches = Array.from({ length: Math.ceil(numbers.length / BATCH) }, (_, place) => place * BATCH);
  await inParallel(batches, jobs, async (at) => {
    if (Date.now() >= until_ms || events >= events_max) return;
    const seeds = numbers.slice(at, at + BATCH).map((number) => `${from}-${number}`);
    const scripts = seeds.map((seed) => /** @type {[string, string]} */ ([seed, scriptOf(seed, wanted)]));
    const result = await play(lab, scripts, options);
    results.push(result);
    events += sum(result).events;
  });
  return joined(results);
}

/** Keeps what broke, so that it is played ever after. @param {Result} result */
export function keep({ broken }) {
  mkdirSync(KEPT, { recursive: true });
  for (const { file, words, script } of broken) {
    const kept = path.join(KEPT, `${file}.txt`);
    if (!existsSync(kept)) writeFileSync(kept, `# ${words.replaceAll('\n', ' ')}\n${script}`);
    // Where tests run for others, the file is gone afterwards.
    process.stdout.write(`\n${path.relative(ROOT, kept)}: ${words}\n${script.replace(/^/gm, '    ')}\n`);
  }
}

/** The part of the tests. */
export async function swarmTests() {
  const began = Date.now();
  const result = await swarm({ from: await seedOfCommit(), runs: RUNS, jobs: os.availableParallelism() });
  keep(result);
  const wrong = await changedHarms(await commandLine(), knownHarms());
  for (const words of wrong) say(`${words}. If it is meant to: node xtask/swarm.mjs --harm --record`);
  const { runs, events, faults } = sum(result);
  say(`${runs} runs, ${grouped(events)} events, ${grouped(faults)} faults and repairs (${seconds(began)})`);
  return { passed: runs - result.broken.length, failed: result.broken.length + wrong.length };
}

/**
 * The rules of a protocol that are on by themselves, each with what breaks first without it, among so many runs that
 * are good with it. Where nothing does, and for variants that are off, the scenarios that need the rule are varied.
 * @param {string} protocol
 * @param {{from: string, runs: number, rules?: string[], jobs?: number, program?: string}} wanted  only these rules
 * @returns {Promise<Record<string, Harm>>}
 */
export async function harms(protocol, { from, runs, rules: wanted = [], jobs = 1, program }) {
  const lab = program ?? (await commandLine());
  const { output } = await run(lab, ['rules', protocol], { mode: 'capture' });
  const all = [...output.matchAll(/^ {2}(\w+) \((on|off)\)/gm)];
  const isWanted = (/** @type {string} */ rule) => wanted.length === 0 || wanted.includes(rule);
  const seeds = Array.from({ length: runs }, (_, number) => `${from}-${number}`);
  // Over sockets there are rules of theirs.
  const scripts = seeds.map((seed) => scriptIn(protocol, seed)).filter(([, script]) => !/^transport/m.test(script));
  const good = await thoseThatHold(lab, scripts, []);
  /** @type {Record<string, Harm>} */
  const found = {};
  await inParallel(all, jobs, async ([, rule = '', state]) => {
    if (!isWanted(rule)) return;
    for (let at = 0; at < good.length && !found[rule] && state === 'on'; at += BATCH) {
      const first = (await play(lab, good.slice(at, at + BATCH), [`--rules=-${rule}`])).broken[0];
      if (first) found[rule] = { breaks: brokenIn(first.words), run: first.file };
    }
    const harm = found[rule] ?? (await harmInVariations(lab, protocol, rule));
    if (harm) found[rule] = harm;
    say(`${rule}: ${harm ? `${harm.breaks}, ${harm.run}` : 'nothing'}`);
  });
  return found;
}

/**
 * What breaks first without a rule in variations of the scenarios that need it, among those that hold with it.
 * @param {string} lab
 * @param {string} protocol
 * @param {string} rule
 * @returns {Promise<Harm | undefined>}
 */
async function harmInVariations(lab, protocol, rule) {
  for (const scenario of brokenScenarios(protocol).filter(({ fix }) => fix.has(rule))) {
    const runs = Array.from({ length: VARIATIONS }, (_, number) => `${scenario.name}~${number}`);
    const scripts = runs.map((run) => /** @type {[string, string]} */ ([run, variationOf(scenario.script, run)]));
    const good = await thoseThatHold(lab, scripts, [`--rules=${switchesOf(scenario)}`]);
    const first = (await play(lab, good, [`--rules=${switchesOf(scenario, rule)}`])).broken[0];
    if (first) return { breaks: brokenIn(first.words), run: first.file };
  }
  return undefined;
}

/** @param {string} lab @param {[string, string][]} scripts @param {string[]} options */
async function thoseThatHold(lab, scripts, options) {
  const bad = new Set((await play(lab, scripts, options)).broken.map(({ file }) => file));
  return scripts.filter(([name]) => !bad.has(name));
}

/** @returns {Record<string, Record<string, Harm>>} */
export const knownHarms = () => (existsSync(HARMS) ? JSON.parse(readFileSync(HARMS, 'utf8')) : {});

/** @typedef {{breaks: string, run: string}} Harm  the property or expectation, and the seed of the run */

/** What was expected in vain. @param {string} words */
const brokenIn = (words) => /property (\w+)/.exec(words)?.[1] ?? /“(.*?)”, at frame/.exec(words)?.[1] ?? words;

/**
 * The script of a run: of a seed, or of a scenario’s variation, like “fig-8~3”.
 * @param {string} protocol
 * @param {string} name
 * @returns {[string, string]}
 */
function scriptIn(protocol, name) {
  const scenario = scenarioOf(protocol, name);
  return [name, scenario ? variationOf(scenario.script, name) : scriptOf(name, { protocol })];
}

/** The scenario of which a run is a variation. @param {string} protocol @param {string} name */
const scenarioOf = (protocol, name) =>
  name.includes('~') ? brokenScenarios(protocol).find((scenario) => name.startsWith(`${scenario.name}~`)) : undefined;

/**
 * How rules are switched in a run, as options: all as it takes to hold, or all but this one.
 * @param {string} protocol
 * @param {string} name
 * @param {string} [rule]
 */
function switchesIn(protocol, name, rule) {
  const scenario = scenarioOf(protocol, name);
  if (scenario) return [`--rules=${switchesOf(scenario, rule)}`];
  return rule === undefined ? [] : [`--rules=-${rule}`];
}

/**
 * The rules whose run no longer breaks as it is written down, in words.
 * @param {string} lab
 * @param {Record<string, Record<string, Harm>>} known
 */
async function changedHarms(lab, known) {
  const wrong = [];
  for (const [protocol, rules] of Object.entries(known)) {
    for (const [rule, harm] of Object.entries(rules)) {
      const options = switchesIn(protocol, harm.run, rule);
      const [first] = (await play(lab, [scriptIn(protocol, harm.run)], options)).broken;
      const breaks = first ? brokenIn(first.words) : 'nothing';
      if (breaks !== harm.breaks) wrong.push(`${protocol} without ${rule}: ${breaks}, and not ${harm.breaks}`);
    }
  }
  return wrong;
}

/** Puts the figures into the page. @param {Result} result @param {string} took */
function recordRuns(result, took) {
  const rows = Object.entries({ ...result.protocols, all: sum(result) });
  const lines = rows.map(([protocol, { runs, events, faults }]) => [protocol, runs, events, faults]);
  const broken = result.broken.map(({ file, words }) => `\n- \`${file}\`: ${words.replaceAll('\n', ' ')}`);
  const unclear = `In ${result.undecided} of them clients asked so much at once that no judge can tell. `;
  const outcome = broken.length === 0 ? 'Nothing broke.' : `${broken.length} broke:\n${broken.join('')}`;
  record(
    'random runs',
    `${table(['protocol', 'runs', 'events', 'faults and repairs'], lines)}\n\nIn ${took}. ${result.undecided > 0 ? unclear : ''}${outcome}`,
  );
}

async function main() {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string' },
      run: { type: 'string' },
      fresh: { type: 'boolean' },
      runs: { type: 'string' },
      minutes: { type: 'string' },
      events: { type: 'string' },
      shard: { type: 'string' },
      protocol: { type: 'string' },
      rules: { type: 'string' },
      show: { type: 'boolean' },
      harm: { type: 'boolean' },
      program: { type: 'string' },
      jobs: { type: 'string' },
      record: { type: 'boolean' },
    },
  });
  const { seed, run: one, fresh, runs, minutes, events, show, harm, jobs, record: isRecorded, ...rest } = values;
  const from = seed ?? (fresh ? randomBytes(5).toString('hex') : await seedOfCommit());
  const runsMax = Number(runs ?? (minutes || events ? Infinity : RUNS));
  if (one !== undefined) {
    const script = rest.protocol ? scriptIn(rest.protocol, one)[1] : scriptOf(one);
    if (show) return void process.stdout.write(script);
    const missing = /^[+-](\w+)$/.exec(rest.rules ?? '')?.[1];
    const isClear = rest.protocol !== undefined && (missing !== undefined || !rest.rules);
    const options = isClear ? switchesIn(rest.protocol ?? '', one, missing) : [`--rules=${rest.rules}`];
    const { broken } = await play(rest.program ?? (await commandLine()), [[one, script]], options);
    say(`${one}: ${broken[0]?.words ?? 'holds'}`);
    return broken.length;
  }
  if (show) {
    for (let number = 0; number < runsMax; number += 1)
      process.stdout.write(`${scriptOf(`${from}-${number}`, rest)}\n`);
    return 0;
  }
  if (harm) {
    /** @type {Record<string, Record<string, Harm>>} */
    const known = {};
    for (const protocol of rest.protocol ? [rest.protocol] : Object.keys(subjects))
      known[protocol] = await harms(protocol, {
        from: seed ?? 'harm',
        runs: runsMax,
        rules: rest.rules?.split(/[\s,]+/) ?? [],
        jobs: Number(jobs ?? 1) || 1,
        ...(rest.program ? { program: rest.program } : {}),
      });
    if (isRecorded) {
      const before = knownHarms();
      // Some rules alone leave what is known of the others.
      for (const [protocol, found] of rest.rules ? Object.entries(known) : [])
        known[protocol] = { ...before[protocol], ...found };
      writeFileSync(HARMS, `${JSON.stringify({ ...before, ...known }, null, 2)}\n`);
    }
    return 0;
  }
  const began = Date.now();
  const result = await swarm({
    from,
    runs: runsMax,
    ...(minutes ? { until_ms: began + Number(minutes) * 60_000 } : {}),
    ...(events ? { events_max: Number(events) } : {}),
    ...(jobs ? { jobs: Math.max(1, Math.min(Number(jobs) || 1, 64)) } : {}),
    ...rest,
  });
  if (rest.rules) for (const { file, words } of result.broken) say(`${file}: ${words}`);
  else keep(result);
  const all = sum(result);
  say(
    `Seeds from ${from}: ${all.runs} runs, ${grouped(all.events)} events, ${grouped(all.faults)} faults and repairs (${seconds(began)})`,
  );
  if (isRecorded && !rest.rules) recordRuns(result, seconds(began));
  process.stdout.write(`\n${all.runs - result.broken.length} passed, ${result.broken.length} failed\n`);
  return result.broken.length === 0 ? 0 : 1;
}

if (isMain(import.meta.url)) await command(main);
