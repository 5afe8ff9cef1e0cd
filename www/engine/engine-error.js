/**
 * What may go wrong with the lab itself, and not with what somebody wrote: it does not arrive, or its core breaks. Each
 * has a sentence for people, and details for whoever wants to know more.
 */

/** Who waits longer than this for a file waits for one that never comes. */
export const PATIENCE_MS = 30_000;

/** An error that nobody's script has made. It may be gone at the next try. */
export class EngineError extends Error {
  /** @param {string} message @param {unknown} cause - its words are the details */
  constructor(message, cause) {
    super(message);
    this.name = 'EngineError';
    this.details = cause instanceof Error ? cause.message : String(cause);
  }
}

/** A core that is of no use any more; what it was told until then is known. */
export class BrokenCoreError extends EngineError {}

/**
 * What was awaited, or an error where it fails or takes too long.
 * @template T
 * @param {Promise<T>} awaited
 * @param {string} message
 * @returns {Promise<T>}
 */
export async function inTime(awaited, message) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`Nothing came for ${PATIENCE_MS / 1000} s.`)), PATIENCE_MS);
  });
  try {
    return /** @type {T} */ (await Promise.race([awaited, late]));
  } catch (error) {
    throw error instanceof EngineError ? error : new EngineError(message, error);
  } finally {
    clearTimeout(timer);
  }
}
