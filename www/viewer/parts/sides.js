/** The sides of a partition, which the picture and the rows of a card both show. */

/** @typedef {import('../shapes.js').Frame} Frame */

/**
 * The groups of nodes between which no message passes in either direction, as indexes into `names`.
 * @param {string[]} names
 * @param {Frame['cuts']} cuts
 * @param {Set<string>} [down] - these join no two sides; each is on the first side that it could reach
 */
export function sidesOf(names, cuts, down = new Set()) {
  if (cuts.length === 0) return [names.map((_, index) => index)];
  const cut = new Set(cuts.map(({ from, to }) => `${from}\n${to}`));
  const isCut = (/** @type {number} */ a, /** @type {number} */ b) => cut.has(`${names[a]}\n${names[b]}`);
  const isDown = (/** @type {number} */ node) => down.has(names[node] ?? '');
  const left = new Set([...names.keys()].sort((a, b) => Number(isDown(a)) - Number(isDown(b))));
  /** @type {number[][]} */
  const sides = [];
  for (const first of left) {
    const side = [first];
    left.delete(first);
    for (const member of side)
      for (const other of left)
        if ((!isDown(member) || isDown(other)) && (!isCut(member, other) || !isCut(other, member))) {
          left.delete(other);
          side.push(other);
        }
    sides.push(side.sort((a, b) => a - b));
  }
  return sides.sort(([a = 0], [b = 0]) => a - b);
}

/** @param {Pick<Frame, 'rows' | 'cuts'>} frame @returns {number[][]} as indexes into its rows */
export function sidesAt({ rows, cuts }) {
  const down = rows.filter(({ status }) => status === 'crashed' || status === 'left');
  const namesOf = (/** @type {Frame['rows']} */ some) => some.map(({ name }) => name);
  return sidesOf(namesOf(rows), cuts, new Set(namesOf(down)));
}
