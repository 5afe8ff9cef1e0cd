/**
 * Feeds One table and the picture. Both paint the same large card, of the shown frame.
 */

import { columnRequest, noteUsedColumns } from './columns.js';
import { loadedDiagrams, loadedPanes } from '../load-parts.js';
import { clockOf, isInteractive, isSplit, isStill, placeOf, showsTrace, sinceOf } from '../scene.js';
import { stopsOf } from '../../run/play/stops.js';
import { count } from '../../text/format.js';
import { renderLargePicture } from '../../view/picture/large.js';
import { renderLargeTable } from '../../view/table/large.js';
import { NODES_MAX } from '../../../viewer/picture/cluster.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../../viewer/shapes.js').Card} Card */

/** How many frames of a run are sampled to find its columns. */
const SAMPLES = 24;
/** In a simulated run, each sample is replayed from a checkpoint. */
const REPLAYED_SAMPLES = 6;

/** The last card of each frame of the view model. @type {WeakMap<object, {key: string, card: Card}>} */
const cards = new WeakMap();
/** @type {WeakSet<object>} */
const sampled = new WeakSet();

/** @param {Scene} scene */
export function drawTable(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { frame, nowMs, isPlaying } = model;
  const changes = `${frame.changed === 0 ? 'nothing changed' : count(frame.changed, 'change')} ${sinceOf(scene)}`;
  const data = {
    card: largeCard(scene),
    parts: lab.setup.parts,
    caption: `${placeOf(scene)} · ${clockOf(lab)(nowMs)} · ${changes}`.trim(),
    isInteractive: isInteractive(scene),
    hasColumnMenu: shown.controls !== 'none',
    isPlaying,
    isSkimmed: shown.isSkimmed,
    aheadMs: nowMs - frame.timeMs,
  };
  renderLargeTable(layout.panes.state, layout.tableFoot, data, send);
  loadedDiagrams()?.(scene, data.card);
}

/** @param {Scene} scene */
export function drawPicture(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { appearance, relations, core } = lab.setup;
  const card = largeCard(scene);
  renderLargePicture(
    layout.panes.picture,
    {
      card,
      ringFor: (aspect) => ringFor(lab, card, aspect),
      rate: model.isPlaying && !isStill() ? model.rate : 0,
      // With reduced motion, messages move only when the frame changes.
      atMs: isStill() ? card.timeMs : model.nowMs,
      caption: `${placeOf(scene)} · ${clockOf(lab)(model.nowMs)}`,
      timeoutTitle: appearance.timeoutTitle,
      hasConnections: relations.some(({ id }) => id === (appearance.linkRelation ?? 'connection')),
      hasSummaries: Boolean(core),
      isInteractive: isInteractive(scene),
      isSkimmed: shown.isSkimmed,
    },
    send,
  );
}

/** A picture may be resized after its branch has been left, or its run closed. @param {Scene['lab']} lab @param {Card} card @param {number} aspect */
function ringFor(lab, { branch, frame, ring }, aspect) {
  try {
    return lab.status().branch === branch ? lab.card({ kind: 'large', frame, since: frame, aspect }).ring : ring;
  } catch {
    return ring;
  }
}

/** @param {Scene} scene */
function largeCard(scene) {
  const { lab, model, shown } = scene;
  const { frame, since, branch, rows } = model.frame;
  sampleColumns(scene);
  noteUsedColumns(scene);
  const written = stopsOf(shown, model.frame).findLast((stop) => stop.frame <= frame)?.table;
  const own = model.table?.written;
  // Beside the table, the picture is not updated during fast scrubbing.
  const isPictured = shown.tab === 'picture' || (isSplit(shown) && !shown.isSkimmed);
  /** @type {import('../../engine/messages.js').CardRequest} */
  const request = {
    kind: 'large',
    frame,
    since,
    narratedFrame: model.narrated.frame,
    omitsPicture: !isPictured || rows.length > NODES_MAX,
    isPlaying: model.isPlaying && model.speed !== Infinity,
    reads: loadedPanes()?.readsAt(lab, branch, frame),
    ...(own?.failed && { replacesMarks: true, reads: [{ id: own.failed[0], violators: own.failed[1] }] }),
    columns: { ...columnRequest(scene, written), shared: loadedPanes()?.explainedColumns(scene) },
  };
  const key = JSON.stringify(request);
  const known = cards.get(model.frame);
  const card = known?.key === key ? known.card : lab.card(request);
  cards.set(model.frame, { key, card });
  return card;
}

/**
 * The columns of evenly spaced frames count as used in a run that opens with a history. A trace does not declare its
 * columns, and the sender of a link has seen those of earlier frames.
 * @param {Scene} scene
 */
function sampleColumns({ lab, shown, model: { status } }) {
  if (sampled.has(lab)) return;
  sampled.add(lab);
  const most = showsTrace(lab) ? SAMPLES : shown.hasActions && !shown.isCrowd ? REPLAYED_SAMPLES : 0;
  const length = Math.min(most, status.frames + 1);
  for (let place = 0; place < length; place += 1) {
    const frame = lab.frame({ frame: Math.round((place * status.frames) / Math.max(1, length - 1)) });
    noteUsedColumns({ shown, model: { frame } });
  }
}
