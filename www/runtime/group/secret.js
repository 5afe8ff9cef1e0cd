/**
 * A group's id as the secret of its devices. The signalling server sees only a hash of it, and the two ends of a channel
 * prove to each other that they know it. `crypto.subtle` would do, but a page on plain HTTP lacks it.
 */

import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** The server can try ids against their hash at any speed. */
const BITS_MIN = 60;
/** The estimates for a digit, for a random letter, and for a word, which gets one more for every two letters. */
const BITS = { digit: 3.3, letter: 4.7, word: 6 };
/** What a phrase is unlikely to have: such letters, or a letter after a digit, or capitals within a word. */
const UNSPEAKABLE = /[bcdfgj-np-tvwxz]{5}|q[a-tv-z]|[jvx][b-df-hj-np-tv-xz]|\d[a-zA-Z]|[a-z][A-Z]{2}|[A-Z]{2}[a-z]/;

/** 128 bits that only the id's owners can compute. @param {string} id @param {string[]} parts */
export const sign = (id, ...parts) =>
  bytesToHex(hmac(sha256, utf8ToBytes(id), utf8ToBytes(JSON.stringify(parts)))).slice(0, 32);

/** How hard an id is to guess, roughly. Words count little, and so do repeats, sequences and times. @param {string} id */
function estimateBits(id) {
  const isRandom = UNSPEAKABLE.test(id);
  let bits = 0;
  const withoutTimes = id.replaceAll(/(?<![\da-z])(?:\d{4}-\d\d-\d\d|[12]\d{9}(?:\d{3})?)(?![\da-z])/gi, '0');
  for (const run of new Set(withoutTimes.match(/\d+|\p{Lu}?\p{Ll}+|\p{L}/gu))) {
    const codes = Array.from(run, (character) => character.codePointAt(0) ?? 0);
    const isPredictable = (/** @type {number} */ code, /** @type {number} */ at) =>
      at > 1 && code - (codes[at - 1] ?? 0) === (codes[at - 1] ?? 0) - (codes[at - 2] ?? 0);
    const { length } = codes.filter((code, at) => !isPredictable(code, at));
    const mostBits = isRandom ? Infinity : BITS.word + length / 2;
    bits += /\d/.test(run) ? BITS.digit * length : Math.min(BITS.letter * length, mostBits);
  }
  return bits;
}

/** Throws if a stranger could guess it. @param {string} id */
export function checkSecret(id) {
  if (estimateBits(id) >= BITS_MIN) return;
  throw new TypeError(
    'Between devices, whoever knows a group’s id can join it, and this one could be guessed. Use crypto.randomUUID().',
  );
}
