/**
 * The words around a goal: score, hints and result.
 */

import { count, list } from './format.js';

/** @typedef {import('../engine/shapes.js').LessonGoal} Goal */
/** @typedef {import('../run/lessons/found-goal.js').Challenge} Challenge */
/** @typedef {import('../engine/shapes.js').FaultNouns & {force: string, restart: string}} Nouns */

const STARS_MAX = 3;

/**
 * The nouns for the script's verbs, in the singular and the plural.
 * @type {{[Verb in keyof Nouns]?: [Nouns[Verb], string]} & Record<string, [string, string]>}
 */
const MEANS = {
  force: ['timeout', 'timeouts'],
  crash: ['crash', 'crashes'],
  restart: ['restart', 'restarts'],
  pause: ['pause', 'pauses'],
  cut: ['cut', 'cuts'],
  partition: ['partition', 'partitions'],
  drop: ['lost message', 'lost messages'],
  delay: ['delayed message', 'delayed messages'],
  duplicate: ['duplicated message', 'duplicated messages'],
};

/** @param {number} stars - 0 for a goal that has not been met */
export function starWords(stars) {
  return '★'.repeat(stars) + '☆'.repeat(STARS_MAX - stars);
}

/** The action count, compared with par. @param {Goal} goal @param {number} actions */
export function scoreWords({ solution: { length: par } }, actions) {
  return `${count(actions, 'action')}${par > 0 ? ` · par ${par}` : ''}`;
}

/** The message for a goal that is met. @param {Goal} goal @param {number} actions - the number of actions taken */
export function doneWords({ solution: { length: par }, solved }, actions) {
  const done = `Done with ${count(actions, 'action')}.`;
  return par > 0 && actions > par ? `${done} It can be done with ${par}.` : `${done} ${solved}`.trimEnd();
}

/**
 * A goal's hints, in order. The last one reveals the first action of its solution.
 * @param {Goal} goal
 * @param {import('../engine/messages.js').Parser} parser
 */
export function hintsOf({ hints, solution: [line] }, parser) {
  if (line === undefined) return hints;
  const first = parser.parseScript(line).lines[0]?.action;
  const action = first?.verb === 'force' ? `a timeout at ${first.target}` : `“${first?.text ?? line}”`;
  return [...hints, `Begin with ${action}.`];
}

/**
 * The words of a goal that is made from a checker result.
 * @param {Pick<Challenge, 'allowed' | 'after'>} challenge
 * @param {string} property - its title
 * @param {Pick<import('../engine/messages.js').RuleInfo, 'title' | 'breaksWithout'>[]} off - the disabled rules
 * @returns {Pick<Challenge, 'title' | 'text' | 'hints' | 'because'>}
 */
export function foundWords({ allowed, after }, property, off) {
  const means = Object.entries(allowed).map(([verb, times]) => {
    const nouns = Object.hasOwn(MEANS, verb) ? MEANS[verb] : undefined;
    return nouns ? count(times, ...nouns) : `${times}\u00a0×\u00a0“${verb}”`;
  });
  const where = after === undefined ? '' : ' You decide under “What can happen next”; each event counts.';
  return {
    title: `Break “${property}”`,
    text: `Break “${property}”. Allowed: ${list([...means, 'any deliveries'])}.${where}`,
    hints: off.map(({ title, breaksWithout }) => `“${title}” is off. ${breaksWithout}`),
    because: 'The checker has found no shorter solution, but there may be one.',
  };
}
