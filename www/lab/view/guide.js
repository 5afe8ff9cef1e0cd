/**
 * The card that guides the user through a run, shared by lessons, talks and missions.
 */

import { h, once, setAttribute, setText, show } from '../../viewer/dom.js';
import { termClass } from '../../viewer/parts/chip.js';

/** `**bold**`, and a term's number, which gets the term's colour. */
const EMPHASIS = /\*\*(.+?)\*\*|\b([Tt]erm (\d+))\b/g;

/** An empty card. The caller fills it with `drawGuide`, and puts its own buttons before `more` and `go`. */
export function guideCard() {
  const course = h('a', { class: 'guide-course', title: 'All lessons', hidden: true });
  const count = h('span');
  const progress = h('span', { class: 'guide-progress', 'aria-hidden': true });
  const title = h('p', { class: 'guide-title' });
  const text = h('p', { class: 'guide-text', 'aria-live': 'polite' });
  const more = h('button', { type: 'button', text: 'All lessons' });
  const go = h('button', { type: 'button', class: 'guide-go' });
  const buttons = h('p', { class: 'guide-buttons' }, more, go);
  const head = h('p', { class: 'guide-head' }, course, count, progress);
  const container = h('section', { class: 'guide', slot: 'guide', 'aria-label': 'Lesson' }, head, title, text, buttons);
  return { container, course, count, progress, title, text, buttons, more, go };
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
 * Whether a guide jumps to its next moment instead of playing: on a slide, or for reduced motion.
 * @param {Element} element
 */
export function isAtOnce(element) {
  return element.hasAttribute('data-present') || matchMedia('(prefers-reduced-motion: reduce)').matches;
}

/**
 * Sends the element a command for which it has no public method.
 * @param {Element} element
 * @param {import('./commands.js').PageCommand} command
 */
export async function sendCommand(element, command) {
  /** @type {{command: import('./commands.js').PageCommand, done?: Promise<unknown>}} */
  const detail = { command };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
}

/**
 * Compares the current frame with an earlier one, so that the highlights cover a guide's whole step.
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
