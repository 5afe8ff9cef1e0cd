/**
 * Groups the rows of a table by the sides of a partition.
 */

/** @typedef {import('../shapes.js').Frame} Frame */

/** More sides than this would be mostly headings. */
const SIDES_MAX = 4;
/** A longer table scrolls, so there the nodes that have left come last. */
const IN_VIEW_MAX = 9;

/**
 * The rows in sets that cannot exchange messages in either direction; one untitled group if there is no such
 * partition among the nodes that are up.
 * @param {Pick<Frame, 'rows' | 'cuts'>} frame
 * @returns {{title: string, rows: Frame['rows']}[]}
 */
export function rowGroups({ rows, cuts }) {
  const isGone = (/** @type {Frame['rows'][number]} */ row) => Number(row.status === 'left' && !row.statusWas);
  const ordered = rows.length > IN_VIEW_MAX ? rows.toSorted((one, other) => isGone(one) - isGone(other)) : rows;
  const whole = [{ title: '', rows: ordered }];
  if (cuts.length === 0) return whole;
  const cut = new Set(cuts.map(({ from, to }) => `${from} ${to}`));
  const areLinked = (/** @type {{name: string}} */ one, /** @type {{name: string}} */ other) =>
    !cut.has(`${one.name} ${other.name}`) || !cut.has(`${other.name} ${one.name}`);
  const isUp = (/** @type {{status: string}} */ { status }) => status === 'running' || status === 'paused';
  const unplaced = new Set(rows.filter(isUp));
  /** @type {Frame['rows'][]} */
  const sides = [];
  for (const seed of unplaced) {
    const side = [seed];
    unplaced.delete(seed);
    for (const member of side) {
      for (const other of unplaced) if (areLinked(member, other) && unplaced.delete(other)) side.push(other);
    }
    sides.push(side);
  }
  if (sides.length < 2 || sides.length > SIDES_MAX) return whole;
  // A node that is down bridges nothing. It is listed with the first side that it could reach.
  for (const row of rows.filter((one) => !isUp(one)))
    (sides.find((side) => side.some((member) => isUp(member) && areLinked(member, row))) ?? sides[0])?.push(row);
  const members = rows.filter(({ status }) => status !== 'left').length;
  const isMajority = (/** @type {Frame['rows']} */ side) => 2 * side.filter(isUp).length > members;
  const hasMajority = sides.some(isMajority);
  return sides.map((side, place) => ({
    title: hasMajority ? `${isMajority(side) ? 'Majority' : 'Minority'} side` : `Side ${place + 1}`,
    rows: side.sort((one, other) => one.node - other.node),
  }));
}
