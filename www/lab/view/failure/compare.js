/**
 * Two branches side by side at one moment, each as a card, next to the list of moments at
 * which they differ. A counterexample is shown this way, with its rule off and on.
 */

import { paintCard } from '../../../viewer/cards/card.js';
import { chooseRows } from '../../../viewer/parts/relevance.js';
import { button, h, icon, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';
import { describeCuts } from '../parts/cuts.js';
import { renderTable } from '../../../viewer/table/parts.js';

/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../commands.js').Send} Send */

/**
 * `violation`: the first property that the branch violates, at any time.
 * @typedef {object} Side
 * @property {string} name
 * @property {Frame} frame
 * @property {import('../../../viewer/cards/card.js').Card} card
 * @property {{step: number, card: import('../../../viewer/shapes.js').Card} | null} later - the step at which a counterexample
 *   fails, if it is still ahead
 * @property {{title: string, words: string, frame: number} | null} violation
 */

/**
 * The search that found the first branch: what its result is called, and what that depends on, as [name, value].
 * @typedef {{title: string, facts: [string, string][]}} Search
 */

/**
 * @typedef {object} CompareData
 * @property {Search | undefined} search
 * @property {import('../../engine/messages.js').Difference} found
 * @property {Side[]} sides - two, at the shown moment
 * @property {import('../../run/failure/comparison.js').Contrast[]} moments
 * @property {boolean} isStepwise - the moments are the steps of a counterexample
 * @property {number} first - the index of the first difference that can be seen; -1 if it is not among the moments
 * @property {number} at - the index of the shown moment
 * @property {import('../../engine/messages.js').Setup} setup
 * @property {string} description - the scenario's description
 * @property {(timeMs: number) => string} clock
 */

const [SENTENCES_MAX, SETTINGS_MAX] = [2, 8];

const WALKS = /** @type {const} */ ([
  ['first', 'first difference'],
  ['back', 'previous difference'],
  ['forward', 'next difference'],
  ['last', 'last moment of both runs'],
]);

/** @type {WeakMap<HTMLElement, ReturnType<typeof build>>} */
const built = new WeakMap();

/**
 * @param {HTMLElement} host
 * @param {CompareData} data
 * @param {Send} send
 */
export function renderCompare(host, data, send) {
  const { found, sides, moments, at, isStepwise, setup, search } = data;
  const [one, other] = sides;
  if (!one || !other) return;
  const parts = built.get(host) ?? build(host, send);
  built.set(host, parts);
  const isCounterexample = (isStepwise || search !== undefined) && one.violation !== null;
  const subject = isStepwise ? `${moments.length} steps violate` : 'This run violates';
  const title = isCounterexample ? `${subject} ${one.violation?.title}` : '';
  setText(parts.title, title || `“${one.name}” and “${other.name}”`);
  setText(parts.words, (isCounterexample && rulesSentence(one, other, setup)) || found.words + firstSeen(data));
  setText(parts.listTitle, isStepwise ? (search?.title ?? 'Steps') : 'Differences');
  setText(parts.description, isStepwise && !search ? data.description : '');
  for (const [index, to] of [data.first, at - 1, at + 1, moments.length - 1].entries()) {
    const walk = onPress(/** @type {HTMLElement} */ (parts.walks[index]), send, { do: 'compare-at', at: to });
    setAttribute(walk, 'aria-disabled', to === at || !moments[to]);
  }
  drawMoments(parts.list, data, send);
  const facts = search?.facts.flatMap(([name, text]) => [h('dt', { text: name }), h('dd', { text })]);
  parts.settings.replaceChildren(...(facts ?? settingRows(one, other, setup)));
  for (const [index, column] of parts.columns.entries())
    drawSide(column, { ...data, sides: index === 0 ? [one, other] : [other, one] }, send);
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  const [title, words] = [h('h3'), h('p')];
  const close = button(send, { do: 'compare-close' }, { class: 'button primary', text: 'Close the comparison' });
  const walks = WALKS.map(([sign, title]) =>
    h('button', { type: 'button', class: 'button quiet square', 'aria-label': title, title }, icon(sign)),
  );
  const [listTitle, list, description] = [h('b'), h('ol', { class: 'contrasts' }), h('p', { class: 'help' })];
  const settings = h('dl', { class: 'differences' });
  const columns = [buildSide(), buildSide()];
  host.replaceChildren(
    h('div', { class: 'compare-head' }, title, words, close),
    h(
      'div',
      { class: 'card compare-steps' },
      h('div', { class: 'compare-bar' }, listTitle, ...walks),
      list,
      description,
      settings,
    ),
    ...columns.map(({ card }) => card),
  );
  return { title, words, walks, listTitle, list, description, settings, columns };
}

function buildSide() {
  const badge = h('span', { class: 'badge' });
  const place = h('button', { type: 'button', class: 'link compare-place' });
  const parts = {
    room: h('div', { class: 'compare-card' }),
    outcome: h('p', { class: 'compare-outcome' }),
    later: h('div', { class: 'moment-table compare-later' }),
  };
  const bar = h('div', { class: 'compare-bar' }, badge, place);
  return { card: h('div', { class: 'compare-side' }, bar, ...Object.values(parts)), badge, place, ...parts };
}

/**
 * @param {ReturnType<typeof buildSide>} parts
 * @param {CompareData} data - its first side is drawn
 * @param {Send} send
 */
function drawSide(parts, data, send) {
  const { setup, at, isStepwise } = data;
  const [{ name, frame, card, violation, later }, other] = /** @type {[Side, Side]} */ (data.sides);
  const switched = setup.rules.findIndex((_, index) => frame.rules[index] !== other.frame.rules[index]);
  const rule = isStepwise || data.search ? setup.rules[switched]?.title : undefined;
  const isOff = rule !== undefined && frame.rules[switched] === false;
  setText(parts.badge, rule === undefined ? name : `Rule ${isOff ? 'off' : 'on'}: ${rule}`);
  parts.badge.classList.toggle('off', isOff);
  setText(parts.place, at === data.first && data.found.conduct ? 'First difference' : 'Show');
  setAttribute(parts.place, 'title', `Show this moment of “${name}”`);
  onPress(parts.place, send, { do: 'seek', branch: frame.branch, frame: frame.frame });
  const element = h('div');
  parts.room.replaceChildren(element);
  const look = { parts: setup.parts, hasRequestLines: false, isWritten: false, hasWhy: false, isInteractive: false };
  const seek = () => send({ do: 'seek', branch: frame.branch, frame: frame.frame });
  const drawTable = paintCard(element, card, { ...look, hasPictures: card.ring.seats.length > 0 }, seek);
  drawTable(chooseRows([card, other.card], Infinity));
  element.querySelector('.more-rows')?.remove();
  const ahead = [later, other.later].flatMap((one) => one?.card.rows ?? []);
  const nodes = [
    ...new Set(ahead.filter(({ cells }) => cells.some(({ isFailed }) => isFailed)).map((row) => row.name)),
  ];
  show(parts.later, nodes.length > 0);
  parts.later.replaceChildren();
  if (later && nodes.length > 0) {
    const caption = `${name}, step ${later.step}`;
    renderTable(parts.later, { card: later.card, parts: setup.parts, nodes, caption }, send);
  }
  parts.outcome.classList.toggle('is-violated', violation !== null);
  const isPast = violation !== null && violation.frame <= frame.frame;
  const verdict = violation
    ? `“${violation.title}” is violated${isPast || later ? '' : ' later'}.`
    : 'No property is violated.';
  parts.outcome.replaceChildren(icon(violation ? 'alert' : 'tick'), h('b', { text: verdict }), violation?.words ?? '');
  if (later) parts.outcome.prepend(h('span', { class: 'label', text: `Then, at step ${later.step}` }));
}

/** @param {Side} one @param {Side} other @param {CompareData['setup']} setup */
function rulesSentence(one, other, { rules }) {
  const off = rules.filter((_, index) => !one.frame.rules[index] && other.frame.rules[index]);
  if (off.length === 0) return '';
  const fixed = other.violation ? '' : ` With ${off.length > 1 ? 'them' : 'it'} on, the same steps are harmless.`;
  return `This happens without ${off.map(({ title }) => `“${title}”`).join(' and ')}.${fixed}`;
}

/** Says when the runs first look different, if they diverge before that. @param {CompareData} data */
function firstSeen({ found: { conduct }, moments, first, isStepwise, clock }) {
  const moment = moments[first];
  const isLater = conduct && moment?.frames.some((frame, side) => frame > (conduct[side] ?? 0));
  return moment && isLater && !isStepwise ? ` It first shows at ${clock(moment.timeMs)}.` : '';
}

/** A step's event, and what its sentence goes on to say. @param {string} sentence @returns {[string, string]} */
export function splitStep(sentence) {
  const [event = '', ...rest] = sentence.replace(/ \(§[\d.]+\)/, '').split(/(?<=[.:]) /);
  const detail = rest.join(' ');
  return [event.replace(/[.:]$/, ''), detail.charAt(0).toUpperCase() + detail.slice(1)];
}

/** @param {Element} list @param {CompareData} data @param {Send} send */
function drawMoments(list, data, send) {
  const { moments, at, isStepwise, sides, clock } = data;
  keep(
    list,
    moments,
    (_, index) => index,
    () => h('li', {}, h('button', { type: 'button' }, h('i'), h('span'), h('small'))),
    (item, { timeMs, frames, sentences, unlistedFromMs, isShifted }, index) => {
      const go = onPress(/** @type {HTMLElement} */ (item.firstElementChild), send, { do: 'compare-at', at: index });
      const [here = '', there = ''] = sentences.map(
        (own) => own.slice(0, SENTENCES_MAX).join(' ') + moreOf(own, SENTENCES_MAX),
      );
      const violation = sides[0]?.violation?.frame === frames[0] ? sides[0]?.violation : null;
      const cut = unlistedFromMs === undefined ? '' : ` Differences from ${clock(unlistedFromMs)} on are not listed.`;
      const first = index === data.first ? 'The two runs first differ here.' : '';
      const [event, detail] = splitStep(here);
      const where = isShifted
        ? 'In both runs, at slightly different times.'
        : `At this time, only in “${sides[here === '' ? 1 : 0]?.name}”.`;
      const texts = isStepwise
        ? [String(index + 1), event, violation ? `“${violation.title}” is violated.` : first || detail]
        : here === '' && there === ''
          ? [clock(timeMs), `The last moment that both runs reach.${cut}`, '']
          : here === '' || there === ''
            ? [clock(timeMs), here || there, where]
            : [clock(timeMs), here, `${sides[1]?.name}: ${there}`];
      for (const [part, text] of texts.entries()) setText(/** @type {Element} */ (go.children[part]), text);
      setAttribute(item, 'aria-current', index === at);
      item.classList.toggle('is-violated', Boolean(violation));
    },
  );
  const current = /** @type {HTMLElement | undefined} */ (list.children[at]);
  if (current) list.scrollTop = current.offsetTop - (list.clientHeight - current.offsetHeight) / 2;
}

/**
 * The rows for differences in links, rules, parameters and messages.
 * @param {Side} one
 * @param {Side} other
 * @param {CompareData['setup']} setup
 */
function settingRows(one, other, setup) {
  const [here, there] = [one.frame, other.frame];
  /** @param {string} what @param {string | number} own @param {string | number} theirs */
  const pairOf = (what, own, theirs) =>
    own === theirs ? [] : [`${what}${own} in “${one.name}”, ${theirs} in “${other.name}”`];
  /** @param {Frame['params']} own @param {Frame['params']} theirs */
  const paramsOf = (own, theirs) =>
    own.flatMap(({ id, title, value }) =>
      pairOf(`${title}: `, value, theirs.find((param) => param.id === id)?.value ?? value),
    );
  /** @param {Side} own @param {Side} theirs */
  const linksOf = (own, theirs) =>
    describeCuts(own.frame.cuts, theirs.frame.cuts).map((words) => `In “${own.name}”, ${words}`);
  const kinds = {
    Links: [...linksOf(one, other), ...linksOf(other, one)],
    Rules: setup.rules.flatMap(({ title }, index) =>
      pairOf(`${title}: `, here.rules[index] ? 'on' : 'off', there.rules[index] ? 'on' : 'off'),
    ),
    Parameters: paramsOf(here.params, there.params),
    Network: paramsOf(here.network, there.network),
    'In flight': pairOf('', here.inFlight, there.inFlight),
  };
  return Object.entries(kinds).flatMap(([kind, pairs]) => {
    const text = pairs.slice(0, SETTINGS_MAX).join('; ') + moreOf(pairs, SETTINGS_MAX);
    return pairs.length === 0 ? [] : [h('dt', { text: kind }), h('dd', { text })];
  });
}

/** @param {unknown[]} all @param {number} shown */
function moreOf({ length }, shown) {
  return length > shown ? ` (${length - shown} more)` : '';
}
