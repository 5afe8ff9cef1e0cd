/**
 * The checker, in a worker of its own. What comes in: one question. What goes out: what is known, several times a
 * second, and once more when the search is over. Whoever has had enough ends the worker; what was told stays. Asked for
 * a run as ITF instead, it gives that.
 *
 * @typedef {import('./messages.js').HuntAsked} HuntAsked
 * @typedef {{type: 'hello'} | {type: 'known', known: {isOver: boolean}} | {type: 'itf', text: string}
 *   | {type: 'failed', message: string}} FromChecker
 */

import init, { Checker, toItf } from '../../pkg/checker/core.js';

/** What is known is told so often. */
const TELL_EVERY_MS = 150;

/** @param {FromChecker} message */
function say(message) {
  self.postMessage(message);
}

/** @param {{module: string, kind: string, asked: HuntAsked}} question */
async function search({ module, kind, asked }) {
  await init({ module_or_path: module });
  const checker = new Checker(kind, asked);
  let toldAt = -Infinity;
  while (!checker.advance()) {
    if (performance.now() - toldAt < TELL_EVERY_MS) continue;
    say({ type: 'known', known: checker.known() });
    toldAt = performance.now();
  }
  say({ type: 'known', known: checker.known() });
}

/** @param {{module: string, script: string, frames: number}} run */
async function write({ module, script, frames }) {
  await init({ module_or_path: module });
  say({ type: 'itf', text: toItf(script, frames) });
}

self.onmessage = ({ data }) => {
  ('script' in data ? write(data) : search(data)).catch((error) => {
    // A search that finds no memory ends in a trap; what was told before is still proved.
    const isTrap = error instanceof WebAssembly.RuntimeError;
    const message = typeof error?.message === 'string' ? error.message : String(error);
    say({ type: 'failed', message: isTrap ? 'The search ran out of memory.' : message });
  });
};

// A message that is posted before this line would be lost, so the page waits for it.
say({ type: 'hello' });
