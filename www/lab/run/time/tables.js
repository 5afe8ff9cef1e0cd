/**
 * Lists of the tables of Over time. A list only grows at its end, so that no table moves while it is being read.
 */

import { marksOf } from './marks.js';

/** @typedef {import('../../engine/shapes.js').WrittenTable} WrittenTable */
/** @typedef {{frame: number, since: number}} Span - a table shows `frame`, compared with `since` */

/** @param {WrittenTable} written */
export function tableOfWritten(written) {
  const { frame, since, timeMs, headline } = written;
  return { frame, since, timeMs: timeMs ?? undefined, label: headline, written };
}

/**
 * The time that heads a table, if that may be later than its step: an author names it, or a deadline expires then.
 * @param {import('../../engine/messages.js').Lab} lab
 * @param {{frame: number, timeMs?: number | null | undefined} | undefined} table - of the shown branch
 */
export function ownTimeMs(lab, table) {
  if (!table) return undefined;
  if (typeof table.timeMs === 'number') return table.timeMs;
  const isFailure = marksOf(lab).some(({ kind, frame }) => kind === 'failure' && frame === table.frame);
  const summary = isFailure ? lab.failure(table.frame) : null;
  return summary?.frame === table.frame ? summary.timeMs : undefined;
}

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
