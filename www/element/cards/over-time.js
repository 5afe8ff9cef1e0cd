/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { cardOf, showsSteps, timeOf } from './card-plan.js';
import { noteUsedColumns } from '../table/columns.js';
import { loadedSteps } from '../failure/failures.js';
import { cardEm, isAction } from './home-tables.js';
import { drawLiveCard } from './live-card.js';
import { isInteractive, showsTrace } from '../scene.js';
import { isUnrecorded } from './table-series.js';
import { stopsOf } from '../../run/play/stops.js';
import { NODES_MAX } from '../../viewer/picture/cluster.js';
import { closeOverTime, renderOverTime } from '../../viewer/cards/strip.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('./card-plan.js').Tables} Tables */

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
    isRealTime || (shown.isFree && shown.controls === 'full' && !shown.isGuided && !isAuthored && !showsTrace(lab));
  const isAtLiveCard = isRealTime ? model.isLive : hasLiveCard && status.frame === status.frames;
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
  if (table && isAtTable && !isPlaying)
    series.clockMs = timeOf(scene, table, lab.frame({ frame: table.frame, isTextOnly: true }));
  if (!isPending) {
    const isDue = shown.snapFrom === status.frame && !isAtTable && !isPlaying && !shown.isGuided;
    const nearest = table ?? tables[0];
    shown.snapFrom = undefined;
    if (isDue && nearest) send({ do: 'seek', frame: nearest.frame });
  }
  if (series.steps && explanation) {
    closeOverTime(layout.panes['over-time']);
    loadedSteps()?.(scene, explanation);
    return;
  }
  const strip = stripOf(scene, series);
  const ownColumns = [...shown.columnChoice, ...shown.computed, ...shown.named];
  const look = [strip.hasPictures, strip.isWritten, showsSteps(scene), shown.controls, Boolean(home), hasLiveCard];
  const edition = [status.branch, explanation?.frame, ...look, ...ownColumns].join();
  renderOverTime(
    layout.panes['over-time'],
    {
      ...strip,
      ...cardsData(scene, series),
      current,
      isSelected: (isAtTable || isPlaying) && !isAtLiveCard,
      isWaiting: isPending || isPlaying || isRealTime,
      isLive: isRealTime && isPlaying,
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

/** How a strip shows these tables. @param {Scene} scene @param {Tables} series @returns {import('../../viewer/index.js').Deck['strip']} */
export function stripOf({ shown }, { tables, mainCount, explanation }) {
  const isWritten = tables.some(({ written }) => written);
  return {
    // Below a guide's card, the pictures would push the captions out of sight.
    hasPictures: shown.canPicture && !shown.isGuided && shown.rowsMax <= NODES_MAX,
    hasOwnColumns: isWritten || shown.columnChoice.size + shown.computed.length + shown.named.length > 0,
    isWritten,
    mainCount,
    nodes: shown.rowsMax,
    named: explanation?.nodes,
  };
}

/** @param {Scene} scene @param {Tables} series @returns {import('../../viewer/cards/strip.js').CardsData} */
export function cardsData(scene, series) {
  const { lab, shown, model } = scene;
  const { hasPictures } = stripOf(scene, series);
  // An assertion can fail at a frame that already has its table.
  const failures = new Set(model.marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame));
  return {
    setup: lab.setup,
    tables: series.tables.map(({ frame, since }) => ({ frame, key: `${since}.${frame}.${failures.has(frame)}` })),
    hasPictures,
    hasWhy: shown.controls === 'full' && !shown.isGuided,
    isInteractive: isInteractive(scene),
    cardAt: (index) => {
      try {
        const card = cardOf(scene, series, index, hasPictures);
        noteUsedColumns({ shown, model: card });
        return card;
      } catch (error) {
        // The strip can still scroll after its run has been closed.
        if (error instanceof DOMException && error.name === 'AbortError') return null;
        throw error;
      }
    },
  };
}
