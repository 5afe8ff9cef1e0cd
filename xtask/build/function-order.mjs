// Orders a module's functions so that similar ones are neighbours, where gzip finds their repetitions.
//
// It is greedy: the next function is the one that shares the largest part of its byte sequences ("grams") with the
// windows of code before it. A rare gram counts more, because there are few other chances to use it. A module has
// millions of grams, so each is only a hash, which indexes typed arrays.

/** A gram is this many consecutive bytes. */
const GRAM_BYTES = 5;
/** A collision only makes the order slightly worse. */
const HASH_BITS = 21;
const HASHES = 1 << HASH_BITS;
/**
 * The next function is compared with this much of the preceding code. A near repetition takes fewer bits, so it counts
 * in several windows. A gram that occurs in more than `sharersMax` functions is nearly always within the window.
 */
const WINDOWS = [
  { bytesMax: 24_000, weight: 1, sharersMax: 200 },
  { bytesMax: 3000, weight: 0.5, sharersMax: 1000 },
  { bytesMax: 200, weight: 0.5, sharersMax: 3000 },
];
/** A gram's weight is the number of functions that have it, to this power. */
const RARITY = -0.4;
const SHARERS_MAX = Math.max(...WINDOWS.map(({ sharersMax }) => sharersMax));
const WEIGHTS = Float64Array.from({ length: SHARERS_MAX + 1 }, (_, count) => count ** RARITY);
/** Added to a function's number of grams, so that a tiny one does not win by a single match. */
const GRAMS_ADDED = 30;

/**
 * @param {Uint8Array[]} bodies
 * @param {{isThorough: boolean}} options - `isThorough`: uses the near windows too, which takes three times as long
 * @returns {number[]} their indices, in the new order
 */
export function orderBySimilarity(bodies, { isThorough }) {
  const gramsOf = distinctGrams(bodies);
  const { starts, sharers } = indexSharers(gramsOf);
  const shares = Float64Array.from(gramsOf, (grams) => 1 / (grams.length + GRAMS_ADDED));
  const scores = new Float64Array(bodies.length);
  const used = isThorough ? WINDOWS : WINDOWS.slice(0, 1);
  const windows = used.map((window) => ({ ...window, start: 0, bytes: 0, counts: new Uint16Array(HASHES) }));
  const sizeOf = (body = 0) => bodies[body]?.length ?? 0;

  /** @param {(typeof windows)[number]} window @param {number} body @param {1 | -1} change - whether it enters or leaves */
  function slide(window, body, change) {
    const { counts, sharersMax } = window;
    window.bytes += change * sizeOf(body);
    for (const gram of gramsOf[body] ?? []) {
      const start = starts[gram] ?? 0;
      const count = (starts[gram + 1] ?? 0) - start;
      if (count === 1 || count > sharersMax) continue;
      const before = counts[gram] ?? 0;
      counts[gram] = before + change;
      if (before > 0 && before + change > 0) continue;
      const weight = change * window.weight * (WEIGHTS[count] ?? 0);
      for (let at = start; at < start + count; at += 1) {
        const other = sharers[at] ?? 0;
        scores[other] = (scores[other] ?? 0) + weight;
      }
    }
  }

  /** @type {number[]} */
  const order = [];
  while (order.length < bodies.length) {
    const best = indexOfLargest(scores, shares);
    scores[best] = -Infinity;
    order.push(best);
    for (const window of windows) {
      slide(window, best, 1);
      while (window.bytes - sizeOf(order[window.start]) > window.bytesMax) {
        slide(window, order[window.start] ?? 0, -1);
        window.start += 1;
      }
    }
  }
  return order;
}

/** @param {Uint8Array[]} bodies @returns {number[][]} the grams of each */
function distinctGrams(bodies) {
  const lastSeenIn = new Int32Array(HASHES).fill(-1);
  return bodies.map((bytes, body) => {
    const grams = [];
    for (let at = 0; at + GRAM_BYTES <= bytes.length; at += 1) {
      const gram = gramAt(bytes, at);
      if (lastSeenIn[gram] !== body) grams.push(gram);
      lastSeenIn[gram] = body;
    }
    return grams;
  });
}

/** By Fibonacci hashing. @param {Uint8Array} bytes @param {number} start */
function gramAt(bytes, start) {
  let hash = 0;
  for (let at = start; at < start + GRAM_BYTES; at += 1) hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x9e3779b1);
  return hash >>> (32 - HASH_BITS);
}

/**
 * A counting sort: the bodies that have a gram are in `sharers`, from `starts[gram]` up to `starts[gram + 1]`.
 * @param {number[][]} gramsOf
 */
function indexSharers(gramsOf) {
  const starts = new Int32Array(HASHES + 1);
  for (const grams of gramsOf) {
    for (const gram of grams) starts[gram] = (starts[gram] ?? 0) + 1;
  }
  let total = 0;
  for (let gram = 0; gram <= HASHES; gram += 1) {
    total += starts[gram] ?? 0;
    starts[gram] = total;
  }
  const sharers = new Int32Array(total);
  for (const [body, grams] of gramsOf.entries()) {
    for (const gram of grams) {
      const at = (starts[gram] ?? 0) - 1;
      starts[gram] = at;
      sharers[at] = body;
    }
  }
  return { starts, sharers };
}

/** @param {Float64Array} numbers @param {Float64Array} factors - one for each number */
function indexOfLargest(numbers, factors) {
  let best = 0;
  let largest = -Infinity;
  for (let index = 0; index < numbers.length; index += 1) {
    const number = (numbers[index] ?? 0) * (factors[index] ?? 0);
    if (number > largest) {
      best = index;
      largest = number;
    }
  }
  return best;
}
