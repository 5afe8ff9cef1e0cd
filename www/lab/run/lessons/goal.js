/**
 * Follows a reader's attempt at a goal, independent of the DOM.
 */

import { actionsIn } from '../../engine/script.js';
import { negated } from '../../engine/script-text.js';
import { eachAction, marksOf } from '../time/marks.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/shapes.js').LessonGoal} Goal */
/** @typedef {import('../../engine/messages.js').Parser} Parser */
/** @typedef {import('../../engine/messages.js').ScriptAction} ScriptAction */

/** The maximum number of events counted. Goals take about a dozen. */
const EVENTS_MAX = 200;
/** A few actions more than par still give a second star. */
const NEAR = 3;
/** How long a solution is played if its script has no `run` line. */
const SOLUTION_MS = 60_000;
const SOLUTION_EVENTS_MAX = 1_000_000;
const TOO_EARLY = 'The run was changed before the start of this lesson.';

/**
 * `spoiled` says why the attempt does not count, or is empty. `metAt` is the frame at which the goal is met.
 * @typedef {{actions: number, spoiled: string, metAt: number | null}} Attempt
 */

/** Three stars for par, two for nearly par, otherwise one. Without a solution there is no par. @param {Goal} goal @param {number} actions */
export function starsFor({ solution: { length: par } }, actions) {
  return par === 0 || actions <= par ? 3 : actions <= par + NEAR ? 2 : 1;
}

/**
 * The attempt on the lab's branch, as far as that has been played. It does not matter which frame is shown.
 * @param {Lab} lab
 * @param {Goal} goal
 * @param {number} start - the frame at which the reader takes over
 * @returns {Promise<Attempt>}
 */
export async function attemptAt(lab, goal, start) {
  const metAt = await frameOfGoal(lab, goal, start);
  const { branch, branches, frames } = lab.status();
  const last = Math.min(metAt ?? frames, frames);
  const events = goal.countsEvents
    ? Array.from({ length: Math.min(last - start, EVENTS_MAX) }, (_, index) => start + index + 1)
    : eachAction(marksOf(lab)).flatMap(({ frame }) => (frame > start && frame <= last ? frame : []));
  const { parsed } = lab.setup;
  const own = [...parsed.nodes.map((name) => lab.parseAction(`spawn ${name}`)), ...actionsIn(parsed)];
  const taken = (goal.countsEvents ? [] : eachAction(marksOf(lab))).filter(({ frame }) => frame <= start);
  for (const { frame } of taken) isOwn(own, lab.parseAction(lab.frame({ frame }).line));
  const done = [...new Set(events)]
    .map((frame) => lab.frame({ frame }))
    .filter(({ isByHand }) => isByHand || goal.countsEvents)
    .map(({ line }) => lab.parseAction(line))
    .filter((action) => goal.countsEvents || !isOwn(own, action));
  const spoiled = partsBefore(branches, branch, start) ? TOO_EARLY : spoiledBy(done, goal);
  return { actions: done.length, spoiled, metAt };
}

/**
 * Plays a script that ends with the goal's solution.
 * @param {Lab} lab @param {Goal} goal @param {number} start
 * @returns {Promise<number | null>} the frame at which the goal is met
 */
export async function playSolution(lab, goal, start) {
  await lab.advance({ untilMs: lab.setup.endMs ?? SOLUTION_MS + goal.forMs, eventsMax: SOLUTION_EVENTS_MAX });
  return frameOfGoal(lab, goal, start);
}

/** @param {Lab} lab @param {Goal} goal @param {number} start */
async function frameOfGoal(lab, { condition, forMs }, start) {
  const all = await lab.search(condition);
  const rises = all.filter(({ frame }) => frame > start).map(({ frame, timeMs }) => ({ frame, timeMs }));
  if (forMs === 0) return rises[0]?.frame ?? null;
  const falls = await lab.search(negated(condition));
  const lastOf = (/** @type {typeof all} */ hits) => hits.findLast(({ frame }) => frame <= start)?.frame ?? -1;
  // What is true already has to be kept true from the start on.
  if (lastOf(all) > lastOf(falls)) rises.unshift({ frame: start, timeMs: lab.frame({ frame: start }).timeMs });
  const lasting = rises.find(({ frame, timeMs }) => {
    const endMs = falls.find((fall) => fall.frame > frame)?.timeMs ?? lab.status().endMs;
    return endMs - timeMs >= forMs;
  });
  return lasting ? lab.frameAt(lasting.timeMs + forMs, 'all') : null;
}

/**
 * Whether a branch or one of its ancestors forks before a frame.
 * @param {import('../../engine/messages.js').Status['branches']} branches
 * @param {number} id
 * @param {number} frame
 * @returns {boolean}
 */
function partsBefore(branches, id, frame) {
  const { parent = null, fork = 0 } = branches.find((one) => one.id === id) ?? {};
  return parent !== null && (fork < frame || partsBefore(branches, parent, frame));
}

/** Removes an action from the script's, each of which happens once. @param {ScriptAction[]} own @param {ScriptAction} action */
function isOwn(own, { text, verb, subject }) {
  const at = own.findIndex((one) =>
    verb === 'spawn' ? one.verb === verb && one.subject === subject : one.text === text,
  );
  if (at >= 0) own.splice(at, 1);
  return at >= 0;
}

/** Why the actions exceed the goal's limits, or '' if they do not. @param {ScriptAction[]} done @param {Goal} goal */
function spoiledBy(done, goal) {
  if (goal.allowed.length === 0) return '';
  const allowed = new Map([...goal.allowed, ['deliver', Infinity]]);
  const left = new Map(allowed);
  for (const { text: line, verb } of done) {
    const count = left.get(verb);
    if (count === undefined) return `“${line}” is not allowed here.`;
    if (count === 0) return `“${line}” is one too many: only ${allowed.get(verb)} × “${verb}” is allowed.`;
    left.set(verb, count - 1);
  }
  return '';
}

/** Whether a goal's solution cuts all links of a node in one action. @param {Goal} goal @param {Parser} parser */
export function isolates({ solution }, parser) {
  return actionsIn(parser.parseScript(solution.join('\n'))).some(({ text, subject }) => text === `cut ${subject}`);
}

/**
 * The section of the tools that has the actions for a goal.
 * @param {Goal} goal @param {Parser} parser @returns {'choices' | 'links' | 'requests' | 'node'}
 */
export function panelFor(goal, parser) {
  const { countsEvents, allowed } = goal;
  const allows = (/** @type {string[]} */ ...verbs) => allowed.some(([verb]) => verbs.includes(verb));
  if (countsEvents) return 'choices';
  if (isolates(goal, parser)) return 'node';
  if (allows('cut')) return 'links';
  return allowed.length === 0 || allows('crash', 'pause', 'restart') ? 'node' : 'requests';
}
