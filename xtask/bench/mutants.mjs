// Tests the tester: mutates the handlers of the shipped plug-ins with Stryker, and gives each of a fixed draw a short
// `swarm` and `find`. All limits are on work, so the results do not depend on the machine. A survivor has to be
// read: it is harmless, or a property, a workload or a search is missing. CONSENSUS_LAB_DRAW=N picks another draw, which
// shares no mutant with the others. The mutants are left in target/tmp/mutants.

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { commandLine, targetFolder } from '../build/cargo.mjs';
import { ROOT, Stop, inParallel, must, say } from '../shell.mjs';

/** @typedef {{line: number, column: number}} Position */
/** @typedef {{code: string, change: string, rank: string}} Mutant */
/** @typedef {{name?: string}} Named */
/** The parts of a Babel path that are used. @typedef {{node: {id?: Named, key?: Named, callee?: {property?: Named}}}} NodePath */

const INSTRUMENTER = '@stryker-mutator/instrumenter';
const VERSION = '10.3.0';
const DRAWN = 40;
const COMMANDS = [
  'find --threads 1 --states 300 --moves 300 --events 200',
  'swarm --faults fixed --no-shrink --seeds 2',
  'swarm --seeds 6 --threads 1 --no-shrink',
  'find --threads 1 --states 3000 --moves 10000 --events 10000',
  'swarm --no-shrink --faults recovery --seeds 120',
];
/** Only a log grows with the load. */
const UNDER_LOAD = 'swarm --faults busy --seeds 2 --threads 1 --no-shrink';
/** The declarations and fields that describe, show or judge a protocol, or prepare its searches. */
const NO_HANDLERS = new Set(
  `name title summary source members welcome rules params shapes termOf help routine why watch history observe
   observesDurable invariants liveness warnings roles columns starts workload proof recovery remember chosenValues violation
   PROPOSED UNPREPARED BEHIND DUEL FRESH WITHOUT_C late start script
   agreed committedAfter compact observeCommits observeClients`.split(/\s+/),
);

/** @param {NodePath} at */
function shouldIgnore(at) {
  const isIgnored =
    NO_HANDLERS.has(at.node.id?.name ?? at.node.key?.name ?? '') || at.node.callee?.property?.name === 'note';
  return isIgnored ? 'no handler' : undefined;
}

/** All mutants of a plug-in's handlers, shuffled. @param {string} folder @param {string} content @returns {Promise<Mutant[]>} */
async function mutantsOf(folder, content) {
  const entry = path.join(folder, 'node_modules', INSTRUMENTER, 'dist', 'src', 'index.js');
  if (!existsSync(entry))
    await must('Fetching Stryker', 'npm', ['install', '--prefix', folder, `${INSTRUMENTER}@${VERSION}`]);
  const { Instrumenter } = await import(pathToFileURL(entry).href);
  const silent = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };
  const options = { plugins: null, excludedMutations: [], ignorers: [{ shouldIgnore }] };
  /** @type {{mutants: {status?: string, replacement: string, mutatorName: string, location: {start: Position, end: Position}}[]}} */
  const { mutants } = await new Instrumenter(silent).instrument(
    [{ name: 'plugin.js', content, mutate: true }],
    options,
  );
  const lines = content.split(/(?<=\n)/);
  const offset = (/** @type {Position} */ { line, column }) => lines.slice(0, line).join('').length + column;
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ replacement, mutatorName, location: { start, end } }) => {
      const old = content.slice(offset(start), offset(end)).replace(/\s+/g, ' ');
      const inserted = mutatorName.endsWith('Operator') ? `(${replacement})` : replacement;
      return {
        code: content.slice(0, offset(start)) + inserted + content.slice(offset(end)),
        change: `${start.line + 1}:${start.column + 1} “${old}” → “${replacement}”`,
        // An edit elsewhere in the file keeps the draw.
        rank: createHash('sha256').update(`${lines[start.line]} ${start.column} ${old} ${replacement}`).digest('hex'),
      };
    })
    .sort((one, other) => one.rank.localeCompare(other.rank));
}

/** The exit status, without waiting for more after a first failed run. @param {string} program @param {string[]} args @returns {Promise<number | null>} */
function statusOf(program, args) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.setEncoding('utf8').on('data', (text) => {
      if (/"kind":"failure"|"kind":"trial".*"outcome":"violated"/.test(text)) child.kill('SIGKILL');
    });
    child.on('error', reject).on('close', (status) => resolve(child.killed ? 1 : status));
  });
}

/** @param {string[]} protocols @returns {Promise<import('./index.mjs').Row[]>} */
export async function mutantRows(protocols = ['paxos', '2pc', 'vr']) {
  const program = await commandLine();
  const folder = path.join(await targetFolder(), 'tmp', 'mutants');
  mkdirSync(folder, { recursive: true });
  const first = DRAWN * Number(process.env['CONSENSUS_LAB_DRAW'] ?? 0);

  /** The first command that objects to a version. @param {string} protocol @param {string} name @param {string} code */
  async function objection(protocol, name, code) {
    const file = path.join(folder, `${name}.js`);
    writeFileSync(file, code);
    for (const command of protocol === 'vr' ? [...COMMANDS, UNDER_LOAD] : COMMANDS) {
      const args = [...command.split(' '), '--plugin', file, '--protocol', protocol, '--transport', 'direct'];
      const status = await statusOf(program, [...args, '--json']);
      if (status !== (command.startsWith('find') ? 1 : 0)) return `${command} exits with ${status}`;
    }
    return undefined;
  }

  const rows = [];
  for (const protocol of protocols) {
    const correct = readFileSync(path.join(ROOT, 'src', 'plugin', 'protocols', `${protocol}.js`), 'utf8');
    const failure = await objection(protocol, protocol, correct);
    if (failure) throw new Stop(`The correct ${protocol} does not pass: ${failure}.`);
    const drawn = (await mutantsOf(folder, correct)).slice(first, first + DRAWN);
    let survivors = 0;
    await inParallel([...drawn.entries()], os.availableParallelism(), async ([index, { code, change }]) => {
      const name = `${protocol}-${first + index}`;
      const caught = await objection(protocol, name, code);
      survivors += Number(!caught);
      say(`${name}: ${caught ?? `survives ${change}`}`);
    });
    rows.push({ what: `mutants of ${protocol} that survive`, measured: `${survivors} of ${drawn.length}` });
  }
  return rows;
}
