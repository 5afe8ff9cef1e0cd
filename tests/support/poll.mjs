// Assertions that wait. A page changes some time after an action, so a test that reads it once races with it.
//
//   await poll(() => textOf(page, '.caption')).match(/leads/);
//   const rows = await poll(() => textsOf(page, 'tr')).satisfies((texts) => assert.equal(texts.length, 3));
//
// The reader runs many times, so it must not act. To show that something does not happen, first wait for evidence that
// the action has ended: an assertion that already holds passes at once.

import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/**
 * A generous timeout, so that even on a busy machine it expires only for something that never happens. Tests assert
 * results, never timing.
 */
export const HANG_MS = 300_000;

/** After this long, the failing assertion is printed, so that nobody has to wait for the timeout to see it. */
const NOTICE_MS = 20_000;

/** The pause between two reads doubles from the first to the second. */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 160;

/** The signal of the running test. A wait ends when that is aborted. */
export const testSignal = new AsyncLocalStorage();

/**
 * Reads a value again and again until an assertion on it holds. Each method is that of `node:assert/strict` without its
 * first argument, and returns the value that passed. A reader that throws is tried again too.
 */
export function poll(read, { timeoutMs = HANG_MS } = {}) {
  function satisfies(check) {
    // Created here, because the stack after a timer no longer has the test's line.
    const failure = new Error();
    Error.captureStackTrace(failure, satisfies);
    return repeat(read, check, timeoutMs, failure);
  }
  const like =
    (assertion) =>
    (...expected) =>
      satisfies((value) => assertion(value, ...expected));
  return {
    /** `check` gets the value, and throws if it is wrong. */
    satisfies,
    ok: (message = 'Expected a truthy value.') => satisfies((value) => assert.ok(value, message)),
    equal: like(assert.equal),
    notEqual: like(assert.notEqual),
    deepEqual: like(assert.deepEqual),
    notDeepEqual: like(assert.notDeepEqual),
    match: like(assert.match),
    doesNotMatch: like(assert.doesNotMatch),
  };
}

async function repeat(read, check, timeoutMs, failure) {
  const beganMs = Date.now();
  const signal = testSignal.getStore();
  let last = 'No read has succeeded.';
  let isNoticed = false;
  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    try {
      const value = await read();
      last = `Last value: ${inspect(value, { depth: 5 })}`;
      await check(value);
      return value;
    } catch (error) {
      const waitedMs = Date.now() - beganMs;
      const report = `${error?.message ?? error}\n${last}\nRead with: ${read}`;
      const place = failure.stack.slice(failure.stack.indexOf('\n'));
      if (waitedMs >= timeoutMs || signal?.aborted) {
        failure.message = `Still failing after ${Math.round(waitedMs / 1000)} s: ${report}`;
        failure.stack = `Error: ${failure.message}${place}`;
        throw failure;
      }
      if (waitedMs >= NOTICE_MS && !isNoticed) {
        isNoticed = true;
        process.stderr.write(`Still waiting: ${report}${place}\n`);
      }
    }
    await sleep(pauseMs);
  }
}
