/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { drawCardPicture, drawWrittenPicture, slotsOf, treeAt } from './card-picture.js';
import { namedFor, noteUsedColumns } from '../table/columns.js';
import { loadedSteps, withViolations } from '../failure/failures.js';
import { cardEm, isAction } from './home-tables.js';
import { drawLiveCard } from './live-card.js';
import { clockOf, isCounted, isInteractive, showsTrace } from '../scene.js';
import { REQUIRED_COLUMNS, isUnrecorded } from './table-series.js';
import { violationAt } from '../failure/violation.js';
import { stepOf } from '../../run/play/step-number.js';
import { stopsOf } from '../../run/play/stops.js';
import { grouped } from '../../text/format.js';
import { renderCaption } from '../../view/cards/caption.js';
import { NODES_MAX } from '../../view/picture/cluster.js';
import { h } from '../../view/dom.js';
import { addMistake } from '../../view/failure/explanation.js';
import { needsHelp, renderHealthReason } from '../../view/cards/health.js';
import { closeOverTime, renderOverTime } from '../../view/cards/over-time.js';
import { cardColumns } from '../../view/parts/card-columns.js';
import { asCard } from '../../view/parts/card-table.js';
import { renderTable } from '../../view/table/parts-table.js';
import { renderRequestLine } from '../../view/cards/request-line.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('./table-series.js').Series} Series */
/** @typedef {import('./table-series.js').Table} Table */

/** @param {Scene} scene */
export function drawOverTime(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { status, marks, isPlaying } = model;
  const { series, home } = shown;
  if (isUnrecorded(scene)) send({ do: 'record' });
  if (!series || (shown.isSkimmed && layout.panes['over-time'].firstChild)) return;
  const { tables, told, isPending, explanation } = series;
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
  // An assertion can fail at a frame that already has its table.
  const failures = new Set(marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame));
  // Below a guide's card, the pictures would push the captions out of sight.
  const hasPictures = shown.canPicture && !shown.isGuided && shown.rowsMax <= NODES_MAX;
  const ownColumns = [...shown.columnChoice, ...shown.computed, ...shown.named];
  const look = [hasPictures, isWritten, showsSteps(scene), shown.controls, Boolean(home), hasLiveCard];
  const edition = [status.branch, explanation?.frame, ...look, ...ownColumns].join();
  renderOverTime(
    layout.panes['over-time'],
    {
      tables: tables.map(({ frame, since }) => ({ frame, key: `${since}.${frame}.${failures.has(frame)}` })),
      told,
      current,
      isSelected: (isAtTable || isPlaying) && !isAtLiveCard,
      isWaiting: isPending || isPlaying || isRealTime,
      isLive: isRealTime && isPlaying,
      isAtLiveCard,
      edition,
      drawLiveCard: hasLiveCard ? (host) => drawLiveCard(scene, host, edition) : null,
      leastEm: home ? { card: cardEm(home.tables), live: cardEm(home.live) } : null,
      lastAction: hasLiveCard ? marks.findLast(isAction)?.frame : undefined,
      hasPictures,
      hasOwnColumns: ownColumns.length > 0 || isWritten,
      isWritten,
      hasWhy: shown.controls === 'full' && !shown.isGuided,
      nodes: shown.rowsMax,
      named: explanation?.nodes,
      onView: (inView) => {
        shown.strip = inView;
        scene.redraw();
      },
      fill: (index, hosts) => {
        try {
          return fillCard(scene, series, index, hosts);
        } catch (error) {
          // The strip can still scroll after its run has been closed.
          if (error instanceof DOMException && error.name === 'AbortError') return null;
          throw error;
        }
      },
    },
    send,
  );
}

/** Whether the tables are headed by their steps. Once they have had times, they keep them. @param {Scene} scene */
function showsSteps(scene) {
  const { series, seenTables } = scene.shown;
  const seen = seenTables.get(scene.model.status.branch);
  if (seen && series?.tables.length) seen.hasTimes ||= !isCounted(scene);
  return !seen?.hasTimes;
}

/** A deadline may expire long after the last step. @param {Scene} scene @param {Table} table @param {Frame} frame */
function timeOf(scene, table, frame) {
  const violation = frame.mark === 'failure' ? violationAt(scene, frame) : null;
  return table.timeMs ?? (violation?.frame === frame.frame ? violation.summary?.timeMs : undefined) ?? frame.timeMs;
}

/**
 * @param {Scene} scene
 * @param {Series} series
 * @param {number} index
 * @param {import('../../view/cards/over-time.js').CardHosts} hosts
 * @returns {import('../../view/cards/over-time.js').Card}
 */
function fillCard(scene, { tables, told, explanation }, index, hosts) {
  const { lab, shown, model } = scene;
  const { setup } = lab;
  const table = tables[index] ?? { frame: 0, since: 0 };
  const frame = withViolations(lab, lab.frame(table));
  const caption = lab.caption(table);
  noteUsedColumns({ shown, model: { frame } });
  const step = stepOf(table.frame, model.start);
  const stepLabel = step > 0 ? `Step ${grouped(step)}` : 'Start';
  const when = showsSteps(scene) ? stepLabel : clockOf(lab)(timeOf(scene, table, frame));
  const still = { setup, frame, caption: when, isInteractive: isInteractive(scene), isCompact: true };
  /** @type {Scene['send']} */
  const send = (command) => {
    const isMenu = typeof command !== 'string' && command.do === 'node-menu';
    scene.send(isMenu ? { do: 'table-node', node: command.node, frame: table.frame } : command);
  };

  const own = (table.columns?.length ? table.columns : caption.columns) ?? [];
  // The tables of a failure share the columns of its explanation.
  const shared = (index < told && explanation?.columns) || [];
  const { written } = table;
  const columns = namedFor(setup, shown, written);
  const ranks = cardColumns(setup, frame.rows, {
    declared: [...own.slice(0, table.frame === explanation?.frame ? REQUIRED_COLUMNS : 1), ...shared, ...own],
    required: shared.length > 0 ? REQUIRED_COLUMNS : 1,
    fixed: shown.home && !written ? Object.keys(shown.home.tables) : undefined,
    named: columns,
    choice: shown.columnChoice,
  });
  const wishes = { ranks, columns, isNamed: columns.length > 0, isWhole: Boolean(written) };
  // A table that has none before it would mark every cell.
  const isFirst = frame.rows.every(({ statusWas }) => statusWas === 'absent');
  const marked = isFirst ? withViolations(lab, lab.frame({ frame: table.frame, since: table.frame })) : frame;
  /** @type {import('../../view/cards/over-time.js').Card['drawTable']} */
  const drawTable = (nodes) => renderTable(hosts.table, asCard({ ...still, ...wishes, frame: marked, nodes }), send);
  const named = table.text === undefined ? caption.messages.map(([message, style]) => ({ ...message, ...style })) : [];
  const pictured = { ...still, named, slots: slotsOf(scene, frame) };
  const grownAt = shown.isFree || shown.home ? table.frame : (explanation?.frame ?? tables.at(-1)?.frame ?? 0);
  if (hosts.picture && written) drawWrittenPicture(hosts.picture, lab, pictured, written, send);
  const hasTree =
    hosts.picture !== null && !written && drawCardPicture(hosts.picture, lab, pictured, treeAt(lab, grownAt), send);

  const requests = lab.requests?.(table);
  if (requests || shown.home || lab.realTime) renderRequestLine(hosts.requests, requests);

  const names = frame.rows.map(({ name }) => name);
  const { headline = '', text } = written ?? (table.text === undefined ? caption : table);
  renderCaption(hosts.caption, {
    caption: { ...caption, headline, text: text ?? '' },
    names,
    isTitled: true,
    hasEvents: table.text === undefined && !written,
  });
  hosts.caption.querySelector('.label')?.remove();
  if (headline === '') hosts.caption.querySelector('h3')?.remove();
  if (table.instead) addMistake(hosts.caption, table, names);
  const health = index < told || written ? null : lab.health?.(table.frame);
  if (health && ((needsHelp(health) && health.sinceFrame > table.since) || needsReason(caption))) {
    const reason = h('div', { class: 'health-reason' });
    renderHealthReason(reason, health, names);
    hosts.caption.append(reason);
  }
  return {
    when,
    frame,
    hasTree,
    drawTable,
    ...headingOf(
      scene,
      table,
      frame,
      isOffTopic(scene, table, frame, caption) ? { ...caption, highlight: null } : caption,
    ),
  };
}

/**
 * Whether a label is about the cluster's health with no fault in the story to explain it.
 * @param {Scene} scene @param {Table} table @param {Frame} frame
 * @param {import('../../engine/messages.js').Caption} caption
 */
function isOffTopic({ shown, model }, { written }, { timeMs }, { highlight }) {
  if (!written || highlight?.kind === 'fault' || highlight?.kind === 'violation') return false;
  const beganMs = timeMs - (highlight?.tookMs ?? 0);
  const faults = model.marks.filter((mark) => mark.kind === 'fault' && mark.timeMs <= beganMs);
  return !faults.some((fault) => shown.written.some(({ frame }) => frame === fault.frame));
}

/**
 * The label of a table. An ordinary one has none.
 * @param {Scene} scene
 * @param {Table} table
 * @param {Frame} frame
 * @param {import('../../engine/messages.js').Caption} caption
 * @returns {import('../../view/cards/over-time.js').Heading}
 */
function headingOf(scene, table, frame, { highlight }) {
  const violation = violationAt(scene, frame);
  const isTold = table.frame === scene.shown.series?.explanation?.frame;
  if (table.instead && !isTold) return { kind: 'turn', status: 'The mistake' };
  if (violation && frame.mark === 'failure')
    return { kind: 'violation', status: violation.kind === 'assertion' ? 'Assertion fails' : 'Invariant violated' };
  // An explanation's table has a headline of its own, and may span faults that this is not about.
  const isOwn = table.text === undefined || frame.mark === 'fault';
  if (highlight && isOwn && (!violation || highlight.kind === 'fault' || highlight.kind === 'violation'))
    return { kind: highlight.isDataLost ? 'loss' : highlight.kind, status: highlight.text };
  if (violation) return { kind: 'violated', status: 'Still violated' };
  const isTurn = scene.model.marks.some((mark) => mark.frame === table.frame && mark.isTurningPoint);
  return isTurn ? { kind: 'turn', status: 'Turning point' } : { kind: '', status: '' };
}

/**
 * Whether a recovery has to say what works again. A change of roles, such as a new leader, says that itself.
 * @param {import('../../engine/messages.js').Caption} caption
 */
function needsReason({ highlight, columns }) {
  return highlight?.kind === 'recovery' && (highlight.isDataLost || !columns.includes('role'));
}
