/**
 * Builds the data of the Rule sets panel: one card per step of the scenario's ladder, each with a command that replays
 * the same inputs under that step's rules.
 */

import { isBranchOfStep } from '../../engine/script-text.js';
import { ladderLines } from '../../run/ladder.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../view/tools/ladder.js').Card} Card */
/** @typedef {import('../../engine/messages.js').Setup['presets'][number]} Preset */

/** The ladder of a step id: "A" for "A5". Ids without a number form one ladder. @param {string} id */
const ladderOf = (id) => /^(\D+)\d+$/.exec(id)?.[1] ?? '';

/** A tooltip lists at most this many rules; beyond that it gives a count. */
const NAMED_MAX = 3;

/**
 * @param {Scene} scene
 * @returns {import('../../view/tools/ladder.js').LadderData} no cards if the script names no ladder step, or the ladder has
 *   only one
 */
export function ladderData({ lab: { setup }, model: { status }, shown }) {
  const named = setup.parsed.ruleSet ?? '';
  const steps = setup.presets.filter(({ id }) => ladderOf(id) === ladderOf(named));
  const own = steps.find(({ id }) => id === named);
  if (!own || steps.length < 2) return { cards: [], shown: '', next: null };
  // Unnumbered steps are ordered by their number of rules.
  if (ladderOf(named) === '') steps.sort((a, b) => a.rules.length - b.rules.length);
  const enabled = setup.rules.map((_, index) => own.rules.includes(index));
  /** The latest branch that was created from a step. @param {string} id */
  const branchOf = (id) => status.branches.findLast(({ name }) => isBranchOfStep(name, id))?.id ?? null;
  /** @param {Preset} step @returns {Card} */
  const cardOf = (step) => {
    const { id, title } = step;
    // Any step with the same rules as the script maps to the root branch.
    const isOwn = isAlike(step, own);
    const branch = isOwn ? 0 : branchOf(id);
    const command =
      branch === null
        ? /** @type {const} */ ({ do: 'replay-with', lines: ladderLines(setup, enabled, id), name: `${id}: ${title}` })
        : /** @type {const} */ ({ do: 'seek-time-of', branch });
    return {
      id,
      title: isOwn && step !== own ? `${title}: the same rules as ${named}` : title,
      status: branch === null ? 'open' : (shown.verdicts.get(branch) ?? 'open'),
      command,
    };
  };
  const name = status.branches.find(({ id }) => id === status.branch)?.name ?? '';
  const there = steps.find(({ id }) => isBranchOfStep(name, id)) ?? own;
  const after = steps.slice(steps.indexOf(there) + 1).find((step) => !isAlike(step, there));
  const next = after ? { ...cardOf(after), help: changeOf(setup, there, after) } : null;
  return { cards: steps.map(cardOf), shown: there.id, next };
}

/** @param {Preset} a @param {Preset} b */
function isAlike(a, b) {
  return a.rules.length === b.rules.length && a.rules.every((rule) => b.rules.includes(rule));
}

/**
 * Describes the rule changes between two steps. A later step may also disable rules.
 * @param {Pick<import('../../engine/messages.js').Setup, 'rules'>} setup
 * @param {Preset} from
 * @param {Preset} to
 */
function changeOf({ rules }, from, to) {
  const only = (/** @type {string} */ word, /** @type {Preset} */ has, /** @type {Preset} */ lacks) => {
    const titles = has.rules.filter((rule) => !lacks.rules.includes(rule)).map((rule) => `“${rules[rule]?.title}”`);
    if (titles.length === 0) return [];
    return [`${word} ${titles.length > NAMED_MAX ? `${titles.length} rules` : titles.join(', ')}.`];
  };
  return ['Replay the same inputs.', ...only('Turns on', to, from), ...only('Turns off', from, to)].join(' ');
}
