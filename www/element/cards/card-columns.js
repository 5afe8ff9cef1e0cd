/**
 * The columns of a card: those that the core has ranked, unless the author, the page or the reader wants others.
 */

/** @typedef {import('../../engine/messages.js').Setup} Setup */
/** @typedef {import('../../engine/messages.js').Row} Row */

/**
 * @typedef {object} Wanted
 * @property {readonly number[]} ranked - the card's own columns, the most important first
 * @property {number} required - so many of those are shown even where they do not fit
 * @property {readonly string[] | undefined} [fixed] - the ids of the page's columns for all tables, which replace them
 * @property {readonly number[]} [named] - the author's columns, which replace all of those
 * @property {Map<number, boolean>} [choice] - the columns that the reader has turned on or off
 */

/** The indices of the columns with these ids. @param {Pick<Setup, 'columns'>} setup @param {readonly string[]} ids */
export function indicesOf({ columns }, ids) {
  return ids.map((id) => columns.findIndex((column) => column.id === id)).filter((index) => index >= 0);
}

/**
 * @param {Pick<Setup, 'columns'>} setup
 * @param {Row[]} rows
 * @param {Wanted} wanted
 * @returns {Map<number, number>} ranks by column index: 0 is always shown, and the others in their order while they fit
 */
export function cardColumns(setup, rows, { ranked, required, fixed, named = [], choice = new Map() }) {
  const all = [...setup.columns.keys()];
  // Computed columns have a negative place.
  const always = [...named, ...all.filter((index) => choice.get(index) || (setup.columns[index]?.place ?? 0) < 0)];
  const further = [];
  if (named.length === 0) {
    // An explanation may have marked cells that the core knows nothing of.
    const failed = all.filter((index) => rows.some(({ cells }) => cells[index]?.isFailed));
    always.push(...(fixed ? indicesOf(setup, fixed) : ranked.slice(0, required)));
    if (!failed.some((index) => always.includes(index))) always.push(...failed.slice(0, 1));
    if (!fixed) further.push(...failed, ...ranked);
  }
  const shown = [...new Set([...always, ...further])].filter((index) => choice.get(index) !== false);
  return new Map(shown.map((index, place) => [index, always.includes(index) ? 0 : place + 1]));
}

/**
 * The columns of the live card: the usual ones, and then those in use. They do not depend on what the cells hold now,
 * except for a violation.
 * @param {Pick<Setup, 'columns' | 'appearance'>} setup
 * @param {Row[]} rows
 * @param {Omit<Wanted, 'ranked' | 'required'> & {used: readonly number[], preferred?: readonly string[]}} wanted -
 *   `preferred` are the ids of the columns that a request has changed, which give way only to the first usual one
 */
export function liveColumns(setup, rows, { used, preferred = [], ...wanted }) {
  const { columns, appearance } = setup;
  const inUse = used.flatMap((index) => columns[index] ?? []).sort((one, other) => one.place - other.place);
  const usual = [...appearance.tableColumns, ...inUse.map(({ id }) => id)];
  const main = columns.find(({ rank }) => rank === 1) ?? columns.find(({ isDetail }) => !isDetail);
  const ids = usual.toSpliced(1, 0, ...preferred);
  if (main && appearance.tableColumns.length === 0) ids.push(main.id);
  return cardColumns(setup, rows, { ...wanted, ranked: indicesOf(setup, ids), required: 1 });
}
