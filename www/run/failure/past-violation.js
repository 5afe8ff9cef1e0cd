/**
 * Tells a violation that the table still shows from one that lies in the past.
 *
 * An invariant about a run's history stays violated for good, although the nodes may since have repaired the damage.
 * The core reports both alike, so the cells that it marks are compared with those that it marked at first. In doubt a
 * violation counts as past, because it is always true that it has happened.
 */

/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/messages.js').PropertyResult} PropertyResult */
/** @typedef {Pick<import('../../engine/messages.js').Lab, 'frame'>} Lab */
/** @typedef {Frame['rows'][number]['cells'][number]} Cell */

/** A frame is replayed from a checkpoint, so this many first frames of violations are remembered. */
const REMEMBERED_MAX = 16;

/** @type {WeakMap<Lab, Map<string, Frame>>} */
const remembered = new WeakMap();

/** @param {Lab} lab @param {number} branch - the shown one @param {number} frame */
function firstFrame(lab, branch, frame) {
  const frames = remembered.get(lab) ?? new Map();
  remembered.set(lab, frames);
  const key = `${branch}.${frame}`;
  if (!frames.has(key)) {
    if (frames.size >= REMEMBERED_MAX) frames.clear();
    frames.set(key, lab.frame({ frame, isTextOnly: true }));
  }
  return /** @type {Frame} */ (frames.get(key));
}

/** Whether a marked cell still holds what it did. A log or a chain may have grown. @param {Cell} was @param {Cell} now */
function holdsStill(was, now) {
  return was.values.every((value, index) => value === now.values[index]);
}

/**
 * What has become of the cells that showed a violation: they show it still, one has `changed` its value, or the protocol
 * marks only a `part` of them, or none.
 * @param {Lab} lab
 * @param {Frame} frame
 * @param {PropertyResult} violated
 * @returns {'shown' | 'changed' | 'part'}
 */
function evidenceOf(lab, frame, { id, words, frame: since }) {
  if (since === null || since >= frame.frame) return 'shown';
  const first = firstFrame(lab, frame.branch, since);
  const was = first.properties.find((property) => property.id === id);
  // A property that had time to recover is about the present, and so is one that has been found violated in a new way.
  if (was?.status !== 'broken' || was.words !== words) return 'shown';
  // At the first frame, an assertion may have marked other columns too.
  const isMarked = (/** @type {number} */ column) => frame.rows.some(({ cells }) => cells[column]?.isFailed);
  const witnesses = first.rows
    .map(({ node, cells }) => {
      const now = frame.rows.find((row) => row.node === node)?.cells ?? [];
      return cells.flatMap((cell, column) => (cell.isFailed && isMarked(column) ? { cell, now: now[column] } : []));
    })
    .filter((cells) => cells.length > 0);
  if (witnesses.length === 0 || !witnesses.every((cells) => cells.some(({ now }) => now?.isFailed))) return 'part';
  return witnesses.every((cells) => cells.some(({ cell, now }) => now && holdsStill(cell, now))) ? 'shown' : 'changed';
}

/**
 * Whether a property was violated before a frame, which no longer shows that.
 * @param {Lab} lab
 * @param {Frame} frame - a frame of the shown branch
 * @param {PropertyResult} violated - one of its violated properties
 */
export function isPast(lab, frame, violated) {
  return evidenceOf(lab, frame, violated) !== 'shown';
}

/**
 * A frame without the marks that are left over from past violations. Of two nodes that disagreed, the protocol goes on
 * marking the one that has not changed, which is usually the one that was right.
 * @param {Lab} lab
 * @param {Frame} frame - a frame of the shown branch
 * @returns {Frame}
 */
export function withoutPastMarks(lab, frame) {
  if (frame.mark === 'failure' || !frame.rows.some(({ cells }) => cells.some(({ isFailed }) => isFailed))) return frame;
  const violated = frame.properties.filter(({ status }) => status === 'broken');
  if (violated.length === 0 || violated.some((one) => evidenceOf(lab, frame, one) !== 'part')) return frame;
  const rows = frame.rows.map((row) => ({ ...row, cells: row.cells.map((cell) => ({ ...cell, isFailed: false })) }));
  return { ...frame, rows };
}
