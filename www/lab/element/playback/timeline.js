/**
 * Feeds the time line. Where the view numbers its moments, as the cards do, they are evenly spaced. Otherwise the axis
 * is the run's time.
 */

import { clockOf, isInteractive, isTimeless, placeOf } from '../scene.js';
import { axisOf, momentAt, positionOf } from '../../run/time/axis.js';
import { createOutages } from '../../run/time/outages.js';
import { MARKS } from '../../text/format.js';
import { renderLanes } from '../../view/bar/lanes.js';
import { renderTimeline } from '../../../viewer/bar/timeline.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Branch} Branch */
/** @typedef {import('../../engine/messages.js').Mark} Mark */
/** @typedef {import('../../../viewer/bar/timeline.js').Pin} Pin */
/** @typedef {{frame: number, label?: string | undefined, number?: number}} Numbered */
/** @typedef {Pick<import('../../../viewer/bar/timeline.js').TimelineData, 'scale' | 'place' | 'momentAt' | 'marks'>} Scale */

/** Minimum span of an open-ended run, so that the playhead does not race during the first seconds. */
const STORY_MIN_MS = 10_000;

/** @type {WeakMap<object, ReturnType<typeof createOutages>>} */
const outagesOfLabs = new WeakMap();

/** @param {Scene} scene @param {import('../../run/play/stops.js').Stop[]} stops */
export function drawTimeline(scene, stops) {
  const { layout, lab, shown, send, model } = scene;
  const { status, nowMs } = model;
  const { series, strip } = shown;
  const steps = comparedSteps(scene);
  const numbered = numberedMoments(scene);
  const isStrip = Boolean(series && !steps);
  const hasNow = isStrip && Boolean(series?.hasLiveCard);
  const scale = numbered ? byNumber(scene, numbered, { isStrip, hasNow }) : byTime(scene);
  const outages = outagesOf(scene, numbered);
  renderTimeline(
    layout.timeline,
    {
      ...scale,
      scale: `${status.branch}.${model.marks.length}.${outages.length}.${outages.at(-1)?.to}.${scale.scale}`,
      now: hasNow && series?.isAtLiveCard ? null : { frame: status.frame, timeMs: nowMs },
      words: `${placeOf(scene)}, ${clockOf(lab)(nowMs)}: ${model.caption.headline}.`,
      outages: () => placeOutages(model, outages, scale, numbered),
      inView: isStrip
        ? [series?.tables[strip.first]?.frame ?? Infinity, series?.tables[strip.last]?.frame ?? -1]
        : null,
      hits: shown.found?.branch === status.branch ? shown.found.hits : isStrip ? [] : stops,
      looks: MARKS,
      width: shown.timelineWidth,
    },
    send,
  );
  const lanes = { branches: steps ? [] : branchesOf(scene), branch: status.branch, place: scale.place };
  renderLanes(layout.timeline, { ...lanes, isInteractive: isInteractive(scene) }, send);
}

/**
 * The time line of `count` cards from the index `first` on.
 * @param {Scene} scene @param {readonly import('../cards/table-series.js').Table[]} tables @param {number} first @param {number} count
 * @returns {import('../../../viewer/index.js').Deck['timeline']}
 */
export function cardsTimeline(scene, tables, first, count) {
  const moments = tables.slice(first, first + count).map(({ frame }, at) => ({ frame, number: first + at + 1 }));
  const since = tables[first - 1]?.frame ?? -1;
  const model = { ...scene.model, marks: scene.model.marks.filter(({ frame }) => frame > since) };
  const scale = byNumber({ ...scene, model }, moments, { isStrip: true, hasNow: false });
  const outages = outagesOf(scene, moments).filter(
    ({ from, to }) => to > since && from <= (moments.at(-1)?.frame ?? 0),
  );
  return { pins: scale.marks(), outages: placeOutages(model, outages, scale, moments), looks: MARKS };
}

/**
 * @param {Scene['model']} model @param {{from: number, to: number}[]} outages @param {Scale} scale @param {Numbered[]} [numbered]
 * @returns {[from: number, to: number][]}
 */
function placeOutages({ marks, nowMs }, outages, scale, numbered) {
  const timeOf = (/** @type {number} */ frame) => marks.find((mark) => mark.frame >= frame)?.timeMs ?? nowMs;
  // The card that shows a recovery comes a few steps after it.
  const endOf = (/** @type {number} */ frame) => numbered?.find((moment) => moment.frame >= frame)?.frame ?? frame;
  const place = (/** @type {number} */ frame) => scale.place({ frame, timeMs: numbered ? 0 : timeOf(frame) });
  return outages.map(({ from, to }) => [place(from), to === Infinity ? 1 : place(endOf(to))]);
}

/** The frames of a counterexample's steps in the shown branch, while it is being compared. @param {Scene} scene */
function comparedSteps({ layout, shown: { steps }, model }) {
  const side = steps?.branches.indexOf(model.status.branch) ?? -1;
  return steps && side >= 0 && !layout.compare.hidden ? steps.frames.map((frames) => frames[side] ?? 0) : null;
}

/** A counterexample's steps, or the tables of the cards. @param {Scene} scene @returns {Numbered[] | undefined} */
function numberedMoments(scene) {
  const { steps, series } = scene.shown;
  const compared = comparedSteps(scene);
  const labels = steps?.branches[0] === scene.model.status.branch ? steps.labels : [];
  return compared ? [...new Set(compared)].map((frame, at) => ({ frame, label: labels[at] })) : series?.tables;
}

/** @param {Scene} scene @param {Numbered[]} [numbered] */
function outagesOf({ lab, model: { marks, status } }, numbered) {
  const find = outagesOfLabs.get(lab) ?? createOutages(lab);
  outagesOfLabs.set(lab, find);
  return find(status.branch, (numbered ? numbered.at(-1) : marks[status.keys - 1])?.frame ?? 0);
}

/**
 * @param {Scene} scene
 * @param {Numbered[]} moments
 * @param {{isStrip: boolean, hasNow: boolean}} cards - `hasNow`: the right end is the live card
 * @returns {Scale}
 */
function byNumber({ model }, moments, { isStrip, hasNow }) {
  const frames = moments.map(({ frame }) => frame);
  if (hasNow) frames.push(Math.max(model.status.frames, (frames.at(-1) ?? 0) + 1));
  const gaps = Math.max(1, frames.length - 1);
  const axis = frames.map((frame, index) => ({ frame, timeMs: 0, at: index / gaps }));
  return {
    scale: `${isStrip}.${hasNow}.${moments.map(({ frame }) => frame)}`,
    place: ({ frame }) => positionOf(axis, { frame, timeMs: 0 }),
    momentAt: (at) => ({ frame: frames[Math.round(at * gaps)] ?? frames[0] ?? 0, timeMs: 0 }),
    // The cards above have their headlines.
    marks: () => pinsOf(moments, model.marks).map((pin) => (isStrip ? { ...pin, label: '' } : pin)),
  };
}

/**
 * Gives each moment the most important mark since the one before it.
 * @param {Numbered[]} moments
 * @param {Mark[]} marks
 * @returns {Pin[]}
 */
export function pinsOf(moments, marks) {
  const sorted = marks.toSorted((one, other) => one.frame - other.frame);
  let next = 0;
  return moments.map(({ frame, label, number }, index) => {
    /** @type {Pick<Mark, 'kind' | 'words'> & {label?: string}} */
    let main = { kind: 'news', words: '', label: '' };
    for (let mark = sorted[next]; mark && mark.frame <= frame; mark = sorted[next]) {
      if (MARKS[mark.kind].weight >= MARKS[main.kind].weight) main = mark;
      next += 1;
    }
    const { kind, words } = main;
    const text = (kind !== 'failure' && label) || main.label;
    return { frame, timeMs: 0, kind, words, label: text ?? words, number: number ?? index + 1 };
  });
}

/** @param {Scene} scene @returns {Scale} */
function byTime(scene) {
  const { lab, model } = scene;
  const { status, marks, nowMs } = model;
  const storyMs = lab.setup.endMs ?? STORY_MIN_MS;
  const spanMs = isTimeless(scene) ? 0 : spanOf(storyMs, Math.max(nowMs, ...status.branches.map((one) => one.endMs)));
  const frames = spanMs === 0 ? Math.max(...status.branches.map((one) => one.frames)) : status.frames;
  const isComplete = lab.setup.endMs === null ? spanMs > storyMs : !model.isToRun;
  const axis = axisOf({ marks, keys: status.keys, frames, storyMs, spanMs, isComplete });
  return {
    scale: `${spanMs}.${isComplete}.${spanMs === 0 ? frames : axis.length}`,
    place: ({ frame, timeMs }) => positionOf(axis, { frame, timeMs: spanMs === 0 ? 0 : timeMs }),
    momentAt: (at) => momentAt(axis, at),
    marks: () => marks,
  };
}

/**
 * The time at the right end of the timeline. Past the scripted end it grows in round steps, so marks rarely move.
 * @param {number} storyMs
 * @param {number} recordedMs
 */
function spanOf(storyMs, recordedMs) {
  if (recordedMs <= storyMs) return storyMs;
  const wanted = recordedMs * 1.08;
  const size = 10 ** Math.floor(Math.log10(wanted));
  return (Math.ceil((wanted / size) * 2) / 2) * size;
}

/**
 * The branches that were not deleted, each with the moment at which it diverges from the shown one.
 * @param {Scene} scene
 * @returns {import('../../view/bar/lanes.js').Lane[]}
 */
function branchesOf({ model: { status }, shown, forks }) {
  /** @param {number | null} id @returns {Branch[]} the branch and its ancestors */
  const lineOf = (id) => {
    const branch = status.branches.find((one) => one.id === id);
    return branch ? [branch, ...lineOf(branch.parent)] : [];
  };
  const own = lineOf(status.branch);
  return status.branches
    .filter(({ id }) => !shown.removed.has(id) || id === status.branch)
    .map((branch) => {
      const other = lineOf(branch.id);
      const apart = [...own, ...other].filter((one) => own.includes(one) !== other.includes(one));
      const [first] = apart.sort((a, b) => a.fork - b.fork);
      return {
        id: branch.id,
        name: branch.name,
        isRoot: branch.parent === null,
        status: shown.isFree ? 'open' : (shown.verdicts.get(branch.id) ?? branch.outcome.status),
        fork: { frame: first?.fork ?? 0, timeMs: forks.get(first?.id ?? -1) ?? 0 },
        end: { frame: branch.frames, timeMs: branch.endMs },
      };
    });
}
