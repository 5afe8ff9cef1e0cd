/**
 * The explanation of a violation: which invariant, what went wrong, which cells show it, and which rule prevents it.
 * Its short form is one line.
 */

import { button, h, icon, once, show } from './dom.js';
import { prose } from './parts/prose.js';

/**
 * @typedef {object} Violation
 * @property {'invariant' | 'assertion'} kind
 * @property {string} title - the invariant's name, or what the assertion expects
 * @property {string} [line] - the assertion as the script has it
 * @property {string} help - what it requires
 * @property {string} words - what went wrong
 * @property {string} [overdue] - says since when a property that had time to recover has not held
 * @property {string[]} cells - the cells that show it, a column each: "Log of s2 and s5"
 * @property {string[]} others - the titles of the other invariants that are violated at the same time
 * @property {number} frame - the frame at which it began
 * @property {string} when - that frame as a label: "9.45 s · step 123"
 * @property {Remedy | null} remedy
 */

/**
 * @typedef {object} Remedy
 * @property {string} label - "The rule that prevents it"
 * @property {string} words
 * @property {{command: import('./dom.js').Command, title: string, help: string} | null} action
 */

/**
 * @typedef {object} ViolationData
 * @property {Violation | null} violation - null hides the host
 * @property {readonly string[]} names - the node names
 * @property {string} [place] - "in table 3"
 * @property {boolean} [isLine] - the short form
 */

/**
 * @param {HTMLElement} host
 * @param {ViolationData} data
 * @param {import('./dom.js').Send} send
 */
export function renderViolation(host, { violation, names, place = '', isLine = false }, send) {
  show(host, violation !== null);
  if (!violation) return;
  once(host, JSON.stringify([violation, place, isLine]), () => {
    host.className = isLine ? 'violation' : 'explanation';
    host.replaceChildren(...(isLine ? lineOf(violation, names, send) : sectionsOf(violation, names, place, send)));
  });
}

/** @param {Violation} violation @param {readonly string[]} names @param {import('./dom.js').Send} send */
function lineOf(violation, names, send) {
  const { kind, title, words, frame, when } = violation;
  const verdict = kind === 'assertion' ? 'An assertion fails.' : `“${title}” is violated.`;
  const more = `${kind === 'assertion' ? ` Expected: ${title}.` : ''}${addendumOf(violation)}`;
  return [
    icon('alert'),
    h(
      'p',
      {},
      h('b', { text: verdict }),
      h('span', { class: 'what-failed' }, ' ', ...prose(words, names)),
      ...prose(more, names),
    ),
    button(send, { do: 'seek', frame }, { class: 'link', text: when, title: 'Go to where it began' }),
  ];
}

/** @param {Violation} violation */
function addendumOf({ overdue, others }) {
  return `${overdue ? ` ${overdue}` : ''}${others.length > 0 ? ` Also violated: ${others.join(', ')}.` : ''}`;
}

/**
 * @param {Violation} violation
 * @param {readonly string[]} names
 * @param {string} place
 * @param {import('./dom.js').Send} send
 */
function sectionsOf(violation, names, place, send) {
  const { kind, title, help, words, cells, frame, remedy } = violation;
  const section = (/** @type {string} */ label, /** @type {string} */ text) =>
    h('div', {}, h('div', { class: 'label', text: label }), h('p', {}, ...prose(text, names)));
  const verdict = `${kind === 'assertion' ? 'Assertion fails' : 'Invariant violated'} ${place}`.trim();
  const go = button(send, { do: 'seek', frame }, { class: 'status bad', title: 'Go there' }, icon('alert'), verdict);
  const sections = [h('div', {}, go, h('h3', { text: title }), h('p', { text: help }))];
  if (words !== '') sections.push(section('What went wrong', words + addendumOf(violation)));
  if (cells.length > 0) sections.push(section('The cells that show it', `${cells.join('; ')}.`));
  if (remedy) {
    const { action } = remedy;
    const last = section(remedy.label, remedy.words);
    if (action)
      last.append(button(send, action.command, { class: 'button primary', title: action.help }, action.title));
    sections.push(last);
  }
  return sections;
}
