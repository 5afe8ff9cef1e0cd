/**
 * Merges a core's presentation data into its setup, frames and messages, so that views read one object. Traces, cores
 * of earlier releases and protocols that declare none get defaults.
 */

/** @typedef {import('./shapes.js').Appearance} Appearance */
/** @typedef {import('./messages.js').Column} Column */
/** @typedef {import('./messages.js').Frame} Frame */
/** @typedef {import('./drive.js').Core} Core */

/** @type {Appearance} */
const DEFAULT_APPEARANCE = {
  columns: [],
  timeoutTitle: 'Timer',
  timeoutRank: 3,
  linkRelation: null,
  tableColumns: [],
  hubColumn: null,
  indexPrefix: '#',
  committedLabel: 'committed',
  pendingLabel: 'not known to be committed',
  hasDiagrams: false,
  historyFrames: 0,
};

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
  /** @type {import('./shapes.js').Setup} */
  const setup = core.setup();
  /** @type {Appearance} */
  const appearance = { ...DEFAULT_APPEARANCE, ...core.appearance?.() };
  const styles = appearance.columns;
  const columns = setup.columns.map((column, index) => {
    const place = styles.findIndex(({ id }) => id === column.id);
    const kind = KINDS_BY_ID.find(([pattern]) => pattern.test(column.id))?.[1] ?? 'text';
    return { ...column, kind, rank: 0, chars: 0, ...styles[place], place: place < 0 ? styles.length + index : place };
  });
  const linkRelation = appearance.linkRelation ?? setup.relations.find(({ id }) => id === 'connection')?.id ?? null;
  const parsed = parser.parseScript(setup.script);
  return { ...setup, columns, appearance, linkRelation, parsed, cast: parsed.nodes };
}

/**
 * The core's shown frame, with its typed cells and timeouts.
 * @param {Core} core
 * @param {number | undefined} since
 * @returns {Frame}
 */
export function drawnFrame(core, since) {
  /** @type {Frame} */
  const frame = core.frame(since);
  /** @type {import('./shapes.js').RowDrawings[]} */
  const drawings = core.drawings?.(frame.since) ?? [];
  for (const [index, row] of frame.rows.entries()) {
    const { timeout = row.timers[0]?.word, cells = [] } = drawings[index] ?? {};
    for (const timer of row.timers) timer.isTimeout = timer.word === timeout;
    for (const [column, drawing, drawingWas] of cells) Object.assign(row.cells[column] ?? {}, { drawing, drawingWas });
  }
  return frame;
}

/**
 * The core's last messages, each with its shape and term.
 * @param {Core} core
 * @param {number} count
 * @returns {import('./messages.js').Message[]}
 */
export function styledMessages(core, count) {
  if (!core.styledMessages)
    return core.messages(count).map((/** @type {object} */ card) => ({ ...card, shape: 'request', term: null }));
  return core.styledMessages(count).map((/** @type {[object, object]} */ [card, style]) => Object.assign(card, style));
}
