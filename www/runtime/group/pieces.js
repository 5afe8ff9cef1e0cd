/** Cuts copies of the values into pieces. Each entry decides whether one ends with it, so similar copies share most pieces. */

const PIECE_CHARS_MEAN = 4000;
const PIECE_CHARS_MAX = 12_000;
/** Where a key begins in a copy's JSON. Within a text, the quote would be escaped. */
const BEFORE_ENTRY = /(?=\["=)/;
/** An entry's key and id begin within this many characters. */
const HEAD_CHARS = 100;
/** Beyond this, the pieces that were used least recently are dropped. It is twice the longest packet. */
const CHARS_MAX = 32 << 20;
const GOLDEN_RATIO = 0x9e3779b1;
const MURMUR_FACTOR = 0x85ebca6b;

/** 64 bits and the length. `crypto.subtle` is asynchronous and needs HTTPS, and peers trust each other. @param {string} text */
export function hashOf(text) {
  let high = 1;
  let low = 1;
  for (let index = 0; index < text.length; index += 1) {
    low = Math.imul(low ^ (high >>> 15) ^ text.charCodeAt(index), GOLDEN_RATIO);
    high = Math.imul(high ^ low ^ (low >>> 13), MURMUR_FACTOR);
  }
  return [high, low, text.length].map((part) => (part >>> 0).toString(36)).join('.');
}

export class Pieces {
  /** As JSON, because a slice would keep its whole text alive. @type {Map<string, string>} */
  #byHash = new Map();
  #chars = 0;

  /** @param {string} hash */
  has(hash) {
    return this.#byHash.has(hash);
  }

  /** @param {string} hash @returns {string} */
  get(hash) {
    return JSON.parse(this.#byHash.get(hash) ?? '""');
  }

  /** @param {string} piece @returns {string} its hash */
  add(piece) {
    const json = JSON.stringify(piece);
    const hash = hashOf(json);
    if (!this.#byHash.delete(hash)) this.#chars += json.length;
    this.#byHash.set(hash, json);
    for (const [oldest, { length }] of this.#byHash) {
      if (this.#chars <= CHARS_MAX) break;
      this.#byHash.delete(oldest);
      this.#chars -= length;
    }
    return hash;
  }

  /** Adds the pieces of a text. @param {string} text @returns {string[]} their hashes */
  cut(text) {
    const hashes = [];
    let piece = '';
    for (const entry of text.split(BEFORE_ENTRY)) {
      piece += entry;
      const draw = Number.parseInt(hashOf(entry.slice(0, HEAD_CHARS)), 36) % PIECE_CHARS_MEAN;
      while (piece.length >= PIECE_CHARS_MAX || (piece && draw < entry.length)) {
        hashes.push(this.add(piece.slice(0, PIECE_CHARS_MAX)));
        piece = piece.slice(PIECE_CHARS_MAX);
      }
    }
    if (piece) hashes.push(this.add(piece));
    return hashes;
  }
}
