// For `node --require`: makes the standard output a slow Windows console. Its user types answer.txt into typed.txt as
// soon as the first output has appeared.

const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const tty = require('node:tty');
const { isMainThread } = require('node:worker_threads');

/** A program that waits for its output passes with any delay. */
const DELAY_MS = 200;

tty.isatty = (fd) => fd === 1;
syncBuiltinESMExports();
if (isMainThread) {
  process.stdout.write = (/** @type {Uint8Array} */ bytes, /** @type {() => void} */ done) => {
    setTimeout(() => {
      fs.writeSync(1, bytes);
      fs.writeFileSync('typed.txt', fs.readFileSync('answer.txt'));
      done?.();
    }, DELAY_MS);
    return true;
  };
} else {
  Object.defineProperty(process, 'platform', { value: 'win32' });
}
