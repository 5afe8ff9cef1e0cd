/**
 * An immutable snapshot of a lab's state. All views render from one snapshot, so the table, its caption and the
 * timeline always show the same moment.
 */

import { keysUpTo, marksOf } from './time/marks.js';
import { ownTimeMs, tableOfWritten } from './time/tables.js';
import { stopsOf } from './play/stops.js';
import { isDecided } from './failure/verdict.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('../engine/messages.js').Status} Status */
/**
 * A table of Over time or of the slides. Without `text` it has the engine's caption.
 * @typedef {{frame: number, since: number, timeMs?: number | undefined, headline?: string | undefined,
 *   text?: string | undefined, written?: import('../engine/shapes.js').WrittenTable}} Table
 */

/**
 * @typedef {object} ViewModel
 * @property {Status} status
 * @property {Mark[]} marks
 * @property {number} start - the frame after which steps are counted
 * @property {Frame} frame - the current frame; each cell's `was` is its value at `frame.since`
 * @property {Table | undefined} table - the one at that frame, whose caption, marks and time are shown
 * @property {boolean} isSinceTable - `frame.since` is the frame of the table before it
 * @property {Frame} narrated - the shown frame, or while the run plays the last key frame before it
 * @property {import('../engine/messages.js').Caption} caption - describes the steps from `frame.since` to `narrated`
 * @property {import('../engine/messages.js').PropertyResult[]} last - the status of the properties at the last frame of the
 *   branch
 * @property {number | null} sinceMs - the time of `frame.since`, if that is not the previous step
 * @property {number} nowMs - the displayed time; no event occurs between the frame's time and this
 * @property {boolean} isPlaying
 * @property {boolean} isLive - playback is at the end of the recorded frames
 * @property {number} speed
 * @property {number} rate - the current multiple of real time
 * @property {boolean} isUntouched - the user has not interacted yet
 * @property {boolean} isToRun - the scenario has not reached its end
 * @property {string} id - "branch.frame.since.narrated"; every rendered part is tagged with it
 */

/**
 * The view and playback state that a snapshot depends on.
 * @typedef {object} ViewState
 * @property {'key' | 'all'} unit
 * @property {import('./play/stops.js').Stop[]} [stops] - each of these frames is compared with the one before it
 * @property {Table[]} [tables] - those of the branch
 * @property {boolean} isFollowing - the run plays or has just stopped; the last key frame's changes then stay marked
 * @property {boolean} [isSkimmed] - frames pass too fast to read, so only the last step is named, and no change is
 *   marked
 * @property {number} positionMs - the playback clock
 * @property {number} ranMs - the time up to which the branch has run
 * @property {boolean} isPlaying
 * @property {boolean} isLive
 * @property {number} speed
 * @property {number} rate
 * @property {boolean} isUntouched - the user has not interacted yet, so no changes are highlighted
 */

/** @typedef {Pick<ViewModel, 'frame' | 'narrated' | 'caption'> & {tableMs?: number | undefined}} Frames */

/**
 * @returns {(lab: Lab, view: ViewState) => ViewModel}
 */
export function createViewModel() {
  /** @type {{signature: string, frames: Frames} | null} */
  let last = null;
  /** @type {{at: string, properties: import('../engine/messages.js').PropertyResult[]}} */
  let end = { at: '', properties: [] };
  return (lab, view) => {
    const status = lab.status();
    const marks = marksOf(lab, status);
    // A newly added computed column is always last.
    const columns = `${lab.setup.columns.length}.${lab.setup.columns.at(-1)?.id}`;
    const { unit, isFollowing, isPlaying, isUntouched, isSkimmed } = view;
    const inputs = [unit, isFollowing, isPlaying, isUntouched, isSkimmed, status.outcome.frame, columns];
    const tables = tablesOf(view, status);
    const table = tables.find(({ frame }) => frame === status.frame);
    const previous = table && tables.find(({ frame }) => frame === table.since);
    const signature = JSON.stringify([status.branch, status.frame, inputs, table, previous?.timeMs]);
    if (last?.signature !== signature) {
      const frames = table
        ? framesOfTable(lab, table, previous, isUntouched)
        : takeFrames(lab, view, { status, marks }, last?.frames);
      last = { signature, frames };
    }
    const { frame, narrated, caption, tableMs = frame.timeMs } = last.frames;
    const at = `${status.branch}.${status.frames}`;
    if (frame.frame === status.frames) end = { at, properties: frame.properties };
    else if (end.at !== at) end = { at, properties: lab.frame({ frame: status.frames }).properties };
    return Object.freeze({
      status,
      marks,
      start: lab.startFrame(),
      frame,
      table,
      isSinceTable: previous !== undefined,
      narrated,
      last: end.properties,
      caption,
      sinceMs: frame.since < frame.frame - 1 ? caption.sinceMs : null,
      nowMs: view.isFollowing || frame.frame === status.frames ? Math.max(view.positionMs, tableMs) : tableMs,
      isToRun: lab.setup.endMs !== null && view.ranMs < lab.setup.endMs && !isDecided(status.outcome),
      isPlaying: view.isPlaying,
      isLive: view.isLive,
      speed: view.speed,
      rate: view.rate,
      isUntouched: view.isUntouched,
      id: `${frame.branch}.${frame.frame}.${frame.since}.${narrated.frame}`,
    });
  };
}

/** Those of the slides, or else of a run that stands still. @param {ViewState} view @param {Status} status @returns {Table[]} */
function tablesOf({ stops = [], tables = [], isPlaying, isSkimmed }, status) {
  const written = stopsOf({ stops }, status).flatMap(({ table }) => (table ? tableOfWritten(table) : []));
  if (written.length > 0) return written;
  return isPlaying || isSkimmed ? [] : tables;
}

/** @param {Lab} lab @param {Table} table @param {Table | undefined} previous @param {boolean} isUntouched @returns {Frames} */
function framesOfTable(lab, table, previous, isUntouched) {
  const { headline, text } = table.written ?? table;
  // A line of an explanation has only a text.
  const words = headline ? { headline, text: text ?? '' } : { headline: text?.replace(/\.$/, '') ?? '', text: '' };
  const generated = lab.caption({ since: table.since, frame: table.frame });
  const sinceMs = ownTimeMs(lab, previous) ?? generated.sinceMs;
  const caption = { ...generated, sinceMs, ...(text !== undefined && { ...words, events: [] }) };
  const frame = lab.frame({ since: isUntouched ? table.frame : table.since });
  return { frame, narrated: frame, caption, tableMs: ownTimeMs(lab, table) };
}

/**
 * A frame without a table is compared with the previous stop, key frame or step.
 * @param {Lab} lab
 * @param {ViewState} view
 * @param {{status: Status, marks: Mark[]}} run
 * @param {Frames | undefined} before
 * @returns {Frames}
 */
function takeFrames(lab, { unit, isFollowing, isPlaying, isUntouched, isSkimmed, stops = [] }, run, before) {
  const shown = run.status.frame;
  const keyBefore = (/** @type {number} */ at) => run.marks[keysUpTo(run, at - 1) - 1]?.frame ?? 0;
  /** @param {number} since */
  const compared = (since) => {
    const caption = lab.caption({ since, frame: shown });
    const frame = lab.frame({ since: isUntouched ? shown : since });
    return { frame, narrated: frame, caption };
  };
  const stop = stopsOf({ stops }, run.status).findIndex(({ frame }) => frame === shown);
  if (stop > 0) return compared(stops[stop - 1]?.frame ?? 0);
  if (isSkimmed) {
    const frame = lab.frame({ since: shown });
    // A caption would replay the run from a checkpoint once more.
    const headline = frame.sentence.replace(/\.$/, '');
    const empty = { text: '', label: '', steps: 0, columns: [], highlight: null, violates: '', hasAnswer: false };
    return { frame, narrated: frame, caption: { ...empty, messages: [], events: [], headline, sinceMs: frame.timeMs } };
  }
  if (unit === 'all') return compared(Math.max(0, shown - 1));
  const key = keyBefore(shown + 1);
  if (!isFollowing || key === shown || key === 0) return compared(keyBefore(shown));
  const since = keyBefore(key);
  if (!isPlaying) return compared(since);
  // The caption stays with the last key frame, so that it can be read while the run plays.
  const frame = lab.frame({ since });
  const isKnown =
    before?.narrated.branch === frame.branch && before.narrated.frame === key && before.frame.since === since;
  const narrated = isKnown ? before.narrated : lab.frame({ frame: key });
  const caption = isKnown ? before.caption : lab.caption({ since, frame: key });
  return { frame, narrated, caption };
}
