/** Feeds the live card of Over time with the last frame of the branch, whichever frame is selected. */

import { slotsOf, treeAt } from './card-picture.js';
import { shownColumns } from '../table/columns.js';
import { isInteractive, isStill } from '../scene.js';
import { withoutPastMarks } from '../../run/failure/past-violation.js';
import { NODES_MAX } from '../../viewer/picture/cluster.js';
import { renderLiveCard } from '../../viewer/cards/live-card.js';
import { liveColumns } from './card-columns.js';
import { asCard } from '../../viewer/parts/card-table.js';
import { edgesOf } from '../../viewer/picture/tree.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../viewer/cards/live-card.js').LiveData} LiveData */

/** How many recent messages to fetch. */
const MESSAGES = 40;

/** @type {WeakMap<HTMLElement, {key: string, data: LiveData}>} */
const latest = new WeakMap();

/** @param {Scene} scene @param {HTMLElement} host @param {string} edition - changes with the look of the cards */
export function drawLiveCard(scene, host, edition) {
  const { status, nowMs, isPlaying } = scene.model;
  const key = `${status.frames} ${edition} ${scene.shown.preferred}`;
  const known = latest.get(host);
  const data = known?.key === key ? known.data : present(scene);
  latest.set(host, { key, data });
  const presentMs = scene.lab.realTime?.presentMs(status);
  // At top speed the steps come faster than the card could move between them.
  const rate = presentMs === undefined ? scene.model.rate : 1;
  const clock = {
    rate: Number.isFinite(rate) ? rate : 0,
    nowMs: presentMs ?? nowMs,
    isRunning: presentMs !== undefined || isPlaying,
    isStill: isStill(),
  };
  renderLiveCard(host, data, clock, (command) => {
    const isMenu = typeof command !== 'string' && command.do === 'node-menu';
    scene.send(isMenu ? { do: 'table-node', node: command.node, frame: Number.MAX_SAFE_INTEGER } : command);
  });
}

/** Lost heartbeats would cover the picture. @param {import('../../engine/messages.js').Message} message */
const isWorthDrawing = ({ fate, shape }) => fate !== 'lost' || shape !== 'heartbeat';

/** @param {Scene} scene @returns {LiveData} */
function present(scene) {
  const { lab, shown, model } = scene;
  const { setup } = lab;
  const last = model.status.frames;
  const at = model.status.frame === last ? {} : { frame: last };
  const frame = withoutPastMarks(lab, lab.frame({ ...at, since: last }));
  const names = frame.rows.map(({ name }) => name);
  const isRunning = (/** @type {number} */ row) => frame.rows[row]?.status === 'running';
  const isPictured = names.length <= NODES_MAX;
  const common = { setup, frame, caption: 'Now', isInteractive: isInteractive(scene) };
  const { named, preferred = [], columnChoice: choice } = shown;
  const fixed = shown.home ? Object.keys(shown.home.live) : undefined;
  const ranks = liveColumns(setup, frame.rows, { used: shownColumns(scene), preferred, fixed, named, choice });
  const preferences = { ranks, columns: named, isNamed: named.length > 0 };
  return {
    picture: {
      ...common,
      // The card decides by their age which lost messages it shows.
      frame: { ...frame, since: 0 },
      messages: isPictured ? lab.messages(MESSAGES, at).filter(isWorthDrawing) : [],
      links: isPictured && setup.linkRelation ? lab.grid(setup.linkRelation, at) : null,
      lines: edgesOf(treeAt(lab, at.frame)?.nodes ?? [], names).filter(({ a, b }) => isRunning(a) && isRunning(b)),
      slots: slotsOf(scene, frame),
      isLive: true,
      atMs: frame.timeMs,
      rate: 0,
      isCompact: true,
    },
    table: asCard({ ...common, ...preferences, isPlaying: true }),
    requests: lab.requests({ since: last, frame: last }),
    health: lab.health(last),
  };
}
