/**
 * Feeds the picture of a card in Over time: a ring of nodes, or in a large cluster the tree of a broadcast.
 */

import { messagesOf } from '../../run/time/written-tables.js';
import { renderCluster, resizeRing } from '../../view/picture/cluster.js';
import { connectionsOf } from '../../view/picture/ground.js';
import { slotsFor } from '../../view/picture/layout.js';
import { edgesOf, layOutTree } from '../../view/picture/tree.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../view/picture/ground.js').Connection} Connection */

/** How many recent messages to fetch. */
const MESSAGES = 40;
/** With more nodes than this, the picture has no space for messages. */
const MESSAGE_NODES_MAX = 3;
/** With more nodes than this, it has no space for closed connections. */
const CLOSED_NODES_MAX = 9;
/** With more nodes than this, a broadcast is easier to follow in a tree than in a ring. */
const RING_NODES_MAX = 6;
/** A partition that is restated this soon after a node has joined belongs to the same action. */
const JOIN_MS = 500;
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
 * The messages for a card's picture. Even a crowded one has the message that the card's own fault drops.
 * @param {Lab} lab @param {Frame} frame
 */
export function cardMessages(lab, { frame, rows, inFlight, mark }) {
  if (inFlight > 0 && rows.length <= MESSAGE_NODES_MAX) return lab.messages(MESSAGES, { frame });
  if (mark !== 'fault') return [];
  return lab.messages(MESSAGES, { frame }).filter(({ fate, fateFrame }) => fate === 'lost' && fateFrame === frame);
}

/**
 * @param {HTMLElement} host
 * @param {Lab} lab
 * @param {{setup: Lab['setup'], frame: Frame, caption: string, isInteractive: boolean, isCompact: boolean,
 *   slots: number, named?: import('../../engine/messages.js').Message[]}} still
 * @param {ReturnType<typeof treeAt>} grown - a later state of the tree, so that the nodes stay in place while it grows
 * @param {import('../../view/dom.js').Send} send
 * @returns {boolean} whether the picture is a tree
 */
export function drawCardPicture(host, lab, still, grown, send) {
  const { frame, setup } = still;
  const { frame: at, rows, timeMs } = frame;
  const names = rows.map(({ name }) => name);
  const messages = still.named?.length ? [] : cardMessages(lab, frame);
  const links = setup.linkRelation ? lab.grid(setup.linkRelation, { frame: at }) : null;
  const tree = grown && treeAt(lab, at);
  const shape = tree && tree.title !== grown?.title ? tree : grown;
  const isUp = (/** @type {number} */ row) => ['running', 'paused'].includes(rows[row]?.status ?? '');
  const lines = shape
    ? edgesOf(tree?.nodes ?? [], names).filter(({ a, b }) => isUp(a) && isUp(b))
    : closedConnections(lab, frame, connectionsOf(links, rows));
  const isTree = shape !== undefined && still.slots > RING_NODES_MAX;
  /** @type {import('../../view/picture/cluster.js').ClusterData['arrange']} */
  const arrange = isTree ? (size) => layOutTree(shape.nodes, names, size) : undefined;
  renderCluster(
    host,
    { ...still, frame: withNewcomersSide(lab, frame), messages, links, lines, arrange, atMs: timeMs, rate: 0 },
    send,
  );
  return isTree;
}

/**
 * A node joins with all its links up, and only a further line can put it on one side of a partition. The table of its
 * start shows it there already.
 * @param {Lab} lab @param {Frame} frame
 * @returns {Frame}
 */
function withNewcomersSide(lab, frame) {
  const newcomers = frame.rows.filter(({ statusWas }) => statusWas === 'absent').map(({ name }) => name);
  if (frame.cuts.length === 0 || newcomers.length === 0) return frame;
  const later = lab.frame({ frame: lab.frameAt(frame.timeMs + JOIN_MS, 'all'), isTextOnly: true });
  const isNew = (/** @type {Frame['cuts'][number]} */ { from, to }) =>
    newcomers.includes(from) || newcomers.includes(to);
  return frame.cuts.some(isNew) ? frame : { ...frame, cuts: [...frame.cuts, ...later.cuts.filter(isNew)] };
}

/**
 * The picture of a table that the script writes. It has only the author's messages.
 * @param {HTMLElement} host
 * @param {Lab} lab
 * @param {Parameters<typeof drawCardPicture>[2]} still
 * @param {import('../../engine/shapes.js').WrittenTable} written
 * @param {import('../../view/dom.js').Send} send
 */
export function drawWrittenPicture(host, lab, still, written, send) {
  const { frame, setup } = still;
  const links = setup.linkRelation ? lab.grid(setup.linkRelation, { frame: frame.frame }) : null;
  const named = messagesOf(lab, written);
  renderCluster(host, { ...still, messages: [], named, links, atMs: frame.timeMs, rate: 0 }, send);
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
