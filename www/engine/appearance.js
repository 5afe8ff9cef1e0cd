/**
 * Applies a protocol's presentation to its setup and its frames, so that views read one object. Traces, and protocols
 * that declare none, get defaults.
 */

/** @typedef {import('./shapes.js').Appearance} Appearance */
/** @typedef {import('./messages.js').Column} Column */
/** @typedef {import('./messages.js').Frame} Frame */
/** @typedef {import('./drive.js').Core} Core */

/** The kinds of undeclared columns, inferred from their ids. @type {[RegExp, Column['kind']][]} */
const KINDS_BY_ID = [
  [/^role$/i, 'role'],
  [/^(current_?)?term$/i, 'term'],
  [/^(leader|host|vote|voted_?for)$/i, 'node'],
];

/**
 * A core's setup with the style of each column.
 * @param {Core} core
 * @param {import('./messages.js').Parser} parser
 * @returns {Omit<import('./messages.js').Setup, 'protocols' | 'roles'>}
 */
export function styledSetup(core, parser) {
  /** @type {import('./shapes.js').Setup & {appearance: Appearance}} */
  const setup = core.setup();
  const { appearance } = setup;
  const styles = appearance.columns;
  const columns = setup.columns.map((column, index) => {
    const place = styles.findIndex(({ id }) => id === column.id);
    const kind = KINDS_BY_ID.find(([pattern]) => pattern.test(column.id))?.[1] ?? 'text';
    return { ...column, kind, rank: 0, chars: 0, ...styles[place], place: place < 0 ? styles.length + index : place };
  });
  const linkRelation = appearance.linkRelation ?? setup.relations.find(({ id }) => id === 'connection')?.id ?? null;
  const parsed = parser.parseScript(setup.script);
  return { ...setup, columns, linkRelation, parsed, cast: parsed.nodes };
}

/**
 * The core's shown frame, with its typed cells and timeouts.
 * @param {Core} core
 * @param {number | undefined} since
 * @returns {Frame}
 */
export function drawnFrame(core, since) {
  /** @type {Frame & {drawings: import('./shapes.js').RowDrawings[]}} */
  const { drawings, ...frame } = core.frame(since, true);
  for (const [index, row] of frame.rows.entries()) {
    const { timeout = row.timers[0]?.word, cells = [] } = drawings[index] ?? {};
    for (const timer of row.timers) timer.isTimeout = timer.word === timeout;
    for (const [column, drawing, drawingWas] of cells) Object.assign(row.cells[column] ?? {}, { drawing, drawingWas });
  }
  return frame;
}
