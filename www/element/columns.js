/**
 * Which columns the State table has: what a person has chosen, and where nobody has, what there is to see.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('./scene.js').Scene} Scene */

/** So many columns a table has by itself, beside the names and the timers. */
const COLUMNS_MAX = 7;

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
  const { rows } = model.frame;
  for (let index = 0; rows.some(({ cells }) => index < cells.length); index += 1) {
    const holds = (/** @type {(typeof rows)[number]} */ { cells: { [index]: cell }, statusWas }) =>
      cell && (cell.values.length > 0 || cell.isFailed || (cell.isChanged && statusWas === ''));
    if (rows.some(holds)) shown.usedColumns.add(index);
  }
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
 * A detail is left out unless the scenario asks for it, or it proves a failure. These two kinds always have room; the
 * rest goes to the columns that came first, so that none makes way for a later one.
 * @param {Parameters<typeof shownColumns>[0]} scene
 * @param {number} own - so many columns are the protocol's
 */
function usualColumns({ lab: { setup }, model, shown }, own) {
  const expected = setup.script
    .split('\n')
    .filter((line) => line.startsWith('expect'))
    .join(' ')
    .split(/\s+/);
  const needed = setup.columns
    .slice(0, own)
    .flatMap(({ id }, index) =>
      expected.includes(id) || model.frame.rows.some((row) => row.cells[index]?.isFailed) ? [index] : [],
    );
  const others = [...shown.usedColumns].filter(
    (index) => index < own && !needed.includes(index) && !setup.columns[index]?.isDetail,
  );
  const room = Math.max(0, COLUMNS_MAX - needed.length);
  return [...needed.filter((index) => shown.usedColumns.has(index)), ...others.slice(0, room)];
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
    shown: { usedColumns: new Set(), columnChoice: new Map(), computed: [], named: namedColumns(setup, text).places },
  });
  noteUsedColumns(scene);
  return shownColumns(scene);
}
