/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { cardOf, showsSteps } from './request.js';
import { noteUsedColumns } from '../table/columns.js';
import { loadedSteps } from '../failure/failures.js';
import { cardEm, isAction } from './home.js';
import { drawLiveCard } from './live-card.js';
import { violationAt } from '../failure/violation.js';
import { isInteractive, showsTrace } from '../scene.js';
import { isUnrecorded } from './table-series.js';
import { stopsOf } from '../../run/play/stops.js';
import { NODES_MAX } from '../../../viewer/picture/cluster.js';
import { renderOverTime } from '../../../viewer/cards/strip.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('./request.js').Tables} Tables */

/** In a longer run, a card may take as long as a whole row of them otherwise does. */
const LONG_FRAMES = 10_000;

/** @param {Scene} scene */
export function drawOverTime(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { status, marks, isPlaying } = model;
  const { series, home } = shown;
  if (isUnrecorded(scene)) send({ do: 'record' });
  if (!series || (shown.isSkimmed && layout.panes['over-time'].firstChild)) return;
  const { tables, isPending, explanation } = series;
  const current = tables.findLastIndex(({ frame }) => frame <= status.frame);
  const isAuthored = stopsOf(shown, status).length > 0;
  const isRealTime = lab.realTime?.presentMs(status) !== undefined;
  const hasLiveCard =
    !series.steps &&
    (isRealTime || (shown.isFree && shown.controls === 'full' && !shown.isGuided && !isAuthored && !showsTrace(lab)));
  const isAtLiveCard = hasLiveCard && (isRealTime ? model.isLive : status.frame === status.frames);
  const isOpenEnded =
    !showsTrace(lab) &&
    !status.isQuiet &&
    !isAuthored &&
    (lab.setup.endMs === null || model.isToRun || shown.hasActions);
  Object.assign(series, { hasLiveCard, isAtLiveCard, canGoOn: hasLiveCard ? !isAtLiveCard : isOpenEnded });
  const table = tables[current];
  // The last table stands for the end of the run, where nothing has changed since.
  const isAtEnd = status.frame === status.frames && !isAuthored && !isRealTime && !series.steps;
  const isAtTable = table?.frame === status.frame || isAtEnd;
  if (table && isAtTable && !isPlaying) series.clockMs = timeOf(scene, table);
  if (!isPending) {
    const isDue = shown.snapFrom === status.frame && !isAtTable && !isPlaying && !shown.isGuided;
    const nearest = table ?? tables[0];
    shown.snapFrom = undefined;
    if (isDue && nearest) send({ do: 'seek', frame: nearest.frame });
  }
  if (series.steps && explanation) loadedSteps()?.(scene, explanation);
  const strip = stripOf(scene, series);
  const ownColumns = [...shown.columnChoice, ...shown.computed, ...shown.named];
  const look = [strip.hasPictures, strip.isWritten, showsSteps(scene), shown.controls, Boolean(home), hasLiveCard];
  // A ring has a place for each node that the branch has had.
  const ring = Math.max(lab.setup.cast.length, shown.rowsMax);
  const edition = [status.branch, explanation?.frame, Boolean(series.steps), ring, ...look, ...ownColumns].join();
  renderOverTime(
    layout.panes['over-time'],
    {
      ...strip,
      ...cardsData(scene, series),
      current,
      isSelected: (isAtTable || isPlaying) && !isAtLiveCard,
      isWaiting: isPending || isPlaying || isRealTime,
      isGradual: (isRealTime && isPlaying) || status.frames > LONG_FRAMES,
      isAtLiveCard,
      edition,
      drawLiveCard: hasLiveCard ? (host) => drawLiveCard(scene, host, edition) : null,
      leastEm: home ? { card: cardEm(home.tables), live: cardEm(home.live) } : null,
      lastAction: hasLiveCard ? marks.findLast(isAction)?.frame : undefined,
      opensAt: shown.opensAt,
      onView: (inView) => {
        Object.assign(shown, { strip: inView, opensAt: undefined });
        scene.redraw();
      },
    },
    send,
  );
}

/** A deadline may expire long after the last step. @param {Scene} scene @param {import('./table-series.js').Table} table */
function timeOf(scene, table) {
  const frame = scene.lab.frame({ frame: table.frame });
  const violation = frame.mark === 'failure' ? violationAt(scene, frame) : null;
  return table.timeMs ?? (violation?.frame === frame.frame ? violation.summary?.timeMs : undefined) ?? frame.timeMs;
}

/** How a strip shows these tables. @param {Scene} scene @param {Tables} series @returns {import('../../../viewer/index.js').Deck['strip']} */
export function stripOf({ lab, shown }, { tables, mainCount, explanation, steps }) {
  const isWritten = tables.some(({ written }) => written);
  return {
    // Below a guide's card, the pictures would push the captions out of sight.
    hasPictures: shown.canPicture && !shown.isGuided && shown.rowsMax <= NODES_MAX,
    parts: lab.setup.parts,
    hasRequestLines: Boolean(shown.home || lab.realTime),
    hasOwnColumns:
      isWritten || Boolean(steps) || shown.columnChoice.size + shown.computed.length + shown.named.length > 0,
    isWritten,
    mainCount,
    nodes: shown.rowsMax,
    named: explanation?.nodes,
  };
}

/** @param {Scene} scene @param {Tables} series @returns {import('../../../viewer/cards/strip.js').CardsData} */
export function cardsData(scene, series) {
  const { shown, model } = scene;
  const strip = stripOf(scene, series);
  // An assertion can fail at a frame that already has its table.
  const failures = new Set(model.marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame));
  return {
    ...strip,
    tables: series.tables.map(({ frame, since }) => ({ frame, key: `${since}.${frame}.${failures.has(frame)}` })),
    hasWhy: shown.controls === 'full' && !shown.isGuided && !series.steps,
    isInteractive: isInteractive(scene),
    cardAt: (index) => {
      try {
        const card = cardOf(scene, series, index, strip.hasPictures);
        noteUsedColumns({ shown, model: { frame: card } });
        return card;
      } catch (error) {
        // The strip can still scroll after its run has been closed.
        if (error instanceof DOMException && error.name === 'AbortError') return null;
        throw error;
      }
    },
  };
}
