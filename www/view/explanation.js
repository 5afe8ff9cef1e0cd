/**
 * The explanation of a failure: what is wrong, how it happened, and what prevents it.
 */

import { button, h, icon, onPress, once, setAttribute } from './dom.js';
import { prose } from './parts/prose.js';
import { cueScrolling } from './parts/scroll-cue.js';
import { addendumOf } from './violation.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('../engine/shapes.js').Explanation} Explanation */

/**
 * @typedef {object} Remedy
 * @property {string} label - "The rule that prevents it"
 * @property {string} words
 * @property {string} aside - says so if the script names other rules
 * @property {string} without - what the rule is for
 * @property {{command: import('./dom.js').Command, title: string} | null} action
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
 * @property {{frame: number, table: number}[]} targets - where each event leads; `table` counts from 1, and is 0 where
 *   tables have no numbers
 * @property {boolean} isClosable
 * @property {boolean} [hasTabs] - the user can change the view
 * @property {boolean} [hasSource] - the places that its texts name become buttons
 * @property {number} shown - the shown frame
 */

/**
 * @param {HTMLElement} host
 * @param {ExplanationData} data
 * @param {Send} send
 */
export function renderExplanation(host, data, send) {
  const { violation, explanation, remedy, targets, isClosable, hasSource } = data;
  const signature = [violation, explanation ?? String(explanation), remedy, targets, isClosable, hasSource];
  once(host, JSON.stringify(signature), () => {
    const sections = [whatOf(data, send), howOf(data, send), needsOf(data), detailsOf(data, send)];
    const body = h('div', { class: 'explanation-body' }, ...sections);
    const close = { class: 'explanation-close', 'aria-label': 'Close the explanation' };
    host.replaceChildren(cueScrolling(body));
    if (remedy) host.append(remedyOf(remedy, send));
    if (isClosable) host.append(button(send, { do: 'explain', isOpen: false }, close, icon('cross')));
  });
  for (const go of host.querySelectorAll('.chain-go'))
    setAttribute(go, 'aria-current', go.getAttribute('data-frame') === String(data.shown) ? 'step' : null);
}

/** @param {ExplanationData} data @param {Send} send */
function whatOf({ violation, explanation, names, hasTabs }, send) {
  const { kind, title, help, words, frame, when, summary } = violation;
  const verdict = `${kind === 'assertion' ? 'Assertion fails' : `“${title}” is violated`} at ${when.replace(/ /g, '\u00a0')}`;
  const requirement = kind === 'assertion' ? '' : (summary?.requirement ?? help);
  const rest = requirement + addendumOf({ ...violation, overdue: '' });
  const go = /** @type {const} */ ({ do: 'follow-chain', failure: frame, frame });
  const history = { class: 'link to-clients', text: 'Show in Client history' };
  return h(
    'div',
    { class: 'explanation-what' },
    button(send, go, { class: 'status bad', title: 'Go there' }, icon('alert'), verdict),
    h('h3', {}, ...prose(summary?.headline ?? words.replace(/\.$/, ''), names)),
    rest !== '' && h('p', {}, ...prose(rest, names)),
    hasTabs && explanation?.requests && button(send, { ...go, tab: 'clients' }, history),
  );
}

/** @param {ExplanationData} data @param {Send} send */
function howOf(data, send) {
  const { violation, explanation, names } = data;
  if (data.error) {
    const retry = h('button', { type: 'button', class: 'link', text: 'Try again' });
    retry.addEventListener('click', data.onRetry);
    return h('p', { class: 'explanation-how help' }, `This failure is not explained. ${data.error} `, retry);
  }
  if (explanation === null || !violation.summary) return null;
  const lines = (explanation?.chain ?? []).map((event, index) => {
    const { frame = event.frame, table = 0 } = data.targets[index] ?? {};
    const pin = table > 0 ? [h('span', { class: 'visually-hidden', text: 'Table ' }), String(table)] : [];
    const time = h('time', { text: data.places[index] });
    // A button cannot contain the buttons of places, so then the time stands in for the line.
    const timeLook = { type: 'button', class: 'chain-time', title: 'Go there' };
    const go = h(
      data.hasSource ? 'div' : 'button',
      { type: !data.hasSource && 'button', class: 'chain-go', 'data-frame': frame },
      h('span', { class: 'chain-pin' }, ...pin),
      ' ',
      h(
        'span',
        { class: 'chain-text' },
        ...prose(event.text, names),
        ' ',
        data.hasSource ? h('button', timeLook, time) : time,
        event.instead !== '' && h('small', { class: 'instead' }, ' ', ...prose(event.instead, names)),
      ),
    );
    onPress(go, send, { do: 'follow-chain', failure: violation.frame, frame });
    return h('li', { class: event.instead === '' ? '' : 'is-turn' }, go);
  });
  const chain = explanation
    ? h('ol', { class: 'causes', 'aria-label': 'How it happened' }, ...lines)
    : h('p', { class: 'help', 'aria-busy': 'true', text: 'Replaying the run …' });
  return h('div', { class: 'explanation-how' }, h('div', { class: 'label', text: 'How it happened' }), chain);
}

/** @param {ExplanationData} data */
function needsOf({ explanation, names }) {
  if (!explanation?.needs) return null;
  const label = h('div', { class: 'label', text: 'Faults needed' });
  return h('div', {}, label, h('p', {}, ...prose(explanation.needs, names)));
}

/** What is exact, but not a sentence of the story. @param {ExplanationData} data @param {Send} send */
function detailsOf({ violation, explanation, remedy, places }, send) {
  const entries = [
    ['Assertion', violation.kind === 'assertion' ? violation.help : ''],
    ...(explanation?.chain ?? []).map(({ detail }, index) => [places[index], detail]),
    ['Without the rule', remedy?.without],
  ].filter(([, text]) => text);
  if (entries.length === 0 && !explanation) return null;
  const dim = /** @type {const} */ ({ do: 'dim', isOn: true, failure: violation.frame });
  const details = h(
    'details',
    { class: 'explanation-details' },
    h('summary', { text: 'Details' }),
    h('dl', {}, ...entries.flatMap(([name, text]) => [h('dt', { text: name }), h('dd', { text })])),
    explanation ? button(send, dim, { class: 'link', text: 'Show in Space-time' }) : null,
  );
  details.addEventListener('toggle', () => details.scrollIntoView({ block: 'nearest' }));
  return details;
}

/** @param {Remedy} remedy @param {Send} send */
function remedyOf({ label, words, aside, action }, send) {
  return h(
    'div',
    { class: 'explanation-remedy' },
    h('div', { class: 'label', text: label }),
    h('p', { text: words }),
    aside !== '' && h('small', { class: 'help', text: aside }),
    action && button(send, action.command, { class: 'button primary' }, action.title),
  );
}
