/**
 * What the element knows about columns: the author's, the reader's choice, and which have had content.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../scene.js').Scene} Scene */

/** A table with more columns than this, not counting names and timers, is wide. */
const WIDE_COLUMNS = 7;
/** More computed columns than a table can have. Each is tried, and a link may come from a stranger. */
const RESTORED_MAX = 100;

/**
 * The user's column choices, by module. They last while the page is open. A link or a saved run has its own.
 * @type {Map<string, Map<number, boolean>>}
 */
const choices = new Map();

/** @param {string} module - the module's key */
export function choiceFor(module) {
  const choice = choices.get(module) ?? new Map();
  choices.set(module, choice);
  return choice;
}

/**
 * The conditions of computed columns, by module. They last while the page is open.
 * @type {Map<string, string[]>}
 */
const added = new Map();

/** The core takes one condition per line. @param {string} condition */
const inOneLine = (condition) => condition.trim().replace(/\s+/g, ' ');

/**
 * Adds the computed columns of earlier runs to a newly opened lab.
 * @param {Lab} lab
 * @param {string[]} [wanted] - those of a stored run, which replace them
 * @returns {string[]} the conditions that were added
 */
export function restoreComputed(lab, wanted = added.get(lab.setup.module) ?? []) {
  /** @type {string[]} */
  let conditions = [];
  for (const condition of wanted.slice(0, RESTORED_MAX).map(inOneLine).filter(Boolean)) {
    try {
      lab.compute([...conditions, condition]);
      conditions = [...conditions, condition];
    } catch {
      // The condition refers to a node that this run does not have.
    }
  }
  return conditions;
}

/**
 * Adds a computed column, or sets `columnError` if the condition is invalid.
 * @param {{lab: Lab, shown: Pick<Scene['shown'], 'computed' | 'columnError'>}} parts
 * @param {string} condition
 */
export function addColumn(parts, condition) {
  const { computed } = parts.shown;
  const words = inOneLine(condition);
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
    const { message, detail } = /** @type {import('../../engine/error.js').LabError} */ (error);
    shown.columnError = detail?.nearest ? `${message} Did you mean “${detail.nearest}”?` : message;
  }
}

/**
 * Records which columns have content. Once shown, a column stays, because a table with changing columns is hard to
 * read.
 * @param {Pick<Scene, 'shown'> & {model: {frame: {rows: {statusWas: string, cells: {values: string[], isChanged: boolean, isFailed: boolean}[]}[]}}}} scene
 */
export function noteUsedColumns({ model, shown }) {
  for (const row of model.frame.rows) {
    for (const [index, cell] of row.cells.entries()) {
      const isTouched = cell.isFailed || (cell.isChanged && row.statusWas === '');
      if (cell.values.length > 0 || isTouched) shown.usedColumns.add(index);
      if (cell.isFailed || cell.values.some((value) => value !== '0')) shown.nonzeroColumns.add(index);
    }
  }
}

/** The initial column state. */
export function freshColumns() {
  return { usedColumns: new Set(), nonzeroColumns: new Set(), columnChoice: new Map(), computed: [], named: [] };
}

/**
 * Parses the `columns` attribute.
 * @param {Pick<Lab['setup'], 'columns'>} setup
 * @param {string} text - "role,term,log"
 * @returns {{places: number[], errorMessage: string}} `errorMessage` is the error message for the first unknown id, or empty
 */
export function namedColumns({ columns }, text) {
  const ids = columns.map(({ id }) => id);
  const words = [...new Set(text.split(/[\s,]+/))].filter((word) => word !== '');
  const wrong = words.find((word) => !ids.includes(word));
  return {
    places: words.map((word) => ids.indexOf(word)).filter((place) => place >= 0),
    errorMessage: wrong === undefined ? '' : `There is no column “${wrong}”. This table has: ${ids.join(', ')}.`,
  };
}

/**
 * That knowledge, as the core takes it. The `columns` attribute overrides those of an author's table.
 * @param {Parameters<typeof shownColumns>[0]} scene
 * @param {{columns: string[]}} [written]
 * @returns {import('../../engine/messages.js').ColumnRequest}
 */
export function columnRequest(scene, written) {
  const { named, columnChoice, nonzeroColumns, preferred, isNarrow } = scene.shown;
  const idsOf = (/** @type {Iterable<number>} */ indices) =>
    [...indices].flatMap((at) => scene.lab.setup.columns[at]?.id ?? []);
  const chosen = (/** @type {boolean} */ isOn) =>
    idsOf([...columnChoice.keys()].filter((at) => columnChoice.get(at) === isOn));
  const own = named.length > 0 ? idsOf(named) : (written?.columns ?? []);
  return {
    named: own,
    turnedOn: chosen(true),
    turnedOff: chosen(false),
    preferred,
    used: own.length > 0 ? own : idsOf(shownColumns(scene)),
    nonzero: idsOf(nonzeroColumns),
    isNarrow,
  };
}

/**
 * The indexes of the visible columns. The user's choice overrides the `columns` attribute, which overrides the default.
 * @param {Pick<Scene, 'lab' | 'shown'> & {model: Pick<Scene['model'], 'frame'>}} scene
 */
export function shownColumns(scene) {
  const { computed, columnChoice, named } = scene.shown;
  const places = scene.lab.setup.columns.map((_, index) => index);
  const own = places.length - computed.length;
  const usual = named.length > 0 ? named : usualColumns(scene, own);
  const isShown = (/** @type {number} */ index) => columnChoice.get(index) ?? usual.includes(index);
  // Computed columns come first, so that a newly added one is visible.
  return [...new Set([...places.slice(own), ...[...named, ...places.slice(0, own)].filter(isShown)])];
}

/**
 * The default columns. Detail columns, and all-zero columns of a wide table, are omitted unless the scenario asserts on
 * them or they show a violation. Other columns stay regardless of width, because captions refer to them.
 * @param {Parameters<typeof shownColumns>[0]} scene
 * @param {number} own - the number of columns that the protocol defines
 */
function usualColumns({ lab: { setup }, model, shown }, own) {
  const expected = setup.parsed.lines.flatMap(({ keyword, args }) => (keyword === 'expect' ? args : []));
  const isNeeded = (/** @type {number} */ index) =>
    expected.includes(setup.columns[index]?.id ?? '') || model.frame.rows.some((row) => row.cells[index]?.isFailed);
  const used = [...shown.usedColumns].filter(
    (index) => index < own && (!setup.columns[index]?.isDetail || isNeeded(index)),
  );
  if (used.length <= WIDE_COLUMNS) return used;
  const zeros = used.filter((index) => !shown.nonzeroColumns.has(index) && !isNeeded(index));
  // A single all-zero column is usually a counter that is about to change, so hiding it would only cause flicker.
  return zeros.length > 1 ? used.filter((index) => !zeros.includes(index)) : used;
}

/**
 * The indexes of the columns that an element shows when it opens at `frame`.
 * @param {import('../../engine/messages.js').Setup} setup
 * @param {import('../../engine/messages.js').Frame} frame
 * @param {string} [text] - the `columns` attribute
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
