/**
 * Feeds the Over time view: the tables of the shown branch.
 */

import { drawCardPicture, treeAt } from './card-picture.js';
import { noteUsedColumns, shownColumns } from './columns.js';
import { failureAt } from './explanation.js';
import { clockOf, isTimeless, showsTrace } from './scene.js';
import { violationAt, withoutRepeats } from './violation.js';
import { mainFailureOf } from '../run/marks.js';
import { stepOf } from '../run/steps.js';
import { tablesOf } from '../run/tables.js';
import { lastFrameOf } from '../text/chain.js';
import { count, grouped } from '../text/format.js';
import { renderCaption } from '../view/caption.js';
import { NODES_MAX } from '../view/cluster.js';
import { renderOverTime } from '../view/over-time.js';
import { failedIn, rankByStory, withNamed } from '../view/parts/relevance.js';
import { renderState } from '../view/state.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/messages.js').Frame} Frame */

/** How many tables decide the columns of all cards, besides the first that fails. Large clusters get half as many. */
const SAMPLES = 12;
const LARGE_NODES = 12;
/** How many of the nodes of a failure's chain the tables must show. */
const NAMED_NODES = 4;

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
  if (shown.isSkimmed && layout.panes['over-time'].firstChild) return;
  const tables = tablesOf(lab, status, marks, !isPlaying);
  const current = tables.findLastIndex((frame) => frame <= status.frame);
  const failures = marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame);
  const main = mainFailureOf(lab, marks);
  const { failure } = shown;
  const { frame, explanation } = failure === undefined ? {} : failureAt(scene, failure);
  const turn = explanation?.chain.find(({ instead }) => instead !== '');
  const turns = [
    turn && tables.find((table) => table >= lastFrameOf(turn)),
    ...marks.filter((mark) => mark.isTurningPoint).map((mark) => mark.frame),
  ];
  // Below a guide's card, the pictures would push the captions out of sight.
  const hasPictures = shown.canPicture && !shown.isGuided && model.frame.rows.length <= NODES_MAX;
  const columns = [...shown.columnChoice, lab.setup.columns.length, ...shown.named];
  // The columns are chosen again each time that the number of tables has doubled.
  const size = Math.clz32(tables.length);
  const edition = [
    status.branch,
    main,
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
      tables,
      current,
      edition,
      canGoOn: !showsTrace(lab) && !status.isQuiet && (lab.setup.endMs === null || isUnrecorded),
      hasPictures,
      nodes: shown.rowsMax,
      named: frame && namedBy(frame, explanation, lab.setup.columns),
      fill: (index, hosts) => {
        const [since = 0, frame = 0] = [tables[index - 1], tables[index]];
        const plan = planOf(scene, edition, tables, main);
        const [isMain, isTurn] = [frame === main, turns.includes(frame)];
        return fillCard(scene, { since, frame, isMain, isTurn, hasPictures, plan }, hosts);
      },
    },
    send,
  );
}

/**
 * The rows and columns that show a failure, and those that its chain names.
 * @param {Frame} frame
 * @param {import('../engine/shapes.js').Explanation | null | undefined} explanation
 * @param {Scene['lab']['setup']['columns']} columns
 */
function namedBy(frame, explanation, columns) {
  const failed = failedIn(frame, columns);
  if (!explanation) return failed;
  const unmarked = explanation.columns.filter((id) => !failed.columns.includes(id));
  return { nodes: explanation.nodes.slice(0, NAMED_NODES), columns: [...failed.columns, ...unmarked.slice(0, 1)] };
}

/**
 * What all cards choose their columns from, so that they get the same ones.
 * @param {Scene} scene
 * @param {string} edition
 * @param {readonly number[]} tables
 * @param {number | undefined} failure - the frame of the main failure
 */
function planOf({ lab, layout, shown, model }, edition, tables, failure) {
  const known = plans.get(layout);
  if (known?.edition === edition) return known;
  const length = model.frame.rows.length > LARGE_NODES ? SAMPLES / 2 : SAMPLES;
  const spread = Array.from({ length }, (_, place) => Math.ceil(((place + 1) * tables.length) / length) - 1);
  const told = [...new Set([...spread, tables.indexOf(failure ?? -1)])]
    .filter((index) => index >= 0)
    .map((index) => ({ since: tables[index - 1] ?? 0, frame: tables[index] ?? 0 }))
    .map((table) => ({ frame: lab.frame(table), caption: lab.caption(table) }));
  const samples = told.map(({ frame }) => frame);
  for (const frame of samples) noteUsedColumns({ shown, model: { frame } });
  const plan = {
    edition,
    samples,
    columns: shownColumns({ lab, shown, model: { frame: samples.at(-1) ?? model.frame } }),
    ranks: rankByStory(lab.setup.columns, told),
    tree: treeAt(lab, failure ?? tables.at(-1) ?? 0),
  };
  plans.set(layout, plan);
  return plan;
}

/**
 * @param {Scene} scene
 * @param {{since: number, frame: number, isMain: boolean, isTurn: boolean, hasPictures: boolean, plan: Plan}} table
 * @param {import('../view/over-time.js').CardHosts} hosts
 * @returns {import('../view/over-time.js').Card}
 */
function fillCard(scene, { since, frame: at, isMain, isTurn, hasPictures, plan }, hosts) {
  const { lab, shown, send } = scene;
  const { setup } = lab;
  const caption = lab.caption({ since, frame: at });
  const frame = lab.frame({ since, frame: at });
  const timeless = isTimeless(scene) || showsTrace(lab);
  const when = timeless ? `Step ${grouped(stepOf(at, scene.model.start))}` : clockOf(lab)(frame.timeMs);
  const still = { setup, frame, caption: when, isInteractive: false, isCompact: true };
  const wishes = { columns: plan.columns, isNamed: shown.named.length > 0, choice: shown.columnChoice };
  /** @type {import('../view/over-time.js').Card['drawTable']} */
  const drawTable = (nodes, named) => {
    const ranks = withNamed(plan.ranks, setup.columns, named);
    renderState(hosts.table, { ...still, ...wishes, nodes, ranks, samples: () => plan.samples }, send);
  };
  const hasTree = hasPictures && drawCardPicture(hosts.picture, lab, still, plan.tree, send);
  const start =
    since === 0
      ? 'the start'
      : timeless
        ? `step ${grouped(stepOf(since, scene.model.start))}`
        : clockOf(lab)(caption.sinceMs);
  const names = frame.rows.map(({ name }) => name);
  const label = at === 0 ? 'At the start' : `Since ${start} · ${count(caption.steps, 'step')}`;
  const violation = violationAt(scene, frame);
  // The explanation has the rest.
  const brief = violation && isMain ? withoutRepeats(caption, violation, true) : caption;
  renderCaption(hosts.caption, { caption: brief, names, since: label, isTitled: true });

  const card = { when, frame, caption, hasTree, drawTable };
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
