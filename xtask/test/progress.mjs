// Saves the result of each part, test program and browser test as it ends, so that `--resume` can continue a run that
// was stopped. A failure is kept like a pass: resuming never gives a test a second try.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../build/cargo.mjs';
import { fingerprintOf } from '../build/files.mjs';
import { ROOT, Stop, run, say } from '../shell.mjs';

/** Names the folder in which a process keeps its results. Without it, nothing is saved. */
const FOLDER_VARIABLE = 'CONSENSUS_LAB_PROGRESS';

/** The variables that change what the tests do. A run with other values is another run. */
const SETTINGS = ['TESTS', 'LATENCY_MS', 'THROTTLE'].map((name) => `CONSENSUS_LAB_${name}`).concat('CHROME_BIN');

/** @param {string} text */
const nameFor = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** The commit and the uncommitted changes. Undefined outside a Git repository. */
async function sourceState() {
  const git = (/** @type {string[]} */ ...args) => run('git', args, { mode: 'capture' });
  const head = await git('rev-parse', 'HEAD');
  if (head.status !== 0) return undefined;
  const changes = await git('diff', 'HEAD', '--binary');
  const untracked = (await git('ls-files', '--others', '--exclude-standard', '-z')).output.split('\0');
  const files = untracked.filter((name) => name !== '' && !name.endsWith('/')).map((name) => path.join(ROOT, name));
  return nameFor(head.output + changes.output + fingerprintOf(files));
}

/**
 * Starts to save this run's results.
 * @param {string[]} command - what identifies the run, such as its operands
 * @param {{isResumed: boolean, seed?: string}} options
 * @returns {Promise<string | undefined>} the seed: that of the stopped run, if this one resumes it
 */
export async function startProgress(command, { isResumed, seed }) {
  const settings = SETTINGS.map((name) => process.env[name] ?? '');
  const folder = path.join(await targetFolder(), 'progress', nameFor(JSON.stringify([command, settings])));
  return openProgress(folder, { source: await sourceState(), isResumed, seed });
}

/**
 * @param {string} folder
 * @param {{source: string | undefined, isResumed: boolean, seed?: string}} run
 * @returns {string | undefined} the seed
 */
export function openProgress(folder, { source, isResumed, seed }) {
  const file = path.join(folder, 'run.json');
  process.env[FOLDER_VARIABLE] = folder;
  if (isResumed && existsSync(file)) {
    const stopped = JSON.parse(readFileSync(file, 'utf8'));
    if (!source) throw new Stop('--resume needs a Git repository, to tell that the files are unchanged.');
    if (stopped.source !== source) throw new Stop('The files have changed since that run. Run it without --resume.');
    say('Resuming. Tests that have ended keep their results.');
    return stopped.seed;
  }
  if (isResumed) say('This command has not run before, so it starts from the beginning.');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, JSON.stringify({ source, seed }));
  return seed;
}

/** @param {string} name @returns {string | undefined} */
function fileOf(name) {
  const folder = process.env[FOLDER_VARIABLE];
  return folder ? path.join(folder, `${nameFor(name)}.json`) : undefined;
}

/** What `resumable` has saved under this name, if anything. @param {string} name @returns {any} */
export function savedResult(name) {
  const file = fileOf(name);
  return file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

/**
 * Returns the saved result of some work, or else does it and saves the result. Nothing is saved if it throws.
 * @template {object} T
 * @param {string} name - unique within this process
 * @param {() => Promise<T>} work - its result is plain data
 * @returns {Promise<T>}
 */
export async function resumable(name, work) {
  const result = savedResult(name) ?? (await work());
  const file = fileOf(name);
  if (!file) return result;
  mkdirSync(path.dirname(file), { recursive: true });
  // The run may be stopped while it writes.
  writeFileSync(`${file}.new`, JSON.stringify(result));
  renameSync(`${file}.new`, file);
  return result;
}

/** The environment in which a subprocess saves results of its own. @param {string} name - as for `resumable` */
export function progressEnvOf(name) {
  const folder = process.env[FOLDER_VARIABLE];
  return { [FOLDER_VARIABLE]: folder ? path.join(folder, nameFor(name)) : '' };
}
