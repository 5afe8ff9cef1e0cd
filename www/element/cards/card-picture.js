/**
 * Feeds the picture of a card in Over time: a ring of nodes, or in a large cluster the tree of a broadcast.
 */

import { resizeRing } from '../../viewer/picture/cluster.js';
import { connectionsOf } from '../../viewer/picture/ground.js';
import { slotsFor } from '../../viewer/picture/layout.js';
import { edgesOf } from '../../viewer/picture/tree.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../viewer/picture/ground.js').Connection} Connection */

/** With more nodes than this, a picture has no space for closed connections. */
const CLOSED_NODES_MAX = 9;
/** With more nodes than this, a broadcast is easier to follow in a tree than in a ring. */
const RING_NODES_MAX = 6;
/** Where to look for connections that have closed, as shares of the time since the previous table. */
const LOOKBACKS = [0.5, 0.9];

/** @param {Lab} lab @param {number} [frame] */
export function treeAt(lab, frame) {
  const diagrams = lab.setup.appearance.hasDiagrams ? lab.diagrams({ frame }) : [];
  return diagrams.flatMap(({ title, body }) => (body.kind === 'tree' ? [{ title, nodes: body.nodes }] : []))[0];
}

/** The ring of the shown branch, as of its last frame. @type {WeakMap<Lab, {branch: number, frames: number, slots: number}>} */
const rings = new WeakMap();

/**
 * How many places the ring has in every card: one for each node that the branch will have. If it has grown, the cards
 * that are drawn already make room too.
 * @param {Pick<import('../scene.js').Scene, 'lab' | 'layout' | 'model'>} scene
 * @param {Frame} frame - any frame of the branch
 */
export function slotsOf({ lab, layout, model: { status } }, frame) {
  const { branch, frames } = status;
  const known = rings.get(lab);
  if (known?.branch === branch && known.frames === frames) return known.slots;
  const last = frame.frame >= frames ? frame : lab.frame({ frame: frames, isTextOnly: true });
  const slots = slotsFor(lab.setup.cast.length, last.rows.length);
  rings.set(lab, { branch, frames, slots });
  if (known?.branch === branch && known.slots !== slots)
    for (const host of layout.panes['over-time'].querySelectorAll('.moment-picture')) resizeRing(host, slots);
  return slots;
}

/**
 * The data of a card's picture. That of a written table has no lines but the protocol's present connections.
 * @param {import('../scene.js').Scene} scene
 * @param {import('./card-plan.js').Tables} series
 * @param {{table: import('./table-series.js').Table, plan: import('../../engine/messages.js').CardPlan, frame: Frame}} card
 * @returns {import('../../viewer/cards/card.js').CardPicture}
 */
export function pictureOf(scene, { tables, explanation }, { table, plan, frame }) {
  const { lab, shown } = scene;
  const { linkRelation } = lab.setup;
  const { frame: at, rows } = frame;
  const names = rows.map(({ name }) => name);
  const slots = slotsOf(scene, frame);
  const links = linkRelation ? lab.grid(linkRelation, { frame: at }) : null;
  const styled = (/** @type {typeof plan.messages} */ all) => all.map(([message, style]) => ({ ...message, ...style }));
  const messages = { named: styled(plan.caption.messages), messages: styled(plan.messages) };
  const common = { ...messages, cuts: plan.cuts, slots, links };
  if (table.written) return { ...common, lines: [], tree: null };
  // A later state of the tree keeps the nodes in place while it grows.
  const grown = treeAt(lab, shown.isFree || shown.home ? at : (explanation?.frame ?? tables.at(-1)?.frame ?? 0));
  const tree = grown && treeAt(lab, at);
  const shape = tree && tree.title !== grown?.title ? tree : grown;
  const isUp = (/** @type {number} */ row) => ['running', 'paused'].includes(rows[row]?.status ?? '');
  const lines = shape
    ? edgesOf(tree?.nodes ?? [], names).filter(({ a, b }) => isUp(a) && isUp(b))
    : closedConnections(lab, frame, connectionsOf(links, rows));
  return { ...common, lines, tree: shape && slots > RING_NODES_MAX ? shape.nodes : null };
}

/**
 * The connections that were open at or since the previous table, and are gone.
 * @param {Lab} lab
 * @param {Frame} frame
 * @param {Connection[]} present
 * @returns {Connection[]}
 */
function closedConnections(lab, { since, frame, timeMs, rows }, present) {
  const { linkRelation } = lab.setup;
  if (!linkRelation || rows.length > CLOSED_NODES_MAX) return [];
  const sinceMs = lab.frame({ frame: since, isTextOnly: true }).timeMs;
  const between = LOOKBACKS.map((share) => lab.frameAt(Math.floor(sinceMs + share * (timeMs - sinceMs)), 'all'));
  const frames = new Set([since, ...between.filter((at) => at > since && at < frame)]);
  const earlier = [...frames].flatMap((at) => connectionsOf(lab.grid(linkRelation, { frame: at }), rows));
  const closed = new Map(earlier.filter(({ look }) => look === 'open').map(({ a, b }) => [`${a} ${b}`, { a, b }]));
  for (const { a, b } of present) closed.delete(`${a} ${b}`);
  return [...closed.values()].map((ends) => ({ ...ends, look: 'closed' }));
}
