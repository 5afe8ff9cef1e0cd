/**
 * What lies between key moments: their frames come in; the steps that a reader wants go out, and one row for each quiet
 * stretch. Nothing is known of a protocol: a heartbeat is a step that a node takes again, in the same words.
 */

/** @typedef {import('../../engine/messages.js').StoryLine} StoryLine */
/** @typedef {{frame: number, timeMs: number, mark?: string}} Edge */
/** @typedef {{changes: boolean, messages: boolean, heartbeats: boolean}} Wanted */
/**
 * Steps from `frame` on, none of them a key frame.
 * @typedef {{frame: number, steps: number, spanMs: number, isUnfolded: boolean}} Stretch
 */
/** @typedef {(from: number, end: number) => StoryLine[]} Read */

/** Fewer steps than this are worth no row. */
const QUIET_MIN = 8;
/** So many steps are read at each end of a long stretch: what follows from one moment, and what leads to the next. */
const END_STEPS = 12;
/** So many steps unfold at once; the rest is a stretch again. */
const UNFOLDED_MAX = 40;

/**
 * No frame is read unless somebody wants messages or heartbeats, or unfolds a stretch.
 * @param {Edge[]} edges - key frames in order; the last may be the frame behind the run's end
 * @param {Wanted} wanted
 * @param {Set<number>} unfolded - stretches, by their first frames
 * @param {Read} read
 * @returns {(StoryLine | Stretch)[]} in order
 */
export function stretchesBetween(edges, { messages, heartbeats }, unfolded, read) {
  /** @type {Set<string>} */
  const said = new Set();
  const steps = (messages || heartbeats ? pairsOf(edges) : []).flatMap(([a, b]) => {
    // A new election has the words of the last one, and repeats nothing.
    if (a.mark === 'leader') said.clear();
    return endsOf(a.frame + 1, b.frame, read).filter(({ node, sentence }) => {
      const isAgain = said.has(`${node} ${sentence}`);
      said.add(`${node} ${sentence}`);
      return isAgain ? heartbeats : messages;
    });
  });
  const quiet = pairsOf(inOrder([...edges, ...steps])).flatMap(([a, b]) =>
    b.frame - a.frame > QUIET_MIN ? rowsOf(a, b, unfolded, read) : [],
  );
  return inOrder([...steps, ...quiet]);
}

/** @template {{frame: number}} T @param {T[]} rows */
export function inOrder(rows) {
  return rows.toSorted((a, b) => a.frame - b.frame);
}

/** Each with the next. @param {Edge[]} edges @returns {[Edge, Edge][]} */
function pairsOf(edges) {
  return edges.slice(1).map((edge, index) => [edges[index] ?? edge, edge]);
}

/** @param {number} from @param {number} end @param {Read} read */
function endsOf(from, end, read) {
  if (end - from < 2 * END_STEPS + QUIET_MIN) return read(from, end);
  return [...read(from, from + END_STEPS), ...read(end - END_STEPS, end)];
}

/**
 * A stretch, and what is unfolded of it.
 * @param {Edge} before
 * @param {Edge} after
 * @param {Set<number>} unfolded
 * @param {Read} read
 * @returns {(StoryLine | Stretch)[]}
 */
function rowsOf(before, after, unfolded, read) {
  const frame = before.frame + 1;
  if (frame >= after.frame) return [];
  const isUnfolded = unfolded.has(frame);
  const stretch = { frame, steps: after.frame - frame, spanMs: after.timeMs - before.timeMs, isUnfolded };
  if (!isUnfolded) return [stretch];
  const steps = read(frame, Math.min(after.frame, frame + UNFOLDED_MAX));
  return [stretch, ...steps, ...rowsOf(steps.at(-1) ?? after, after, unfolded, read)];
}
