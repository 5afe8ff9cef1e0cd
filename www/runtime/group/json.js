/** Writes and reads a group's value. What JSON would change, such as NaN, a Date or a Map, is an error. */

import { checkText, invalid } from '../checks.js';
import { bytesOf } from './copy.js';

/** Every peer has to parse the value, whatever the size of its stack. A cycle ends here too. */
const DEPTH_MAX = 100;
const BYTES_MAX = 32_000;
const KEY_BYTES_MAX = 1000;

/** @param {unknown} value @param {number} depth */
function check(value, depth) {
  if (value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value)) return;
  if (depth === DEPTH_MAX) throw invalid('value', `JSON of at most ${DEPTH_MAX} levels`, value);
  if (Array.isArray(value)) {
    for (const item of value) check(item, depth + 1);
    return;
  }
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (kind === 'Undefined' || kind === 'Number') throw invalid('value', 'JSON', value);
  if (kind !== 'Object') throw new TypeError(`Invalid value: expected JSON, which has no ${kind}.`);
  const { toJSON } = Object(value);
  if (typeof toJSON === 'function') return check(toJSON.call(value), depth + 1);
  for (const field of Object.values(Object(value))) if (field !== undefined) check(field, depth + 1);
}

/** @param {unknown} value */
export function jsonOf(value) {
  check(value, 0);
  const json = JSON.stringify(value);
  if (json === undefined) throw invalid('value', 'JSON', value);
  return json;
}

/** The error of a change that has no effect. @param {string} message */
export const failure = (message) => Object.assign(new Error(message), { status: 'failed' });

/** @param {string} json */
export function checkSize(json) {
  if (bytesOf(json) <= BYTES_MAX) return json;
  throw failure(`A value has at most ${BYTES_MAX} bytes.`);
}

/** @param {string} key */
export function checkKey(key) {
  if (bytesOf(checkText('key', key)) > KEY_BYTES_MAX) throw failure(`A key has at most ${KEY_BYTES_MAX} bytes.`);
}

/** The frozen value. A text that is not JSON counts as missing, so that it cannot hide other keys. @param {string | null} json */
export function parseValue(json) {
  try {
    return json === null ? undefined : JSON.parse(json, (_, part) => Object.freeze(part));
  } catch {
    return undefined;
  }
}
