/**
 * The explanation of a failure: what is wrong, how it happened, and what prevents it.
 */

import { button, h, icon, once, setAttribute } from './dom.js';
import { prose } from './parts/prose.js';
import { cueScrolling } from './parts/scroll-cue.js';
import { addendumOf } from './violation.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('../engine/shapes.js').Explanation} Explanation */

/**
 * @typedef {object} Remedy
 * @property {string} label - "The rule that prevents it"
 * @property {string} words
 * @property {string} without - what the rule is for
 * @property {{command: import('./dom.js').Command, title: string, help: string} | null} action
 */

/**
 * @typedef {object} ExplanationData
 * @property {import('./violation.js').Violation} violation
 * @property {Explanation | null | undefined} explanation - undefined while it is being computed, null if there is none
 * @property {string} error - why there is none, if that is a fault
 * @property {() => void} onRetry
 * @property {string[]} places - when each event of its chain happens
 * @property {Remedy | null} remedy
 * @property {readonly string[]} names - the node names
 * @property {readonly number[]} tables - the frame of each table
 * @property {boolean} isBesideTables - a line leads to the table that tells of it, and not to its own step
 * @property {number} shown - the shown frame
 */

/**
 * @param {HTMLElement} host
 * @param {ExplanationData} data
 * @param {Send} send
 */
export function renderExplanation(host, data, send) {
  const { violation, explanation, remedy, isBesideTables } = data;
  const numbers = [violation, ...(explanation?.chain ?? [])].map(({ frame }) => tableOf(data, frame));
  once(host, JSON.stringify([violation, explanation ?? String(explanation), remedy, isBesideTables && numbers]), () => {
    host.className = 'explanation';
    const sections = [whatOf(data, send), howOf(data, send), remedyOf(data, send)];
    const body = h('div', { class: 'explanation-body' }, ...sections);
    host.replaceChildren(cueScrolling(body));
    const close = { class: 'quiet explanation-close', 'aria-label': 'Close the explanation' };
    if (!isBesideTables) host.append(button(send, { do: 'explain', isOpen: false }, close, icon('cross')));
  });
  for (const go of host.querySelectorAll('.chain-go'))
    setAttribute(go, 'aria-current', go.getAttribute('data-frame') === String(data.shown) ? 'step' : null);
}

/** The index of the table that tells of a frame. @param {ExplanationData} data @param {number} frame */
function tableOf({ tables }, frame) {
  return tables.findIndex((table) => table >= frame);
}

/** @param {ExplanationData} data @param {Send} send */
function whatOf(data, send) {
  const { violation, names, isBesideTables } = data;
  const { kind, title, help, words, frame, when, summary } = violation;
  const place = isBesideTables ? `in table ${tableOf(data, frame) + 1}` : `at ${when.split(' · ')[0]}`;
  const verdict = `${kind === 'assertion' ? 'Assertion fails' : `“${title}” is violated`} ${place}`;
  const rest = summary ? summary.requirement : help;
  return h(
    'div',
    { class: 'explanation-what' },
    button(send, { do: 'seek', frame }, { class: 'status bad', title: 'Go there' }, icon('alert'), verdict),
    h('h3', {}, ...prose(summary?.headline ?? words.replace(/\.$/, ''), names)),
    h('p', {}, ...prose(rest + addendumOf({ ...violation, overdue: '' }), names)),
  );
}

/** @param {ExplanationData} data @param {Send} send */
function howOf(data, send) {
  const { violation, explanation, names, tables, isBesideTables } = data;
  if (data.error) {
    const retry = h('button', { type: 'button', class: 'link', text: 'Try again' });
    retry.addEventListener('click', data.onRetry);
    return h('p', { class: 'explanation-how help' }, `This failure is not explained. ${data.error} `, retry);
  }
  if (explanation === null || !violation.summary) return null;
  const lines = (explanation?.chain ?? []).map((event, index) => {
    const table = isBesideTables ? tableOf(data, event.frame) : -1;
    const frame = tables[table] ?? event.frame;
    const aside = (/** @type {string} */ text, /** @type {string} */ kind) =>
      text !== '' && h('small', { class: kind }, ' ', ...prose(text, names));
    return h(
      'li',
      { class: event.instead === '' ? '' : 'is-turn' },
      h('time', { text: data.places[index] }),
      h('p', {}, ...prose(event.text, names), aside(event.detail, 'detail'), aside(event.instead, 'instead')),
      button(
        send,
        { do: 'follow-chain', failure: violation.frame, frame },
        { class: 'link chain-go', 'data-frame': frame, text: table < 0 ? 'show' : `table ${table + 1}` },
      ),
    );
  });
  const chain = explanation
    ? h('ol', { class: 'causes', 'aria-label': 'How it happened' }, ...lines)
    : h('p', { class: 'help', 'aria-busy': 'true', text: 'Replaying the run …' });
  return h('div', { class: 'explanation-how' }, h('div', { class: 'label', text: 'How it happened' }), chain);
}

/** @param {ExplanationData} data @param {Send} send */
function remedyOf({ violation, explanation, remedy, names }, send) {
  const part = (/** @type {string} */ label, /** @type {string} */ text) => [
    h('div', { class: 'label', text: label }),
    h('p', {}, ...prose(text, names)),
  ];
  /** @type {HTMLElement[]} */
  const parts = remedy ? part(remedy.label, remedy.words) : [];
  if (remedy?.without) parts.push(h('p', { class: 'without', text: remedy.without }));
  const action = remedy?.action;
  if (action) parts.push(button(send, action.command, { class: 'button primary', title: action.help }, action.title));
  if (explanation?.needs) parts.push(...part('Faults needed', explanation.needs));
  const dim = /** @type {const} */ ({ do: 'dim', isOn: true, failure: violation.frame });
  if (explanation) parts.push(button(send, dim, { class: 'link', text: 'Show in Space-time' }));
  return parts.length > 0 ? h('div', { class: 'explanation-remedy' }, ...parts) : null;
}
