/**
 * What the tool that has saved a failure knows of its cause, as `consensus-lab go` does.
 */

import { clock } from '../text/format.js';
import { h, onPress } from './dom.js';

/**
 * The field `failure` of a sources.json.
 * @typedef {object} Diagnosis
 * @property {string} title - of the run that it is about
 * @property {number} frame - of that run's failure
 * @property {boolean} isEstablished - the place in the title has broken a rule
 * @property {string} traceHeading
 * @property {{frame: number, timeMs: number, text: string}[]} trace
 */

/** @param {any} value @returns {value is Diagnosis} */
export function isDiagnosis(value) {
  const isCount = (/** @type {number} */ number) => Number.isSafeInteger(number) && number >= 0;
  const isStep = (/** @type {any} */ step) =>
    typeof step?.text === 'string' && [step.frame, step.timeMs].every(isCount);
  return (
    typeof value?.title === 'string' &&
    isCount(value.frame) &&
    typeof value.isEstablished === 'boolean' &&
    typeof value.traceHeading === 'string' &&
    Array.isArray(value.trace) &&
    value.trace.every(isStep)
  );
}

/** @param {HTMLElement} host @param {Diagnosis} diagnosis @param {import('./dom.js').Send} send */
export function renderDiagnosis(host, { frame: failure, traceHeading, trace }, send) {
  const items = trace.map(({ frame, timeMs, text }) => {
    const look = { type: 'button', class: 'chain-time', title: 'Go there' };
    const time = h('button', look, h('time', { text: clock(timeMs) }));
    const item = h('li', { class: 'diagnosis-step', 'data-frame': frame }, h('p', {}, text, ' ', time));
    onPress(item, send, { do: 'follow-chain', failure, frame });
    return item;
  });
  host.replaceChildren(h('p', { text: traceHeading }));
  if (items.length > 0) host.append(h('ol', { 'aria-label': 'Trace' }, ...items));
}
