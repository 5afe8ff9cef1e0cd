// Orders a module's functions so that similar ones are neighbours, where gzip finds their repetitions.
//
// It is greedy: the next function is the one that shares the largest part of its byte sequences ("grams") with the
// window of code before it. A rare gram counts more, because there are few other chances to use it. A module has
// millions of grams, so each is only a hash, which indexes typed arrays.

/** A gram is this many consecutive bytes. */
const GRAM_BYTES = 6;
/** A collision only makes the order slightly worse. */
const HASH_BITS = 21;
const HASHES = 1 << HASH_BITS;
/** The next function is compared with this much of the preceding code. */
const WINDOW_BYTES = 16_000;
/** A gram that occurs in more functions than this is always within reach. */
const SHARERS_MAX = 200;
/** Added to a function's number of grams, so that a tiny one does not win by a single match. */
const GRAMS_ADDED = 100;

/** @param {Uint8Array[]} bodies @returns {number[]} their indices, in the new order */
export function orderBySimilarity(bodies) {
  const gramsOf = distinctGrams(bodies);
  const { starts, sharers } = indexSharers(gramsOf);
  const shares = Float64Array.from(gramsOf, (grams) => 1 / (grams.length + GRAMS_ADDED));
  const scores = new Float64Array(bodies.length);
  const countInWindow = new Uint8Array(HASHES);

  /** @param {number} body @param {1 | -1} change - whether it enters or leaves the window */
  function slide(body, change) {
    for (const gram of gramsOf[body] ?? []) {
      const start = starts[gram] ?? 0;
      const count = (starts[gram + 1] ?? 0) - start;
      if (count === 1 || count > SHARERS_MAX) continue;
      const before = countInWindow[gram] ?? 0;
      countInWindow[gram] = before + change;
      if (before > 0 && before + change > 0) continue;
      const weight = change / Math.sqrt(count);
      for (let at = start; at < start + count; at += 1) {
        const other = sharers[at] ?? 0;
        scores[other] = (scores[other] ?? 0) + weight * (shares[other] ?? 0);
      }
    }
  }

  const sizeOf = (body = 0) => bodies[body]?.length ?? 0;
  /** @type {number[]} */
  const order = [];
  let windowStart = 0;
  let windowBytes = 0;
  while (order.length < bodies.length) {
    const best = indexOfLargest(scores);
    scores[best] = -Infinity;
    order.push(best);
    slide(best, 1);
    windowBytes += sizeOf(best);
    while (windowBytes - sizeOf(order[windowStart]) > WINDOW_BYTES) {
      slide(order[windowStart] ?? 0, -1);
      windowBytes -= sizeOf(order[windowStart]);
      windowStart += 1;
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

/** @param {Float64Array} numbers */
function indexOfLargest(numbers) {
  let best = 0;
  let largest = -Infinity;
  for (let index = 0; index < numbers.length; index += 1) {
    const number = numbers[index] ?? 0;
    if (number > largest) {
      best = index;
      largest = number;
    }
  }
  return best;
}
