/**
 * The lists of a protocol's invariants and of a script's assertions, each with its status and a link to its failure.
 */

import { button, h, icon, keep, once, setText } from './dom.js';

/** @typedef {import('../engine/messages.js').Standing} Standing */
/** @typedef {import('./dom.js').Send} Send */
/** @typedef {{title: string, help: string} & Pick<Standing, 'standing' | 'words' | 'frame'>} Check */

const SIGNS = /** @type {const} */ ({ open: 'more', holds: 'tick', broken: 'cross', unchecked: 'ring' });
const INVARIANT = { open: 'not yet', holds: 'holds', broken: 'violated', unchecked: 'not checked' };
const ASSERTION = { open: 'pending', holds: 'passed', broken: 'failed', unchecked: 'not checked' };

/**
 * @param {HTMLElement} host - its other children are preserved
 * @param {{id: string, title: string, help: string}[]} cards
 * @param {Standing[]} standings - at the shown frame
 * @param {Send} send
 */
export function renderInvariants(host, cards, standings, send) {
  if (cards.length === 0) return;
  if (!host.querySelector('.checks'))
    host.append(h('h3', {}, 'Invariants', h('span', { class: 'panel-note' })), h('ul', { class: 'checks' }));
  const checks = cards.map(({ id, title, help }) => {
    const { standing = 'open', words = '', frame = null } = standings.find((one) => one.id === id) ?? {};
    // Only a violation is explained in the list, so that its height is stable while the run plays.
    const isViolated = standing === 'broken';
    return { title, help: isViolated ? help : `${help} ${words}`, standing, words: isViolated ? words : '', frame };
  });
  const violated = checks.filter(({ standing }) => standing === 'broken');
  const allHold = checks.every(({ standing }) => standing === 'holds');
  const note = /** @type {HTMLElement} */ (host.querySelector('.panel-note'));
  setText(
    note,
    violated.length > 0 ? `${violated.length} violated` : allHold ? 'all hold at this step' : 'none violated',
  );
  note.classList.toggle('bad', violated.length > 0);
  const list = /** @type {HTMLElement} */ (host.querySelector('.checks'));
  drawChecks(list, [...new Set([...violated, ...checks])], INVARIANT, send);
}

/**
 * @param {HTMLElement} host
 * @param {import('../engine/messages.js').Outcome['expectations']} expectations
 * @param {readonly string[]} requirements - each of them as a sentence
 * @param {Send} send
 */
export function renderAssertions(host, expectations, requirements, send) {
  const list = host.firstElementChild ?? host.appendChild(h('ul', { class: 'checks' }));
  const checks = expectations.map((one, index) => ({
    ...one,
    title: requirements[index]?.replace(/\.$/, '') ?? one.text,
    words: one.standing === 'broken' ? one.words : '',
    help: `Line ${one.line} of the script: expect ${one.text}`,
  }));
  drawChecks(list, checks, ASSERTION, send);
}

/** @param {Element} list @param {Check[]} checks @param {typeof INVARIANT} statuses @param {Send} send */
function drawChecks(list, checks, statuses, send) {
  keep(
    list,
    checks,
    (_, index) => index,
    () => h('li'),
    (item, { title, help, standing, words, frame }) => {
      const failedAt = standing === 'broken' ? frame : null;
      once(item, `${title}${help}${standing}${words}${failedAt}`, () => {
        Object.assign(item, { className: standing, title: help });
        const text = h(
          'span',
          {},
          h('span', { class: 'check-title', text: title }),
          h('span', {
            class: standing === 'holds' ? 'standing visually-hidden' : 'standing',
            text: ` (${statuses[standing]})`,
          }),
          words === '' ? ' ' : h('span', { class: 'words', text: ` ${words} ` }),
          failedAt === null
            ? null
            : button(send, { do: 'seek', frame: failedAt }, { class: 'link', text: 'Go to that step' }),
        );
        item.replaceChildren(icon(SIGNS[standing]), text);
      });
    },
  );
}
