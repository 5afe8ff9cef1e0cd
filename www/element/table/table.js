/**
 * Feeds the state table and the protocol's diagrams of the Now view.
 */

import { namedFor, noteUsedColumns, shownColumns } from './columns.js';
import { loadedDiagrams, loadedExplanation, loadedPanes } from '../load-parts.js';
import { clockOf, isInteractive, placeOf, showsTrace, sinceOf } from '../scene.js';
import { stopsOf } from '../../run/play/stops.js';
import { count } from '../../text/format.js';
import { renderState } from '../../viewer/table/state.js';

/** @typedef {import('../scene.js').Scene} Scene */

/** How many frames of a run are sampled to find its columns and their widths. */
const SAMPLES = 24;
/** In a simulated run, each sample is replayed from a checkpoint. */
const REPLAYED_SAMPLES = 6;

/** @param {Scene} scene */
export function drawTable(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { frame, nowMs, isPlaying } = model;
  noteUsedColumns(scene);
  const changes = `${frame.changed === 0 ? 'nothing changed' : count(frame.changed, 'change')} ${sinceOf(scene)}`;
  const samples = samplesOf(scene);
  const named = namedFor(lab.setup, shown, stopsOf(shown, frame).findLast((stop) => stop.frame <= frame.frame)?.table);
  const data = {
    setup: lab.setup,
    frame: loadedPanes()?.withViolations(lab, frame) ?? frame,
    columns: shownColumns(scene, named),
    explained: loadedExplanation()?.explainedColumns(scene) ?? [],
    preferred: shown.preferred ?? [],
    isNamed: named.length > 0,
    choice: shown.columnChoice,
    caption: `${placeOf(scene)} · ${clockOf(lab)(nowMs)} · ${changes}`.trim(),
    samples: () => samples,
    isNarrow: shown.isNarrow,
    isInteractive: isInteractive(scene),
    hasColumnMenu: shown.controls !== 'none' && !shown.isGuided,
    footHost: layout.tableFoot,
    isPlaying,
    isSkimmed: shown.isSkimmed,
    aheadMs: nowMs - frame.timeMs,
  };
  (loadedPanes()?.renderTable ?? renderState)(layout.panes.state, data, send);
  loadedDiagrams()?.(scene);
}

/** @type {WeakMap<object, import('../../engine/messages.js').Frame[]>} */
const sampled = new WeakMap();

/**
 * Evenly spaced frames of a run that opens with a history; their columns count as used. A trace does not declare its
 * columns, and the sender of a link has seen those of earlier frames.
 * @param {Scene} scene
 */
function samplesOf({ lab, shown, model: { status } }) {
  let frames = sampled.get(lab);
  if (!frames) {
    const most = showsTrace(lab) ? SAMPLES : shown.hasActions && !shown.isCrowd ? REPLAYED_SAMPLES : 0;
    const length = Math.min(most, status.frames + 1);
    const at = (/** @type {number} */ place) => Math.round((place * status.frames) / Math.max(1, length - 1));
    frames = Array.from({ length }, (_, place) => lab.frame({ frame: at(place), isTextOnly: true }));
    sampled.set(lab, frames);
    for (const frame of frames) noteUsedColumns({ shown, model: { frame } });
  }
  return frames;
}
