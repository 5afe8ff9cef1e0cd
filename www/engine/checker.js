/**
 * The page's side of the checker: a question comes in, what is known goes out until the search is over or stopped. The
 * worker and its module are loaded at the first question.
 */

/** @typedef {import('./messages.js').HuntAsked} HuntAsked */

/**
 * What each kind of search tells.
 * @typedef {object} Answers
 * @property {import('./messages.js').HuntKnown} hunt
 * @property {import('./messages.js').RoadMap} roads
 * @property {import('./messages.js').KnowledgeTable} knowledge
 */

/**
 * @template T
 * @typedef {object} Hearer
 * @property {(known: T) => void} hear - several times a second; the last has `isOver`
 * @property {(message: string) => void} fail - it ended without an answer, and says why in a sentence
 */

const LOST = 'The checker could not be loaded. Check the connection and try again.';
const MODULE = new URL('../../pkg/checker/core_bg.wasm', import.meta.url);

/** @returns {Worker} */
function browserWorker() {
  return new Worker(new URL('./checker-worker.js', import.meta.url), { type: 'module' });
}

/**
 * Begins to search.
 * @template {keyof Answers} K
 * @param {K} kind
 * @param {HuntAsked & {core?: string}} question - `core`: as in the setup of the run that it is about
 * @param {Hearer<Answers[K]>} hearer
 * @param {() => Worker} [makeWorker] - in tests, one that is none
 * @returns {() => void} ends it; nothing is heard afterwards
 */
export function startSearch(kind, { core, ...asked }, { hear, fail }, makeWorker = browserWorker) {
  const worker = makeWorker();
  const module = MODULE.href;
  let isOver = false;
  const end = () => {
    isOver = true;
    worker.terminate();
  };
  worker.onmessage = ({ data }) => {
    const message = /** @type {import('./checker-worker.js').FromChecker} */ (data);
    if (isOver) return;
    if (message.type === 'hello') worker.postMessage({ module, kind, asked, ...(core && { core }) });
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
 * A run in the Informal Trace Format, a state a frame.
 * @param {{script: string, frames: number, core?: string}} run - `core`: as in its setup
 * @param {() => Worker} [makeWorker] - in tests, one that is none
 * @returns {Promise<string>}
 */
export async function writeItf(run, makeWorker = browserWorker) {
  const worker = makeWorker();
  try {
    return await new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => {
        const message = /** @type {import('./checker-worker.js').FromChecker} */ (data);
        if (message.type === 'hello') worker.postMessage({ module: MODULE.href, ...run });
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
