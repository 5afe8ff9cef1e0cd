/**
 * Normalizes the values that a core throws into `LabError`.
 */

import { EngineError } from './engine-error.js';

/** @typedef {import('./messages.js').Diagnostic} Diagnostic */

/** Invalid input, or a lab that cannot be opened. The message is suitable for users. */
export class LabError extends Error {
  /** @param {Diagnostic} detail */
  constructor(detail) {
    super(detail.message);
    this.name = 'LabError';
    this.detail = detail;
  }
}

/** @param {unknown} thrown @returns {LabError | EngineError} */
function asLabError(thrown) {
  if (thrown instanceof LabError || thrown instanceof EngineError) return thrown;
  const detail = /** @type {Partial<Diagnostic> | null} */ (typeof thrown === 'object' ? thrown : null);
  const message = detail?.message ?? String(thrown);
  return new LabError({
    ...(detail?.kind && detail),
    message,
    line: detail?.line ?? null,
    column: detail?.column ?? null,
    to: detail?.to ?? null,
    nearest: detail?.nearest ?? null,
    isWarning: false,
  });
}

/** @template T @param {() => T} call @returns {T} */
export function guarded(call) {
  try {
    return call();
  } catch (thrown) {
    throw asLabError(thrown);
  }
}
