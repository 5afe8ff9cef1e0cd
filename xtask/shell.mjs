// Helpers for running subprocesses and reporting progress, shared by all tasks.

import { AsyncLocalStorage } from 'node:async_hooks';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { constants, setPriority } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { UsageError } from '../src/npm/usage-error.js';

/** The repository's root, which is the default working directory of subprocesses. */
export const ROOT = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

/** An error that the user has to fix. Its message says how, and is printed without a stack trace. */
export class Stop extends Error {}

/**
 * @typedef {object} Outcome
 * @property {number} status  exit status; 127 if the program does not exist
 * @property {string} output  the captured output; empty in the mode `inherit`
 */

/** The output of the task that is running, while it is held back. @type {AsyncLocalStorage<string[]>} */
const heldBack = new AsyncLocalStorage();

/** @param {string} text */
export function print(text) {
  const held = heldBack.getStore();
  if (held) held.push(text);
  else process.stdout.write(text);
}

/** Prints a failure at once, even while its task's output is held back. @param {string} text */
export function printFailure(text) {
  process.stderr.write(`\n✖ ${text.trimEnd()}\n`);
}

/**
 * Runs a task, and prints its output and that of its subprocesses in one piece when it ends.
 * @template T
 * @param {() => Promise<T>} task
 * @returns {Promise<T>}
 */
export async function collected(task) {
  /** @type {string[]} */
  const held = [];
  try {
    return await heldBack.run(held, task);
  } finally {
    print(held.join(''));
  }
}

/**
 * Adds `--locked` to cargo's arguments, so that only the versions in the lock file are used.
 * @param {string[]} args
 */
export function locked([subcommand = '', ...args]) {
  // `cargo fmt` and cargo-fuzz, which runs as `cargo +nightly fuzz`, have no such flag.
  const isNone = /^([-+]|fmt$)/.test(subcommand) || args.includes('--version');
  return isNone ? [subcommand, ...args] : [subcommand, '--locked', ...args];
}

/** Lets the allocators of rustc and the C compiler use huge pages, which saves most of their page faults. */
const HUGE_PAGES = existsSync('/sys/kernel/mm/transparent_hugepage')
  ? { MALLOC_CONF: 'thp:always,metadata_thp:always', GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' }
  : {};

/** @param {string} program @param {string[]} args @returns {[string, string[]]} */
function invocation(program, args) {
  if (program === 'cargo') return [program, locked(args)];
  if (program !== 'npm') return [program, args];
  const script = process.env['npm_execpath'];
  if (script?.endsWith('npm-cli.js')) return [process.execPath, [script, ...args]];
  // On Windows npm is a batch file, which only a shell can start.
  return process.platform === 'win32' ? ['cmd', ['/c', 'npm', ...args]] : [program, args];
}

/**
 * Runs a program to completion; cargo always runs with `--locked`. By default the program inherits the terminal, so its
 * progress is visible.
 * @param {string} program
 * @param {string[]} args
 * @param {{mode?: 'inherit' | 'capture' | 'tee' | 'quiet', env?: Record<string, string>, cwd?: string,
 *   isBackground?: boolean, onLine?: (line: string) => void}} [options]
 *   `capture` captures both streams; `quiet` captures stdout and shows stderr; `tee` shows both and also captures
 *   stdout. `isBackground` runs the program at a low priority. `onLine` gets each line of a captured stdout as it is
 *   printed.
 * @returns {Promise<Outcome>}
 */
export function run(program, args, options = {}) {
  const { mode = 'inherit', env = {}, cwd = ROOT, isBackground = false, onLine } = options;
  const held = heldBack.getStore();
  const show = (/** @type {string} */ text) => (held ? held.push(text) : process.stdout.write(text));
  const isBuild = program === 'cargo' && args[0] !== 'bench';
  const shown = held ? 'pipe' : 'inherit';
  return new Promise((resolve) => {
    const child = spawn(...invocation(program, args), {
      cwd,
      env: { ...(isBuild && HUGE_PAGES), ...process.env, ...env },
      stdio: ['ignore', mode === 'inherit' ? shown : 'pipe', mode === 'capture' ? 'pipe' : shown],
    });
    try {
      const { PRIORITY_LOW, PRIORITY_BELOW_NORMAL } = constants.priority;
      // A compiler loses nothing by waiting for a processor, whereas a page keeps playing and drawing meanwhile.
      if (child.pid && (isBackground || isBuild))
        setPriority(child.pid, isBackground ? PRIORITY_LOW : PRIORITY_BELOW_NORMAL);
    } catch {
      // The process has already exited, or keeps its normal priority.
    }
    let output = '';
    child.stdout?.setEncoding('utf8').on('data', (text) => {
      if (mode !== 'inherit') output += text;
      if (mode === 'inherit' || mode === 'tee') show(text);
    });
    if (onLine && child.stdout) createInterface({ input: child.stdout }).on('line', onLine);
    child.stderr?.setEncoding('utf8').on('data', (text) => {
      if (mode === 'capture') output += text;
      else show(text);
    });
    child.on('error', (error) => resolve({ status: 127, output: `${output}${error.message}\n` }));
    child.on('close', (status) => resolve({ status: status ?? 1, output }));
  });
}

/**
 * Runs a program that must succeed.
 * @param {string} what  a description of the step, for the error message
 * @param {string} program
 * @param {string[]} args
 * @param {Parameters<typeof run>[2]} [options]
 * @returns {Promise<Outcome>}
 */
export async function must(what, program, args, options) {
  const outcome = await run(program, args, options);
  if (outcome.status !== 0) {
    throw new Stop(
      `${what} failed (${[program, ...args].join(' ')}).\n${options?.mode === 'capture' ? outcome.output : ''}`,
    );
  }
  return outcome;
}

/**
 * Runs a long step, and prints a line when it starts, every 15 seconds, and when it ends.
 * @template T
 * @param {string} what  a description of the step
 * @param {() => Promise<T>} step
 * @param {() => string} [progress]  how far the step is
 * @returns {Promise<T>}
 */
export async function announced(what, step, progress) {
  const began = Date.now();
  say(`${what} …`);
  const still = setInterval(() => say(`${what} … ${progress ? `${progress()}, ` : ''}${seconds(began)}`), 15_000);
  try {
    const result = await step();
    say(`${what}: done in ${seconds(began)}`);
    return result;
  } finally {
    clearInterval(still);
  }
}

/**
 * Processes a list with at most `lanes` items in progress at a time.
 * @template T
 * @param {readonly T[]} items
 * @param {number} lanes
 * @param {(item: T, lane: number) => Promise<void>} work  `lane`: items of one lane never overlap
 */
export async function inParallel(items, lanes, work) {
  let next = 0;
  const lane = async (/** @type {unknown} */ _, /** @type {number} */ number) => {
    for (let at = next++; at < items.length; at = next++) await work(/** @type {T} */ (items[at]), number);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

/** @param {string} text */
export function say(text) {
  print(`· ${text}\n`);
}

/** @param {string} title */
export function heading(title) {
  print(`\n── ${title} ${'─'.repeat(Math.max(3, 76 - title.length))}\n`);
}

/**
 * @param {number} began_ms  a `Date.now()`
 * @returns {string} the time since then in seconds
 */
export function seconds(began_ms) {
  return `${((Date.now() - began_ms) / 1000).toFixed(1)} s`;
}

/**
 * Runs a task's main function. A `Stop` prints only its message; any other error is a bug and keeps its stack trace.
 * @param {() => Promise<number | void>} body  may return the exit status
 */
export async function command(body) {
  const major = Number(process.versions.node.split('.')[0]);
  try {
    if (major < 26)
      throw new Stop(
        `Node.js 26 or newer is needed; this is ${process.versions.node}. Get it from https://nodejs.org.`,
      );
    process.exitCode = (await body()) ?? 0;
  } catch (error) {
    if (!(error instanceof Stop || error instanceof UsageError)) throw error;
    process.stderr.write(`\nStopped: ${error.message.trimEnd()}\n`);
    process.exitCode = 1;
  }
}
