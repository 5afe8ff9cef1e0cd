/**
 * What a lesson adds to a painted card: the cover that hides it, with its question or its button, the verdict on the
 * reader's answer, and new terms in bold. Answers are sent nowhere.
 *
 * Each function changes the DOM only if it has to, because every change makes the slides call it again.
 */

import { h, once, setAttribute } from '../dom.js';
import { prose } from '../parts/prose.js';

/** @typedef {import('./model.js').Slide} Slide */

/** Whether the reader has something to do before a card is revealed. @param {Slide} card */
export const isPrompted = ({ prompt }) => Boolean(prompt && (prompt.answers.length > 0 || prompt.action !== ''));

/** @param {string} text @param {readonly string[]} names */
export function emphasised(text, names) {
  const parts = text.split(/\*\*(.+?)\*\*/);
  return parts.flatMap((part, index) => (index % 2 === 1 ? h('b', { text: part }) : prose(part, names)));
}

/** @param {string} text @param {() => unknown} go @param {import('../dom.js').Attributes} look */
function pressed(text, go, look) {
  const button = h('button', { type: 'button', text, ...look });
  button.addEventListener('click', go);
  return button;
}

/** @param {HTMLElement} element @param {Slide} card @param {string} [picked] - the label of the reader's answer */
export function drawWords(element, { prompt, text, rows, startsReplay }, picked) {
  const caption = element.querySelector(':scope > .caption');
  const paragraph = caption?.querySelector('p');
  if (!prompt || !caption || !paragraph) return;
  once(paragraph, `${picked}`, () => {
    const names = rows.map(({ name }) => name);
    paragraph.replaceChildren(...emphasised(text, names));
    if (startsReplay && !element.querySelector('.replay-sign'))
      element.querySelector('.moment-head > b')?.after(h('span', { class: 'replay-sign', text: 'Replay' }));
    const right = prompt.answers.find(({ isRight }) => isRight);
    const chosen = prompt.answers.find(({ label }) => label === picked);
    caption.querySelector('.verdict')?.remove();
    if (!right) return;
    const [start, rest] = verdictOf(right, chosen);
    caption.prepend(h('div', { class: 'verdict' }, h('b', { text: start }), ` ${rest}`));
  });
}

/** @typedef {import('../shapes.js').Prompt['answers'][number]} Answer */

/** @param {Answer} right @param {Answer | undefined} chosen @returns {[string, string]} */
function verdictOf(right, chosen) {
  if (!chosen) return ['The answer:', `${right.label}.`];
  return chosen.isRight
    ? ['✓ Right:', `${right.label}.`]
    : ['Not quite.', `You chose “${chosen.label}”. ${chosen.why}`];
}

/**
 * @param {HTMLElement} element
 * @param {Slide} card
 * @param {{ahead: number, picked: string | undefined, pick: (label: string) => void, reveal: () => unknown}} state -
 *   `ahead` is 1 for the card that comes next
 */
export function drawCover(element, card, { ahead, picked, pick, reveal }) {
  const kind = ahead <= 0 ? null : ahead > 1 ? 'later' : isPrompted(card) ? 'prompt' : 'next';
  if (element.getAttribute('data-cover') !== kind) {
    setAttribute(element, 'data-cover', kind);
    element.querySelector('.cover')?.remove();
    if (kind === 'prompt') element.append(promptOf(card, pick, reveal));
    // Forward does the same, so the keyboard needs no second stop.
    if (kind === 'next') element.append(pressed('Next →', reveal, { class: 'cover', tabindex: -1 }));
  }
  for (const answer of element.querySelectorAll('.answer'))
    setAttribute(answer, 'aria-pressed', String(answer.textContent === picked));
}

/** @param {Slide} card @param {(label: string) => void} pick @param {() => unknown} reveal */
function promptOf({ prompt, number, rows }, pick, reveal) {
  const { question = '', answers = [], action = '' } = prompt ?? {};
  const names = rows.map(({ name }) => name);
  const isQuestion = answers.length > 0;
  const parts = isQuestion
    ? [
        h('h3', {}, ...emphasised(question, names)),
        ...answers.map(({ label }) => pressed(label, () => pick(label), { class: 'button answer' })),
        pressed('Just show me', reveal, { class: 'button quiet skip' }),
      ]
    : [pressed(action, reveal, { class: 'button action' })];
  return h(
    'div',
    { class: 'cover prompt', role: 'group', 'aria-label': isQuestion ? question : action, tabindex: -1 },
    h(
      'div',
      { class: 'moment-head' },
      h('span', { class: 'moment-number', text: number }),
      h('b', { text: isQuestion ? 'What do you think?' : 'Your turn' }),
    ),
    h('div', { class: 'prompt-body' }, ...parts),
  );
}

/**
 * Fills the place after a lesson's last card.
 * @param {HTMLElement} element @param {NonNullable<import('./slides.js').Options['end']>} end @param {boolean} isReached
 */
export function drawEnd(element, { summary, next }, isReached) {
  element.removeAttribute('aria-busy');
  element.className = 'card moment';
  element.dataset['cover'] = isReached ? 'prompt' : 'later';
  if (!element.firstChild) {
    const parts = [
      h('h3', { text: summary ? 'In short' : 'That was the lesson' }),
      summary && h('p', {}, ...emphasised(summary, [])),
      next && pressed(next.label, next.go, { class: 'button action' }),
    ];
    const body = h('div', { class: 'prompt-body' }, ...parts);
    element.append(h('div', { class: 'cover lesson-end', role: 'group', 'aria-label': 'The end', tabindex: -1 }, body));
  }
  element.firstElementChild?.classList.toggle('prompt', isReached);
}
