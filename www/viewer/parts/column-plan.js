/**
 * Decides which columns the table has and how wide they are, in em.
 *
 * The plan depends on the protocol, the script and the available width rather than on the frame, so columns stay put
 * during a run. It changes only when a cell needs more width than was reserved, when a hidden column shows or explains a
 * violation, or when a column that gains content fits into the space on the right.
 */

/** @typedef {import('../shapes.js').Column} Column */
/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {import('../shapes.js').Setup} Setup */

/**
 * A planned column. `index` is -1 for the timer. A roomy column has space for "was → now" on one line.
 * @typedef {object} Slot
 * @property {number} index
 * @property {Column['kind'] | 'timer'} kind
 * @property {string} title
 * @property {number} width
 * @property {boolean} isRoomy
 */

/**
 * Measurements accumulated over the frames shown so far. Values only grow.
 * @typedef {object} Survey
 * @property {string[]} names
 * @property {number} scale - the ratio of the actual font's width to the `textWidth` estimate
 * @property {Map<number, {word: number, text: number}>} widths - a column's longest word and longest text
 * @property {Set<number>} used - the columns that have had a non-zero value, in order of first use
 * @property {Set<number>} failed
 * @property {number | null} timeoutMs - the length of the first timeout
 * @property {{expected: string[], hasRequests: boolean, isScripted: boolean}} script - `isScripted`: the script itself
 *   sends requests
 */

/**
 * @typedef {object} Preferences
 * @property {number[]} columns - the non-empty columns, or those that the author named
 * @property {boolean} [isNamed] - the author named the columns, in this order
 * @property {Map<number, boolean>} [choice] - the columns that the user turned on or off
 * @property {Map<number, number>} [ranks] - the only columns to choose from, ranked as by `rankColumns`
 * @property {string[]} [explained] - for a full table: the ids of the columns that an open explanation is about
 * @property {string[]} [preferred] - for a full table: the ids of the columns that a request has changed
 * @property {string} [corner] - the heading of the names, which says when the table is: "After step 6"
 * @property {number} [spread] - how much of the spare width each column may take
 * @property {boolean} [isWhole] - an author's text refers to the cells, so they are not folded
 * @property {boolean} [isCompact]
 * @property {boolean} [isNarrow]
 */

/** A script that leaves every step to the reader sets timers and delays beyond this. Such times are not worth showing. */
export const PARKED_MS = 300_000;
export const TIMER = -1;
/** With more nodes than this, sets and tallies show counts instead of one slot per node. */
export const SLOTS_MAX = 7;
/** Longer entry labels are truncated. */
export const LABEL_CHARS_MAX = 14;
/** The maximum width of a text column. Only longer words are broken. */
export const TEXT_MAX = 24;
/** A text of any length grows into spare room by this much at a time. */
const TEXT_STEP = 8;
/** The width of “crashed” below a node's name. */
const STATUS_WIDTH = 2.6;
/** The width of “After step 999”. */
const CORNER_WIDTH = 6.3;

const CHIP = 1.68;
const ARROW = 1.55;
/** The widths of a sequence: in a tight table, beside several tallies, and the usual minimum, preferred and maximum. */
const SEQUENCE = { tight: 9.2, crowded: 13.4, least: 17.2, preferred: 20.4, most: 62 };
/** The part of a sequence's width that its indices cannot use. */
export const SEQUENCE_PADDING = 0.4;
/** The order in which kinds of columns get their roomy widths. */
const ROOMY_FIRST = ['tally', 'text', 'role', 'node', 'bytes', 'timer'];
/** The space that is kept free for a column that may be used later. */
const RESERVE = 11;

/** An estimate of a text's width in the semibold sans face, which needs no layout. @param {string} text */
export function textWidth(text) {
  let width = 0;
  for (const sign of text) {
    if (" .,:;'|!ijlI()[]{}ïí".includes(sign)) width += 0.31;
    else if ('ftr-"'.includes(sign)) width += 0.43;
    else if ('mwMW@%'.includes(sign)) width += 0.92;
    else if (sign >= '\u2e80') width += 1.05;
    else width += sign === sign.toLowerCase() ? 0.62 : 0.72;
  }
  return width;
}

/** @param {Setup} setup @returns {Survey} */
export function createSurvey(setup) {
  const { lines } = setup.parsed;
  const expected = lines.flatMap(({ keyword, args }) =>
    keyword === 'expect' && args.at(-1) !== 'nothing' ? args : [],
  );
  const asks = lines.some(({ action }) => action?.request);
  const script = { expected, hasRequests: asks || setup.endMs === null, isScripted: asks };
  return {
    names: [...setup.cast],
    scale: 1,
    widths: new Map(),
    used: new Set(),
    failed: new Set(),
    timeoutMs: null,
    script,
  };
}

/**
 * Adds a frame's rows to a survey.
 * @param {Survey} survey
 * @param {Setup} setup
 * @param {Row[]} rows
 * @param {number[]} measured - the columns whose widths matter
 */
export function observe(survey, setup, rows, measured) {
  for (const row of rows) {
    if (survey.names[row.node] !== row.name && !survey.names.includes(row.name)) survey.names.push(row.name);
    survey.timeoutMs ??= row.timers.find(({ isTimeout }) => isTimeout)?.totalMs ?? null;
    for (const [index, cell] of row.cells.entries()) {
      if (cell.isFailed) survey.failed.add(index);
      if (!survey.used.has(index) && cell.values.some((value) => value !== '0')) survey.used.add(index);
    }
    for (const index of measured) {
      const [kind, cell] = [setup.columns[index]?.kind, row.cells[index]];
      measure(survey, kind, index, cell);
      // The previous value is shown too, and its own frame may never have been.
      if (cell?.was && isUnsized(setup, index)) measure(survey, kind, index, { ...cell, text: cell.was });
    }
  }
  if (survey.timeoutMs !== null) survey.used.add(TIMER);
}

/** Whether a column of a plug-in or a custom core holds texts of any length. @param {Setup} setup @param {number} index */
function isUnsized({ core, columns }, index) {
  return Boolean(core) && columns[index]?.kind === 'text' && columns[index].chars === 0;
}

/**
 * @param {Survey} survey
 * @param {Column['kind'] | undefined} kind
 * @param {number} index
 * @param {Row['cells'][number] | undefined} cell
 */
function measure({ widths }, kind, index, cell) {
  if (!cell || kind === 'nodes' || kind === 'tally' || kind === 'bytes') return;
  const seen = widths.get(index) ?? { word: 0, text: 0 };
  widths.set(index, seen);
  if (cell.drawing?.kind === 'sequence') {
    for (const { label, term } of cell.drawing.entries) {
      const termWidth = term === null ? 0 : 0.75 + 0.45 * String(term).length;
      // Most labels are too short to matter, and fifty logs have a thousand of them.
      if (0.6 * label.length + termWidth < seen.word) continue;
      seen.word = Math.max(seen.word, 0.88 * textWidth(label.slice(0, LABEL_CHARS_MAX)) + termWidth);
    }
  } else if (kind !== 'sequence') {
    const text = (kind === 'role' ? (cell.values[0] ?? '') : cell.text).slice(0, 200);
    seen.text = Math.max(seen.text, textWidth(text));
    for (const word of text.split(' ')) seen.word = Math.max(seen.word, textWidth(word));
  }
}

/**
 * @param {Setup} setup
 * @param {Survey} survey
 * @param {Preferences} preferences
 * @param {Row[]} rows - a compact table prefers the columns that change or fail in these
 * @param {number} hostWidth - the width of the table's host
 * @returns {{nameWidth: number, slots: Slot[]}}
 */
export function planColumns(setup, survey, preferences, rows, hostWidth) {
  const { isCompact = false, isNarrow = false } = preferences;
  const isTight = isCompact || isNarrow;
  const names = [...survey.names, ...(setup.parts ?? []).map(({ id }) => id)];
  const longestName = Math.min(TEXT_MAX / 2, Math.max(0, ...names.map(textWidth)));
  const widthFor = (/** @type {number} */ text) => text * survey.scale + (isTight ? 1.15 : 1.6);
  let nameWidth = widthFor(Math.max(isCompact ? 0 : STATUS_WIDTH, preferences.corner ? CORNER_WIDTH : 0, longestName));
  const { ranks, late } = rankColumns(setup, survey, preferences, rows);
  const sized = (/** @type {number} */ index) => sizeOf(setup, survey, index, isTight);
  let free = hostWidth - nameWidth - 0.4;

  /** @type {ReturnType<typeof sizeOf>[]} */
  const chosen = [];
  // Pinned columns do not displace others: the table scrolls instead.
  let pinned = 0;
  for (const [index, rank] of [...ranks].sort((one, other) => one[1] - other[1])) {
    const slot = sized(index);
    if (rank < 0) pinned += slot.width;
    else if (slot.width <= free || chosen.length === 0 || rank === 0) free -= slot.width;
    else continue;
    chosen.push(slot);
  }
  free -= pinned;
  // A node's status is written below its name, unless its role shows it.
  const hasRole = chosen.some(({ kind }) => kind === 'role');
  if (rows.some(({ status }) => status === 'paused' || (status !== 'running' && !hasRole))) {
    const more = Math.max(0, widthFor(STATUS_WIDTH) - nameWidth);
    nameWidth += more;
    free -= more;
  }
  // Long texts wrap more before the table scrolls.
  const slack = chosen.reduce((sum, slot) => sum + slot.width - slot.wrapped, 0);
  const squeeze = free < 0 && slack > 0 ? Math.min(1, -free / slack) : 0;
  for (const slot of chosen) slot.width -= squeeze * (slot.width - slot.wrapped);
  free += squeeze * slack;

  const sequence = chosen.find(({ kind }) => kind === 'sequence');
  /** @param {Slot | undefined} slot @param {number} width */
  const widen = (slot, width) => {
    if (!slot) return;
    const more = Math.max(0, Math.min(free, width - slot.width));
    slot.width += more;
    free -= more;
  };
  const mayGrow = !sequence && !isTight && !preferences.isNamed && setup.appearance.columns.length > 0;
  for (const kind of isCompact ? [] : ROOMY_FIRST) {
    if (kind !== 'tally' && survey.script.hasRequests) widen(sequence, SEQUENCE.preferred);
    const group = chosen.filter((slot) => slot.kind === kind);
    const more = group.reduce((sum, slot) => sum + slot.roomy - slot.width, 0);
    if (more > free - (mayGrow ? RESERVE : 0)) continue;
    free -= more;
    for (const slot of group) Object.assign(slot, { width: slot.roomy, isRoomy: true });
  }
  if (!isCompact) widen(sequence, SEQUENCE.most);

  const slots = inOrder(setup, preferences, chosen);
  for (const slot of late.map(sized)) {
    if (slot.width > free) continue;
    free -= slot.width;
    slots.push(slot);
  }
  // Texts that wrap share what is left. They grow in large steps, so that the columns seldom move.
  const lineOf = (/** @type {Slot} */ { index }) => widthFor(survey.widths.get(index)?.text ?? 0);
  const wrapping = slots.filter((slot) => isUnsized(setup, slot.index) && lineOf(slot) > slot.width + 1);
  for (const [done, slot] of wrapping.entries()) {
    const wanted = Math.ceil(lineOf(slot) / TEXT_STEP) * TEXT_STEP;
    widen(slot, Math.min(wanted, slot.width + free / (wrapping.length - done)));
  }
  const share = Math.min(preferences.spread ?? (isCompact ? 3 : 0), free / slots.length);
  for (const slot of slots) widen(slot, slot.width + share);
  return { nameWidth, slots };
}

/**
 * How many indices a sequence shows, given its longest label.
 * @param {Survey} survey
 * @param {Slot} slot
 */
export function indicesIn({ widths, scale }, { index, width }) {
  const label = scale * (widths.get(index)?.word || 3.6);
  return Math.max(1, Math.floor((width - SEQUENCE_PADDING) / Math.max(4.1, label + 0.8)));
}

/**
 * The rank of each column that is wanted from the start: lower is more important, 0 is never dropped, and -1 is pinned.
 * The `late` columns are appended where they fit.
 * @param {Setup} setup
 * @param {Survey} survey
 * @param {Preferences} preferences
 * @param {Row[]} rows
 */
function rankColumns({ columns, appearance, endMs, core }, survey, preferences, rows) {
  const { expected, hasRequests, isScripted } = survey.script;
  const { isCompact, isNarrow, isNamed, choice = new Map() } = preferences;
  if (preferences.ranks)
    return { ranks: new Map([...preferences.ranks].filter(([index]) => choice.get(index) !== false)), late: [] };
  const isDeclared = appearance.columns.length > 0;
  // A script without requests is about elections or membership, so what it asserts matters more than the log.
  const isAboutLog = hasRequests && columns.some(({ kind }) => kind === 'sequence');
  /** @type {Map<number, number>} */
  const ranks = new Map();
  for (const [index, { id, kind, rank, place, isDetail }] of columns.entries()) {
    const isListed = preferences.columns.includes(index);
    let own = kind === 'sequence' && !hasRequests ? 6.5 : rank || Infinity;
    // Tallies belong together, so no other column is ranked between them.
    if (kind === 'tally') own = columns.find((one) => one.kind === kind)?.rank || Infinity;
    // Who voted for whom matters less than how far a log is committed, unless votes are what commits it. A plug-in's
    // columns keep the order that its author has given them.
    if (isAboutLog && isScripted && !isCrowded(columns) && typeof core !== 'object')
      own += kind === 'node' ? Infinity : kind === 'tally' ? 3 : 0;
    // The last assertions of a script tend to be its point.
    const recency = 1 - (expected.lastIndexOf(id) + 1) / (expected.length + 1);
    // A detail that the protocol styles repeats what a log or a role shows.
    const isRepeated = isAboutLog && isDetail && place < appearance.columns.length;
    // Any other detail is asserted only by a script that is about it, so it outranks the timer.
    const assertedRank = isDetail ? Math.max(2, appearance.timeoutRank - 1) : 5;
    if (recency < 1 && isDeclared && !isCompact && !isRepeated)
      own = Math.min(own, (isAboutLog ? assertedRank : 2) + recency);
    if (isNamed || !isDeclared) own = isListed ? Math.min(own, 9) : Infinity;
    if (isCompact) {
      const isChanged = rows.some(
        ({ cells, status, statusWas }) =>
          ((status === 'running' && statusWas !== 'absent') || kind === 'role') && cells[index]?.isChanged,
      );
      if (isChanged && !isDetail) own = 0.5 + Math.min(own, 10) / 100;
      else if (kind === 'sequence' && rows.every(({ cells }) => !cells[index]?.values.length)) own = Infinity;
      if (rows.some(({ cells }) => cells[index]?.isFailed)) own = Math.min(own, 0.2);
    } else {
      if (survey.failed.has(index) && !isNamed) own = Math.min(own, 1.5);
      // These come before the other columns, and keep their order of importance.
      if (!isNamed && preferences.preferred?.includes(id)) own = Math.min(own, 1.8 + Math.min(own, 10) / 100);
      const importance = isNamed || !survey.used.has(index) ? -1 : (preferences.explained?.indexOf(id) ?? -1);
      if (importance >= 0) own = Math.min(own, 1.6 + importance / 100);
      if (isListed && (!isDeclared || (isNamed && !isNarrow))) own = 0;
      // Computed columns have a negative `place`, and are pinned.
      if (choice.get(index) || place < 0) own = -1;
    }
    if (own !== Infinity && choice.get(index) !== false) ranks.set(index, own);
  }
  // A script that needs to control the timers makes them outlast the run.
  const isIdle = (survey.timeoutMs ?? 0) > (endMs === null ? PARKED_MS : Math.max(2 * endMs, 30_000));
  const hasTimer = appearance.timeoutRank > 0 && !isCompact && !isIdle && endMs !== 0;
  if (hasTimer && isDeclared && appearance.timeoutRank <= 4)
    ranks.set(TIMER, isNamed && !isNarrow ? 9 : appearance.timeoutRank);
  const isLate = (/** @type {number} */ index) =>
    !ranks.has(index) &&
    (index === TIMER ? hasTimer : preferences.columns.includes(index) && choice.get(index) !== false);
  return { ranks, late: [...survey.used].filter(isLate) };
}

/** Whether there are several tallies. @param {Setup['columns']} columns */
function isCrowded(columns) {
  return columns.filter(({ kind }) => kind === 'tally').length > 1;
}

/**
 * Orders the columns from left to right. The timer follows the role and the term.
 * @template {Pick<Slot, 'index'> & Partial<Slot>} S
 * @param {Setup} setup
 * @param {Preferences} preferences
 * @param {S[]} slots
 */
export function inOrder({ columns }, { columns: named, isNamed }, slots) {
  const placeOf = (/** @type {S} */ { index }) =>
    isNamed && named.includes(index) ? named.indexOf(index) - named.length : (columns[index]?.place ?? 0);
  const ordered = slots.filter(({ index }) => index !== TIMER).sort((one, other) => placeOf(one) - placeOf(other));
  const after = ordered.findLastIndex(({ kind }) => kind === 'role' || kind === 'term');
  return ordered.toSpliced(after < 0 ? ordered.length : after + 1, 0, ...slots.filter(({ index }) => index === TIMER));
}

/**
 * Sizes a column: its usual width, its `roomy` width, and its minimum width when `wrapped`.
 * @param {Setup} setup
 * @param {Survey} survey
 * @param {number} index
 * @param {boolean} isTight
 * @returns {Slot & {roomy: number, wrapped: number}}
 */
function sizeOf(setup, { names, widths, scale }, index, isTight) {
  const { kind, title, chars } = setup.columns[index] ?? {
    kind: 'timer',
    title: setup.appearance.timeoutTitle,
    chars: 0,
  };
  const [word, text] = [scale * (widths.get(index)?.word ?? 0), scale * (widths.get(index)?.text ?? 0)];
  const padding = isTight ? 0.85 : 1.2;
  const hasSlots = names.length <= SLOTS_MAX;
  // Beside declared columns, a text of unknown length gets one of two widths and wraps.
  const guessed = setup.appearance.columns.length > 0 && kind === 'text' ? (text > 4.3 ? 9 : 0) : text;
  const usual = Math.min(TEXT_MAX, Math.max(word, chars > 0 ? chars * 0.6 * scale : guessed));
  const term = Math.max(word + 0.5, 1.65 + 0.62 * scale + (isTight ? 1 : 1.35));
  const number = chars > 0 ? Math.min(5.1, 1.2 * chars * scale + ARROW) : 4.3;
  const longestName = scale * Math.min(TEXT_MAX / 3, Math.max(0, ...names.map(textWidth)));
  const tally = names.length * CHIP + 0.4;
  /** The minimum and the roomy width of the content. @type {Record<Slot['kind'], [number, number]>} */
  const contents = {
    text: [Math.max(usual, number), chars > 3 && usual <= 8 ? 2 * usual + ARROW : 0],
    role: [usual + 1.6, 1.9 * usual + 1.6 + ARROW],
    term: [term, 0],
    node: [3.7, names.every((name) => name.length <= 2) ? 4 : 4.4 + longestName],
    nodes: hasSlots ? [names.length * CHIP - 0.1, 0] : [9, 0],
    tally: hasSlots ? [tally, tally + 6.4 * scale] : [5 + 6.4 * scale, 0],
    timer: [(isTight ? 1.7 : 2.3) + 2.6 * scale, 8.2],
    bytes: [(isTight ? 5 : 8) + 7 * scale, 23],
    sequence: [(isTight ? SEQUENCE.tight : isCrowded(setup.columns) ? SEQUENCE.crowded : SEQUENCE.least) - padding, 0],
  };
  const [least, roomy] = contents[kind];
  // A heading may wrap once.
  const heading = 0.86 * scale * Math.max(textWidth(title) / 1.7, ...title.split(' ').map(textWidth));
  const width = Math.max(least, kind === 'sequence' ? 0 : heading) + padding;
  const longestWord = word > TEXT_MAX ? 0 : word;
  const wrapped = kind === 'text' ? Math.min(width, Math.max(TEXT_MAX / 2, longestWord, heading) + padding) : width;
  return { index, kind, title, width, wrapped, roomy: Math.max(width, roomy + padding), isRoomy: false };
}
