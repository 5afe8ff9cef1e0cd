/**
 * Feeds the Over time view: the tables of the shown branch, and the explanation of its failure.
 */

import { noteUsedColumns, shownColumns } from './columns.js';
import { clockOf, isTimeless, showsTrace } from './scene.js';
import { stepOf } from '../run/steps.js';
import { remedyAt, violationAt, withoutRepeats } from './violation.js';
import { tablesOf } from '../run/tables.js';
import { plainly } from '../text/expectations.js';
import { count, grouped } from '../text/format.js';
import { renderCaption } from '../view/caption.js';
import { NODES_MAX, renderCluster } from '../view/cluster.js';
import { renderOverTime } from '../view/over-time.js';
import { renderState } from '../view/state.js';
import { renderViolation } from '../view/violation.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/messages.js').Frame} Frame */

/** How many recent messages to fetch for a card's picture. */
const MESSAGES = 40;
/** With more nodes than this, a card's picture has no space for messages. */
const MESSAGE_NODES_MAX = 3;

/** How many tables decide the columns of all cards, besides the first that fails. Large clusters get half as many. */
const SAMPLES = 6;
const LARGE_NODES = 12;

/** @typedef {{edition: string, samples: Frame[], columns: number[]}} Plan */
/** @type {WeakMap<object, Plan>} */
const plans = new WeakMap();

/** The frame that was last explained, by layout. @type {WeakMap<object, {key: string, frame: Frame}>} */
const explainedFrames = new WeakMap();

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
  const failure = failures.find((frame) => frame === tables[current]) ?? failures[0];
  const explained = failure === undefined ? -1 : tables.indexOf(failure);
  const hasPictures = shown.canPicture && model.frame.rows.length <= NODES_MAX;
  const columns = [...shown.columnChoice, lab.setup.columns.length, ...shown.named];
  // The columns are chosen again each time that the number of tables has doubled.
  const size = Math.clz32(tables.length);
  const edition = [
    status.branch,
    failures[0],
    failures.length,
    hasPictures,
    isTimeless(scene),
    size,
    ...columns,
  ].join();
  const explanation = renderOverTime(
    layout.panes['over-time'],
    {
      tables,
      current,
      explained,
      edition,
      canGoOn: !showsTrace(lab) && !status.isQuiet && (lab.setup.endMs === null || isUnrecorded),
      hasPictures,
      fill: (index, hosts) => {
        const [since = 0, frame = 0] = [tables[index - 1], tables[index]];
        const plan = planOf(scene, edition, tables, failures[0]);
        return fillCard(scene, { since, frame, isFirstFailure: frame === failures[0], hasPictures, plan }, hosts);
      },
    },
    send,
  );
  const frame = failure === undefined ? null : frameToExplain(scene, failure);
  const violation = frame && violationAt(scene, frame, plainly);
  renderViolation(
    explanation,
    {
      violation: frame && violation && { ...violation, frame: frame.frame, remedy: remedyAt(scene, frame) },
      names: frame?.rows.map(({ name }) => name) ?? [],
      place: `in table ${grouped(explained + 1)}`,
    },
    send,
  );
}

/**
 * What all cards choose their columns from, so that they get the same ones.
 * @param {Scene} scene
 * @param {string} edition
 * @param {readonly number[]} tables
 * @param {number | undefined} failure - the first frame that fails
 */
function planOf({ lab, layout, shown, model }, edition, tables, failure) {
  const known = plans.get(layout);
  if (known?.edition === edition) return known;
  const length = model.frame.rows.length > LARGE_NODES ? SAMPLES / 2 : SAMPLES;
  const spread = Array.from({ length }, (_, place) => Math.ceil(((place + 1) * tables.length) / length) - 1);
  const samples = [...new Set([...spread, tables.indexOf(failure ?? -1)])]
    .filter((index) => index >= 0)
    .map((index) => lab.frame({ since: tables[index - 1] ?? 0, frame: tables[index] ?? 0 }));
  for (const frame of samples) noteUsedColumns({ shown, model: { frame } });
  const plan = {
    edition,
    samples,
    columns: shownColumns({ lab, shown, model: { frame: samples.at(-1) ?? model.frame } }),
  };
  plans.set(layout, plan);
  return plan;
}

/** @param {Scene} scene @param {number} at */
function frameToExplain({ lab, layout, model }, at) {
  const key = `${model.status.branch}.${at}`;
  const known = explainedFrames.get(layout);
  const frame = known?.key === key ? known.frame : lab.frame({ frame: at, isTextOnly: true });
  explainedFrames.set(layout, { key, frame });
  return frame;
}

/**
 * @param {Scene} scene
 * @param {{since: number, frame: number, isFirstFailure: boolean, hasPictures: boolean, plan: Plan}} table
 * @param {import('../view/over-time.js').CardHosts} hosts
 * @returns {import('../view/over-time.js').CardHead}
 */
function fillCard(scene, { since, frame: at, isFirstFailure, hasPictures, plan }, hosts) {
  const { lab, shown, send } = scene;
  const { setup } = lab;
  const caption = lab.caption({ since, frame: at });
  const frame = lab.frame({ since, frame: at });
  const timeless = isTimeless(scene) || showsTrace(lab);
  const when = timeless ? `Step ${grouped(stepOf(at, scene.model.start))}` : clockOf(lab)(frame.timeMs);
  const still = { setup, frame, caption: when, isInteractive: false, isCompact: true };
  const wishes = { columns: plan.columns, isNamed: shown.named.length > 0, choice: shown.columnChoice };
  renderState(hosts.table, { ...still, ...wishes, samples: () => plan.samples }, send);
  if (hasPictures) {
    const messages =
      frame.inFlight > 0 && frame.rows.length <= MESSAGE_NODES_MAX ? lab.messages(MESSAGES, { frame: at }) : [];
    const links = setup.linkRelation ? lab.grid(setup.linkRelation, { frame: at }) : null;
    renderCluster(hosts.picture, { ...still, messages, links, atMs: frame.timeMs, rate: 0 }, send);
  }
  const start =
    since === 0
      ? 'the start'
      : timeless
        ? `step ${grouped(stepOf(since, scene.model.start))}`
        : clockOf(lab)(caption.sinceMs);
  const names = frame.rows.map(({ name }) => name);
  const label = at === 0 ? 'At the start' : `Since ${start} · ${count(caption.steps, 'step')}`;
  const violation = violationAt(scene, frame);
  // The explanation below the cards has the rest.
  const brief = violation && isFirstFailure ? withoutRepeats(caption, violation, true) : caption;
  renderCaption(hosts.caption, { caption: brief, names, since: label, isTitled: true });

  if (!violation)
    return setup.properties.length > 0
      ? { when, status: 'No violation', kind: 'fine' }
      : { when, status: '', kind: '' };
  const news = violation.kind === 'assertion' ? 'Assertion fails' : 'Invariant violated';
  return { when, status: frame.mark === 'failure' ? news : 'Still violated', kind: isFirstFailure ? 'failing' : 'bad' };
}
