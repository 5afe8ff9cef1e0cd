/**
 * Draws the bar at the bottom of the element: the player, its menu and the timeline.
 */

import { clockOf, frameOf, isInteractive, isStill, isTimeless, placeOf, termColumn } from './scene.js';
import { axisOf, momentAt, positionOf } from '../run/axis.js';
import { createEras } from '../run/eras.js';
import { FOLLOW } from '../run/playback.js';
import { stepOf } from '../run/steps.js';
import { stopsOf } from '../run/stops.js';
import { MARKS, SPEEDS, clock, grouped, rateWords, speedWords } from '../text/format.js';
import { show } from '../view/dom.js';
import { renderPlayer, renderPlayerOptions } from '../view/player.js';
import { renderTimeline } from '../view/timeline.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/messages.js').Branch} Branch */

/** Minimum timeline span of an open-ended run, so that the playhead does not race during the first seconds. */
const STORY_MIN_MS = 10_000;

/** The highest number that a pin of the timeline has room for. */
const NUMBERED_MAX = 99;

/** @type {WeakMap<object, ReturnType<typeof createEras>>} */
const erasOfLabs = new WeakMap();

/** @param {Scene} scene */
export function drawBar(scene) {
  const { layout, shown, send, model } = scene;
  const { status, nowMs, speed } = model;
  show(layout.bar, shown.controls !== 'none' || shown.notice !== null || !layout.labLink.hidden);
  if (shown.controls === 'none') return;
  const stops = stopsOf(shown, status);
  const slide = stops.findIndex(({ frame }) => frame === status.frame) + 1;
  const steps = comparedSteps(scene);
  const planned = (status.branch === 0 && scene.lab.setup.parsed.steps?.count) || 0;
  const [step, total] = steps
    ? [new Set(steps.filter((frame) => frame <= status.frame)).size, new Set(steps).size]
    : [stepOf(status.frame, model.start), Math.max(planned, stepOf(status.frames, model.start))];
  const isCounted = model.start > 0 && status.timeMs <= (scene.lab.setup.endMs ?? 0);
  const [time, place] =
    steps || isCounted || isTimeless(scene)
      ? [`Step ${grouped(step)}`, `of ${grouped(total)}`]
      : [clock(shown.series?.clockMs ?? nowMs), frameOf(scene)];
  renderPlayer(
    layout.player,
    {
      isPlaying: model.isPlaying,
      isAtStart: status.frame <= (stops[0]?.frame ?? 0),
      unit: shown.unit,
      pace: speed === FOLLOW && model.isPlaying ? rateWords(model.rate) : '',
      time,
      place: slide > 0 ? `slide ${slide} of ${stops.length}` : place,
      hasPauses: shown.pauses.size > 0 || shown.pauseOn !== '',
      isInvited: shown.controls === 'full' && !shown.isGuided,
      isStill: isStill(),
    },
    send,
  );
  const speeds = SPEEDS.includes(speed) ? SPEEDS : [...SPEEDS, speed].sort((a, b) => a - b);
  renderPlayerOptions(
    layout.pauseMenu,
    {
      unit: shown.unit,
      speed,
      speeds: speeds.map((value) => ({ value, words: speedWords(value) })),
      canPause: isInteractive(scene),
      isToRun: model.isToRun && !shown.isFree && stops.length === 0,
    },
    send,
  );
  drawTimeline(scene, stops);
}

/** The frames of a counterexample's steps in the shown branch, while it is being compared. @param {Scene} scene */
function comparedSteps({ layout, shown: { steps }, model }) {
  const side = steps?.branches.indexOf(model.status.branch) ?? -1;
  return steps && side >= 0 && !layout.compare.hidden ? steps.frames.map((frames) => frames[side] ?? 0) : null;
}

/**
 * The moments that have a number in the shown view: a counterexample's steps, or the tables of Over time.
 * @param {Scene} scene
 * @returns {import('../view/timeline.js').Pin[] | null}
 */
function numberedMarks(scene) {
  const { status, marks } = scene.model;
  const { steps, series } = scene.shown;
  const compared = comparedSteps(scene);
  const labels = steps?.branches[0] === status.branch ? steps.labels : [];
  /** @type {{frame: number, timeMs?: number, label?: string, number?: number}[] | undefined} */
  const moments = compared ? [...new Set(compared)].map((frame, at) => ({ frame, label: labels[at] })) : series?.tables;
  if (!moments || Math.max(moments.length, moments.at(-1)?.number ?? 0) > NUMBERED_MAX) return null;
  return moments.map(({ frame, timeMs: own, label, number }, index) => {
    // A table may come some steps after the event that it is about.
    const latest = marks.findLast((one) => one.frame <= frame && one.frame > (moments[index - 1]?.frame ?? -1));
    const isLate = !compared && own === undefined;
    const timeMs = own ?? (isLate && latest?.frame !== frame ? timeAt(scene, frame) : status.endMs);
    const plain = { frame, timeMs, kind: /** @type {const} */ ('news'), words: '', label: '' };
    const mark = latest?.frame === frame ? latest : { ...plain, ...(isLate && latest), frame, timeMs };
    return { ...mark, label: (mark.kind !== 'failure' && label) || mark.label, number: number ?? index + 1 };
  });
}

/** The times of tables, which take a replay to find. @type {WeakMap<object, Map<string, number>>} */
const timesOfLabs = new WeakMap();

/** @param {Scene} scene @param {number} frame */
function timeAt({ lab, model }, frame) {
  const times = timesOfLabs.get(lab) ?? new Map();
  timesOfLabs.set(lab, times);
  const key = `${model.status.branch}.${frame}`;
  if (!times.has(key)) times.set(key, frame > 0 ? lab.story(frame, 1)[0]?.timeMs : 0);
  return times.get(key) ?? 0;
}

/** @param {Scene} scene @param {import('../run/stops.js').Stop[]} stops */
function drawTimeline(scene, stops) {
  const { layout, lab, shown, send, model } = scene;
  const { status, marks, nowMs } = model;
  const storyMs = lab.setup.endMs ?? STORY_MIN_MS;
  const [steps, numbered] = [comparedSteps(scene), numberedMarks(scene)];
  const spanMs =
    steps || isTimeless(scene) ? 0 : spanOf(storyMs, Math.max(nowMs, ...status.branches.map((one) => one.endMs)));
  const frames = spanMs === 0 ? Math.max(...status.branches.map((one) => one.frames)) : status.frames;
  const isComplete = lab.setup.endMs === null ? spanMs > storyMs : !model.isToRun;
  // Numbered moments are evenly spaced.
  const knots = [...(steps ? [{ frame: (steps[0] ?? 1) - 1, timeMs: 0 }] : []), ...(numbered ?? [])];
  const axis =
    knots.length > 2
      ? knots.map(({ frame, timeMs }, at) => ({ frame, timeMs: spanMs && timeMs, at: at / (knots.length - 1) }))
      : axisOf({ marks, keys: status.keys, frames, storyMs, spanMs, isComplete });
  const erasOf = erasOfLabs.get(lab) ?? createEras(lab, termColumn(lab.setup));
  erasOfLabs.set(lab, erasOf);
  const place = (/** @type {import('../run/axis.js').Moment} */ { frame, timeMs }) =>
    positionOf(axis, { frame, timeMs: spanMs === 0 ? 0 : timeMs });
  const { explanation, steps: rows } = shown.series ?? {};
  const deadline = rows && explanation?.stepsKind === 'liveness' ? explanation.frame : undefined;
  const pins = numbered ?? marks;
  renderTimeline(
    layout.timeline,
    {
      scale: `${status.branch}.${deadline}.${marks.length}.${spanMs}.${isComplete}.${spanMs === 0 ? frames : axis.length}.${numbered?.map(({ frame }) => frame)}`,
      place,
      momentAt: (at) => momentAt(axis, at),
      now: { frame: status.frame, timeMs: nowMs },
      words: `${placeOf(scene)}, ${clockOf(lab)(nowMs)}: ${model.caption.headline}.`,
      marks: deadline ? pins.map((pin) => (pin.frame === deadline ? { ...pin, label: 'Time is up' } : pin)) : pins,
      eras: () => erasOf(status, marks),
      hits: shown.found?.branch === status.branch ? shown.found.hits : stops,
      looks: MARKS,
      width: shown.timelineWidth,
      branches: steps ? [] : branchesOf(scene),
      branch: status.branch,
      isInteractive: isInteractive(scene) && !shown.isGuided,
    },
    send,
  );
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
 * @returns {import('../view/timeline.js').Lane[]}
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
        standing: shown.isFree ? 'open' : (shown.verdicts.get(branch.id) ?? branch.outcome.standing),
        fork: { frame: first?.fork ?? 0, timeMs: forks.get(first?.id ?? -1) ?? 0 },
        end: { frame: branch.frames, timeMs: branch.endMs },
      };
    });
}
