// Measures the wall time of tasks that run concurrently, and on Linux the CPU time of the processes that they start.
//
// Linux adds a process's CPU time to its parent's when the parent waits for it, and `time` relies on that. But Chromium
// does not wait for its zygotes, so `time` misses every page. This module therefore samples the sum over each process
// tree. The sum falls only when a process is orphaned, so adding up its rises loses at most one interval for each
// browser.

import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { existsSync, readFileSync, readdirSync } from 'node:fs';

/** @typedef {{name: string, wall_ms: number, cpu_ms: number}} Task */
/** @typedef {{task: Task, sum_ms: number}} Tree  a subprocess and its descendants, as of the last sample */
/** @typedef {{parent: number, own_ms: number, reaped_ms: number}} Stat */

const HAS_PROC = process.platform === 'linux';
const INTERVAL_MS = 1000;
/** The unit of the times in /proc. */
const TICK_MS = 10;

/** @type {Task[]} */
const tasks = [];
/** @type {AsyncLocalStorage<Task>} */
const current = new AsyncLocalStorage();
/** The running trees, by the pid of their root. @type {Map<number, Tree>} */
const trees = new Map();
/** The CPU time of the subprocesses that had ended by the last sample. */
let reaped_ms = 0;

/**
 * Runs a task, and adds it to `timeTable`. A process counts for the innermost task that started it.
 * @template T
 * @param {string} name
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function measured(name, work) {
  if (HAS_PROC && tasks.length === 0) startSampling();
  const task = { name, wall_ms: 0, cpu_ms: 0 };
  tasks.push(task);
  const began = Date.now();
  try {
    return await current.run(task, work);
  } finally {
    task.wall_ms = Date.now() - began;
  }
}

/** A line for each task, the most expensive first. The work that tasks do within this process has one line. */
export function timeTable() {
  const { user, system } = process.cpuUsage();
  const own = { name: '(the runner itself)', wall_ms: performance.now(), cpu_ms: (user + system) / 1000 };
  const column = (/** @type {number} */ ms) => `${(ms / 1000).toFixed(1).padStart(7)} s`;
  return (HAS_PROC ? [...tasks, own] : tasks)
    .toSorted((one, other) => other.cpu_ms - one.cpu_ms || other.wall_ms - one.wall_ms)
    .map(({ name, cpu_ms, wall_ms }) => `${HAS_PROC ? `${column(cpu_ms)} CPU` : ''}${column(wall_ms)} wall  ${name}\n`)
    .join('');
}

function startSampling() {
  sample();
  setInterval(sample, INTERVAL_MS).unref();
  subscribe('child_process', (message) => {
    const { process: child } = /** @type {{process: import('node:child_process').ChildProcess}} */ (message);
    const task = current.getStore();
    if (task) child.once('spawn', () => trees.set(Number(child.pid), { task, sum_ms: 0 }));
    child.once('exit', sample);
  });
}

function sample() {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const stats = new Map(pids.map((pid) => [pid, statOf(pid)]));
  /** @param {number} pid @returns {Tree | undefined} */
  const treeOf = (pid) => trees.get(pid) ?? (pid ? treeOf(stats.get(pid)?.parent ?? 0) : undefined);
  const members = new Map(pids.map((pid) => [pid, treeOf(pid)]));
  // A process that was reaped during the reading is counted twice, or not at all.
  if (pids.some((pid) => members.get(pid) && !existsSync(`/proc/${pid}`))) return sample();

  const ended = [];
  for (const [root, tree] of trees) {
    if (!stats.has(root)) {
      ended.push(tree);
      trees.delete(root);
      continue;
    }
    let sum_ms = 0;
    for (const [pid, stat] of stats) if (stat && members.get(pid) === tree) sum_ms += stat.own_ms + stat.reaped_ms;
    tree.task.cpu_ms += Math.max(0, sum_ms - tree.sum_ms);
    tree.sum_ms = sum_ms;
  }
  // What the ended trees have used since their last sample is now in this process's total.
  const before_ms = ended.reduce((sum, tree) => sum + tree.sum_ms, reaped_ms);
  reaped_ms = stats.get(process.pid)?.reaped_ms ?? 0;
  for (const { task } of ended) task.cpu_ms += Math.max(0, reaped_ms - before_ms) / ended.length;
}

/** Reads a process's times; see proc_pid_stat(5). @param {number} pid @returns {Stat | undefined} */
function statOf(pid) {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The second field is the program's name, which may contain spaces and parentheses.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    const field = (/** @type {number} */ number) => Number(fields[number - 3]);
    return {
      parent: field(4),
      own_ms: (field(14) + field(15)) * TICK_MS,
      reaped_ms: (field(16) + field(17)) * TICK_MS,
    };
  } catch {
    // The process has ended.
    return undefined;
  }
}
