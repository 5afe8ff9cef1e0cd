/**
 * Fills in the actions that a protocol declares for the home screen, so that they fit the cluster as it is now. An
 * action is offered only if each of its blanks has a value. The side is the largest group of nodes that reach each other.
 *
 *   {leader}          the only leading node of the side
 *   {node}, {other}   the first two of the side that do not lead; {third} is the next
 *   {down}            the first crashed node
 *   {new}             the first of `newcomers` that has not started; none while a link is cut, since it would bridge that
 *   {few}, {rest}     a partition that puts the leader among the few, and leaves the rest a quorum
 *   {n}               a number that grows with each action that uses it
 */

import { leadingCell } from '../../run/request-defaults.js';

/** @typedef {Pick<import('../../engine/messages.js').Frame, 'rows' | 'cuts'>} Cluster */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {string} [named] - the title while the action is offered; it may have blanks
 * @property {string[]} lines - of a script
 * @property {string} needs - says why it is not offered
 * @property {boolean} [isCrash] - it is offered only if a quorum would remain
 * @property {{title: string, lines: string[]}} [whileCut] - takes its place while a link is cut
 */

/**
 * A protocol's `home.json`.
 * @typedef {object} Home
 * @property {string} key - the protocol's; the build adds it
 * @property {string} tab
 * @property {string} sentence
 * @property {string[]} script - sets up the cluster
 * @property {number} quorum - the cluster works while more than this share of its nodes reach each other
 * @property {string[]} [newcomers] - names for added nodes
 * @property {Action[]} actions - the first one shows a failure and the recovery
 * @property {{title: string, about: string, href: string}[]} stories - `href` is a fragment, or a path in the package
 */

const BLANK = /\{(\w+)\}/g;

/**
 * @param {Home} home
 * @param {Cluster} cluster
 * @param {number} number - for `{n}`
 * @returns {{title: string, lines: string[], needs: string, isNumbered: boolean}[]} without lines if not offered
 */
export function offersOf(home, cluster, number) {
  const { rows, cuts } = cluster;
  const side = largestSide(cluster);
  const leaders = side.filter(leadingCell).map(({ name }) => name);
  const others = side.map(({ name }) => name).filter((name) => !leaders.includes(name));
  const names = rows.map(({ name }) => name);
  // A node that has not yet joined the leader could not replace it.
  const followers = side.filter(({ cells }) => cells.some(({ tone }) => tone === 'follower'));
  const joined = leaders.length > 0 ? new Set([...leaders, ...followers.map(({ name }) => name)]).size : side.length;
  const spare = Math.max(0, joined - Math.floor(home.quorum * rows.length) - 1);
  const few = [...leaders, ...others.toReversed()].slice(0, Math.min(spare, Math.floor(side.length / 2)));
  /** @type {Record<string, string | undefined>} */
  const values = {
    leader: leaders.length === 1 ? leaders[0] : undefined,
    node: others[0],
    other: others[1],
    third: others[2],
    down: rows.find(({ status }) => status === 'crashed' || status === 'left')?.name,
    new: cuts.length > 0 ? undefined : home.newcomers?.find((name) => !names.includes(name)),
    few: names.filter((name) => few.includes(name)).join(' '),
    rest: names.filter((name) => !few.includes(name)).join(' '),
    n: String(number),
  };
  const fill = (/** @type {string} */ text) => text.replace(BLANK, (_, blank) => values[blank] ?? '');
  return home.actions.map((action) => {
    const { title, named = title, lines, needs, isCrash } = { ...action, ...(cuts.length > 0 && action.whileCut) };
    const blanks = [...lines.join().matchAll(BLANK)].map(([, blank = '']) => blank);
    const isOffered = blanks.every((blank) => values[blank]) && !(isCrash && spare === 0);
    if (!isOffered) return { title, lines: [], needs, isNumbered: false };
    return { title: fill(named), lines: lines.map(fill), needs: '', isNumbered: blanks.includes('n') };
  });
}

/** @param {Cluster} cluster */
function largestSide({ rows, cuts }) {
  const running = rows.filter(({ status }) => status === 'running');
  const isCut = (/** @type {string[]} */ ...ends) =>
    cuts.some(({ from, to }) => ends.includes(from) && ends.includes(to));
  const sides = running.map((one) => running.filter((other) => !isCut(one.name, other.name)));
  return sides.toSorted((one, other) => other.length - one.length)[0] ?? [];
}
