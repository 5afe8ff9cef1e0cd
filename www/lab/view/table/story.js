/**
 * The area below a table: containers for its caption and a violation, the details of the latest step,
 * and a notice about the branch.
 */

import { button, h, icon, onPress, once, setText, show, unfolds } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} StoryData
 * @property {Frame} narrated - the frame to detail: the current one, or the last key frame during playback
 * @property {number} [start] - the frame after which steps are counted
 * @property {boolean} hasWhy - a button opens the explanation of the run's failure
 * @property {{words: string, name: string, branch: number, frame: number} | null} branched - the branch that was just
 *   left
 * @property {{line: string, name: string, branch: number, frame: number} | null} struck - the action that the shown
 *   branch was replayed without
 * @property {boolean} [isSkimmed] - frames pass too fast to read, so the details are not updated
 * @property {boolean} hasDetails
 * @property {boolean} isInteractive
 */

/**
 * @param {HTMLElement} host
 * @param {StoryData} data
 * @param {Send} send
 * @returns {{caption: HTMLElement, health: HTMLElement, violation: HTMLElement}} the hosts for other views
 */
export function renderStory(host, data, send) {
  const parts = made.get(host) ?? build(host, send);
  made.set(host, parts);
  show(parts.why, data.hasWhy);
  show(parts.fold, data.hasDetails && data.narrated.frame > 0);
  show(parts.reasons, !parts.fold.hidden);
  if (!data.isSkimmed) drawReasons(parts.reasons, data, send);
  drawStrike(parts.strike, data, send);
  drawStruck(parts.struck, data, send);
  drawBranched(parts.branched, data, send);
  return parts;
}

/** @type {WeakMap<HTMLElement, ReturnType<typeof build>>} */
const made = new WeakMap();

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const link = (/** @type {string} */ text) => button(send, '', { class: 'link', text });
  const parts = {
    violation: h('div', { hidden: true }),
    caption: h('div'),
    health: h('div', { class: 'health-reason', hidden: true }),
    why: button(send, { do: 'explain', isOpen: true }, { class: 'why-button', text: 'Why does it fail?' }),
    strike: h('p', { class: 'strike' }, link('Replay without this action')),
    fold: unfolds(host, 'Details of this step'),
    reasons: h('ol', { class: 'reasons' }),
    struck: h('p', { class: 'struck help' }, h('span'), ' ', link('Put it back')),
    branched: h('p', { class: 'branched' }),
  };
  const { violation, caption, why, strike, fold, reasons, struck, branched } = parts;
  const tools = h('div', { class: 'story-tools' }, why, strike, fold);
  host.replaceChildren(caption, parts.health, violation, tools, reasons, struck, branched);
  return parts;
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawReasons(host, { narrated, start = 0 }, send) {
  const { branch, frame, sentence, reasons } = narrated;
  once(host, `${branch}.${frame}.${reasons.length}`, () => {
    const items = [{ text: sentence, frame: null }, ...reasons].map(({ text, frame: from }) =>
      h('li', {}, ...(from === null ? [text] : withLink(text, from, start, send))),
    );
    host.replaceChildren(...items);
  });
}

/**
 * A reason, with a link to the frame that caused it.
 * @param {string} text
 * @param {number} frame
 * @param {number} start
 * @param {Send} send
 */
function withLink(text, frame, start, send) {
  const words = text.replace(/\.$/, '');
  return [
    `${words} `,
    h('span', { class: 'bracket' }, '(', linkTo(frame, `step ${Math.max(0, frame - start)}`, send), ')'),
  ];
}

/** @param {number} frame @param {string} text @param {Send} send */
function linkTo(frame, text, send) {
  return button(send, { do: 'seek', frame }, { class: 'link', text });
}

/** @param {StoryData} data */
function isStrikable({ isInteractive, narrated }) {
  return isInteractive && narrated.isByHand && narrated.frame > 0;
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawStrike(host, data, send) {
  show(host, isStrikable(data));
  if (host.hidden) return;
  const { frame, line } = data.narrated;
  const strike = /** @type {HTMLElement} */ (host.firstElementChild);
  onPress(strike, send, { do: 'strike', frame, line });
  strike.title = `Replay without “${line}”, as a new branch`;
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawStruck(host, { struck, branched }, send) {
  show(host, struck !== null && branched === null);
  if (!struck) return;
  const back = /** @type {HTMLElement} */ (host.lastElementChild);
  setText(/** @type {Element} */ (host.firstElementChild), `Left out in this branch: “${struck.line}”.`);
  onPress(back, send, { do: 'seek', branch: struck.branch, frame: struck.frame });
  back.title = `Back to “${struck.name}”, which includes it`;
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawBranched(host, { branched }, send) {
  show(host, branched !== null);
  if (!branched) return;
  const { words, name, branch, frame } = branched;
  once(host, `${words}${branch}`, () => {
    const back = button(send, { do: 'seek', branch, frame }, { class: 'link', text: `Back to “${name}”` });
    host.replaceChildren(icon('branch'), ` ${words} `, back);
  });
}
