/**
 * Lists of the tables of Over time. A list only grows at its end, so that no table moves while it is being read.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {{frame: number, since: number}} Span - a table shows `frame`, compared with `since` */

/**
 * Adds a table for each of the frames that lie after the last table.
 * @template {Span} T
 * @param {readonly T[]} tables
 * @param {readonly number[]} frames - in order
 * @returns {(T | Span)[]}
 */
export function appended(tables, frames) {
  /** @type {(T | Span)[]} */
  const all = [...tables];
  for (const frame of frames) {
    const since = all.at(-1)?.frame;
    if (since === undefined || frame > since) all.push({ frame, since: since ?? 0 });
  }
  return all;
}

/**
 * The frames that the engine chooses, and the last frame of the branch if it shows anything new.
 * @param {Pick<Lab, 'tables' | 'frame' | 'setup'>} lab
 * @param {{frames: number}} status
 * @param {number} [known] - the frame of the last table that the reader already has
 */
export function tablesToEnd(lab, { frames }, known = 0) {
  const tables = lab.tables();
  const since = Math.max(known, tables.at(-1) ?? 0);
  if (frames <= since) return tables;
  const { rows, isKey } = lab.frame({ frame: frames, since, isTextOnly: true });
  const hasChanged = rows.some(
    ({ cells, statusWas }) =>
      statusWas !== '' || cells.some(({ isChanged }, index) => isChanged && !lab.setup.columns[index]?.isDetail),
  );
  return isKey || hasChanged ? [...tables, frames] : tables;
}

/**
 * The table that lies `by` tables from a frame, or the last one in that direction.
 * @param {readonly number[]} tables
 * @param {number} from
 * @param {number} by
 * @returns {number | undefined} undefined if there is none in that direction
 */
export function nextTable(tables, from, by) {
  if (by > 0)
    return tables
      .filter((frame) => frame > from)
      .slice(0, by)
      .at(-1);
  return tables.filter((frame) => frame < from).slice(by)[0];
}
