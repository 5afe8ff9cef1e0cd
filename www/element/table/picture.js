/**
 * Feeds the picture of the cluster.
 */

import { clockOf, isInteractive, isStill, placeOf } from '../scene.js';
import { NODES_MAX, renderCluster } from '../../viewer/picture/cluster.js';

/** @typedef {import('../scene.js').Scene} Scene */

/** How many recent messages to fetch for the cluster picture. */
const PICTURE_MESSAGES = 80;

/** @param {Scene} scene */
export function drawPicture(scene) {
  const { lab, layout, model, send } = scene;
  const { frame, nowMs } = model;
  const { linkRelation } = lab.setup;
  const hasLinks = linkRelation && frame.rows.length <= NODES_MAX && !scene.shown.isSkimmed;
  renderCluster(
    layout.panes.picture,
    {
      frame,
      messages: picturedMessages(scene),
      rate: model.isPlaying && !isStill() ? model.rate : 0,
      // With reduced motion, messages move only when the frame changes.
      atMs: isStill() ? frame.timeMs : nowMs,
      caption: `${placeOf(scene)} · ${clockOf(scene.lab)(nowMs)}`,
      setup: lab.setup,
      links: hasLinks ? lab.grid(linkRelation) : null,
      isInteractive: isInteractive(scene),
      isSkimmed: scene.shown.isSkimmed,
    },
    send,
  );
}

/**
 * Fetches recent messages, including all that the picture draws. A long lookback costs more than the rest of the
 * render.
 * @param {Scene} scene
 */
function picturedMessages({ lab, shown, model: { frame, isPlaying, isLive, speed } }) {
  if (shown.isSkimmed || frame.rows.length > NODES_MAX || (isLive && speed === Infinity)) return [];
  // A message that was just lost may be old, and playback also draws delivered ones; both need the full lookback.
  if (!isPlaying && !frame.isKey && frame.rows.some((row) => row.acted)) {
    const few = lab.messages(Math.min(PICTURE_MESSAGES, frame.inFlight + 2 * frame.rows.length));
    if (few.filter(({ fateFrame }) => fateFrame === null).length === frame.inFlight) return few;
  }
  return lab.messages(PICTURE_MESSAGES);
}
