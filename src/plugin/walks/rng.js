// The randomness of walks. It uses only 32-bit arithmetic, so a seed gives the same walk in every engine.

export class Rng {
  /** @type {number} */
  state;

  /** @param {number[]} seeds */
  constructor(...seeds) {
    let hash = 0;
    for (const seed of seeds) {
      hash = Math.imul(hash ^ (hash >>> 16) ^ seed, 0x21f0aaad);
      hash = Math.imul(hash ^ (hash >>> 15), 0x735a2d97) + 0x1e3779b9;
    }
    this.state = hash | 1;
  }

  /** A whole number from 0 up to but not including `count`, by Marsaglia's xorshift. @param {number} count */
  below(count) {
    let state = this.state;
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    this.state = state;
    return (state >>> 4) % count;
  }

  /** @param {number} percent */
  chance(percent) {
    return percent > 0 && this.below(100) < percent;
  }

  /** @template T @param {readonly T[]} items - not empty @returns {T} */
  pick(items) {
    return /** @type {T} */ (items[this.below(items.length)]);
  }
}
