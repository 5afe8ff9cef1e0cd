/**
 * The text of the mission card: score, hints and result.
 */

import { count, list } from './format.js';

/** @typedef {import('../engine/messages.js').Mission} Mission */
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

/** @param {number} stars - 0 for a mission that has not been completed */
export function starWords(stars) {
  return '★'.repeat(stars) + '☆'.repeat(STARS_MAX - stars);
}

/** The action count, compared with par. @param {Mission} mission @param {number} actions */
export function scoreWords({ par }, actions) {
  return `${count(actions, 'action')} · par ${par}`;
}

/**
 * The message for a completed mission.
 * @param {Mission} mission
 * @param {number} actions - the number of actions taken
 */
export function doneWords({ par, proof, because }, actions) {
  const done = `Done with ${count(actions, 'action')}.`;
  if (actions > par) return `${done} It can be done with ${par}.`;
  return proof === 'short' ? `${done} ${because}` : `${done} The checker has proved that no solution is shorter.`;
}

/**
 * A mission's hints, in order. The last one reveals the first action.
 * @param {Mission} mission
 * @param {import('../engine/messages.js').Parser | null} parser - null until the mission's run has opened
 */
export function hintsOf({ hints, show: [line = ''] }, parser) {
  const first = parser?.parseScript(line).lines[0]?.action;
  const action = first?.verb === 'force' ? `a timeout at ${first.target}` : `“${first?.text ?? line}”`;
  return [...hints, `Begin with ${action}.`];
}

/**
 * The text of a mission that was generated from a checker result.
 * @param {Pick<Mission, 'allowed' | 'after'>} mission
 * @param {string} property - its title
 * @param {Pick<import('../engine/messages.js').RuleInfo, 'title' | 'breaksWithout'>[]} off - the disabled rules
 * @returns {Pick<Mission, 'title' | 'text' | 'hints' | 'because'>}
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
