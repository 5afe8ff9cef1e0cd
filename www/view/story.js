/**
 * What happened: the sentence of a frame with its reasons, what to try next, and a word on the branch one is on.
 */

import { button, h, icon, keep, nameFold, onPress, once, setAttribute, setText, show, unfolds } from './dom.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('./dom.js').Send} Send */
/** @typedef {{command: import('./dom.js').Command, title: string, help: string}} Suggestion */

/** A sentence of so many characters stands on a narrow screen without being folded. */
const SHORT_MAX = 120;

/**
 * @typedef {object} StoryData
 * @property {Frame} narrated - whose sentence is shown: the shown frame, or the last key frame while it plays
 * @property {string} when - "at 4.12 s", "since 4.12 s"
 * @property {string} smaller - "12 smaller steps since then.", or nothing
 * @property {{shape: import('./dom.js').IconName, word: string} | null} look - of its mark
 * @property {Suggestion[]} suggestions
 * @property {{words: string, name: string, branch: number, frame: number} | null} branched - one has just left this
 *   branch
 * @property {{line: string, name: string, branch: number, frame: number} | null} struck - what was struck out to make
 *   the shown branch
 * @property {boolean} [isSkimmed] - the reasons keep their room, unseen
 * @property {boolean} isInteractive
 * @property {{words: string, frame: number}[]} failures - properties that are broken at the shown frame
 */

/**
 * @param {HTMLElement} host
 * @param {StoryData} data
 * @param {Send} send
 */
export function renderStory(host, data, send) {
  const parts = partsOf(host, send);
  drawSuggestions(parts.suggestions, data, send);
  drawHead(parts.head, data);
  setText(parts.sentence, data.narrated.sentence);
  drawFailures(parts.failures, data, send);
  if (!data.isSkimmed) drawReasons(parts.reasons, data, send);
  setText(parts.smaller, data.smaller);
  show(parts.smaller, data.smaller !== '');
  drawStrike(parts.strike, data, send);
  drawStruck(parts.struck, data, send);
  drawBranched(parts.branched, data, send);
}

/** Made once a host. @type {WeakMap<HTMLElement, ReturnType<typeof makeParts>>} */
const made = new WeakMap();

/** @param {HTMLElement} host @param {Send} send */
function partsOf(host, send) {
  const parts = made.get(host) ?? makeParts(host, send);
  if (!made.has(host)) host.replaceChildren(...Object.values(parts));
  made.set(host, parts);
  return parts;
}

/** @param {HTMLElement} host @param {Send} send */
function makeParts(host, send) {
  const heading = h('h3', {}, h('span', { class: 'mark-sign' }), h('span', { text: 'What happened' }));
  heading.append(h('span', { class: 'when' }));
  const strike = button(
    send,
    { do: 'strike', frame: 0, line: '' },
    { class: 'link', text: 'Replay without this action' },
  );
  const back = button(send, { do: 'seek', frame: 0 }, { class: 'link', text: 'Put it back' });
  return {
    head: h('div', { class: 'story-head' }, heading, unfolds(host, 'Why')),
    sentence: h('p', { class: 'sentence', part: 'text' }),
    // What can be tried stands below the room of the sentence, so that it does not move while sentences come and go.
    suggestions: h('div', { class: 'suggestions' }),
    failures: h('ul', { class: 'failures' }),
    reasons: h('ol', { class: 'reasons' }),
    smaller: h('p', { class: 'help smaller' }),
    strike: h('p', { class: 'strike' }, strike),
    struck: h('p', { class: 'struck help' }, h('span'), ' ', back),
    branched: h('p', { class: 'branched' }),
  };
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawSuggestions(host, { suggestions }, send) {
  show(host, suggestions.length > 0);
  keep(
    host,
    suggestions,
    (one) => one.title,
    (one) => button(send, one.command, { class: 'try', title: one.help, text: one.title }),
    (element, one) => {
      setAttribute(element, 'title', one.help);
      onPress(element, send, one.command);
    },
  );
}

/** @param {HTMLElement} host @param {StoryData} data */
function drawHead(host, data) {
  const { narrated, look, smaller, failures } = data;
  const [heading, why] = /** @type {[HTMLElement, HTMLElement]} */ (/** @type {unknown} */ ([...host.children]));
  const sign = /** @type {HTMLElement} */ (heading.firstElementChild);
  once(sign, look?.word ?? '', () => {
    sign.replaceChildren();
    if (look) sign.append(icon(look.shape), h('span', { class: 'visually-hidden', text: `${look.word}: ` }));
  });
  setAttribute(sign, 'class', `mark-sign mark-${narrated.mark || 'none'}`);
  setText(/** @type {Element} */ (heading.lastElementChild), data.when);
  const hasMore = smaller !== '' || isStrikable(data) || failures.length > 1 || narrated.sentence.length > SHORT_MAX;
  nameFold(why, narrated.reasons.length > 0 ? 'Why' : 'More');
  show(why, narrated.reasons.length > 0 || hasMore);
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawFailures(host, { failures }, send) {
  keep(
    host,
    failures,
    (failure) => failure.words,
    ({ words, frame }) => h('li', {}, icon('cross'), `${words} `, linkTo(frame, `since frame ${frame}`, send)),
  );
  show(host, failures.length > 0);
}

/** @param {HTMLElement} host @param {StoryData} data @param {Send} send */
function drawReasons(host, { narrated }, send) {
  const { branch, frame, reasons } = narrated;
  once(host, `${branch}.${frame}.${reasons.length}`, () => {
    const items = reasons.map(({ text, frame: from }) =>
      h('li', {}, ...(from === null ? [text] : withLink(text, from, send))),
    );
    host.replaceChildren(...items);
  });
  show(host, reasons.length > 0);
}

/**
 * A reason with the frame that it came from, which is a link.
 * @param {string} text
 * @param {number} frame
 * @param {Send} send
 */
function withLink(text, frame, send) {
  const words = text.replace(` (frame ${frame})`, '').replace(/\.$/, '');
  return [`${words} `, h('span', { class: 'bracket' }, '(', linkTo(frame, `frame ${frame}`, send), ')')];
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
  back.title = `Back to “${struck.name}”, where it is done`;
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
