/** Feeds the live card of Over time with the last frame of the branch, whichever frame is selected. */

import { columnRequest } from '../table/columns.js';
import { isInteractive, isStill } from '../scene.js';
import { renderLiveCard } from '../../../viewer/cards/live-card.js';
import { NODES_MAX } from '../../../viewer/picture/cluster.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../../viewer/cards/live-card.js').LiveData} LiveData */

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

/** @param {Scene} scene @returns {LiveData} */
function present(scene) {
  const { lab, shown, model } = scene;
  const { frames: frame } = model.status;
  const columns = { ...columnRequest(scene), fixed: Object.keys(shown.home?.live ?? {}) };
  const card = lab.card({ kind: 'live', frame, since: frame, omitsPicture: shown.rowsMax > NODES_MAX, columns });
  shown.rowsMax = Math.max(shown.rowsMax, card.rows.length);
  return {
    card,
    parts: lab.setup.parts,
    isInteractive: isInteractive(scene),
    hasRequestLine: lab.setup.requests.length > 0,
  };
}
