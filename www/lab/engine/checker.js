/**
 * The page's client for the model checker. It starts a search in a worker and relays progress until the search ends or
 * is cancelled. The worker and its module are loaded on first use.
 */

import { tools } from '../../../pkg/wasm/protocols.js';
import { pluginFiles } from './plugin-files.js';

/** @typedef {import('./messages.js').Setup['core']} Custom */
/** @typedef {import('./messages.js').SearchQuery} SearchQuery */

/**
 * A plug-in's test so far. `effort` is a clause that says how much it has searched.
 * @typedef {{isOver: boolean, effort: string, conclusion: import('./shapes.js').SearchConclusion}} TestKnown
 */

/**
 * The report type of each kind of search.
 * @typedef {object} Answers
 * @property {import('./messages.js').SearchStatus} search
 * @property {import('./messages.js').AlternativeList} alternatives
 * @property {import('./messages.js').KnowledgeTable} knowledge
 * @property {TestKnown} test
 */

/**
 * @template T
 * @typedef {object} Listener
 * @property {(known: T) => void} hear - called several times a second; the last report has `isOver`
 * @property {(message: string) => void} fail - called with an error message if the search ends without a result
 */

const LOST = 'The checker could not be loaded. Check the connection and try again.';
const LANES_MAX = 7;
const MODULE = tools.module.href;

/**
 * Tells the worker which module to load.
 * @param {{core?: Custom}} question
 */
export function sourceOf({ core }) {
  if (typeof core === 'object') return { module: MODULE, plugin: core, files: pluginFiles() };
  return { module: MODULE, ...(core && { core }) };
}

/** How many further workers a search gets. Each has its own memory, so a limit on that allows one. @param {SearchQuery} asked */
function laneCount({ megabytes }) {
  return Math.min((globalThis.navigator?.hardwareConcurrency ?? 1) - 1, megabytes ? 1 : LANES_MAX);
}

/** @returns {Worker} */
function browserWorker() {
  return new Worker(new URL('./checker-worker.js', import.meta.url), { type: 'module' });
}

/**
 * Starts a search.
 * @template {keyof Answers} K
 * @param {K} kind
 * @param {SearchQuery & {core?: Custom, limitMs?: number}} question - `core` is the run's `setup.core`; only a test has a limit
 * @param {Listener<Answers[K]>} listener
 * @param {() => Worker} [makeWorker] - lets tests supply a fake worker
 * @returns {() => void} cancels the search; no callback is called afterwards
 */
export function startSearch(kind, { core, ...asked }, { hear, fail }, makeWorker = browserWorker) {
  const worker = makeWorker();
  const source = sourceOf({ core });
  const workers = [worker];
  let isOver = false;
  const end = () => {
    isOver = true;
    for (const one of workers) one.terminate();
  };
  /** The search does without a lane that fails. @param {number} lane */
  const startLane = (lane) => {
    const helper = makeWorker();
    workers.push(helper);
    helper.onerror = (event) => event.preventDefault();
    helper.onmessage = ({ data }) => {
      if (data.type === 'hello') helper.postMessage({ ...source, kind, asked, lane });
      else if (data.type === 'lane') worker.postMessage({ lane, report: data.report });
      else helper.terminate();
    };
  };
  worker.onmessage = ({ data }) => {
    const message = /** @type {import('./checker-worker.js').FromChecker} */ (data);
    if (isOver) return;
    if (message.type === 'hello') worker.postMessage({ ...source, kind, asked });
    else if (message.type === 'wants-lanes') for (let lane = 1; lane <= laneCount(asked); lane += 1) startLane(lane);
    else if (message.type === 'known') {
      if (message.known.isOver) end();
      hear(/** @type {Answers[K]} */ (message.known));
    } else if (message.type === 'failed') {
      end();
      fail(message.message);
    }
  };
  worker.onerror = (event) => {
    event.preventDefault();
    if (isOver) return;
    end();
    fail(LOST);
  };
  return end;
}

/**
 * Exports a run in the Informal Trace Format, with one state per frame.
 * @param {{script: string, frames: number, core?: Custom}} run - `core` is the run's `setup.core`
 * @param {() => Worker} [makeWorker] - lets tests supply a fake worker
 * @returns {Promise<string>}
 */
export async function writeItf({ core, ...run }, makeWorker = browserWorker) {
  const worker = makeWorker();
  try {
    return await new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => {
        const message = /** @type {import('./checker-worker.js').FromChecker} */ (data);
        if (message.type === 'hello') worker.postMessage({ ...run, ...sourceOf({ core }) });
        else if (message.type === 'itf') resolve(message.text);
        else if (message.type === 'failed') reject(new Error(message.message));
      };
      worker.onerror = (event) => {
        event.preventDefault();
        reject(new Error(LOST));
      };
    });
  } finally {
    worker.terminate();
  }
}
