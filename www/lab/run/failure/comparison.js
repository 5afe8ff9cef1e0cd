/**
 * Pairs the frames of two branches for a comparison: by time, or step by step where no time passes.
 */

import { keysUpTo, marksOf } from '../time/marks.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/**
 * A pair of frames, one per branch, and the events unique to each. `unlistedFromMs` is set on the last pair if there
 * were too many key moments to examine from that time on. `isShifted` says that the other branch has each of
 * these events too, a little earlier or later, so the pair is no difference.
 * @typedef {{timeMs: number, frames: number[], sentences: string[][], unlistedFromMs?: number, isShifted?: boolean}} Contrast
 */

/** How many key moments of each branch are examined after the first difference. */
const KEYS_MAX = 200;
/** After a fork, the branches draw other delays. An event that comes at most this much later is still the same one. */
const SHIFT_MS_MAX = 1_000;

/**
 * The events of each branch that the other does not have at about the same time.
 * @template {{timeMs: number, sentence: string}} T
 * @param {T[]} own - in the order of time
 * @param {T[]} others - likewise
 * @returns {T[][]}
 */
export function unshared(own, others) {
  const left = [...others];
  const onlyOwn = own.filter(({ timeMs, sentence }) => {
    const twin = left.findIndex((it) => it.sentence === sentence && Math.abs(it.timeMs - timeMs) <= SHIFT_MS_MAX);
    if (twin >= 0) left.splice(twin, 1);
    return twin < 0;
  });
  return [onlyOwn, left];
}

/**
 * Runs a query on each branch, then restores the current position.
 * @template T
 * @param {Lab} lab
 * @param {number[]} branches
 * @param {(side: number, status: import('../../engine/messages.js').Status) => T} ask
 */
export function inEach(lab, branches, ask) {
  const { branch, frame } = lab.status();
  const answers = branches.map((id, side) => ask(side, lab.seek(0, id)));
  lab.seek(frame, branch);
  return answers;
}

/**
 * Pairs frames at the first difference that can be seen, at each later key moment that differs, and at the last common time.
 * @param {Lab} lab
 * @param {number[]} branches - the two branch ids
 * @param {number[] | null} conduct - the frames at which their behaviour first differs
 * @returns {Contrast[]}
 */
export function contrastsOf(lab, branches, conduct) {
  const sides = inEach(lab, branches, (side, status) => {
    const { frames, endMs } = status;
    const from = conduct?.[side] ?? Infinity;
    const first = from <= frames ? lab.frame({ frame: from }) : null;
    return { from, first, endMs, keys: lab.overTime(keysUpTo({ marks: marksOf(lab), status }, from - 1), KEYS_MAX) };
  });
  const firstMs = Math.min(...sides.map(({ first }) => first?.timeMs ?? Infinity));
  const endMs = Math.min(...sides.map((side) => side.endMs));
  // If one branch steps earlier, the other is still at its previous frame.
  const steps = sides.map(({ first }) => (first?.timeMs === firstMs ? first : null));
  /** @type {Contrast} */
  const divergence = {
    timeMs: firstMs,
    frames: sides.map(({ from }, side) => (steps[side] ? from : from - 1)),
    sentences: steps.map((step) => (step ? [step.sentence] : [])),
  };
  const unknownMs = Math.min(...sides.map(({ keys }) => keys[KEYS_MAX - 1]?.timeMs ?? Infinity));
  const [own = [], others = []] = sides.map(({ keys }, side) =>
    keys.filter(({ frame }) => frame > (divergence.frames[side] ?? 0)),
  );
  /** @type {Map<number, string[][]>} */
  const byTime = new Map([[endMs, [[], []]]]);
  for (const [side, events] of [own, others].entries()) {
    for (const { timeMs, sentence } of events) {
      if (timeMs > endMs || timeMs >= unknownMs) continue;
      if (!byTime.has(timeMs)) byTime.set(timeMs, [[], []]);
      byTime.get(timeMs)?.[side]?.push(sentence);
    }
  }
  const times = [...byTime]
    .map(([timeMs, both]) => ({
      timeMs,
      sentences: both.map((own, side) => own.filter((words) => !both[1 - side]?.includes(words))),
      ...(timeMs >= unknownMs ? { unlistedFromMs: unknownMs } : {}),
    }))
    .filter(({ timeMs, sentences }) => timeMs === endMs || sentences.flat().length > 0)
    .sort((one, other) => one.timeMs - other.timeMs);
  const frames = inEach(lab, branches, () => times.map(({ timeMs }) => lab.frameAt(timeMs, 'all')));
  const later = times.map((moment, at) => ({ ...moment, frames: frames.map((own) => own[at] ?? 0) }));
  const unique = unshared(sides[0]?.keys ?? [], sides[1]?.keys ?? []);
  if (firstMs === Infinity) return later.map((moment) => withoutShifted(moment, unique));
  const all = [
    divergence,
    ...later.filter((one) => one.frames.some((frame, side) => frame > (divergence.frames[side] ?? 0))),
  ];
  const visible = all.slice(firstVisible(lab, branches, all, 0));
  return visible.map((moment) => (moment === divergence ? moment : withoutShifted(moment, unique)));
}

/**
 * A moment with only the events that are unique to a branch. If it has none, it is marked and not removed, because links
 * store an index into all moments.
 * @param {Contrast} moment
 * @param {{timeMs: number, sentence: string}[][]} unique - of each branch
 * @returns {Contrast}
 */
function withoutShifted(moment, unique) {
  const sentences = moment.sentences.map((own, side) =>
    own.filter((words) => unique[side]?.some((it) => it.timeMs === moment.timeMs && it.sentence === words)),
  );
  const isShifted = sentences.flat().length === 0;
  return { ...moment, isShifted, sentences: isShifted ? moment.sentences : sentences };
}

/**
 * The moments to list, each with its `place` among all: the differences, the first and the last, and one that a link names.
 * @param {Contrast[]} all @param {number} [wanted]
 */
export function listed(all, wanted) {
  const isKept = (/** @type {number} */ place) => [0, all.length - 1, wanted].includes(place);
  return all.flatMap((moment, place) => (moment.isShifted && !isKept(place) ? [] : { ...moment, place }));
}

/**
 * The first moment whose two sides look different. Runs can diverge in a timer or a message's field long before.
 * @param {Lab} lab
 * @param {number[]} branches - the two branch ids
 * @param {Contrast[]} moments
 * @param {number} from - the index of the moment at which they diverge; it is returned if nothing ever shows
 */
export function firstVisible(lab, branches, moments, from) {
  const isVisible = (/** @type {Contrast} */ { frames, sentences }) => {
    const sides = inEach(lab, branches, (side) => lab.frame({ frame: frames[side] ?? 0 }));
    const [one, other] = sides.map(({ rows, cuts }) =>
      JSON.stringify([cuts, rows.map(({ status, cells }) => [status, cells.map(({ text }) => text)])]),
    );
    const [here = [], there = []] = sentences;
    // A routine step that only one run takes at this time changes nothing but the caption.
    const isNews =
      (here.length > 0 && there.length > 0) || sides.some(({ isKey }, side) => isKey && sentences[side]?.length);
    return one !== other || (isNews && here.join() !== there.join());
  };
  const found = moments.findIndex((moment, index) => index >= from && isVisible(moment));
  return found < 0 ? from : found;
}

/** A longer sequence of steps at one instant is compared by time. */
const STEPS_MAX = 60;

/**
 * The last steps of the first branch, if they all happen at one instant and include the first difference, as in a
 * counterexample. Each is paired with the same step of the second branch, which does not advance if it lacks that step.
 * @param {Lab} lab
 * @param {number[]} branches - the two branch ids
 * @param {number[] | null} conduct - the frames at which their behaviour first differs
 * @returns {Contrast[] | null}
 */
export function stepsOf(lab, branches, conduct) {
  const starts = inEach(lab, branches, () => lab.startFrame());
  const [own = [], others = []] = inEach(lab, branches, (side, { frames }) => {
    /** @type {import('../../engine/messages.js').Frame[]} */
    const steps = [];
    for (let at = frames; at > (starts[side] ?? 0) && steps.length <= STEPS_MAX; at -= 1) {
      const step = lab.frame({ frame: at });
      const isSetup =
        lab.parseAction(step.line).verb === 'rule' || step.rows.some(({ statusWas }) => statusWas === 'absent');
      if (isSetup || step.timeMs !== (steps[0] ?? step).timeMs) break;
      steps.unshift(step);
    }
    return steps;
  });
  const hasDifference = own.some(({ frame }) => frame === conduct?.[0]);
  // The checker's steps are listed also if the start states differ.
  const isListed = starts[0] ? own.length > 0 : own.length > 1 && hasDifference;
  if (!isListed || own.length > STEPS_MAX || own[0]?.timeMs !== others[0]?.timeMs) return null;
  let next = 0;
  return own.map(({ frame, timeMs, line, sentence }) => {
    const match = others.findIndex((step, at) => at >= next && step.line === line);
    if (match >= 0) next = match + 1;
    const other = others[next - 1]?.frame ?? (others[0]?.frame ?? 1) - 1;
    return { timeMs, frames: [frame, other], sentences: [[sentence], others[match] ? [others[match].sentence] : []] };
  });
}
