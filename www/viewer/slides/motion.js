/**
 * Plays the time before a card in its picture: timeouts run down as rings, and messages fly. Afterwards the card's own
 * picture returns. With reduced motion it plays only when the reader asks.
 */

import { h } from '../dom.js';
import { moveMessages, renderCluster } from '../picture/cluster.js';

/** @import { Motion } from './model.js' */

/** In the page's time: a message's flight, the longest wait for a timer, and the whole. */
const FLIGHT_MS = 1000;
const WAIT_MS_MAX = 2200;
const WHOLE_MS_MAX = 9000;
/** The last state stays for this long. */
const HOLD_MS = 500;

/** Whether each card was the selected one when it was last seen. @type {WeakMap<HTMLElement, boolean>} */
const selected = new WeakMap();

/** Gives a card its button, and plays when the card becomes the selected one. @param {HTMLElement} element @param {Motion} motion @param {boolean} isSelected */
export function addMotion(element, motion, isSelected) {
  const picture = element.querySelector('.moment-picture');
  if (!picture || selected.get(element) === isSelected) return;
  if (!selected.has(element)) {
    const button = h('button', {
      type: 'button',
      class: 'play-motion',
      text: 'Play',
      title: 'Show how it came to this',
    });
    button.addEventListener('click', (event) => {
      // A click on the rest of the head selects the card.
      event.stopPropagation();
      play(picture, motion);
    });
    element.querySelector('.moment-head > b')?.after(button);
  }
  selected.set(element, isSelected);
  if (!isSelected) picture.querySelector('.motion')?.remove();
  else if (!matchMedia('(prefers-reduced-motion: reduce)').matches) play(picture, motion);
}

/** How long each state is shown. A flight of milliseconds and a timeout of seconds both have to be seen. @param {Motion} motion */
export function durationsOf(motion) {
  const durations = motion.map(({ card: { timeMs, messages }, untilMs }) => {
    const flights = messages.flatMap(({ fate, sentMs, dueMs }) =>
      fate === 'in flight' && dueMs ? dueMs - sentMs : [],
    );
    const rate = Math.max(1, FLIGHT_MS / Math.max(1, Math.min(...flights)));
    return Math.min(WAIT_MS_MAX, (untilMs - timeMs) * rate);
  });
  const scale = Math.min(1, WHOLE_MS_MAX / durations.reduce((sum, one) => sum + one, 0));
  return durations.map((one, index) => one * scale + (index === durations.length - 1 ? HOLD_MS : 0));
}

/** @param {Element} picture @param {Motion} motion */
function play(picture, motion) {
  picture.querySelector('.motion')?.remove();
  const host = picture.appendChild(h('div', { class: 'motion', 'aria-hidden': true }));
  const durations = durationsOf(motion);
  let [index, drawn, beganMs] = [0, -1, performance.now()];
  const tick = () => {
    const nowMs = performance.now();
    for (; nowMs - beganMs >= (durations[index] ?? Infinity); index += 1) beganMs += durations[index] ?? 0;
    const state = motion[index];
    if (!state || !host.isConnected) return host.remove();
    const { card, untilMs } = state;
    const atMs = card.timeMs + ((untilMs - card.timeMs) * (nowMs - beganMs)) / (durations[index] ?? 1);
    if (index === drawn) moveMessages(host, atMs);
    else renderCluster(host, { card, atMs, isInteractive: false, isLive: true }, () => {});
    drawn = index;
    requestAnimationFrame(tick);
  };
  tick();
}
