/**
 * Errors of the lab itself, as opposed to errors in user input: load failures and core crashes. Each has a message for
 * users, and technical details.
 */

/** Loading fails when nothing has arrived for this long. */
export const LOAD_TIMEOUT_MS = 30_000;

/** When the last part of any download has arrived. */
let arrivedAt = 0;

/** An error that was not caused by a script. Retrying may succeed. */
export class EngineError extends Error {
  /** @param {string} message @param {unknown} cause - its message becomes `details` */
  constructor(message, cause) {
    super(message);
    this.name = 'EngineError';
    this.details = cause instanceof Error ? cause.message : String(cause);
  }
}

/** The core crashed. The run can be restored from its journal. */
export class BrokenCoreError extends EngineError {}

/**
 * Awaits a promise with a timeout, which starts again while any download goes on, since they share the line.
 * A rejection or timeout becomes an `EngineError` with the given message.
 * @template T
 * @param {Promise<T>} awaited
 * @param {string} message
 * @returns {Promise<T>}
 */
export async function withTimeout(awaited, message) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const late = new Promise((_, reject) => {
    const check = () => {
      const leftMs = arrivedAt + LOAD_TIMEOUT_MS - Date.now();
      if (leftMs > 0) timer = setTimeout(check, leftMs);
      else reject(new Error(`Timed out after ${LOAD_TIMEOUT_MS / 1000} s.`));
    };
    timer = setTimeout(check, LOAD_TIMEOUT_MS);
  });
  try {
    return /** @type {T} */ (await Promise.race([awaited, late]));
  } catch (error) {
    throw error instanceof EngineError ? error : new EngineError(message, error);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Like `fetch`, but a response that stalls is aborted, and a slow one is not.
 * @param {URL | string} url @param {AbortSignal} [signal]
 */
export function download(url, signal) {
  const ending = new AbortController();
  signal?.addEventListener('abort', () => ending.abort(signal.reason));
  const answer = fetch(url, { signal: ending.signal });
  const write = () => {
    arrivedAt = Date.now();
  };
  const whole = answer.then((response) => response.clone().body?.pipeTo(new WritableStream({ write })));
  withTimeout(whole, `${url} could not be loaded.`).catch((error) => ending.abort(error));
  return answer;
}
