/**
 * The buttons that walk through a run: where one stands comes in; first, back, play, forward, last, speed, the way to
 * what it pauses on, and the key | all switch go out.
 */

import { button, h, icon, onPress, once, setAttribute, setText, show } from './dom.js';

/** @typedef {import('./dom.js').Send} Send */

/**
 * @typedef {object} PlayerData
 * @property {boolean} isPlaying
 * @property {boolean} isLive - it plays at the end of what is recorded
 * @property {number} frame
 * @property {number} first - the frame to which the first button leads
 * @property {number} frames
 * @property {'key' | 'all'} unit
 * @property {number} speed
 * @property {{value: number, words: string}[]} speeds
 * @property {string} pace - "slow motion 1/45"; '' where the speed says it all
 * @property {string} place - "frame 37 of 112"
 * @property {string} time - "4.12 s"
 * @property {boolean} isFull - with speed and unit
 * @property {boolean} canPause - by itself, on what the reader chooses
 * @property {boolean} hasPauses - something is chosen
 * @property {boolean} isToRun - the scenario is not at its end: what is left can be played at once
 * @property {boolean} isInvited - nothing has been played yet: the play button may draw the eye
 * @property {boolean} isStill - the reader wants no motion: the run goes from event to event
 */

/**
 * @param {HTMLElement} host
 * @param {PlayerData} data
 * @param {Send} send
 */
export function renderPlayer(host, data, send) {
  if (!host.firstChild) build(host, data, send);
  const [buttons, speed, unit, place, pace] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!buttons || !speed || !unit || !place || !pace) return;
  setText(pace, data.pace);
  const [first, back, play, forward, last] = /** @type {HTMLButtonElement[]} */ ([...buttons.children]);
  if (!first || !back || !play || !forward || !last) return;
  const noun = data.unit === 'key' ? 'key moment' : 'frame';
  setAttribute(back, 'aria-label', `previous ${noun}`);
  setAttribute(forward, 'aria-label', `next ${noun}`);
  for (const element of [first, back]) setAttribute(element, 'aria-disabled', data.frame <= data.first ? 'true' : null);
  // Where the scenario's end is not reached, that is what lies at the end.
  setAttribute(last, 'aria-disabled', data.frame === data.frames && !data.isToRun ? 'true' : null);
  last.classList.toggle('finish', data.isToRun);
  const end = data.isToRun ? 'skip to the end' : 'last frame';
  setAttribute(last, 'aria-label', end);
  setAttribute(last, 'title', end);
  onPress(last, send, data.isToRun ? { do: 'finish' } : { do: 'seek', frame: Number.MAX_SAFE_INTEGER });
  const word = data.isPlaying ? 'Pause' : data.isStill ? 'Next event' : 'Play';
  once(play, word, () => play.replaceChildren(icon(data.isPlaying ? 'pause' : 'play'), h('span', { text: word })));
  play.classList.toggle('invited', data.isInvited && !data.isPlaying);
  onPress(play, send, data.isStill && !data.isPlaying ? { do: 'step', by: 1, unit: 'key' } : { do: 'toggle' });
  show(speed, data.isFull);
  show(unit, data.isFull);
  const pauses = /** @type {HTMLElement} */ (speed.lastElementChild);
  show(pauses, data.canPause);
  pauses.classList.toggle('is-set', data.hasPauses);
  setAttribute(pauses, 'aria-label', data.hasPauses ? 'Pause on … (set)' : 'Pause on …');
  const select = /** @type {HTMLSelectElement} */ (speed.querySelector('select'));
  if (select.value !== String(data.speed)) select.value = String(data.speed);
  for (const segment of /** @type {HTMLElement[]} */ ([...unit.querySelectorAll('button')])) {
    setAttribute(segment, 'aria-pressed', String(segment.dataset['unit'] === data.unit));
  }
  const [where, when, live] = /** @type {HTMLElement[]} */ ([...place.children]);
  if (where) setSteadyText(where, data.place, 0.54);
  if (when) setSteadyText(when, data.time, 0.6);
  if (live) show(live, data.isLive);
}

/**
 * A text keeps the room of its longest form, so that the slider beside it keeps its width under the pointer.
 * @param {HTMLElement} element
 * @param {string} text
 * @param {number} charEm - about the width of its characters
 */
function setSteadyText(element, text, charEm) {
  setText(element, text);
  if (text.length <= Number(element.dataset['longest'] ?? 0)) return;
  element.dataset['longest'] = String(text.length);
  element.style.minWidth = `${(text.length * charEm).toFixed(2)}em`;
}

/**
 * @param {HTMLElement} host
 * @param {PlayerData} data
 * @param {Send} send
 */
function build(host, data, send) {
  const walk = (
    /** @type {import('./dom.js').Command} */ command,
    /** @type {import('./dom.js').IconName} */ name,
    /** @type {string} */ words,
  ) => button(send, command, { class: 'walk', 'aria-label': words, title: words, part: 'button' }, icon(name));
  const select = h(
    'select',
    { 'aria-label': 'Speed' },
    ...data.speeds.map(({ value, words }) => h('option', { value: String(value), text: words })),
  );
  select.addEventListener('change', () => send({ do: 'speed', speed: Number(select.value) }));
  const segment = (/** @type {'key' | 'all'} */ unit, /** @type {string} */ title) =>
    button(
      send,
      { do: 'unit', unit },
      { class: 'segment', 'data-unit': unit, title },
      unit,
      h('span', { class: 'unit-noun', text: unit === 'key' ? ' moments' : ' steps' }),
    );
  host.replaceChildren(
    h(
      'span',
      { class: 'walks', role: 'group', 'aria-label': 'Walk through the run' },
      walk({ do: 'seek', frame: 0 }, 'first', 'first frame'),
      walk({ do: 'step', by: -1 }, 'back', 'previous key moment'),
      button(send, { do: 'toggle' }, { class: 'play', part: 'button' }),
      walk({ do: 'step', by: 1 }, 'forward', 'next key moment'),
      walk({ do: 'seek', frame: Number.MAX_SAFE_INTEGER }, 'last', 'last frame'),
    ),
    h(
      'span',
      { class: 'speed' },
      select,
      button(
        send,
        { do: 'pause-menu' },
        { class: 'quiet pauses', title: 'Pause on …', 'aria-haspopup': 'dialog' },
        icon('pause'),
        icon('down'),
      ),
    ),
    h(
      'span',
      { class: 'unit choice', role: 'group', 'aria-label': 'Which frames to walk' },
      segment('key', 'Key moments: a role, a leader, a log or a link changes'),
      segment('all', 'Every step'),
    ),
    h(
      'span',
      { class: 'place' },
      h('span', { class: 'where' }),
      h('span', { class: 'clock' }),
      h('span', { class: 'live', text: 'live' }),
    ),
    h('span', { class: 'pace' }),
  );
}
