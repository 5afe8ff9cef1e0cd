/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { drawCardPicture, treeAt } from './card-picture.js';
import { noteUsedColumns, shownColumns } from './columns.js';
import { failureAt } from './failures.js';
import { clockOf, isCounted, isTimeless, showsTrace } from './scene.js';
import { scopeOf } from './table-series.js';
import { violationAt, withoutRepeats } from './violation.js';
import { stepOf } from '../run/steps.js';
import { count, grouped } from '../text/format.js';
import { renderCaption } from '../view/caption.js';
import { NODES_MAX } from '../view/cluster.js';
import { mistakeNotes } from '../view/explanation.js';
import { renderOverTime } from '../view/over-time.js';
import { failedIn, rankByStory, withNamed } from '../view/parts/relevance.js';
import { renderTable } from '../view/parts-table.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('./table-series.js').Table} Table */

/** How many tables decide the columns of all cards, besides the first that fails. Large clusters get half as many. */
const SAMPLES = 12;
const LARGE_NODES = 12;

/**
 * `ranks` orders the columns by their part in the story. `tree` places the nodes of all pictures that show it.
 * @typedef {{edition: string, samples: Frame[], columns: number[], ranks: Map<number, number>,
 *   tree: ReturnType<typeof treeAt>}} Plan
 */
/** @type {WeakMap<object, Plan>} */
const plans = new WeakMap();

/** @param {Scene} scene */
export function drawOverTime(scene) {
  const { lab, layout, model, shown, send } = scene;
  const { status, marks, isPlaying } = model;
  // Record the whole scenario, unless a guide is revealing it step by step.
  const isUnrecorded = model.isToRun && !shown.isFree && !shown.recorded.has(status.branch);
  if (isUnrecorded && !isPlaying && !shown.isGuided) {
    shown.recorded.add(status.branch);
    send({ do: 'record' });
  }
  if (!shown.series || (shown.isSkimmed && layout.panes['over-time'].firstChild)) return;
  const { tables, told, canTell, failure, explanation } = shown.series;
  const current = tables.findLastIndex(({ frame }) => frame <= status.frame);
  const failures = marks.filter(({ kind }) => kind === 'failure');
  const turns = marks.filter((mark) => mark.isTurningPoint).map((mark) => mark.frame);
  const failed = failure === undefined ? undefined : failedIn(failureAt(scene, failure).frame, lab.setup.columns);
  // Below a guide's card, the pictures would push the captions out of sight.
  const hasPictures = shown.canPicture && !shown.isGuided && model.frame.rows.length <= NODES_MAX;
  const columns = [...shown.columnChoice, lab.setup.columns.length, ...shown.named];
  // The columns are chosen again each time that the number of tables has doubled.
  const size = Math.clz32(tables.length);
  const edition = [
    status.branch,
    failure,
    told,
    failures.length,
    turns,
    hasPictures,
    isTimeless(scene),
    size,
    ...columns,
  ].join();
  renderOverTime(
    layout.panes['over-time'],
    {
      tables: tables.map(({ frame }) => frame),
      told,
      canTell,
      current,
      edition,
      canGoOn: !showsTrace(lab) && !status.isQuiet && (lab.setup.endMs === null || isUnrecorded),
      hasPictures,
      nodes: shown.rowsMax,
      named: explanation ? scopeOf(scene, explanation) : failed,
      fill: (index, hosts) => {
        const table = tables[index] ?? { frame: 0, since: 0 };
        const plan = planOf(scene, edition, told > 0 ? tables.slice(0, told) : tables, failure);
        const [isMain, isTurn] = [table.frame === failure, turns.includes(table.frame)];
        return fillCard(scene, { table, isMain, isTurn, hasPictures, plan }, hosts);
      },
    },
    send,
  );
}

/**
 * What all cards choose their columns from, so that they get the same ones.
 * @param {Scene} scene
 * @param {string} edition
 * @param {readonly Table[]} tables
 * @param {number | undefined} failure - the frame of the main failure
 */
function planOf({ lab, layout, shown, model }, edition, tables, failure) {
  const known = plans.get(layout);
  if (known?.edition === edition) return known;
  const length = model.frame.rows.length > LARGE_NODES ? SAMPLES / 2 : SAMPLES;
  const spread = Array.from({ length }, (_, place) => Math.ceil(((place + 1) * tables.length) / length) - 1);
  const samples = tables
    .filter(({ frame }, index) => frame === failure || spread.includes(index))
    .map(({ frame, since }) => lab.frame({ frame, since }));
  for (const frame of samples) noteUsedColumns({ shown, model: { frame } });
  const plan = {
    edition,
    samples,
    columns: shownColumns({ lab, shown, model: { frame: samples.at(-1) ?? model.frame } }),
    ranks: rankByStory(lab.setup.columns, samples),
    tree: treeAt(lab, failure ?? tables.at(-1)?.frame ?? 0),
  };
  plans.set(layout, plan);
  return plan;
}

/**
 * @param {Scene} scene
 * @param {{table: Table, isMain: boolean, isTurn: boolean, hasPictures: boolean, plan: Plan}} card
 * @param {import('../view/over-time.js').CardHosts} hosts
 * @returns {import('../view/over-time.js').Card}
 */
function fillCard(scene, { table, isMain, isTurn, hasPictures, plan }, hosts) {
  const { lab, shown, send } = scene;
  const { setup } = lab;
  const { since, frame: at } = table;
  const frame = lab.frame({ since, frame: at });
  const violation = violationAt(scene, frame);
  // A deadline may expire long after the last step.
  const timeMs = table.timeMs ?? (violation?.frame === at ? violation.summary?.timeMs : undefined) ?? frame.timeMs;
  const step = stepOf(at, scene.model.start);
  const stepLabel = step > 0 ? `Step ${grouped(step)}` : 'Start';
  const when = isCounted(scene) ? stepLabel : clockOf(lab)(timeMs);
  const still = { setup, frame, caption: when, isInteractive: false, isCompact: true };
  const wishes = { columns: plan.columns, isNamed: shown.named.length > 0 };
  const isTold = Boolean(shown.series?.told);
  /** @type {import('../view/over-time.js').Card['drawTable']} */
  const drawTable = (nodes, named) => {
    const ranks = wishes.isNamed ? new Map() : withNamed(plan.ranks, setup.columns, named);
    const choice = isTold && ranks.size > 0 ? withoutIdle(scene, frame, ranks) : shown.columnChoice;
    renderTable(hosts.table, { ...still, ...wishes, choice, nodes, ranks, samples: () => plan.samples }, send);
  };
  const hasTree = hasPictures && drawCardPicture(hosts.picture, lab, still, plan.tree, send);
  drawCaption(scene, hosts.caption, table, frame, isMain ? violation : null);

  const card = { when, frame, hasTree, drawTable };
  if (table.instead && !isMain) return { ...card, status: 'The mistake', kind: 'turn' };
  if (!violation && isTurn) return { ...card, status: 'Turning point', kind: 'turn' };
  if (!violation)
    return setup.properties.length > 0
      ? { ...card, status: 'No violation', kind: 'fine' }
      : { ...card, status: '', kind: '' };
  const news = violation.kind === 'assertion' ? 'Assertion fails' : 'Invariant violated';
  return {
    ...card,
    status: frame.mark === 'failure' ? news : 'Still violated',
    kind: isMain ? 'failing' : 'bad',
  };
}

/**
 * The user's choice of columns, with those turned off that would only fill the room beside a failure.
 * @param {Scene} scene
 * @param {Frame} frame - it may have a later failure, which none of the ranked columns shows
 * @param {Map<number, number>} ranks
 */
function withoutIdle({ lab, shown }, { rows }, ranks) {
  const choice = new Map(shown.columnChoice);
  const fails = (/** @type {number} */ index) => rows.some(({ cells }) => cells[index]?.isFailed);
  const showsFailure = [...ranks.keys()].some(fails);
  for (const [index, { kind }] of lab.setup.columns.entries()) {
    const matters = kind === 'role' || ranks.has(index) || (fails(index) && !showsFailure);
    if (!matters && !choice.has(index)) choice.set(index, false);
  }
  return choice;
}

/**
 * @param {Scene} scene
 * @param {HTMLElement} host
 * @param {Table} table
 * @param {Frame} frame
 * @param {ReturnType<typeof violationAt>} explained - the violation, if its explanation is beside the table
 */
function drawCaption(scene, host, table, frame, explained) {
  const { lab, model } = scene;
  const { since, headline = '', text } = table;
  const steps = table.frame - since;
  const previous = scene.shown.series?.tables.find((other) => other.frame === since);
  const sinceMs = previous?.timeMs ?? (since > 0 ? (lab.story(since, 1)[0]?.timeMs ?? 0) : 0);
  let caption = { headline, text: text ?? '', label: '', sinceMs, steps };
  if (text === undefined) {
    caption = lab.caption({ since, frame: table.frame });
    if (explained) caption = withoutRepeats(caption, explained, true);
  }
  const place = isCounted(scene) ? `step ${grouped(stepOf(since, model.start))}` : clockOf(lab)(sinceMs);
  let label = `Since ${since === 0 || since === model.start ? 'the start' : place} · ${count(steps, 'step')}`;
  if (since < model.start) label = table.frame > model.start ? 'Up to this step' : 'In the start state';
  if (table.frame === 0) label = 'At the start';
  const names = frame.rows.map(({ name }) => name);
  renderCaption(host, { caption, names, since: label, isTitled: true });
  if (headline === '' && text !== undefined) host.querySelector('h3')?.remove();
  if (table.instead) host.append(...mistakeNotes(table, names));
}
