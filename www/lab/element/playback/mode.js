/** Says whether the shown frame is simulated or real-time, and offers the way to the other. */

import { isInteractive } from '../scene.js';
import { button, h, keep, setAttribute, show } from '../../../viewer/dom.js';

/** @typedef {import('../scene.js').Scene} Scene */

const OFFERS = { start: 'Run in real time', again: 'Run again', present: 'Go to the present', stop: 'Stop' };

/** @param {Scene} scene @returns {[words: string, offer?: keyof typeof OFFERS]} */
function modeOf(scene) {
  const { lab, model, shown } = scene;
  const isRecorded = lab.follower?.isRecorded();
  const words = isRecorded ? 'Real time' : 'Simulated';
  if (lab.realTime?.isRunning) return [words, isRecorded && model.isLive ? 'stop' : 'present'];
  const isOffered = isInteractive(scene) && !shown.hasGoal;
  const start = isRecorded ? 'again' : 'start';
  const offer = (isOffered || lab.realTime) && lab.follower ? start : undefined;
  return [isOffered || isRecorded || lab.follower?.recording ? words : '', offer];
}

/** @param {Scene} scene */
export function drawMode(scene) {
  const { layout, send } = scene;
  const [words, offer] = modeOf(scene);
  show(layout.mode, words !== '');
  setAttribute(layout.mode, 'data-offer', offer);
  keep(
    layout.mode,
    offer ? [words, offer] : [words],
    (part) => part,
    (part) =>
      part === offer
        ? button(
            send,
            { do: 'real-time', what: offer === 'again' ? 'start' : offer },
            { class: 'link', text: OFFERS[offer] },
          )
        : h('span', { text: words }),
  );
}
