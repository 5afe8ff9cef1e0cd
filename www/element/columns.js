/**
 * Which columns the State table has: what a person has chosen, and where nobody has, what there is to see.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('./scene.js').Scene} Scene */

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
      if (cell.values.length > 0 || cell.isFailed || (cell.isChanged && row.statusWas === ''))
        shown.usedColumns.add(index);
    }
  }
}

/**
 * The places of the columns that are shown. A detail is left out until somebody wants it, the scenario asks for it, or
 * it proves a failure.
 * @param {Pick<Scene, 'lab' | 'shown'> & {model: Pick<Scene['model'], 'frame'>}} scene
 */
export function shownColumns({ lab: { setup }, model, shown }) {
  const expected = setup.script
    .split('\n')
    .filter((line) => line.startsWith('expect'))
    .join(' ')
    .split(/\s+/);
  const isUsual = (/** @type {number} */ index) => {
    const column = setup.columns[index];
    if (!shown.usedColumns.has(index)) return false;
    return (
      !column?.isDetail || expected.includes(column.id) || model.frame.rows.some((row) => row.cells[index]?.isFailed)
    );
  };
  // Whoever has added a column wants to see it: it comes first.
  const own = setup.columns.length - shown.computed.length;
  const places = setup.columns.map((_, index) => index);
  const isShown = (/** @type {number} */ index) => shown.columnChoice.get(index) ?? isUsual(index);
  return [...places.slice(own), ...places.slice(0, own).filter(isShown)];
}

/**
 * The places of the columns that an element shows which opens at a frame.
 * @param {import('../engine/messages.js').Setup} setup
 * @param {import('../engine/messages.js').Frame} frame
 */
export function columnsAt(setup, frame) {
  const scene = /** @type {any} */ ({
    lab: { setup },
    model: { frame },
    shown: { usedColumns: new Set(), columnChoice: new Map(), computed: [] },
  });
  noteUsedColumns(scene);
  return shownColumns(scene);
}
