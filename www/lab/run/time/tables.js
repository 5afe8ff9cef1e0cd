/**
 * Lists of the tables of Over time. A list only grows at its end, so that no table moves while it is being read.
 */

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
