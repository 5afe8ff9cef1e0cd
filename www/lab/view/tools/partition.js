/**
 * The partition editor: two sides, between which the user moves nodes, and buttons to partition and to heal.
 * Sides that are only a proposal are drawn as one, below the cuts that there really are.
 */

import { button, h, icon, onPress, once, setText, show } from '../../../viewer/dom.js';
import { chipLabels } from '../../../viewer/parts/chip.js';
import { describeCuts } from '../parts/cuts.js';
import { cueScrolling } from '../../../viewer/parts/scroll-cue.js';

/** `proposed` is the second side to offer. @typedef {{names: string[], cuts: {from: string, to: string}[], proposed?: string[]}} PartitionData */

/** Cuts that need more phrases than this are counted. */
const PHRASES_MAX = 4;

/** The proposal at the time when the user pressed “Choose sides”. @type {WeakMap<HTMLElement, string[]>} */
const chosenSides = new WeakMap();

/**
 * The nodes of the second side, if the cuts are exactly a partition in two; otherwise null.
 * @param {PartitionData} data
 */
export function secondSideOf({ names, cuts }) {
  const among = cuts.filter(({ from, to }) => names.includes(from) && names.includes(to));
  const second = new Set(among.filter(({ from }) => from === names[0]).map(({ to }) => to));
  const isComplete = second.size > 0 && among.length === 2 * second.size * (names.length - second.size);
  return isComplete && among.every(({ from, to }) => second.has(from) !== second.has(to)) ? second : null;
}

/**
 * @param {HTMLElement} host
 * @param {PartitionData} data
 * @param {import('../commands.js').Send} send
 */
export function renderPartition(host, data, send) {
  const { names, cuts } = data;
  // The proposal follows the leader until the user chooses the sides.
  const proposed = chosenSides.get(host) ?? data.proposed ?? names.slice(Math.floor(names.length / 2));
  once(host, `${names}|${cuts.length > 0 ? '' : proposed}|${cuts.map(({ from, to }) => `${from}>${to}`)}`, () => {
    const actual = secondSideOf(data);
    const second = new Set(actual ?? proposed);
    const boxes = ['First side', 'Second side'].map((label) =>
      cueScrolling(h('div', { class: 'side', role: 'group', 'aria-label': label })),
    );
    const split = button(send, '', { class: 'button split' });
    const heal = button(send, 'merge', { class: 'button primary heal' }, icon('heal'), 'Heal');
    const proposal = h('p', { class: 'label proposal', text: 'New partition, not applied yet' });
    const labels = chipLabels(names);
    const chips = names.map((name) => {
      const label = `Move ${name} to the other side`;
      const chip = h('button', { type: 'button', 'aria-label': label, title: label, text: labels.get(name) });
      chip.addEventListener('click', () => {
        if (!second.delete(name)) second.add(name);
        update();
        chip.focus();
      });
      return chip;
    });
    function update() {
      for (const [at, chip] of chips.entries()) boxes[Number(second.has(names[at] ?? ''))]?.append(chip);
      const sides = [false, true].map((isSecond) => names.filter((name) => second.has(name) === isSecond));
      split.disabled = sides.some(({ length }) => length === 0);
      setText(split, split.disabled ? 'Each side needs a node' : `Partition ${sides.map((s) => s.length).join(' | ')}`);
      split.title = sides.map((side) => side.join(', ')).join(' | ');
      onPress(split, send, `partition ${sides.map((side) => side.join(' ')).join(' | ')}`);
      const isProposal = !actual || names.some((name) => actual.has(name) !== second.has(name));
      show(split, isProposal);
      show(proposal, isProposal && cuts.length > 0);
      for (const box of boxes) box.classList.toggle('is-proposed', isProposal);
    }
    update();
    show(heal, cuts.length > 0);
    const sides = h('div', { class: 'sides' }, boxes[0], icon('split'), boxes[1]);
    const real = actual || cuts.length === 0 ? '' : h('p', { class: 'real-cuts', text: cutsInWords(cuts) });
    const choose = h('button', { type: 'button', class: 'link choose-sides', text: 'Choose sides' });
    const showSides = () => {
      show(sides, cuts.length > 0 || chosenSides.has(host));
      show(choose, Boolean(sides.hidden));
    };
    choose.addEventListener('click', () => {
      chosenSides.set(host, proposed);
      showSides();
      chips[0]?.focus();
    });
    showSides();
    host.replaceChildren(real, proposal, sides, h('div', { class: 'tool-row' }, heal, split, choose));
  });
}

/** @param {PartitionData['cuts']} cuts */
function cutsInWords(cuts) {
  const phrases = describeCuts(cuts);
  if (phrases.length <= PHRASES_MAX) return `${phrases.join('; ')}.`;
  return `${cutLinks(cuts).length} links are cut. “Edit links”, under “Network”, shows which.`;
}

/** @typedef {{from: string, to: string}} Cut */

/**
 * The cut links; a link that is cut in both directions is listed once.
 * @param {Cut[]} cuts
 * @returns {(Cut & {isBothWays: boolean})[]}
 */
function cutLinks(cuts) {
  const all = new Set(cuts.map(({ from, to }) => `${from}\n${to}`));
  const isBack = (/** @type {Cut} */ { from, to }) => all.has(`${to}\n${from}`);
  return cuts.filter((cut) => !isBack(cut) || cut.from < cut.to).map((cut) => ({ ...cut, isBothWays: isBack(cut) }));
}
