/**
 * The state below the steps of a failure. It adds what only the explanation knows: the fields that the property reads,
 * even those without a column, and the values that violate it.
 */

import { withoutPastMarks } from '../../run/failure/past-violation.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */
/** @typedef {Scene['lab']['setup']} Setup */

/** A longer previous value would wrap, and the step's row has it already. */
const WAS_CHARS_MAX = 9;

/**
 * @param {Pick<Scene['lab'], 'setup' | 'frame'>} lab
 * @param {Pick<Explanation, 'frame' | 'steps' | 'reads' | 'requests'>} explanation
 * @returns {{setup: Setup, frameAt: (frame: number) => Frame}} a frame marks the changes of its own step
 */
export function stepsState(lab, { frame: failure, steps, reads, requests }) {
  const own = lab.setup.columns;
  const fields = reads.filter(({ column }) => !own.some(({ id }) => id === column));
  const look = {
    help: 'The property reads this field.',
    isDurable: false,
    isDetail: false,
    rank: 0,
    chars: 0,
    place: 0,
  };
  /** @type {Setup['columns']} */
  const added = fields.map(({ column, title }) => ({ ...look, id: column, title, kind: 'text' }));
  const columns = [...own, ...added];
  const violators = columns.map(({ id }) => reads.find(({ column }) => column === id)?.nodes);
  // A frame may mark a plug-in's first column only because it knows no better.
  const knowsBetter = requests !== undefined || reads.some(({ nodes }) => nodes.length > 0);

  /** @param {Explanation['reads'][number]} field @param {number} at @param {Frame['rows'][number]} row */
  const cellOf = ({ values }, at, { name, status }) => {
    // A field is recorded only at the steps that have rows.
    const text =
      values.find(({ frame, node }) => frame === at && node === name)?.text ?? (status === 'running' ? '?' : '');
    const tone = /** @type {const} */ ('');
    return { text, values: text === '' ? [] : [text], tone, was: null, isChanged: false, isFailed: false };
  };
  /** @param {number} at */
  const frameAt = (at) => {
    const frame = withoutPastMarks(lab, lab.frame({ frame: at, since: Math.max(0, at - 1) }));
    const rows = frame.rows.map((row) => {
      const cells = [...row.cells, ...fields.map((field) => cellOf(field, at, row))];
      const step = steps.find((one) => one.frame === at && one.node === row.name);
      const marked = cells.map((cell, index) => {
        const isFailed = at === failure && knowsBetter ? Boolean(violators[index]?.includes(row.name)) : cell.isFailed;
        if (!step) return { ...cell, isFailed };
        const change = step.changes.find(({ column }) => column === columns[index]?.id);
        // As in its row, a restart is compared with the state before the crash.
        const isChanged = change !== undefined || (cell.isChanged && row.statusWas !== 'crashed');
        // A row adds keys to a nested value, so its text cannot be compared with the cell's.
        const was = (change?.after === cell.text ? change.before : cell.was) ?? '';
        // A list marks its new items instead of repeating the old ones.
        const wraps = columns[index]?.kind === 'text' && cell.values.length < 2 && was.length > WAS_CHARS_MAX;
        return { ...cell, isFailed, isChanged, was: isChanged && !wraps ? was : null };
      });
      return { ...row, cells: marked };
    });
    // Without the sides of a partition, the nodes keep the order of their lanes.
    return { ...frame, rows, cuts: [] };
  };
  return { setup: { ...lab.setup, columns }, frameAt };
}

/**
 * The ranks of the state's columns, by index. Those that the property reads have 0, and are always shown. The others
 * follow while they fit, first those that most steps change. An author's columns replace both.
 * @param {Setup['columns']} columns
 * @param {Pick<Explanation, 'steps' | 'reads' | 'columns'>} explanation
 * @param {Pick<Scene['shown'], 'named' | 'columnChoice' | 'usedColumns'>} shown
 */
export function stateColumns(columns, { steps, reads, columns: explained }, { named, columnChoice, usedColumns }) {
  const changed = steps.flatMap(({ changes }) => changes.map(({ column }) => column));
  const required = reads.length > 0 ? reads.map(({ column }) => column) : explained.slice(0, 1);
  /** @type {Map<number, number>} */
  const ranks = new Map();
  for (const [index, { id, place, isDetail }] of columns.entries()) {
    const changes = changed.filter((column) => column === id).length;
    const isRequired = named.length > 0 ? named.includes(index) : required.includes(id);
    const isUseful = changes > 0 || (usedColumns.has(index) && !isDetail);
    // Computed columns have a negative place.
    if (isRequired || columnChoice.get(index) || place < 0) ranks.set(index, 0);
    else if (named.length === 0 && isUseful) ranks.set(index, Number(isDetail) + 1 / (1 + changes));
  }
  return ranks;
}

/**
 * The cells of a node that the table has no room for. A handler may have read any of them.
 * @param {Scene} scene
 * @param {Frame} frame
 * @param {string | undefined} node
 * @param {number[]} drawn - the indices of the table's columns
 */
export function restOf({ lab, shown }, frame, node, drawn) {
  if (shown.named.length > 0) return '';
  const cells = frame.rows.find(({ name }) => name === node)?.cells ?? [];
  const rest = lab.setup.columns.flatMap(({ title, isDetail }, index) => {
    const isOmitted = !drawn.includes(index) && !isDetail && shown.columnChoice.get(index) !== false;
    return isOmitted && cells[index]?.values.length ? [`${title} ${cells[index].text}`] : [];
  });
  return rest.length > 0 ? `Also at ${node}: ${rest.join(' · ')}` : '';
}
