/** Checks of the values that a program passes in. Each throws an error that names the value and what was expected. */

/** `setTimeout` fires at once for a longer delay. */
export const DELAY_MS_MAX = 2 ** 31 - 1;

/** @param {unknown} thrown - wasm throws strings, and a plug-in's loader plain objects */
export function messageOf(thrown) {
  // A browser's error about a full quota has only a name.
  return String(Object(thrown).message || Object(thrown).name || thrown);
}

/** @param {string} what @param {string} expected @param {unknown} value */
export function invalid(what, expected, value) {
  let found = Array.isArray(value) ? 'this array' : `this ${typeof value}`;
  if (typeof value === 'string') found = JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value);
  else if (Object(value) !== value) found = String(value);
  return new TypeError(`Invalid ${what}: expected ${expected}, not ${found}.`);
}

/** @param {string} what @param {unknown} value */
export function checkText(what, value) {
  if (typeof value !== 'string') throw invalid(what, 'a string', value);
  // Rust would get a replacement character in its place.
  if (/\p{Surrogate}/u.test(value)) throw invalid(what, 'text without half a surrogate pair', value);
  return value;
}

/** @param {string} what @param {unknown} value */
export function checkTexts(what, value) {
  if (!Array.isArray(value)) throw invalid(what, 'an array of strings', value);
  return Array.from(value, (item) => checkText(`item of ${what}`, item));
}

/** @param {string} what @param {unknown} value @param {number} max */
export function checkNumber(what, value, max) {
  if (typeof value === 'number' && value >= 0 && value <= max) return value;
  throw invalid(what, `a number from 0 to ${max}`, value);
}

/** @param {string} what @param {unknown} value @param {number} max */
export function checkWhole(what, value, max) {
  if (!Number.isInteger(value)) throw invalid(what, `a whole number from 0 to ${max}`, value);
  return checkNumber(what, value, max);
}

/**
 * @param {string} what
 * @param {unknown} value
 * @param {string[]} [keys] - the only ones that it may have, so that a misspelled option is not ignored
 */
export function checkObject(what, value, keys) {
  if (Object.prototype.toString.call(value) !== '[object Object]') throw invalid(what, 'an object', value);
  const stray = keys && Object.keys(Object(value)).find((key) => !keys.includes(key));
  if (stray) throw invalid(`key of ${what}`, `one of ${keys.join(', ')}`, stray);
}

/** @param {string} what @param {unknown} value @param {string[]} methods */
export function checkMethods(what, value, methods) {
  const missing = methods.find((name) => typeof Object(value)[name] !== 'function');
  if (missing) throw invalid(what, `an object with the method ${missing}`, value);
}

/** Checks a request's options, and adds the defaults. @param {import('./types/runtime.js').RequestOptions} options */
export function requestOptionsOf(options) {
  checkObject('options', options, ['timeoutMs', 'waitForLeader']);
  const { waitForLeader = false } = options;
  if (typeof waitForLeader !== 'boolean') throw invalid('waitForLeader', 'true or false', waitForLeader);
  return { timeoutMs: checkNumber('timeoutMs', options.timeoutMs ?? 10_000, DELAY_MS_MAX), waitForLeader };
}
