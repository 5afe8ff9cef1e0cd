/**
 * The question on a tour's card, and the verdict on the reader's answer. An answer is a button, and can also be picked
 * on the node or the cell that it names. Answers stay in the card: nothing is sent anywhere.
 */

import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { h, once, setAttribute, show } from '../../../viewer/dom.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../engine/messages.js').Chapter} Chapter */
/** @typedef {import('../../engine/messages.js').TourChoice} Choice */
/** The reader's answer to the question of chapter `at`; it has no `label` if they only watched. */
/** @typedef {{at: number, label?: string}} Answer */

/**
 * The attributes by which style/lesson.css adapts the element to its card. `data-lesson` has "brief" if the card may
 * make a phone's page scroll, and "dense" if rows may be low. With `data-led`, the card's buttons replace the player's.
 * `data-strayed` says that the reader has changed the run, which then gets its captions back.
 */
export const STAGING = ['data-lesson', 'data-asking', 'data-hide', 'data-led', 'data-strayed'];

const PICKABLE = 'cursor: pointer; outline: 1.5px dashed var(--ink-3); outline-offset: -3px; border-radius: 8px';
const LOST =
  '--change: var(--fail-wash); --change-edge: var(--fail); outline: 2px solid var(--fail); outline-offset: -2px';

const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/lesson.css'));

/**
 * @param {ConsensusLab} element
 * @param {{container: HTMLElement, text: HTMLElement, go: HTMLElement}} card
 * @param {(label: string) => void} onPick
 */
export function createQuestion(element, { container, text, go }, onPick) {
  const group = h('div', { class: 'guide-question', role: 'group', tabindex: -1, hidden: true });
  const verdict = h('p', { class: 'guide-verdict', 'aria-live': 'polite' });
  text.before(verdict);
  text.after(group);
  const marks = new CSSStyleSheet();
  /** For each answer, a selector for the parts of the run that stand for it. @type {{label: string, selector: string}[]} */
  let targets = [];

  element.addEventListener(
    'click',
    (event) => {
      const [part] = event.composedPath();
      const target = targets.find(({ selector }) => part instanceof Element && part.closest(selector));
      if (!target || !container.isConnected) return;
      // Otherwise the node's menu would open.
      event.stopPropagation();
      onPick(target.label);
    },
    { capture: true },
  );

  /**
   * @param {object} state
   * @param {Chapter[]} state.chapters
   * @param {number} state.at - the shown chapter
   * @param {boolean} state.hasSeen - its result is shown
   * @param {Answer | null} state.answer
   * @param {boolean} state.isBusy - the run is playing or opening
   * @param {boolean} state.isChanged - the reader has changed the run, so no question or verdict is about it
   */
  return function draw({ chapters, at, hasSeen, answer, isBusy, isChanged }) {
    const { ask = '', choices = [], hide = '', lost = '' } = chapters[at] ?? {};
    const isOpen = ask !== '' && !hasSeen && !isChanged;
    const { activeElement } = /** @type {Document | ShadowRoot} */ (container.getRootNode());
    const hadFocus = group.contains(activeElement);
    once(group, `${isOpen && at}`, () => {
      group.setAttribute('aria-label', ask);
      group.replaceChildren(...(isOpen ? [h('p', { text: ask }), ...choices.map(buttonOf)] : []));
      show(group, isOpen);
      // The next Enter must not skip a question that the reader has not noticed.
      if (hadFocus || (isOpen && activeElement === go)) (isOpen ? group : go).focus({ preventScroll: true });
    });
    for (const button of group.querySelectorAll('button')) {
      button.setAttribute('aria-pressed', String(answer?.at === at && answer.label === button.textContent));
      button.setAttribute('aria-disabled', String(isBusy));
    }
    // A chapter without a result has its outcome in the next one.
    const resolved = hasSeen ? at : chapters[at - 1]?.say === '' ? at - 1 : -1;
    const isJudged = answer?.at === resolved && !isChanged;
    drawVerdict(verdict, isJudged ? (chapters[resolved]?.choices ?? []) : [], answer?.label);

    targets = (isOpen && !isBusy ? choices : [])
      .map((choice) => ({ label: choice.label, selector: targetOf(element, choice) }))
      .filter(({ selector }) => selector !== '');
    const marked = targets.map(({ selector }) => selector).join();
    const [node, column] = hasSeen || isBusy || isChanged ? [] : lost.split(' ');
    const loss = node && column ? targetOf(element, { label: '', cell: { node, column } }) : '';
    // The index is red for as long as it shows the overwritten entry.
    marks.replaceSync(`:is(${marked}):not(.cluster-node) { ${PICKABLE} } :is(${loss}) .slot:has(.to) { ${LOST} }`);
    setAttribute(element, 'data-asking', isOpen);
    setAttribute(element, 'data-hide', hide || null);
    if (element.lab) void adopt(element, marks);
  };

  /** @param {Choice} choice */
  function buttonOf({ label }) {
    const button = h('button', { type: 'button', class: 'guide-choice', text: label });
    button.addEventListener('click', () => onPick(label));
    return button;
  }
}

/** @param {HTMLElement} host @param {Choice[]} choices - none if there is no verdict @param {string} [picked] */
function drawVerdict(host, choices, picked) {
  const right = choices.find(({ isRight }) => isRight);
  const choice = choices.find(({ label }) => label === picked);
  once(host, `${right?.label} ${right && choice?.label}`, () => {
    if (!right) host.replaceChildren();
    else if (!choice) host.replaceChildren(h('b', { text: 'The answer:' }), ` ${right.label}.`);
    else if (choice.isRight) host.replaceChildren(h('b', { class: 'is-right', text: 'Right:' }), ` ${right.label}.`);
    else host.replaceChildren(h('b', { text: 'Not quite.' }), ` You chose “${choice.label}”. ${choice.why}`);
  });
}

/** A selector for the node or the cell that an answer names; '' if it names none. @param {ConsensusLab} element @param {Pick<Choice, 'label' | 'cell'>} choice */
function targetOf({ lab }, { label, cell }) {
  const found = lab?.frame().rows.find(({ name }) => name === (cell?.node ?? label));
  if (!found) return '';
  const row = `.state tr:has([data-node="${found.node}"])`;
  if (!cell) return `${row} > th, .cluster-node[data-node="${found.node}"]`;
  return `${row} > .kind-${lab?.setup.columns.find(({ id }) => id === cell.column)?.kind}`;
}

/** @param {ConsensusLab} element @param {CSSStyleSheet} marks */
async function adopt({ shadowRoot }, marks) {
  // Without this sheet the tour still works, with more on the screen.
  const sheet = await loadStyle().catch(() => marks);
  if (shadowRoot && !shadowRoot.adoptedStyleSheets.includes(marks))
    shadowRoot.adoptedStyleSheets = [...shadowRoot.adoptedStyleSheets, sheet, marks];
}
