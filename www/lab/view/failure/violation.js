/**
 * A violation in one line: which property, and what went wrong.
 */

import { button, h, icon, once, show } from '../../../viewer/dom.js';
import { prose } from '../../../viewer/parts/prose.js';

/**
 * @typedef {object} Violation
 * @property {'property' | 'assertion'} kind
 * @property {string} title - the property's name
 * @property {string} help - what it requires
 * @property {string} words - what went wrong
 * @property {string} [overdue] - says since when a property that had time to recover has not held
 * @property {boolean} [isPast] - it has happened earlier, and the table no longer shows it
 * @property {string[]} others - the titles of the other properties that are violated at the same time
 * @property {number} frame - the frame at which it began
 * @property {string} when - the time at which it is established, or its step where time stands still
 * @property {string} step - "step 123"
 * @property {import('../../engine/shapes.js').Explanation | null} summary - without its chain; null if none can be computed
 */

/**
 * @param {HTMLElement} host
 * @param {{violation: Violation | null, names: readonly string[]}} data - a null violation hides the host
 * @param {import('../commands.js').Send} send
 */
export function renderViolation(host, { violation, names }, send) {
  show(host, violation !== null);
  if (!violation) return;
  once(host, JSON.stringify(violation), () => {
    const { kind, title, help, words, frame, when, step, summary, isPast } = violation;
    const verdict =
      kind === 'assertion' ? 'An assertion fails.' : `“${title}” ${isPast ? 'was violated earlier' : 'is violated'}.`;
    const more = `${kind === 'assertion' ? ` ${help}` : ''}${addendumOf(violation)}`;
    const what = h('span', { class: 'what-failed' }, ' ', ...prose(words, names));
    host.className = isPast ? 'violation is-past' : 'violation';
    host.replaceChildren(
      icon('alert'),
      h('p', {}, h('b', { text: verdict }), what, ...prose(more, names)),
      button(
        send,
        { do: 'seek', frame },
        { class: 'link', text: when === step ? step : `${when} · ${step}`, title: 'Go to where it began' },
      ),
    );
    if (summary) host.append(button(send, { do: 'explain', isOpen: true }, { class: 'link', text: 'How it happened' }));
  });
}

/** @param {Violation} violation */
export function addendumOf({ overdue, others }) {
  return `${overdue ? ` ${overdue}` : ''}${others.length > 0 ? ` Also violated: ${others.join(', ')}.` : ''}`;
}
