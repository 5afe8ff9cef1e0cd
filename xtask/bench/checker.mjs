// The checker in the page's own worker, for `npm run bench`. `node xtask/main.mjs bench checker` prints the time to the
// first counterexample for each rule.
//
// The slowest rules are the sockets' `rain_tree`, `resend_unacked` and `reuse_inbound`, whose time goes into the
// signatures of the handshakes. A single run of the first can take 9 s.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { launch } from '../test/browsers.mjs';
import { serve } from '../serve.mjs';
import { ROOT, say } from '../shell.mjs';

/** @typedef {{what: string, measured: string, budget: string, holds: boolean}} Row */
/** @typedef {{asked: object, until: 'over' | 'found' | 'shortest' | 'one intervention'}} Task */

const REPEATS = 3;
const FIND_MAX_MS = 10_000;
const ONE_INTERVENTION_MAX_MS = 3_000;
const FIRST_FIND_MAX_MS = 8_000;
const EXHAUST_MAX_MS = 1_000;

/**
 * @param {boolean} quick  leaves out the slowest rule, which takes minutes to find
 * @returns {Promise<Row[]>}
 */
export function checkerInPage(quick) {
  return withChecker(async (time) => {
    const median = async (/** @type {Task} */ task) => {
      const first = await time(task);
      const all = [first];
      while (all.length < REPEATS) all.push(await time(task));
      return all.sort((one, other) => one.ms - other.ms)[REPEATS >> 1] ?? first;
    };
    const exhaustive = { protocol: 'raft', steps: [['timers', 2]], events: 0, moves: 0 };
    const { ms } = await median({ asked: exhaustive, until: 'over' });
    const rows = [timed('all states of Raft with two timeouts, in the page', ms, EXHAUST_MAX_MS)];
    for (const rule of ['vote_once', 'durable_vote', 'log_term_vote']) {
      const found = await median({ asked: { protocol: 'raft', off: [rule] }, until: 'shortest' });
      rows.push(timed(`shortest without ${rule}`, found.ms, FIND_MAX_MS));
    }
    // With a rule under test, the search continues past runs that fail with that rule too.
    const one = await median({
      asked: { protocol: 'watercraft', opening: 'first', off: ['repair_register'] },
      until: 'one intervention',
    });
    rows.push(timed('WaterCraft of four, all runs with one intervention', one.ms, ONE_INTERVENTION_MAX_MS));
    return quick ? rows : [...rows, await slowestRule(time, () => {})];
  });
}

/** @param {string} what @param {number} ms @param {number} max_ms @returns {Row} */
function timed(what, ms, max_ms) {
  return {
    what: `checker: ${what}`,
    measured: ms === Number.MAX_VALUE ? 'not found' : `${(ms / 1000).toFixed(2)} s`,
    budget: `${max_ms / 1000} s`,
    holds: ms <= max_ms,
  };
}

/**
 * @template T
 * @param {(time: typeof inWorker) => Promise<T>} work
 */
async function withChecker(work) {
  const [server, browser] = [await serve(), await launch('chromium')];
  try {
    const page = await browser.newPage();
    await page.goto(`${server.url}/tests/fixture/blank.html`);
    return await work((task) => page.evaluate(inWorker, task));
  } finally {
    await browser.close();
    await server.close();
  }
}

/**
 * Runs in the page. Measures from the start of a worker until it reports the awaited result; the time is
 * `Number.MAX_VALUE` if the search ends without it.
 * @param {Task} task
 * @returns {Promise<{ms: number}>}
 */
async function inWorker({ asked, until }) {
  const { sourceOf } = await import(/** @type {string} */ ('/www/engine/checker.js'));
  const { isShipped } = await import(/** @type {string} */ ('/www/engine/cores.js'));
  const { protocol } = /** @type {{protocol: string}} */ (asked);
  const source = sourceOf({ ...asked, ...(isShipped(protocol) && { core: { shipped: protocol } }) });
  const [began, worker] = [performance.now(), new Worker('/pkg/page/checker-worker.js', { type: 'module' })];
  return new Promise((resolve, reject) => {
    worker.onmessage = ({ data: { type, known, message } }) => {
      if (type === 'hello') return worker.postMessage({ ...source, kind: 'hunt', asked });
      if (type === 'failed') return reject(new Error(message));
      // It is measured on one core, so a request for lanes is ignored.
      if (type !== 'known') return;
      const { isOver, found, ending, interventions } = known;
      const isMet = { over: isOver, found, shortest: ending === 'shortest', 'one intervention': interventions > 0 }[
        until
      ];
      if (!isMet && !isOver) return;
      worker.terminate();
      resolve({ ms: isMet ? performance.now() - began : Number.MAX_VALUE });
    };
  });
}

/**
 * Times the first counterexample for each rule that has one in the tables, and returns the slowest.
 * @param {typeof inWorker} time
 * @param {(row: Row) => void} onRule
 */
async function slowestRule(time, onRule) {
  const tables = JSON.parse(readFileSync(path.join(ROOT, 'pkg', 'harms.json'), 'utf8'));
  let slowest = { name: '', ms: 0 };
  for (const [protocol, results] of Object.entries(tables)) {
    for (const rule of Object.keys(results).filter((id) => 'script' in results[id])) {
      const name = `${protocol} without ${rule}`;
      const { ms } = await time({ asked: { protocol, off: [rule] }, until: 'found' });
      onRule(timed(name, ms, FIRST_FIND_MAX_MS));
      if (ms > slowest.ms) slowest = { name, ms };
    }
  }
  return timed(`first counterexample in the page, slowest rule (${slowest.name})`, slowest.ms, FIRST_FIND_MAX_MS);
}

export async function main() {
  const print = (/** @type {Row} */ { what, measured, holds }) => say(`${what}: ${measured}${holds ? '' : ' MISSED'}`);
  print(await withChecker((time) => slowestRule(time, print)));
}
