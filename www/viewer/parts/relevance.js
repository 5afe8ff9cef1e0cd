/**
 * Ranks rows by their part in a run's story, for tables that have no room for all of them.
 */

/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {{rows: Row[]}} Table */

/** So many of the nodes of an explanation must have a row. */
const NEEDED_NODES = 3;

/**
 * The nodes without whose rows some tables would not show what is said about them.
 * @param {Table[]} tables - the most important first
 * @param {readonly string[]} [named] - by an explanation, the most important first
 */
export function neededNodes(tables, named = []) {
  const all = [...new Set(tables.flatMap(({ rows }) => rows.map(({ name }) => name)))];
  const first = (/** @type {(cell: Row['cells'][number]) => boolean} */ test) =>
    tables.flatMap(({ rows }) => rows.find(({ cells }) => cells.some(test))?.name ?? []);
  // One node of each kind, so that twenty failed nodes do not hide the leader.
  const needed = [
    ...named.filter((name) => all.includes(name)).slice(0, NEEDED_NODES),
    ...first(({ isFailed }) => isFailed),
    ...tables.flatMap(({ rows }) => rows.find(({ acted }) => acted)?.name ?? []),
    ...first(({ tone }) => tone === 'leader'),
  ];
  return [...new Set(needed)];
}

/**
 * Chooses the rows that neighbouring tables share, so that they line up.
 * @param {Table[]} tables - the most important first
 * @param {number} most - how many rows there is room for
 * @param {{named?: readonly string[] | undefined, before?: readonly string[]}} [preferences] - `named` are those of an
 *   explanation; the nodes in `before` stay unless their place is needed
 * @returns {string[]} node names, in the order of the nodes
 */
export function chooseRows(tables, most, { named = [], before = [] } = {}) {
  const rows = tables.flatMap(({ rows }) => rows).sort((one, other) => one.node - other.node);
  const all = [...new Set(rows.map(({ name }) => name))];
  const where = (/** @type {(row: Row) => boolean} */ test) =>
    tables.map(({ rows }) => rows.filter(test).map(({ name }) => name));
  const failed = where(({ cells }) => cells.some(({ isFailed }) => isFailed));
  const leaders = where(({ cells }) => cells.some(({ tone }) => tone === 'leader'));
  const down = where(({ status }) => status === 'crashed' || status === 'paused');
  const present = where(({ status }) => status !== 'left').flat();
  const wanted = [
    neededNodes(tables, named),
    named,
    down.flatMap((names) => names.slice(0, 1)),
    ...failed,
    ...leaders,
    ...where(({ statusWas }) => statusWas !== '' && statusWas !== 'absent').map((names) => names.slice(0, 1)),
    ...where(({ cells, status }) => status !== 'left' && cells.some(({ isChanged }) => isChanged)).map((list) =>
      list.toSorted((one, other) => Number(before.includes(other)) - Number(before.includes(one))),
    ),
    before.filter((name) => present.includes(name)),
    present,
    all,
  ];
  const chosen = [...new Set(wanted.flat())].filter((name) => all.includes(name)).slice(0, most);
  return all.filter((name) => chosen.includes(name));
}
