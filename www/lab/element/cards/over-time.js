/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { cardOf, showsSteps } from './request.js';
import { noteUsedColumns } from '../table/columns.js';
import { loadedSteps } from '../failure/failures.js';
import { cardEm, isAction } from './home.js';
import { drawLiveCard } from './live-card.js';
import { isInteractive, showsFrames, showsTrace } from '../scene.js';
import { isUnrecorded } from './table-series.js';
import { stopsOf } from '../../run/play/stops.js';
import { NODES_MAX } from '../../../viewer/picture/cluster.js';
import { renderOverTime } from '../../../viewer/cards/strip.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('./request.js').Tables} Tables */
/** @typedef {import('./table-series.js').Series} Series */

/** In a longer run, a card may take as long as a whole row of them otherwise does. */
const LONG_FRAMES = 10_000;

/**
 * The strip has at most so many of the tables, around the selected one, and moves on by a quarter of them. Browsers cannot
 * scroll much further than 40,000 cards.
 */
const STRIP_MAX = 2_000;

/** The index of the first table that the strip has. @param {number} current @param {number} total */
function offsetOf(current, total) {
  const stride = STRIP_MAX / 4;
  return stride * Math.max(0, Math.min(Math.round(current / stride) - 2, Math.ceil((total - STRIP_MAX) / stride)));
}

/** @param {Scene} scene */
export function drawOverTime(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { status, marks, isPlaying } = model;
  const { series } = shown;
  if (isUnrecorded(scene)) send({ do: 'record' });
  if (!series || (shown.isSkimmed && layout.panes['over-time'].firstChild)) return;
  const { tables, isPending, explanation } = series;
  const current = tables.findLastIndex(({ frame }) => frame <= status.frame);
  const isAuthored = stopsOf(shown, status).length > 0;
  const isRealTime = lab.realTime?.presentMs(status) !== undefined;
  const hasLiveCard =
    !series.steps &&
    (isRealTime || (shown.isFree && shown.controls === 'full' && !shown.hasGoal && !isAuthored && !showsTrace(lab)));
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
  if (table && isAtTable && !isPlaying) series.selected = table;
  if (!isPending) {
    const isDue = shown.snapFrom === status.frame && !isAtTable && !isPlaying;
    const nearest = table ?? tables[0];
    shown.snapFrom = undefined;
    if (isDue && nearest) send({ do: 'seek', frame: nearest.frame });
  }
  if (series.steps && explanation) loadedSteps()?.(scene, explanation);
  renderOverTime(
    layout.panes['over-time'],
    {
      ...stripData(scene, series, current),
      isSelected: (isAtTable || isPlaying) && !isAtLiveCard,
      isWaiting: isPending || isPlaying || isRealTime || showsFrames(lab),
      isGradual: (isRealTime && isPlaying) || (status.frames > LONG_FRAMES && !showsTrace(lab)),
      isAtLiveCard,
      lastAction: hasLiveCard ? marks.findLast(isAction)?.frame : undefined,
    },
    send,
  );
}

/** The strip's part of the tables, and how it shows them. @param {Scene} scene @param {Series} series @param {number} current */
function stripData(scene, series, current) {
  const { lab, shown, model } = scene;
  const { tables, explanation, hasLiveCard } = series;
  const offset = offsetOf(current, tables.length);
  const isLast = offset + STRIP_MAX >= tables.length;
  series.offset = offset;
  const strip = stripOf(scene, series);
  const ownColumns = [...shown.columnChoice, ...shown.computed, ...shown.named];
  const look = [
    strip.hasPictures,
    strip.isWritten,
    showsSteps(scene),
    shown.controls,
    Boolean(shown.home),
    hasLiveCard,
  ];
  // A ring has a place for each node that the branch has had.
  const ring = Math.max(lab.setup.cast.length, shown.rowsMax);
  const run = [model.status.branch, explanation?.frame, Boolean(series.steps), ring, offset];
  const edition = [...run, ...look, ...ownColumns].join();
  const opensAt = (shown.opensAt ?? -1) - offset;
  return {
    ...strip,
    ...cardsData(scene, series, offset, offset + STRIP_MAX),
    mainCount: Math.max(0, strip.mainCount - offset),
    current: current - offset,
    edition,
    drawLiveCard: hasLiveCard ? (/** @type {HTMLElement} */ host) => drawLiveCard(scene, host, edition) : null,
    leastEm: shown.home ? { card: cardEm(shown.home.tables), live: cardEm(shown.home.live) } : null,
    opensAt: opensAt >= 0 && opensAt < STRIP_MAX ? opensAt : undefined,
    onView: (/** @type {import('../../../viewer/cards/strip.js').InView} */ { first, last, isAtStart, isAtEnd }) => {
      const ends = { isAtStart: isAtStart && offset === 0, isAtEnd: isAtEnd && isLast };
      Object.assign(shown, { strip: { first: first + offset, last: last + offset, ...ends }, opensAt: undefined });
      scene.redraw();
    },
  };
}

/** How a strip shows these tables. @param {Scene} scene @param {Tables} series @returns {import('../../../viewer/index.js').Deck['strip']} */
export function stripOf({ lab, shown }, { tables, mainCount, explanation, steps }) {
  const isWritten = tables.some(({ written }) => written);
  return {
    hasPictures: shown.canPicture && shown.rowsMax <= NODES_MAX,
    parts: lab.setup.parts,
    hasRequestLines: Boolean(shown.home || lab.realTime) && lab.setup.requests.length > 0,
    hasOwnColumns:
      isWritten || Boolean(steps) || shown.columnChoice.size + shown.computed.length + shown.named.length > 0,
    isWritten,
    mainCount,
    nodes: shown.rowsMax,
    named: explanation?.nodes,
  };
}

/**
 * Of the tables from the index `first` up to `end`.
 * @param {Scene} scene @param {Tables} series @returns {import('../../../viewer/cards/strip.js').CardsData}
 */
export function cardsData(scene, series, first = 0, end = Infinity) {
  const { shown, model } = scene;
  const strip = stripOf(scene, series);
  // An assertion can fail at a frame that already has its table.
  const failures = new Set(model.marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame));
  return {
    ...strip,
    tables: series.tables
      .slice(first, end)
      .map(({ frame, since }) => ({ frame, key: `${since}.${frame}.${failures.has(frame)}` })),
    hasWhy: shown.controls === 'full' && !series.steps && !showsFrames(scene.lab),
    isInteractive: isInteractive(scene),
    cardAt: (index) => {
      try {
        const card = cardOf(scene, series, first + index, strip.hasPictures);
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
