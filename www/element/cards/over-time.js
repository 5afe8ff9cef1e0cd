/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { pictureOf } from './card-picture.js';
import { describeCard, showsSteps, timeOf } from './card-plan.js';
import { noteUsedColumns } from '../table/columns.js';
import { loadedSteps } from '../failure/failures.js';
import { cardEm, isAction } from './home-tables.js';
import { drawLiveCard } from './live-card.js';
import { isInteractive, showsTrace } from '../scene.js';
import { isUnrecorded } from './table-series.js';
import { stopsOf } from '../../run/play/stops.js';
import { renderCaption } from '../../viewer/cards/caption.js';
import { NODES_MAX, renderCluster } from '../../viewer/picture/cluster.js';
import { h } from '../../viewer/dom.js';
import { addMistake } from '../../view/failure/explanation.js';
import { renderHealthReason } from '../../viewer/cards/health.js';
import { closeOverTime, renderOverTime } from '../../viewer/cards/strip.js';
import { asCard } from '../../viewer/parts/card-table.js';
import { renderTable } from '../../viewer/table/parts-table.js';
import { renderRequestLine } from '../../viewer/cards/request-line.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('./card-plan.js').Tables} Tables */

/** @param {Scene} scene */
export function drawOverTime(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { status, marks, isPlaying } = model;
  const { series, home } = shown;
  if (isUnrecorded(scene)) send({ do: 'record' });
  if (!series || (shown.isSkimmed && layout.panes['over-time'].firstChild)) return;
  const { tables, mainCount, isPending, explanation } = series;
  const current = tables.findLastIndex(({ frame }) => frame <= status.frame);
  const isAuthored = stopsOf(shown, status).length > 0;
  const isWritten = tables.some(({ written }) => written);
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
  const cards = cardsData(scene, series);
  const ownColumns = [...shown.columnChoice, ...shown.computed, ...shown.named];
  const look = [cards.hasPictures, isWritten, showsSteps(scene), shown.controls, Boolean(home), hasLiveCard];
  const edition = [status.branch, explanation?.frame, ...look, ...ownColumns].join();
  renderOverTime(
    layout.panes['over-time'],
    {
      ...cards,
      mainCount,
      current,
      isSelected: (isAtTable || isPlaying) && !isAtLiveCard,
      isWaiting: isPending || isPlaying || isRealTime,
      isLive: isRealTime && isPlaying,
      isAtLiveCard,
      edition,
      drawLiveCard: hasLiveCard ? (host) => drawLiveCard(scene, host, edition) : null,
      leastEm: home ? { card: cardEm(home.tables), live: cardEm(home.live) } : null,
      lastAction: hasLiveCard ? marks.findLast(isAction)?.frame : undefined,
      hasOwnColumns: ownColumns.length > 0 || isWritten,
      isWritten,
      nodes: shown.rowsMax,
      named: explanation?.nodes,
      onView: (inView) => {
        shown.strip = inView;
        scene.redraw();
      },
    },
    send,
  );
}

/** @param {Scene} scene @param {Tables} series @returns {import('../../viewer/cards/strip.js').CardsData} */
export function cardsData(scene, series) {
  const { shown, model } = scene;
  // An assertion can fail at a frame that already has its table.
  const failures = new Set(model.marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame));
  return {
    tables: series.tables.map(({ frame, since }) => ({ frame, key: `${since}.${frame}.${failures.has(frame)}` })),
    // Below a guide's card, the pictures would push the captions out of sight.
    hasPictures: shown.canPicture && !shown.isGuided && shown.rowsMax <= NODES_MAX,
    hasWhy: shown.controls === 'full' && !shown.isGuided,
    fill: (index, hosts) => {
      try {
        return fillCard(scene, series, index, hosts);
      } catch (error) {
        // The strip can still scroll after its run has been closed.
        if (error instanceof DOMException && error.name === 'AbortError') return null;
        throw error;
      }
    },
  };
}

/**
 * @param {Scene} scene
 * @param {Tables} series
 * @param {number} index
 * @param {import('../../viewer/cards/strip.js').CardHosts} hosts
 * @returns {import('../../viewer/cards/strip.js').Card}
 */
function fillCard(scene, series, index, hosts) {
  const { lab, shown } = scene;
  const card = describeCard(scene, series, index);
  const { table, plan, frame, marked, when, preferences } = card;
  const { badge, sides, caption, requests, health } = plan;
  noteUsedColumns({ shown, model: { frame } });
  const still = { setup: lab.setup, caption: when, isInteractive: isInteractive(scene), isCompact: true };
  /** @type {Scene['send']} */
  const send = (command) => {
    const isMenu = typeof command !== 'string' && command.do === 'node-menu';
    scene.send(isMenu ? { do: 'table-node', node: command.node, frame: table.frame } : command);
  };

  /** @type {import('../../viewer/cards/strip.js').Card['drawTable']} */
  const drawTable = (nodes) =>
    renderTable(hosts.table, asCard({ ...still, ...preferences, frame: marked, nodes }, sides), send);
  const picture = hosts.picture && pictureOf(scene, series, card);
  if (hosts.picture && picture)
    renderCluster(hosts.picture, { ...still, ...picture, atMs: frame.timeMs, rate: 0 }, send);
  if (requests || shown.home || lab.realTime) renderRequestLine(hosts.requests, requests);

  const names = frame.rows.map(({ name }) => name);
  renderCaption(hosts.caption, { caption, names, isTitled: true, hasEvents: true });
  hosts.caption.querySelector('.label')?.remove();
  if (caption.headline === '') hosts.caption.querySelector('h3')?.remove();
  if (table.instead) addMistake(hosts.caption, table, names);
  if (health) renderHealthReason(hosts.caption.appendChild(h('div', { class: 'health-reason' })), health, names);
  return { when, badge, frame, hasTree: picture?.arrange !== undefined, drawTable };
}
