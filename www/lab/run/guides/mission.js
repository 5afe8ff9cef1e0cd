/**
 * Mission logic, independent of the DOM: builds a mission's script and tracks the user's progress towards its goal.
 */

import { actionsIn, linesWithout, textOf } from '../../engine/script.js';
import { eachAction, marksOf } from '../time/marks.js';

/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Mission} Mission */
/** @typedef {import('../../engine/messages.js').ScriptAction} ScriptAction */

/** The maximum number of events counted. Goals take about a dozen. */
const EVENTS_MAX = 200;
/** A few actions more than par still give a second star. */
const NEAR = 3;

/**
 * The user's progress. `actions` is the action count, `spoiled` the reason the attempt is invalid (or empty), and
 * `isDone` whether the goal is reached.
 * @typedef {{actions: number, spoiled: string, isDone: boolean}} Progress
 */

/**
 * The script of a mission.
 * @param {Mission} mission
 * @param {boolean} [isShown] - includes the solution
 */
export function missionScript({ title, script, goal, show }, isShown = false) {
  const expected = propertyOfGoal(goal) === null ? [`expect ${goal}`] : [];
  return `title ${title}\n${[script.trimEnd(), ...(isShown ? show : []), ...expected].join('\n')}\n`;
}

/**
 * Turns a counterexample into a mission: the same script without the counterexample's steps, whose count is par.
 * @param {import('../../engine/messages.js').Counterexample} found - a result that violates a property
 * @param {import('../../engine/messages.js').SearchStatus['ending']} ending
 * @param {import('../../engine/messages.js').Parser} parser
 * @returns {Omit<Mission, 'title' | 'text' | 'hints' | 'because'>}
 */
export function missionOf({ property, lines, script }, ending, { parseScript, parseAction }) {
  const parsed = parseScript(script);
  // The leading comment is about the solution.
  const kept = linesWithout(parsed, ['title', 'expect', 'verdict', 'table']).slice(parsed.commentLines);
  /** @type {typeof kept} */
  const show = [];
  /** @type {Mission['allowed']} */
  const allowed = {};
  // Search from the end, because the prefix before the search's start state may contain identical lines.
  for (const { words } of lines.toReversed()) {
    const { text } = actionsIn(parseScript(words))[0] ?? parseAction(words);
    const at = kept.findLastIndex(({ action }) => action?.text === text);
    if (at < 0) throw new Error(`The run that was found has no line “${words}”.`);
    show.unshift(...kept.splice(at, 1));
  }
  for (const { verb } of show.flatMap(({ action }) => action ?? []))
    if (verb !== 'deliver') allowed[verb] = (allowed[verb] ?? 0) + 1;
  // In an untimed search the user chooses every event; in a timed one only the user's own actions count.
  const after = lines[0]?.before?.frame;
  return {
    id: 'found',
    ...(after === undefined ? { from: show[0]?.args[0] ?? '0s' } : { from: `frame ${after}`, after }),
    allowed,
    goal: `broken ${property}`,
    par: lines.length,
    proof: ending === 'shortest' || ending === 'fewest' ? ending : 'short',
    show: show.map(({ keyword, args }) => [keyword, ...args].join(' ')),
    script: textOf(kept),
  };
}

/** Whether every event counts, not only the user's actions. @param {Pick<Mission, 'proof' | 'after'>} mission */
function countsAll({ proof, after }) {
  return proof === 'shortest' || after !== undefined;
}

/**
 * Three stars for par, two for nearly par, otherwise one.
 * @param {Pick<Mission, 'par'>} mission
 * @param {number} actions
 */
export function starsFor({ par }, actions) {
  return actions <= par ? 3 : actions <= par + NEAR ? 2 : 1;
}

/**
 * Tracks an attempt at a mission.
 * @param {Pick<Lab, 'frame' | 'marks' | 'status' | 'parseScript' | 'parseAction'>} lab
 * @param {Mission} mission
 * @returns {() => Progress} returns the progress at the current frame
 */
export function followMission(lab, mission) {
  const property = propertyOfGoal(mission.goal);
  const script = lab.parseScript(mission.script);
  const scripted = [...script.nodes.map((name) => lab.parseAction(`spawn ${name}`)), ...actionsIn(script)];
  /**
   * A cache of frames, which never change.
   * @type {Map<string, Pick<Frame, 'line' | 'isByHand' | 'properties'>>}
   */
  const seen = new Map();
  const look = (/** @type {number} */ branch, /** @type {number} */ frame) => {
    const key = `${branch}.${frame}`;
    const found = seen.get(key) ?? lab.frame({ frame });
    seen.set(key, { line: found.line, isByHand: found.isByHand, properties: found.properties });
    return found;
  };
  const isBroken = (/** @type {number} */ branch, /** @type {number} */ frame) =>
    look(branch, frame).properties.some(({ id, status }) => id === property && status === 'broken');

  return () => {
    const { branch, branches, frame, outcome } = lab.status();
    const marks = eachAction(marksOf(lab)).filter((mark) => mark.frame <= frame);
    const failure = marks.find((mark) => mark.kind === 'failure' && isBroken(branch, mark.frame))?.frame;
    const [wanted] = outcome.expectations;
    const decided = wanted?.status === 'holds' ? (wanted.frame ?? frame) : Infinity;
    const end = property === null ? decided : (failure ?? Infinity);
    const last = Math.min(end, frame);
    const { after = 0 } = mission;
    const events = countsAll(mission)
      ? Array.from({ length: Math.min(last - after, EVENTS_MAX) }, (_, index) => after + index + 1)
      : marks.filter((mark) => mark.frame <= last).map((mark) => mark.frame);
    const actions = events
      .map((event) => look(branch, event))
      .filter(({ isByHand }) => isByHand || countsAll(mission))
      .map(({ line }) => lab.parseAction(line));
    const own = after > 0 ? [] : [...scripted];
    const done = actions.filter((action) => !isOwn(own, action));
    const spoiled = partsBefore(branches, branch, after) ? TOO_EARLY : spoiledBy(done, mission);
    return { actions: done.length, spoiled, isDone: end <= frame };
  };
}

const TOO_EARLY = 'The run was changed before the start of this lesson.';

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

/**
 * Why the actions violate the mission's limits, or '' if they do not.
 * @param {ScriptAction[]} done
 * @param {Mission} mission
 */
function spoiledBy(done, { allowed }) {
  /** @type {Record<string, number>} */
  const left = { ...allowed, deliver: Infinity };
  for (const { text: line, verb } of done) {
    const count = left[verb];
    if (count === undefined) return `“${line}” is not allowed here.`;
    if (count === 0) return `“${line}” is one too many: only ${allowed[verb]} × “${verb}” is allowed.`;
    left[verb] = count - 1;
  }
  return '';
}

/**
 * The tool panel section with the actions that a mission allows.
 * @param {Pick<Mission, 'proof' | 'allowed' | 'after'>} mission
 * @returns {'choices' | 'links' | 'requests'}
 */
export function panelFor(mission) {
  if (countsAll(mission)) return 'choices';
  return 'cut' in mission.allowed ? 'links' : 'requests';
}

/** The property that a mission's goal is to violate, or null if it is a condition. @param {string} goal */
function propertyOfGoal(goal) {
  const [verb, property, ...rest] = goal.split(' ');
  return verb === 'broken' && rest.length === 0 ? (property ?? null) : null;
}
