/**
 * What is said of a mission: how the reader stands comes in, sentences go out.
 */

import { count } from './words.js';

/** @typedef {import('../engine/messages.js').Mission} Mission */

const STARS_MAX = 3;

/** @param {number} stars - 0 for a mission that nobody has done yet */
export function starWords(stars) {
  return '★'.repeat(stars) + '☆'.repeat(STARS_MAX - stars);
}

/** How far somebody is, beside what it takes. @param {Mission} mission @param {number} actions */
export function scoreWords({ par }, actions) {
  return `${count(actions, 'action')} · par ${par}`;
}

/**
 * What is said when the goal is reached.
 * @param {Mission} mission
 * @param {number} actions - that it took
 */
export function doneWords({ par, proof, because }, actions) {
  const done = `Done with ${count(actions, 'action')}.`;
  if (actions > par) return `${done} It can be done with ${par}.`;
  return proof === 'short'
    ? `${done} ${because}`
    : `${done} The checker has tried all ways with fewer: none is enough.`;
}

/**
 * The hints of a mission, one after the other; the last is the first thing to do.
 * @param {Mission} mission
 */
export function hintsOf({ hints, show }) {
  const [first = ''] = show;
  return [...hints, `Begin with: ${first.replace(/^at \S+ /, '')}`];
}

/**
 * The words of a mission that is made of what the checker has found.
 * @param {Pick<Mission, 'allowed' | 'after'>} mission
 * @param {string} property - its title
 * @param {Pick<import('../engine/messages.js').RuleCard, 'title' | 'breaksWithout'>[]} off - the rules that are
 * @returns {Pick<Mission, 'title' | 'text' | 'hints' | 'because'>}
 */
export function foundWords({ allowed, after }, property, off) {
  const means = Object.entries(allowed).map(([verb, times]) => `${times}\u00a0×\u00a0“${verb}”`);
  const where = after === undefined ? '' : ' You decide under “What can happen next”; each event counts.';
  return {
    title: `Break “${property}”`,
    text: `Break “${property}”. Allowed: ${[...means, 'any deliveries'].join(', ')}.${where}`,
    hints: off.map(({ title, breaksWithout }) => `“${title}” is off. ${breaksWithout}`),
    because: 'The checker has found no shorter way, but there may be one.',
  };
}
