/**
 * Which columns the State table has: what a person has chosen, and where nobody has, what there is to see.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('./scene.js').Scene} Scene */

/** A table with more columns than this, beside the names and the timers, is wide. */
const WIDE_COLUMNS = 7;

/**
 * What was chosen, by module: it stays while the page is open, and goes into no link.
 * @type {Map<string, Map<number, boolean>>}
 */
const choices = new Map();

/** @param {string} module - its key */
export function choiceFor(module) {
  const choice = choices.get(module) ?? new Map();
  choices.set(module, choice);
  return choice;
}

/**
 * The conditions that were added as columns, by module: they stay as long.
 * @type {Map<string, string[]>}
 */
const added = new Map();

/**
 * Gives a lab that was just opened the columns that were added to others.
 * @param {Lab} lab
 * @returns {string[]} those that it has now
 */
export function computeAgain(lab) {
  /** @type {string[]} */
  let conditions = [];
  for (const condition of added.get(lab.setup.module) ?? []) {
    try {
      lab.compute([...conditions, condition]);
      conditions = [...conditions, condition];
    } catch {
      // It names a node that is not there.
    }
  }
  return conditions;
}

/**
 * Adds a column that is a condition, or says what is wrong with it.
 * @param {{lab: Lab, shown: Pick<Scene['shown'], 'computed' | 'columnError'>}} parts
 * @param {string} condition
 */
export function addColumn(parts, condition) {
  const { computed } = parts.shown;
  const words = condition.trim().replace(/\s+/g, ' ');
  if (!computed.includes(words)) compute(parts, [...computed, words]);
}

/**
 * @param {{lab: Lab, shown: Pick<Scene['shown'], 'computed' | 'columnError'>}} parts
 * @param {string} condition
 */
export function removeColumn(parts, condition) {
  compute(
    parts,
    parts.shown.computed.filter((one) => one !== condition),
  );
}

/**
 * @param {{lab: Lab, shown: Pick<Scene['shown'], 'computed' | 'columnError'>}} parts
 * @param {string[]} conditions
 */
function compute({ lab, shown }, conditions) {
  try {
    lab.compute(conditions);
    Object.assign(shown, { computed: conditions, columnError: '' });
    added.set(lab.setup.module, conditions);
  } catch (error) {
    const { message, detail } = /** @type {import('../engine/error.js').LabError} */ (error);
    shown.columnError = detail?.nearest ? `${message} Did you mean “${detail.nearest}”?` : message;
  }
}

/**
 * A column is shown from when it first holds something, and then stays: a table whose columns come and go cannot be
 * read.
 * @param {Pick<Scene, 'shown'> & {model: Pick<Scene['model'], 'frame'>}} scene
 */
export function noteUsedColumns({ model, shown }) {
  for (const row of model.frame.rows) {
    for (const [index, cell] of row.cells.entries()) {
      const isStirred = cell.isFailed || (cell.isChanged && row.statusWas === '');
      if (cell.values.length > 0 || isStirred) shown.usedColumns.add(index);
      if (cell.isFailed || cell.values.some((value) => value !== '0')) shown.nonzeroColumns.add(index);
    }
  }
}

/** What is known of the columns of a table that nobody has seen yet. */
export function freshColumns() {
  return { usedColumns: new Set(), nonzeroColumns: new Set(), columnChoice: new Map(), computed: [], named: [] };
}

/**
 * The columns that an author has named.
 * @param {Pick<Lab['setup'], 'columns'>} setup
 * @param {string} text - "role,term,log"
 * @returns {{places: number[], mistake: string}} `mistake`: of the first word that names none, or nothing
 */
export function namedColumns({ columns }, text) {
  const ids = columns.map(({ id }) => id);
  const words = [...new Set(text.split(/[\s,]+/))].filter((word) => word !== '');
  const wrong = words.find((word) => !ids.includes(word));
  return {
    places: words.map((word) => ids.indexOf(word)).filter((place) => place >= 0),
    mistake: wrong === undefined ? '' : `There is no column “${wrong}”. This table has: ${ids.join(', ')}.`,
  };
}

/**
 * The places of the columns that are shown: what a reader has chosen, else what the author has named, else the usual.
 * @param {Pick<Scene, 'lab' | 'shown'> & {model: Pick<Scene['model'], 'frame'>}} scene
 */
export function shownColumns(scene) {
  const { named = [], computed, columnChoice } = scene.shown;
  const places = scene.lab.setup.columns.map((_, index) => index);
  const own = places.length - computed.length;
  const usual = named.length > 0 ? named : usualColumns(scene, own);
  const isShown = (/** @type {number} */ index) => columnChoice.get(index) ?? usual.includes(index);
  // Whoever has added a column wants to see it: it comes first.
  return [...new Set([...places.slice(own), ...[...named, ...places.slice(0, own)].filter(isShown)])];
}

/**
 * A detail is left out unless the scenario asks for it, or it proves a failure. So are the zeros of a wide table. What
 * has held something else stays, however wide that makes it: the sentences speak of those cells.
 * @param {Parameters<typeof shownColumns>[0]} scene
 * @param {number} own - so many columns are the protocol's
 */
function usualColumns({ lab: { setup }, model, shown }, own) {
  const expected = setup.script
    .split('\n')
    .filter((line) => line.startsWith('expect'))
    .join(' ')
    .split(/\s+/);
  const isNeeded = (/** @type {number} */ index) =>
    expected.includes(setup.columns[index]?.id ?? '') || model.frame.rows.some((row) => row.cells[index]?.isFailed);
  const used = [...shown.usedColumns].filter(
    (index) => index < own && (!setup.columns[index]?.isDetail || isNeeded(index)),
  );
  if (used.length <= WIDE_COLUMNS) return used;
  const zeros = used.filter((index) => !shown.nonzeroColumns.has(index) && !isNeeded(index));
  // A single one is a count that has yet to begin, and would only go to come again.
  return zeros.length > 1 ? used.filter((index) => !zeros.includes(index)) : used;
}

/**
 * The places of the columns that an element shows which opens at a frame.
 * @param {import('../engine/messages.js').Setup} setup
 * @param {import('../engine/messages.js').Frame} frame
 * @param {string} [text] - its attribute `columns`
 */
export function columnsAt(setup, frame, text = '') {
  const scene = /** @type {any} */ ({
    lab: { setup },
    model: { frame },
    shown: { ...freshColumns(), named: namedColumns(setup, text).places },
  });
  noteUsedColumns(scene);
  return shownColumns(scene);
}
