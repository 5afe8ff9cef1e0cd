/**
 * The question on a tour's card, and the verdict on the reader's answer. An answer is a button, and can also be picked
 * on the node or the cell that it names. Answers stay in the card: nothing is sent anywhere.
 */

import { fetchCss, lazySheet } from '../view/css.js';
import { h, once, setAttribute, show } from '../view/dom.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../engine/messages.js').Chapter} Chapter */
/** @typedef {import('../engine/messages.js').TourChoice} Choice */
/** The reader's answer to the question of chapter `at`; `choice` is null if they only watched. */
/** @typedef {{at: number, choice: number | null}} Answer */

/**
 * The attributes by which style/lesson.css adapts the element to its card. `data-lesson` has "brief" if the card may
 * take the caption's place, and "dense" if rows may be low.
 */
export const STAGING = ['data-lesson', 'data-asking', 'data-hide'];

const PICKABLE = 'cursor: pointer; outline: 1.5px dashed var(--ink-3); outline-offset: -3px; border-radius: 8px';

const loadStyle = lazySheet(() => fetchCss(import.meta.url, 'style/lesson.css'));

/**
 * @param {ConsensusLab} element
 * @param {{container: HTMLElement, text: HTMLElement, go: HTMLElement}} card
 * @param {(choice: number) => void} onPick
 */
export function createQuestion(element, { container, text, go }, onPick) {
  const group = h('div', { class: 'guide-question', role: 'group', tabindex: -1, hidden: true });
  const verdict = h('p', { class: 'guide-verdict', 'aria-live': 'polite' });
  text.before(verdict);
  text.after(group);
  const marks = new CSSStyleSheet();
  /** For each answer, a selector for the parts of the run that stand for it. @type {string[]} */
  let targets = [];

  element.addEventListener(
    'click',
    (event) => {
      const [part] = event.composedPath();
      const choice = targets.findIndex((one) => one !== '' && part instanceof Element && part.closest(one));
      if (choice < 0 || !container.isConnected) return;
      // Otherwise the node's menu would open.
      event.stopPropagation();
      onPick(choice);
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
   */
  return function draw({ chapters, at, hasSeen, answer, isBusy }) {
    const { ask = '', choices = [], hide = '' } = chapters[at] ?? {};
    const isOpen = ask !== '' && !hasSeen;
    const { activeElement } = /** @type {Document | ShadowRoot} */ (container.getRootNode());
    const hadFocus = group.contains(activeElement);
    once(group, `${isOpen && at}`, () => {
      group.setAttribute('aria-label', ask);
      group.replaceChildren(...(isOpen ? [h('p', { text: ask }), ...choices.map(buttonOf)] : []));
      show(group, isOpen);
      // The next Enter must not skip a question that the reader has not noticed.
      if (hadFocus || (isOpen && activeElement === go)) (isOpen ? group : go).focus({ preventScroll: true });
    });
    for (const [index, button] of group.querySelectorAll('button').entries()) {
      button.setAttribute('aria-pressed', String(answer?.at === at && answer.choice === index));
      button.setAttribute('aria-disabled', String(isBusy));
    }
    // A chapter without a result has its outcome in the next one.
    const resolved = hasSeen ? at : chapters[at - 1]?.say === '' ? at - 1 : -1;
    drawVerdict(verdict, answer?.at === resolved ? (chapters[resolved]?.choices ?? []) : [], answer?.choice ?? null);

    targets = isOpen && !isBusy ? choices.map((choice) => targetOf(element, choice)) : [];
    const marked = targets.filter(Boolean).join();
    marks.replaceSync(marked && `:is(${marked}):not(.cluster-node) { ${PICKABLE} }`);
    setAttribute(element, 'data-asking', isOpen);
    setAttribute(element, 'data-hide', hide || null);
    if (element.lab) void adopt(element, marks);
  };

  /** @param {Choice} choice @param {number} index */
  function buttonOf({ label }, index) {
    const button = h('button', { type: 'button', class: 'guide-choice', text: label });
    button.addEventListener('click', () => onPick(index));
    return button;
  }
}

/** @param {HTMLElement} host @param {Choice[]} choices - none if there is no verdict @param {number | null} picked */
function drawVerdict(host, choices, picked) {
  const right = choices.find(({ isRight }) => isRight);
  const choice = picked === null ? undefined : choices[picked];
  once(host, `${right?.label} ${right && choice?.label}`, () => {
    if (!right) host.replaceChildren();
    else if (!choice) host.replaceChildren(h('b', { text: 'The answer:' }), ` ${right.label}.`);
    else if (choice.isRight) host.replaceChildren(h('b', { class: 'is-right', text: 'Right:' }), ` ${right.label}.`);
    else host.replaceChildren(h('b', { text: 'Not quite.' }), ` You chose “${choice.label}”. ${choice.why}`);
  });
}

/** A selector for the node or the cell that an answer names; '' if it names none. @param {ConsensusLab} element @param {Choice} choice */
function targetOf({ lab }, { label, cell }) {
  const found = lab?.frame({ isTextOnly: true }).rows.find(({ name }) => name === (cell?.node ?? label));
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
