/**
 * What goes wrong with a lab, as one kind of error: whatever was thrown comes in, a sentence for people goes out.
 */

import { EngineError } from './engine-error.js';

/** @typedef {import('./messages.js').Diagnostic} Diagnostic */

/** Bad input, or a lab that cannot be opened. Its message is a sentence for people. */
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
