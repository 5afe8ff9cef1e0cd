/**
 * The foot of the drawer: one line that says whether anything is violated. It unfolds into the protocol's properties and
 * the script's assertions, each with its status and a link to its failure.
 */

import { button, h, icon, keep, once, show } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').PropertyResult} PropertyResult */
/** @typedef {import('../commands.js').Send} Send */
/** @typedef {{title: string, help: string} & Pick<PropertyResult, 'status' | 'words' | 'frame'>} Check */

const SIGNS = /** @type {const} */ ({ open: 'more', holds: 'tick', broken: 'cross', unchecked: 'ring' });
const PROPERTY = { open: 'not yet', holds: 'holds', broken: 'violated', unchecked: 'not checked' };
const ASSERTION = { open: 'pending', holds: 'passed', broken: 'failed', unchecked: 'not checked' };

/**
 * @typedef {object} ChecksData
 * @property {{id: string, title: string, help: string}[]} properties
 * @property {PropertyResult[]} statuses - theirs, at the shown frame
 * @property {import('../../engine/messages.js').Outcome['expectations']} expectations
 * @property {() => readonly string[]} requirements - each expectation as a sentence
 * @property {boolean} isAlone - the drawer has nothing else, so it starts unfolded
 */

/**
 * @param {HTMLDetailsElement} host
 * @param {ChecksData} data
 * @param {Send} send
 */
export function renderChecks(host, data, send) {
  if (!host.firstChild) {
    const list = (/** @type {string} */ name) => h('ul', { class: `checks ${name}` });
    host.append(h('summary'), list('of-properties'), h('h4', { text: 'Assertions' }), list('of-assertions'));
    host.open = data.isAlone;
    host.addEventListener('toggle', () => send({ do: 'redraw' }));
  }
  const [summary, properties, heading, assertions] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!summary || !properties || !heading || !assertions) return;
  const checks = propertiesOf(data);
  const words = summaryOf(checks, data.expectations);
  once(summary, words.text, () => {
    summary.className = words.status;
    summary.replaceChildren(icon(SIGNS[words.status]), words.text, icon('down'));
  });
  if (!host.open) return;
  drawChecks(properties, checks, PROPERTY, send);
  show(heading, data.expectations.length > 0);
  drawChecks(assertions, assertionsOf(data), ASSERTION, send);
}

/** The violated ones come first. @param {ChecksData} data @returns {Check[]} */
function propertiesOf({ properties, statuses }) {
  const checks = properties.map(({ id, title, help }) => {
    const { status = 'open', words = '', frame = null } = statuses.find((one) => one.id === id) ?? {};
    // Only a violation is explained in the list, so that its height is stable while the run plays.
    const isViolated = status === 'broken';
    return { title, help: isViolated ? help : `${help} ${words}`, status, words: isViolated ? words : '', frame };
  });
  return [...new Set([...checks.filter(({ status }) => status === 'broken'), ...checks])];
}

/** @param {ChecksData} data @returns {Check[]} */
function assertionsOf({ expectations, requirements }) {
  const sentences = expectations.length > 0 ? requirements() : [];
  return expectations.map((one, index) => ({
    ...one,
    title: sentences[index]?.replace(/\.$/, '') ?? one.text,
    words: one.status === 'broken' ? one.words : '',
    help: `Line ${one.line} of the script: expect ${one.text}`,
  }));
}

/** @param {Check[]} properties @param {ChecksData['expectations']} assertions @returns {{status: Check['status'], text: string}} */
function summaryOf(properties, assertions) {
  const broken = (/** @type {{status: string}[]} */ all) => all.filter(({ status }) => status === 'broken').length;
  const [violated, failed] = [broken(properties), broken(assertions)];
  if (violated > 0)
    return { status: 'broken', text: `${violated} ${violated === 1 ? 'property is' : 'properties are'} violated` };
  if (failed > 0)
    return { status: 'broken', text: `${failed} ${failed === 1 ? 'assertion fails' : 'assertions fail'}` };
  if (properties.length === 0) return { status: 'unchecked', text: 'There are no properties to check' };
  const isEach = properties.every(({ status }) => status === 'holds');
  return { status: 'holds', text: isEach ? 'All properties hold' : 'No property is violated' };
}

/** @param {Element} list @param {Check[]} checks @param {typeof PROPERTY} statuses @param {Send} send */
function drawChecks(list, checks, statuses, send) {
  keep(
    list,
    checks,
    (_, index) => index,
    () => h('li'),
    (item, { title, help, status, words, frame }) => {
      const failedAt = status === 'broken' ? frame : null;
      once(item, `${title}${help}${status}${words}${failedAt}`, () => {
        Object.assign(item, { className: status, title: help });
        const text = h(
          'span',
          {},
          h('span', { class: 'check-title', text: title }),
          h('span', {
            class: status === 'holds' ? 'check-status visually-hidden' : 'check-status',
            text: ` (${statuses[status]})`,
          }),
          words === '' ? ' ' : h('span', { class: 'words', text: ` ${words} ` }),
          failedAt === null
            ? null
            : button(send, { do: 'seek', frame: failedAt }, { class: 'link', text: 'Go to that step' }),
        );
        item.replaceChildren(icon(SIGNS[status]), text);
      });
    },
  );
}
