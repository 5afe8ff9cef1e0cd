/**
 * The columns of a table in Over time. They depend on that table alone, so nothing that happens later changes them.
 */

/** @typedef {import('../../engine/messages.js').Setup} Setup */
/** @typedef {import('../../engine/messages.js').Row} Row */

/**
 * @typedef {object} Wanted
 * @property {readonly string[]} declared - the ids of the columns that the headline is about, the most important first
 * @property {number} [required] - so many of those are shown even where they do not fit
 * @property {readonly string[] | undefined} [fixed] - the ids of the page's columns for all tables, which replace the
 *   declared and the usual ones
 * @property {readonly number[]} [named] - the author's columns, which replace all of those
 * @property {Map<number, boolean>} [choice] - the columns that the reader has turned on or off
 */

/**
 * @param {Pick<Setup, 'columns' | 'appearance'>} setup
 * @param {Row[]} rows
 * @param {Wanted} wanted
 * @returns {Map<number, number>} ranks by column index: 0 is always shown, and the others in their order while they fit
 */
export function cardColumns({ columns, appearance }, rows, wanted) {
  const { declared, required = 1, fixed, named = [], choice = new Map() } = wanted;
  const all = [...columns.keys()];
  const indicesOf = (/** @type {readonly string[]} */ ids) =>
    [...new Set(ids)].map((id) => columns.findIndex((column) => column.id === id)).filter((index) => index >= 0);
  // Computed columns have a negative place.
  const always = [...named, ...all.filter((index) => choice.get(index) || (columns[index]?.place ?? 0) < 0)];
  const further = [];
  if (named.length === 0) {
    const own = indicesOf(declared);
    const failed = all.filter((index) => rows.some(({ cells }) => cells[index]?.isFailed));
    always.push(...(fixed ? indicesOf(fixed) : own.slice(0, required)));
    if (!failed.some((index) => always.includes(index))) always.push(...failed.slice(0, 1));
    const usual = indicesOf(appearance.tableColumns ?? []);
    const others = usual.length > 0 ? usual : undeclared(columns, rows);
    // The usual columns keep the cards alike. Those of a failure, which requires several, are about its own columns.
    const steady = required > 1 ? [] : usual.filter((index) => hasValue(rows, index));
    const isEmptyLog = (/** @type {number} */ index) => columns[index]?.kind === 'sequence' && !hasValue(rows, index);
    const rest = [...others.filter((index) => !isEmptyLog(index)), ...others];
    if (!fixed) further.push(...failed, ...usual.slice(0, 1), ...steady, ...own, ...rest);
  }
  const shown = [...new Set([...always, ...further])].filter((index) => choice.get(index) !== false);
  return new Map(shown.map((index, place) => [index, always.includes(index) ? 0 : place + 1]));
}

/**
 * The columns of the live card: the usual ones, and then those in use. They do not depend on what the cells hold now,
 * except for a violation.
 * @param {Pick<Setup, 'columns' | 'appearance'>} setup
 * @param {Row[]} rows
 * @param {Omit<Wanted, 'declared'> & {used: readonly number[], preferred?: readonly string[]}} wanted - `preferred`
 *   are the ids of the columns that a request has changed, which give way only to the first usual one
 */
export function liveColumns(setup, rows, { used, preferred = [], ...wanted }) {
  const inUse = used.flatMap((index) => setup.columns[index] ?? []).sort((one, other) => one.place - other.place);
  const usual = [...(setup.appearance.tableColumns ?? []), ...inUse.map(({ id }) => id)];
  const declared = usual.toSpliced(1, 0, ...preferred);
  const failed = rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed));
  return cardColumns(setup, failed, { ...wanted, declared });
}

/**
 * The columns of a trace, or of a protocol that names no usual ones: first those that the table marks as changed.
 * @param {Setup['columns']} columns
 * @param {Row[]} rows
 */
function undeclared(columns, rows) {
  const rankOf = (/** @type {number} */ index) => columns[index]?.rank || columns.length + 1;
  const main = [...columns.keys()].filter((index) => !columns[index]?.isDetail);
  main.sort((one, other) => rankOf(one) - rankOf(other));
  // A crash or a start changes every cell of a row.
  const steady = rows.filter(({ statusWas }) => statusWas === '');
  const changed = main.filter((index) => steady.some(({ cells }) => cells[index]?.isChanged));
  return [...changed, ...main.filter((index) => hasValue(rows, index)), ...main.slice(0, 1)];
}

/** @param {Row[]} rows @param {number} index */
function hasValue(rows, index) {
  return rows.some(({ cells }) => cells[index]?.values.length);
}
