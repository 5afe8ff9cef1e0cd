/**
 * A group's id as the secret of its devices. The signalling server sees only a hash of it, and the two ends of a channel
 * prove to each other that they know it. `crypto.subtle` would do, but a page on plain HTTP lacks it.
 */

import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** The server can try ids against their hash at any speed, so an id needs one of these. Versions 4 and 7 are the random UUIDs. */
const RANDOM_UUID = /[\da-f]{8}-[\da-f]{4}-[47][\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}/i;
/** 128 bits in hexadecimal, which `toString(16)` writes without leading zeros. */
const RANDOM_HEX = /(?<![\da-z])[\da-f]{28,32}(?![\da-z])/i;

/** 128 bits that only the id's owners can compute. @param {string} id @param {string[]} parts */
export const sign = (id, ...parts) =>
  bytesToHex(hmac(sha256, utf8ToBytes(id), utf8ToBytes(JSON.stringify(parts)))).slice(0, 32);

/** Throws unless it has the shape of a random id. @param {string} id */
export function checkSecret(id) {
  if (RANDOM_UUID.test(id) || RANDOM_HEX.test(id)) return;
  throw new TypeError(
    'Between devices, whoever knows a group’s id can join it, and this one could be guessed. ' +
      'Use crypto.randomUUID(), or on plain HTTP crypto.getRandomValues(new Uint8Array(16)).toHex().',
  );
}
