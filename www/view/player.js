/**
 * The playback controls: previous, play and next, the clock, and a menu with the speed, the step size and the pause
 * conditions.
 */

import { button, checkbox, h, icon, keep, onPress, once, setAttribute, setText, show } from './dom.js';

/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} PlayerData
 * @property {boolean} isPlaying
 * @property {boolean} isAtStart
 * @property {'key' | 'all'} unit
 * @property {string} pace - "slow motion 1/45"; '' at a constant speed
 * @property {string} time - the clock's first line: "4.12 s"
 * @property {string} place - its second line: "step 37 of 112"
 * @property {boolean} hasPauses - a pause condition is set
 * @property {boolean} isInvited - Play is the main action on the screen
 * @property {boolean} isStill - the user prefers reduced motion, so Play goes to the next key moment
 */

/**
 * @typedef {object} OptionsData
 * @property {'key' | 'all'} unit
 * @property {number} speed
 * @property {{value: number, words: string}[]} speeds
 * @property {boolean} canPause - pause conditions are offered
 * @property {boolean} isToRun - the scenario has not been run to its end
 */

const PAUSES = /** @type {const} */ ([
  ['leader', 'A new leader'],
  ['commit', 'A commit'],
  ['failure', 'A failure'],
]);

/**
 * @param {HTMLElement} host
 * @param {PlayerData} data
 * @param {Send} send
 */
export function renderPlayer(host, data, send) {
  if (!host.firstChild) build(host, send);
  const [buttons, place, options, pace] = /** @type {HTMLElement[]} */ ([...host.children]);
  const [back, play, forward] = /** @type {HTMLElement[]} */ ([...(buttons?.children ?? [])]);
  const [when, where] = /** @type {HTMLElement[]} */ ([...(place?.children ?? [])]);
  if (!options || !pace || !back || !play || !forward || !when || !where) return;
  setText(pace, data.pace);
  const noun = data.unit === 'key' ? 'table' : 'step';
  name(back, `Previous ${noun}`);
  name(forward, `Next ${noun}`);
  setAttribute(back, 'aria-disabled', data.isAtStart);
  const word = data.isPlaying ? 'Pause' : data.isStill ? 'Next event' : 'Play';
  once(play, word, () => {
    play.title = word;
    play.replaceChildren(icon(data.isPlaying ? 'pause' : 'play'), h('span', { class: 'visually-hidden', text: word }));
  });
  play.classList.toggle('primary', data.isInvited);
  onPress(play, send, data.isStill && !data.isPlaying ? { do: 'step', by: 1, unit: 'key' } : { do: 'toggle' });
  options.classList.toggle('is-set', data.hasPauses);
  name(options, data.hasPauses ? 'Playback options (a pause condition is set)' : 'Playback options');
  setSteadyText(when, data.time, 0.6);
  setSteadyText(where, data.place, 0.54);
}

/** @param {HTMLElement} element @param {string} text */
function name(element, text) {
  setAttribute(element, 'aria-label', text);
  setAttribute(element, 'title', text);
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

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const walk = { class: 'button quiet square walk', part: 'button' };
  host.replaceChildren(
    h(
      'span',
      { class: 'walks', role: 'group', 'aria-label': 'Playback' },
      button(send, { do: 'step', by: -1 }, walk, icon('first')),
      button(send, { do: 'toggle' }, { class: 'button round play', part: 'button' }),
      button(send, { do: 'step', by: 1 }, walk, icon('last')),
    ),
    h('span', { class: 'place' }, h('span', { class: 'clock' }), h('span', { class: 'where' })),
    button(
      send,
      { do: 'pause-menu' },
      { class: 'button quiet square pauses', 'aria-haspopup': 'dialog' },
      icon('tune'),
    ),
    h('span', { class: 'pace' }),
  );
}

/**
 * @param {HTMLElement} host - the options menu
 * @param {OptionsData} data
 * @param {Send} send
 */
export function renderPlayerOptions(host, data, send) {
  if (!host.firstChild) buildOptions(host, send);
  const select = /** @type {HTMLSelectElement} */ (host.querySelector('select'));
  keep(
    select,
    data.speeds,
    ({ value }) => value,
    ({ value, words }) => h('option', { value: String(value), text: words }),
  );
  if (select.value !== String(data.speed)) select.value = String(data.speed);
  for (const segment of host.querySelectorAll('[data-unit]'))
    setAttribute(segment, 'aria-pressed', String(segment.getAttribute('data-unit') === data.unit));
  show(/** @type {HTMLElement} */ (host.querySelector('fieldset')), data.canPause);
  const last = /** @type {HTMLElement} */ (host.querySelector('.finish'));
  onPress(last, send, data.isToRun ? { do: 'finish' } : { do: 'seek', frame: Number.MAX_SAFE_INTEGER });
}

/** @param {HTMLElement} host @param {Send} send */
function buildOptions(host, send) {
  const select = h('select');
  select.addEventListener('change', () => send({ do: 'speed', speed: Number(select.value) }));
  const segment = (/** @type {'key' | 'all'} */ unit, /** @type {string} */ text) =>
    button(send, { do: 'unit', unit }, { 'data-unit': unit, text });
  host.replaceChildren(
    h('label', { class: 'speed' }, 'Speed ', select),
    h(
      'div',
      { class: 'tabs unit', role: 'group', 'aria-label': 'Step through' },
      segment('key', 'Tables'),
      segment('all', 'All steps'),
    ),
    h(
      'fieldset',
      {},
      h('legend', { class: 'label', text: 'Pause on' }),
      ...PAUSES.map(([pause, words]) =>
        checkbox(send, (isOn) => ({ do: 'pause-on', pause, isOn }), { name: pause }, words),
      ),
    ),
    h(
      'div',
      { class: 'offers' },
      button(send, { do: 'seek', frame: 0 }, { class: 'offer rewind', text: 'Go to the start' }),
      button(send, { do: 'finish' }, { class: 'offer finish', text: 'Skip to the end' }),
      button(send, { do: 'find' }, { class: 'offer', text: 'Search, or pause on a condition' }),
      button(send, { do: 'help' }, { class: 'offer help-button', text: 'Keyboard shortcuts' }),
    ),
  );
}
