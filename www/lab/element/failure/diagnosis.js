/**
 * What the tool that has saved a failure knows of its cause, as `consensus-lab go` does.
 */

import { clock } from '../../text/format.js';
import { h, onPress } from '../../../viewer/dom.js';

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

/**
 * Puts the diagnosis first in the explanation. Returns whether it is about the shown failure.
 * @param {import('../scene.js').Scene} scene
 * @param {Diagnosis} diagnosis
 */
export function drawDiagnosis({ lab, layout, model, shown, send }, diagnosis) {
  // Another run or branch may fail for another reason.
  const isShown = diagnosis.title === lab.setup.title && model.status.branch === 0 && shown.failure === diagnosis.frame;
  const drawn = layout.explanation.querySelector('.diagnosis');
  if (!isShown) drawn?.remove();
  else if (!drawn) layout.explanation.querySelector('.explanation-what > .status')?.after(cardOf(diagnosis, send));
  return isShown;
}

/** @param {Diagnosis} diagnosis @param {import('../../view/commands.js').Send} send */
function cardOf({ frame: failure, traceHeading, trace }, send) {
  const items = trace.map(({ frame, timeMs, text }) => {
    const look = { type: 'button', class: 'chain-time', title: 'Go there' };
    const time = h('button', look, h('time', { text: clock(timeMs) }));
    const item = h('li', { class: 'diagnosis-step', 'data-frame': frame }, h('p', {}, text, ' ', time));
    onPress(item, send, { do: 'follow-chain', failure, frame });
    return item;
  });
  const list = items.length > 0 && h('ol', { 'aria-label': 'Trace' }, ...items);
  return h('div', { class: 'diagnosis' }, h('p', { text: traceHeading }), list);
}
