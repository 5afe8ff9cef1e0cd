/**
 * The controls around the time line: Back, Forward, Play, the clock and the button of the View menu.
 */

import { button, h, icon, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {ReturnType<typeof createPlayerParts>} PlayerParts */

/**
 * @typedef {object} PlayerData
 * @property {boolean} isPlaying
 * @property {boolean} isAtStart
 * @property {boolean} isAtEnd
 * @property {boolean} isStrip - Back and Forward scroll the cards
 * @property {boolean} hasNow - the cards end in a live one
 * @property {boolean} isAtNow - no earlier table is selected
 * @property {import('../commands.js').PageCommand} pause - what Pause does
 * @property {'key' | 'all'} unit
 * @property {string} pace - "slow motion 1/45"; '' at a constant speed
 * @property {string} time - the clock's first line: "4.12 s"; '' for no clock
 * @property {string} place - its second line: "step 37 of 112"
 * @property {boolean} hasPauses - a pause condition is set
 * @property {boolean} isStill - the user prefers reduced motion, so Play goes to the next key moment
 */

/** @param {Send} send */
export function createPlayerParts(send) {
  const view = { class: 'button quiet view-button', 'aria-haspopup': 'dialog' };
  const [when, where] = [h('span', { class: 'clock' }), h('span', { class: 'where' })];
  return {
    back: button(send, '', { class: 'button walk back', part: 'button' }, icon('arrow'), 'Back'),
    now: button(send, { do: 'now' }, { class: 'to-now', hidden: true, text: 'Now' }),
    forward: button(send, '', { class: 'button walk forward', part: 'button' }, 'Forward', icon('arrow')),
    play: button(send, '', { class: 'button quiet play', part: 'button' }),
    when,
    where,
    place: h('span', { class: 'place' }, when, where),
    view: button(send, { do: 'view-menu' }, view, 'View', icon('down')),
    pace: h('span', { class: 'pace' }),
  };
}

/**
 * @param {PlayerParts} parts
 * @param {PlayerData} data
 * @param {Send} send
 */
export function renderPlayer({ back, now, forward, play, place, when, where, view, pace }, data, send) {
  const noun = data.isStrip ? 'table' : data.unit === 'key' ? 'notable step' : 'step';
  const command = data.isStrip ? 'scroll' : 'step';
  onPress(back, send, { do: command, by: -1 });
  onPress(forward, send, { do: command, by: 1 });
  setAttribute(back, 'title', `Previous ${noun}`);
  setAttribute(forward, 'title', `Next ${noun}`);
  setAttribute(back, 'aria-disabled', data.isAtStart);
  setAttribute(forward, 'aria-disabled', data.isAtEnd);
  show(now, data.hasNow);
  setAttribute(now, 'aria-current', data.isAtNow);

  const isStepped = data.isStill && !data.isPlaying && !data.hasNow;
  setText(play, data.isPlaying ? 'Pause' : isStepped ? 'Next event' : 'Play');
  onPress(play, send, data.isPlaying ? data.pause : isStepped ? { do: 'step', by: 1, unit: 'key' } : { do: 'play' });
  view.classList.toggle('is-set', data.hasPauses);
  setAttribute(view, 'title', data.hasPauses && 'A pause condition is set');
  setText(pace, data.pace);
  show(place, data.time !== '');
  setSteadyText(when, data.time, 0.6);
  setSteadyText(where, data.place, 0.54);
}

/**
 * Keeps the width of the longest text so far, so that the slider does not change its width under the pointer.
 * @param {HTMLElement} element
 * @param {string} text
 * @param {number} charEm - the approximate width of a character
 */
function setSteadyText(element, text, charEm) {
  setText(element, text);
  if (text.length <= Number(element.dataset['longest'] ?? 0)) return;
  element.dataset['longest'] = String(text.length);
  element.style.minWidth = `${(text.length * charEm).toFixed(2)}em`;
}
