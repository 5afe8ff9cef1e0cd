/**
 * Fills in the actions above a run's cards, so that they fit the cluster as it is at the shown frame. A button
 * takes the first of its choices whose blanks all have a value. None is withheld because it would stop the cluster. The
 * side is the largest group of running nodes that reach each other.
 *
 *   {leader}          a leading node, of the side if it has one
 *   {node}, {other}   the first two running nodes, where those of the side that do not lead come first; {third} is the next
 *   {down}, {paused}  the node whose return would help most, or else the first such node
 *   {new}             the first of `newcomers` that has not started
 *   {contact}         {leader}, or else {node}
 *   {sides}           the present partition, with {new} on the side of {contact}
 *   {few}, {rest}     a partition that puts the leader among fewer than half of the nodes, or else alone
 *   {heal}            the line that heals the network, while a link is cut
 *   {n}               a number that no request has used
 */

import { leadingCell } from '../../run/request-defaults.js';

/**
 * `ring` has the indices of the rows as the picture seats them, clockwise. By default they are in order.
 * @typedef {Pick<import('../../engine/messages.js').Frame, 'rows' | 'cuts'> & {ring?: number[]}} Cluster
 */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {{title?: string | undefined, lines: string[]}[]} choices - lines of a script; both they and the title may have blanks
 * @property {string} needs - says why no choice is possible
 */

/**
 * A protocol's `home.json`.
 * @typedef {object} Home
 * @property {string} key - the protocol's; the build adds it
 * @property {string} tab
 * @property {string} title - of the cluster; the build adds it to the script
 * @property {string[]} script - sets up the cluster
 * @property {import('../cards/home.js').HomeCards} cards
 * @property {string[]} [newcomers] - names for added nodes
 * @property {Action[]} actions - the first one shows a failure and the recovery. The last is a request, which a node's
 *   menu offers too, with that node as the `{node}` of its last choice
 * @property {string[]} rules - the ids of those that the tools show first
 * @property {string} lessons - the address of the first one
 * @property {{title: string, about: string, href: string}[]} stories - `href` is a fragment, or a path in the package
 */

/** An action at one frame. If it is not possible, it has no lines and `needs` says why. @typedef {{title: string, lines: string[], needs: string, isMain: boolean}} Offer */

const BLANK = /\{(\w+)\}/g;
/** A longer number is no value that a reader would compare. */
const VALUE = /(?<!\d)\d{1,4}(?!\d)/g;

/** A number above all in these lines' requests, so that two writes can be told apart. @param {import('../../engine/messages.js').ScriptAction[]} lines */
export function nextNumber(lines) {
  const requests = lines.filter(({ request }) => request !== '');
  const numbers = requests.flatMap(({ text, target }) => text.replace(target, '').match(VALUE) ?? []);
  return numbers.reduce((most, number) => Math.max(most, Number(number)), 0) + 1;
}

/** The declared request, sent to one node. @param {Pick<Home, 'actions'>} home @param {string} node @param {number} number @returns {Offer | null} */
export function requestTo({ actions }, node, number) {
  const action = actions.at(-1);
  if (!action) return null;
  /** @type {Record<string, string>} */
  const values = { node, n: String(number) };
  const fill = (/** @type {string} */ line) => line.replace(BLANK, (_, blank) => values[blank] ?? '');
  return { title: action.title, lines: action.choices.at(-1)?.lines.map(fill) ?? [], needs: '', isMain: false };
}

/**
 * @param {Pick<Home, 'actions' | 'newcomers'>} home
 * @param {Cluster} cluster
 * @param {number} number - for `{n}`
 * @param {import('../../engine/messages.js').Health['remedy']} [remedy] - the way out, if the cluster needs help
 * @returns {Offer[]}
 */
export function offersOf(home, cluster, number, remedy) {
  /** @type {Record<string, string | undefined>} */
  const values = { ...valuesOf(home, cluster, remedy?.node), n: String(number) };
  const fill = (/** @type {string} */ text) => text.replace(BLANK, (_, blank) => values[blank] ?? '');
  const blanksOf = (/** @type {string[]} */ lines) => [...lines.join().matchAll(BLANK)].map(([, blank = '']) => blank);
  const isRemedy = (/** @type {{lines: string[]}} */ { lines }) => lines.some((line) => fill(line) === remedy?.line);
  const offers = home.actions.map(({ title, choices, needs }) => {
    const possible = choices.filter(({ lines }) => blanksOf(lines).every((blank) => values[blank]));
    const choice = possible.find(isRemedy) ?? possible[0];
    if (!choice) return { title, lines: [], needs };
    return { title: fill(choice.title ?? title), lines: choice.lines.map(fill), needs: '' };
  });
  const main = offers.find(isRemedy) ?? offers[0];
  return offers.map((offer) => ({ ...offer, isMain: offer === main }));
}

/** @param {Pick<Home, 'newcomers'>} home @param {Cluster} cluster @param {string | undefined} needed - the node whose return would help */
function valuesOf({ newcomers }, cluster, needed) {
  const { rows, cuts } = cluster;
  const side = largestSide(cluster);
  const others = side.filter((row) => !leadingCell(row));
  const running = [...new Set([...others, ...side, ...rows.filter(({ status }) => status === 'running')])];
  const leader = running.find(leadingCell);
  const names = rows.map(({ name }) => name);
  // The few are neighbours in the picture, and if possible in the rows, at their top or bottom.
  const first = Math.max(0, names.indexOf((leader ?? running[0])?.name ?? ''));
  const { ring = [...names.keys()] } = cluster;
  const arcs = ring.map((_, at) => [...ring, ...ring].slice(at, at + Math.max(1, Math.floor((ring.length - 1) / 2))));
  const borders = (/** @type {number[]} */ arc) =>
    names.filter((_, row) => row > 0 && arc.includes(row) !== arc.includes(row - 1)).length;
  const cost = (/** @type {number[]} */ arc) => borders(arc) + Math.max(...arc) - Math.min(...arc);
  const [best = []] = arcs.filter((arc) => arc.includes(first)).sort((one, other) => cost(one) - cost(other));
  const few = best.map((row) => names[row]);
  const withStatus = (/** @type {string[]} */ ...statuses) => {
    const found = rows.filter(({ status }) => statuses.includes(status));
    return (found.find(({ name }) => name === needed) ?? found[0])?.name;
  };
  const contact = (leader ?? running[0])?.name;
  const newcomer = newcomers?.find((name) => !names.includes(name));
  return {
    leader: leader?.name,
    node: running[0]?.name,
    other: running[1]?.name,
    third: running[2]?.name,
    down: withStatus('crashed', 'left'),
    paused: withStatus('paused'),
    new: newcomer,
    contact,
    sides: partitionOf(cluster)
      ?.map((group) => (group.some((name) => name === contact) ? [...group, newcomer] : group).join(' '))
      .join(' | '),
    few: names.filter((name) => few.includes(name)).join(' '),
    rest: names.filter((name) => !few.includes(name)).join(' '),
    heal: cuts.length > 0 ? 'merge' : undefined,
  };
}

/** @param {Cluster['cuts']} cuts @param {string[]} ends */
const isCut = (cuts, ...ends) => cuts.some(({ from, to }) => ends.includes(from) && ends.includes(to));

/** The groups of the network, if its cuts are a partition. @param {Cluster} cluster */
function partitionOf({ rows, cuts }) {
  const names = rows.map(({ name }) => name);
  const reached = names.map((one) => names.filter((other) => !isCut(cuts, one, other)));
  const groups = [...new Map(reached.map((group) => [group.join(), group])).values()];
  return groups.length > 1 && groups.flat().length === names.length ? groups : undefined;
}

/** @param {Cluster} cluster */
function largestSide({ rows, cuts }) {
  const running = rows.filter(({ status }) => status === 'running');
  const sides = running.map((one) => running.filter((other) => !isCut(cuts, one.name, other.name)));
  return sides.toSorted((one, other) => other.length - one.length)[0] ?? [];
}
