/**
 * The explanation of a failure: what is wrong, how it happened, and what prevents it.
 */

import { button, h, icon, onPress, once, setAttribute } from '../../../viewer/dom.js';
import { prose } from '../../../viewer/parts/prose.js';
import { cueScrolling } from '../../../viewer/parts/scroll-cue.js';
import { addendumOf } from './violation.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */

/**
 * @typedef {object} Remedy
 * @property {string} label - "The rule that prevents it"
 * @property {string} words
 * @property {string} aside - says so if the script names other rules
 * @property {string} without - what the rule is for
 * @property {{command: import('../commands.js').Command, title: string} | null} action
 */

/**
 * `place` says when the event happens, and `frame` where it leads. `table` counts from 1, and is 0 without a table.
 * @typedef {{event: Explanation['chain'][number], place: string, frame: number, table: number}} Line
 */

/**
 * @typedef {object} ExplanationData
 * @property {import('./violation.js').Violation} violation
 * @property {Explanation | null | undefined} explanation - undefined while it is being computed, null if there is none
 * @property {string} error - why there is none, if that is a fault
 * @property {() => void} onRetry
 * @property {boolean} offersSteps - a button leads to the steps of the failure, in place of the chain
 * @property {Line[]} lines - the whole chain
 * @property {Line[]} shortLines - what is shown of it at first
 * @property {Remedy | null} remedy
 * @property {readonly string[]} names - the node names
 * @property {boolean} isWhole - the user has asked for the whole chain
 * @property {() => void} onFold - switches between the two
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
  const { violation, explanation, remedy, isClosable, hasSource } = data;
  const content = data.offersSteps ? explanation?.stepsSummary : (explanation?.chain ?? String(explanation));
  const settings = explanation?.settingsSummary ?? '';
  const signature = [violation, content, explanation?.needs, settings, remedy, isClosable, hasSource, data.isWhole];
  once(host, JSON.stringify(signature), () => {
    const sections = [whatOf(data, send), howOf(data, send), detailsOf(data, send)];
    const body = h('div', { class: 'explanation-body' }, ...sections);
    const close = { class: 'explanation-close', 'aria-label': 'Close the explanation' };
    const hadFocus = host.querySelector('.whole-chain:focus') !== null;
    host.replaceChildren(cueScrolling(body));
    if (hadFocus) /** @type {HTMLElement | null} */ (host.querySelector('.whole-chain'))?.focus();
    if (remedy) host.append(remedyOf(remedy, settings, send));
    if (isClosable) host.append(button(send, { do: 'explain', isOpen: false }, close, icon('cross')));
  });
  // Following a line can add a table. The lines are kept, and with them the focus and the scroll position.
  for (const go of host.querySelectorAll('.chain-go')) {
    const frame = Number(go.getAttribute('data-frame'));
    const table = data.lines.find((line) => line.frame === frame)?.table ?? 0;
    const pin = /** @type {HTMLElement} */ (go.firstChild);
    setAttribute(go, 'aria-current', frame === data.shown ? 'step' : null);
    once(pin, String(table), () =>
      pin.replaceChildren(
        ...(table > 0 ? [h('span', { class: 'visually-hidden', text: 'Table ' }), String(table)] : []),
      ),
    );
  }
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
  const { violation, explanation } = data;
  if (data.error) {
    const retry = h('button', { type: 'button', class: 'link', text: 'Try again' });
    retry.addEventListener('click', data.onRetry);
    return h('p', { class: 'explanation-how help' }, `This failure is not explained. ${data.error} `, retry);
  }
  if (explanation === null || !violation.summary) return null;
  const label = h('div', { class: 'label', text: 'How it happened' });
  if (!explanation) {
    const busy = h('p', { class: 'help', 'aria-busy': 'true', text: 'Replaying the run …' });
    return h('div', { class: 'explanation-how' }, label, busy);
  }
  if (data.offersSteps) {
    const look = { class: `button show-steps${data.remedy?.action ? '' : ' primary'}`, text: 'Show the steps' };
    const summary = h('p', {}, ...prose(explanation.stepsSummary, data.names));
    const go = button(send, { do: 'show-steps', failure: violation.frame }, look);
    return h('div', { class: 'explanation-how' }, label, summary, go);
  }
  const { lines, shortLines, isWhole } = data;
  if (lines.some(({ event }, index) => event.text !== shortLines[index]?.event.text)) {
    const look = { type: 'button', class: 'link whole-chain', 'aria-expanded': String(isWhole) };
    const fold = h('button', { ...look, text: isWhole ? 'In short' : 'In full' });
    fold.addEventListener('click', data.onFold);
    label.append(' ', fold);
  }
  const items = (isWhole ? lines : shortLines).map((line) => lineOf(line, data, send));
  const chain = h('ol', { class: 'causes', 'aria-label': 'How it happened' }, ...items);
  return h('div', { class: 'explanation-how' }, label, chain);
}

/** @param {Line} line @param {ExplanationData} data @param {Send} send */
function lineOf({ event, place, frame }, { violation, names, hasSource }, send) {
  const time = h('time', { text: place });
  // A button cannot contain the buttons of places, so then the time stands in for the line.
  const timeLook = { type: 'button', class: 'chain-time', title: 'Go there' };
  const go = h(
    hasSource ? 'div' : 'button',
    { type: !hasSource && 'button', class: 'chain-go', 'data-frame': frame },
    h('span', { class: 'chain-pin' }),
    ' ',
    h(
      'span',
      { class: 'chain-text' },
      ...prose(event.text, names),
      ' ',
      hasSource ? h('button', timeLook, time) : time,
      event.instead !== '' && h('span', { class: 'instead' }, ' ', ...prose(event.instead, names)),
    ),
  );
  onPress(go, send, { do: 'follow-chain', failure: violation.frame, frame });
  return h('li', { class: event.instead === '' ? '' : 'is-turn' }, go);
}

/** What is exact, but not a sentence of the story. @param {ExplanationData} data @param {Send} send */
function detailsOf({ violation, explanation, remedy, lines }, send) {
  const entries = [
    ['Assertion', violation.kind === 'assertion' ? violation.help : ''],
    ['Faults needed', explanation?.needs],
    ['Settings', remedy ? '' : explanation?.settingsSummary],
    ...lines.map(({ place, event }) => [place, event.detail]),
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

/** @param {Remedy} remedy @param {string} settings - what the failure needs besides the rule @param {Send} send */
function remedyOf({ label, words, aside, action }, settings, send) {
  return h(
    'div',
    { class: 'explanation-remedy' },
    h('div', { class: 'label', text: label }),
    h('p', { text: words }),
    settings !== '' && h('p', { class: 'explanation-settings', text: settings }),
    aside !== '' && h('small', { class: 'help', text: aside }),
    action && button(send, action.command, { class: 'button primary' }, action.title),
  );
}
