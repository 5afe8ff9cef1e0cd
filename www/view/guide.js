/**
 * The card that guides the user through a run, shared by the first steps, tours and missions.
 */

import { h, once, setAttribute, setText, show } from './dom.js';
import { termClass } from './parts/chip.js';

/** `**bold**`, and a term's number, which gets the term's colour. */
const EMPHASIS = /\*\*(.+?)\*\*|\b([Tt]erm (\d+))\b/g;

/**
 * An empty card. The caller fills it with `drawGuide`, adds its buttons, and listens to `end`.
 * @param {string} label - the accessible name of the card
 * @param {string} [endWords] - the label of the button that closes it
 */
export function guideCard(label, endWords = 'Explore freely') {
  const course = h('a', { class: 'guide-course', title: 'All lessons', hidden: true });
  const count = h('span');
  const progress = h('span', { class: 'guide-progress', 'aria-hidden': true });
  const end = h('button', { type: 'button', class: 'plain', text: endWords });
  const title = h('p', { class: 'guide-title' });
  const text = h('p', { class: 'guide-text', 'aria-live': 'polite' });
  const buttons = h('p', { class: 'guide-buttons' });
  const head = h('p', { class: 'guide-head' }, course, count, progress, end);
  const container = h('section', { class: 'guide', slot: 'guide', 'aria-label': label }, head, title, text, buttons);
  return { container, course, count, progress, end, title, text, buttons };
}

/**
 * @param {Pick<ReturnType<typeof guideCard>, 'course' | 'count' | 'progress' | 'title' | 'text'>} card
 * @param {{count: string, title: string, text: string, at?: number, parts?: string[], course?: {text: string,
 *   href: string}}} content - `parts` has a letter for each step, or an empty string for a plain bar
 */
export function drawGuide(card, { count, title, text, at = 0, parts = [], course }) {
  setText(card.course, course?.text ?? '');
  setAttribute(card.course, 'href', course?.href);
  show(card.course, course !== undefined);
  setText(card.count, count);
  setText(card.title, title);
  once(card.text, text, () => card.text.replaceChildren(...emphasised(text)));
  once(card.progress, `${at} ${parts}`, () => {
    const stateOf = (/** @type {number} */ index) => (index < at ? 'is-done' : index === at ? 'is-current' : null);
    card.progress.replaceChildren(
      ...parts.map((part, index) => h('i', { class: stateOf(index), text: part && `(${part})` })),
    );
  });
}

/** @param {string} text */
function emphasised(text) {
  /** @type {(string | HTMLElement)[]} */
  const parts = [];
  let from = 0;
  for (const { 0: whole, 1: bold, 2: term, 3: number, index } of text.matchAll(EMPHASIS)) {
    parts.push(
      text.slice(from, index),
      h('b', { text: bold ?? term, class: term && `guide-${termClass(Number(number))}` }),
    );
    from = index + whole.length;
  }
  return [...parts, text.slice(from)];
}

/**
 * Removes a card and moves the focus to the element's Play button.
 * @param {HTMLElement} element
 * @param {HTMLElement} card
 */
export function handOver(element, card) {
  card.remove();
  /** @type {HTMLElement | null | undefined} */ (element.shadowRoot?.querySelector('.play'))?.focus();
}

/**
 * Whether a guide jumps to its next moment instead of playing: on a slide, or for reduced motion.
 * @param {Element} element
 */
export function isAtOnce(element) {
  return element.hasAttribute('data-present') || matchMedia('(prefers-reduced-motion: reduce)').matches;
}

/**
 * Sends the element a command for which it has no public method.
 * @param {Element} element
 * @param {import('./dom.js').PageCommand} command
 */
export async function sendCommand(element, command) {
  /** @type {{command: import('./dom.js').PageCommand, done?: Promise<unknown>}} */
  const detail = { command };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
}

/**
 * Compares the current frame with an earlier one, so that the highlights and caption cover a guide's whole step.
 * @param {Element} element
 * @param {number} frame
 */
export function compareWith(element, frame) {
  return sendCommand(element, { do: 'since', frame });
}

/**
 * Sets the table's columns for as long as the guide is shown, unless the element names its own.
 * @param {Element} element
 * @param {string} columns - their ids; '' for the default ones
 */
export function showColumns(element, columns) {
  return sendCommand(element, { do: 'guide-columns', columns });
}
