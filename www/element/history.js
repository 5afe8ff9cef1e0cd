/**
 * Supplies the history card with a window of key moments around the current frame. Moments are cached, and fetching
 * after a jump is debounced so that it does not slow down dragging.
 */

import { hasHistory, isTimeless, lookOf, termColumn } from './scene.js';
import { stepOf } from '../run/steps.js';
import { keysUpTo } from '../run/marks.js';
import { clock } from '../text/format.js';
import { show } from '../view/dom.js';
import { renderHistory } from '../view/history.js';
import { roleOf } from '../view/picture/nodes.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../view/history.js').Entry} Entry */

const WINDOW = 32;
/** The window moves when the current moment comes this close to one of its ends. */
const MARGIN = 6;
/** Lanes for more nodes would leave no space for the text. */
const LANES_MAX = 12;
/** This many missing moments are always fetched at once. */
const FETCH_FREELY = 3;
/** More are fetched once the frame has been unchanged for this long, or at this interval during playback. */
const REST_MS = 150;

/**
 * `movedAt`: when the shown frame last changed.
 * @type {WeakMap<object, {branch: string, from: number, entries: Map<number, Entry>, frame: number, movedAt: number,
 *   fetchedAt: number, timer: number}>}
 */
const caches = new WeakMap();

/** @param {Scene} scene */
export function drawHistory(scene) {
  const { lab, layout, shown, model, send } = scene;
  const { status, marks, frame } = model;
  show(layout.history, hasHistory(shown));
  if (layout.history.hidden || shown.isSkimmed) return;
  const now = performance.now();
  const start = { branch: '', from: 0, entries: new Map(), frame: -1, movedAt: 0, fetchedAt: 0, timer: 0 };
  const cache = caches.get(layout) ?? start;
  caches.set(layout, cache);
  clearTimeout(cache.timer);
  if (cache.frame !== status.frame) Object.assign(cache, { frame: status.frame, movedAt: now });
  // A key frame becomes a failure when an assertion about it is decided later.
  const branch = `${status.branch}.${status.outcome.frame}`;
  if (cache.branch !== branch) Object.assign(cache, { branch, entries: new Map() });
  const from = windowStart(cache.from, keysUpTo(model, status.frame) - 1, status.keys);
  const frames = marks.slice(from, Math.min(status.keys, from + WINDOW)).map((mark) => mark.frame);
  const isMissing = (/** @type {number} */ at) => !cache.entries.has(at);
  const [first, last] = [frames.findIndex(isMissing), frames.findLastIndex(isMissing)];
  if (first >= 0) {
    const isTooSoon = now - (model.isPlaying ? cache.fetchedAt : cache.movedAt) < REST_MS;
    if (isTooSoon && last - first >= FETCH_FREELY && cache.entries.size > 0) {
      cache.timer = window.setTimeout(() => send({ do: 'redraw' }), REST_MS);
      return;
    }
    for (const moment of lab.overTime(from + first, last - first + 1))
      cache.entries.set(moment.frame, entryOf(scene, moment));
    cache.fetchedAt = performance.now();
  }
  /** @type {Entry[]} */
  const entries = frames.flatMap((at) => cache.entries.get(at) ?? []);
  Object.assign(cache, { from, entries: new Map(entries.map((entry) => [entry.frame, entry])) });
  // A step between key moments has a row while it is shown.
  const before = entries.findLast((entry) => entry.frame <= status.frame);
  if (before && before.frame < status.frame && !model.isPlaying) {
    const caption = frame.since === before.frame ? model.caption : lab.caption({ since: before.frame });
    const sentence = `${caption.headline}.`;
    const between = { frame: status.frame, timeMs: frame.timeMs, sentence, mark: /** @type {const} */ ('') };
    entries.splice(entries.indexOf(before) + 1, 0, entryOf(scene, between));
  }
  // Without roles, all lanes would look the same.
  const hasRoles = lab.setup.columns.some(({ kind }) => kind === 'role') || frame.rows.some((row) => roleOf(row).tone);
  renderHistory(
    layout.history,
    {
      branch: status.branch,
      entries,
      frame: status.frame,
      nodes: frame.rows.length > LANES_MAX || !hasRoles ? [] : frame.rows.map(({ node, name }) => ({ node, name })),
      hasTerms: termColumn(lab.setup) >= 0,
      earlier: from > 0 ? (marks[from - 1]?.frame ?? null) : null,
      later: from + WINDOW < status.keys ? (marks[from + WINDOW]?.frame ?? null) : null,
      when: isTimeless(scene)
        ? (entry) => `step ${stepOf(entry.frame, scene.model.start)}`
        : (entry) => clock(entry.timeMs),
      look: lookOf,
    },
    send,
  );
}

/**
 * The first index of a window that holds the current moment. It stays where it is for as long as possible.
 * @param {number} from - where the window starts now
 * @param {number} current - the index of the current moment
 * @param {number} total
 */
export function windowStart(from, current, total) {
  const isInside = current >= from + MARGIN && current < from + WINDOW - MARGIN;
  return Math.max(0, Math.min(total - WINDOW, isInside ? from : current - WINDOW / 2));
}

/** @param {Scene} scene @param {Omit<Entry, 'lanes'>} moment @returns {Entry} */
function entryOf({ lab, model }, { frame, timeMs, sentence, mark }) {
  const rows = model.frame.rows.length > LANES_MAX ? [] : lab.frame({ frame, isTextOnly: true }).rows;
  const column = termColumn(lab.setup);
  const lanes = rows.map(({ node, status, cells }) => ({
    node,
    term: Number.parseInt(cells[column]?.text ?? '', 10) || 0,
    isLeader: cells.some(({ tone }) => tone === 'leader'),
    isDown: status === 'crashed' || status === 'left',
  }));
  return { frame, timeMs, sentence, mark, lanes };
}
