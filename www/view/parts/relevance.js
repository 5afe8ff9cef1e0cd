/**
 * Ranks rows and columns by their part in a run's story, for tables that have no room for all of them.
 */

/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/messages.js').Row} Row */
/** @typedef {import('../../engine/messages.js').Setup['columns']} Columns */
/** @typedef {{nodes: string[], columns: string[]}} Named - node names and column ids, the most important first */
/** @typedef {Pick<Frame, 'rows'>} Table */

/**
 * The ranks of columns, as `planColumns` takes them: lower is more important, and a required column is never dropped.
 */
const RANK = { required: 0, named: 0.25, failed: 0.3, role: 0.4, changed: 0.5 };
/** A card grows for so many named columns. Further ones are shown if they fit. */
export const REQUIRED_COLUMNS = 2;
/** So many failing nodes stand for all. */
const FAILED_MAX = 3;
/** So many of the nodes of an explanation must have a row. */
const NEEDED_NODES = 3;
/** How much more a change counts if it is in the row of the table's own step. */
const OWN_STEP = 3;
/** How much a table still counts once one of its changes is shown. */
const COVERED = 0.3;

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
 * @param {{named?: readonly string[] | undefined, before?: readonly string[]}} [wishes] - `named` are those of an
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

/**
 * Ranks the columns that fail or change in some tables. After the role, each next column is the one that shows most of
 * what the earlier ones do not, so that every caption finds its change in its table.
 * @param {Columns} columns
 * @param {Table[]} tables
 * @returns {Map<number, number>} by column index
 */
export function rankByStory(columns, tables) {
  /** @type {Map<number, number>} */
  const ranks = new Map();
  const stories = tables.map(({ rows }) => {
    const changed = columns.flatMap(({ kind, isDetail }, index) => {
      if (rows.some(({ cells }) => cells[index]?.isFailed)) ranks.set(index, RANK.failed);
      // A crash or a start changes every cell of a row, which says nothing about the column.
      const isChanged = rows.some(
        ({ cells, status, statusWas }) =>
          ((status === 'running' && statusWas === '') || kind === 'role') && cells[index]?.isChanged,
      );
      if (isChanged && kind === 'role' && !ranks.has(index)) ranks.set(index, RANK.role);
      const isOwn = rows.some(({ acted, cells }) => acted && cells[index]?.isChanged);
      return isChanged && !isDetail ? [{ index, weight: isOwn ? OWN_STEP : 1 }] : [];
    });
    return new Map(changed.map(({ index, weight }) => [index, weight / changed.length]));
  });
  const scoreOf = (/** @type {number} */ index) => {
    const shares = stories.map(
      (story) => (story.get(index) ?? 0) * COVERED ** [...story.keys()].filter((one) => ranks.has(one)).length,
    );
    // The protocol's own ranking decides between columns that tell about as much.
    return shares.reduce((sum, share) => sum + share, 0) / (4 + (columns[index]?.rank || 8));
  };
  const open = [...new Set(stories.flatMap((story) => [...story.keys()]))].filter((index) => !ranks.has(index));
  while (open.length > 0) {
    const scores = open.map(scoreOf);
    const [best = 0] = open.splice(scores.indexOf(Math.max(...scores)), 1);
    ranks.set(best, RANK.changed + ranks.size / (4 * columns.length));
  }
  return ranks;
}

/**
 * Ranks the named columns before all others. Unknown ids are ignored.
 * @param {Map<number, number>} ranks
 * @param {Columns} columns
 * @param {readonly string[]} ids
 */
export function withNamed(ranks, columns, ids) {
  const indices = [...new Set(ids)].map((id) => columns.findIndex((one) => one.id === id)).filter((at) => at >= 0);
  const all = new Map(ranks);
  for (const [place, index] of indices.entries())
    all.set(index, place < REQUIRED_COLUMNS ? RANK.required : RANK.named + place / (100 * indices.length));
  return all;
}

/**
 * The rows and columns of the cells that a failure marks.
 * @param {Pick<Frame, 'rows'>} frame
 * @param {Columns} columns
 * @returns {Named}
 */
export function failedIn({ rows }, columns) {
  const failed = rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed));
  return {
    nodes: failed.slice(0, FAILED_MAX).map(({ name }) => name),
    columns: columns.filter((_, index) => failed.some(({ cells }) => cells[index]?.isFailed)).map(({ id }) => id),
  };
}
