/**
 * The ladder that a scenario stands on: where a run stands comes in, the cards go out, each with the lines that replay
 * the same inputs with its rules.
 */

import { ladderLines } from '../run/tour.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../view/ladder.js').Card} Card */

/** Which ladder a card belongs to: "A" of "A5". Cards without a number belong together. @param {string} id */
const ladderOf = (id) => /^(\D+)\d+$/.exec(id)?.[1] ?? '';

/**
 * @param {Scene} scene
 * @returns {import('../view/ladder.js').LadderData} without cards where the script names none, or there is no other
 */
export function ladderData({ lab: { setup }, model: { status }, shown }) {
  const named = /^[ \t]*rules\s+ladder\s+(\S+)/m.exec(setup.script)?.[1] ?? '';
  const steps = setup.presets.filter(({ id }) => ladderOf(id) === ladderOf(named));
  if (named === '' || steps.length < 2) return { cards: [], shown: '' };
  const before = setup.presets.find(({ id }) => id === named);
  const standing = setup.rules.map((_, index) => before?.rules.includes(index) ?? false);
  /** The last branch that was made with a card; the run itself has the script's. @param {string} id */
  const branchOf = (id) => status.branches.findLast(({ name }) => name.startsWith(`${id}: `))?.id ?? null;
  /** @param {(typeof steps)[number]} step @returns {Card} */
  const cardOf = ({ id, title }) => {
    const branch = id === named ? 0 : branchOf(id);
    const command =
      branch === null
        ? /** @type {const} */ ({ do: 'replay-with', lines: ladderLines(setup, standing, id), name: `${id}: ${title}` })
        : /** @type {const} */ ({ do: 'seek-time-of', branch });
    return { id, title, standing: branch === null ? 'open' : (shown.verdicts.get(branch) ?? 'open'), command };
  };
  const cards = steps.map(cardOf);
  const name = status.branches.find(({ id }) => id === status.branch)?.name ?? '';
  const there = cards.find(({ id }) => name.startsWith(`${id}: `))?.id ?? named;
  return { cards, shown: there };
}
