/** Checks of the fields of a link or a saved run, which may come from a stranger. */

/** @param {unknown} number */
export function isIndex(number) {
  return Number.isSafeInteger(number) && /** @type {number} */ (number) >= 0;
}

/** @param {unknown} value @param {(item: any, index: number) => boolean} isOne */
export function isListOf(value, isOne) {
  return Array.isArray(value) && value.every(isOne);
}

/** @param {any} value @returns {value is import('../../engine/shapes.js').Trail} */
export function isTrail(value) {
  const { step, hex } = value ?? {};
  return Number.isSafeInteger(step) && step > 0 && typeof hex === 'string' && /^([0-9a-f]{2})*$/.test(hex);
}
