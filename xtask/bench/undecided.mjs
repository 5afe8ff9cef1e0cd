// How many runs of correct code are undecided. All limits are on work, so the shares do not depend on the machine.

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine, targetFolder } from '../build/cargo.mjs';
import { ROOT, Stop, say } from '../shell.mjs';

const PERCENT_MAX = 20;
const SHIPPED = ['raft', 'watercraft', 'itchain', 'pocket', 'paxos', '2pc', 'vr'];

/** Writes the JavaScript of the handbook's tutorial to a file, and returns its path. */
async function tutorialRegister() {
  const chapter = readFileSync(path.join(ROOT, 'docs', 'handbook', 'js-protocol.md'), 'utf8');
  const file = path.join(await targetFolder(), 'tmp', 'mirror.js');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, [...chapter.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code).join(''));
  return file;
}

/** @param {string} program @param {string[]} args @returns {{passed: number, failed: number, undecided: number}} */
function tallyOf(program, args) {
  const { stdout, stderr } = spawnSync(program, [...args, '--json'], { encoding: 'utf8', maxBuffer: 1 << 28 });
  const last = stdout.trim().split('\n').at(-1);
  if (!last) throw new Stop(`${args.join(' ')}: ${stderr}`);
  const result = JSON.parse(last);
  return result.sampling?.outcomes ?? result;
}

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function undecidedRows(quick) {
  const program = await commandLine();
  const scale = quick ? 1 : 8;
  const commands = [
    `swarm --threads 1 --no-shrink --seeds ${12 * scale}`,
    `sweep --seeds ${5 * scale}`,
    `find --threads 1 --states 0 --moves 0 --window 0s --events ${10_000 * scale}`,
  ];
  /** @type {Record<string, string[]>} */
  const subjects = {
    ...Object.fromEntries(SHIPPED.map((name) => [name, ['--protocol', name]])),
    'the starter': ['--protocol', 'mine', '--plugin', path.join(ROOT, 'src', 'plugin', 'starter.js')],
    'the handbook’s register': ['--protocol', 'mirror', '--plugin', await tutorialRegister()],
  };
  return Object.entries(subjects).map(([name, args]) => {
    say(`${name} …`);
    const tallies = commands.map((command) => tallyOf(program, [...command.split(' '), ...args]));
    const counts = tallies.map((it) => ({ ...it, runs: it.passed + it.failed + it.undecided }));
    return {
      what: `undecided runs of ${name}: swarm; sweep; find`,
      measured: counts.map(({ undecided, runs }) => `${undecided} of ${runs}`).join('; '),
      budget: `${PERCENT_MAX} %, and none fails`,
      holds: counts.every(({ failed, undecided, runs }) => failed === 0 && 100 * undecided <= PERCENT_MAX * runs),
    };
  });
}
