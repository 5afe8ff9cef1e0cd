/**
 * Exports a run's cards. They are put together as `TableCard`s of src/engine/lab/card from what the element itself draws,
 * and the editor's module renders them as `consensus-lab render` does.
 */

import { pictureOf } from '../../element/cards/card-picture.js';
import { describeCard } from '../../element/cards/card-plan.js';
import { nameOf } from '../../element/scene.js';
import { recordStops } from '../../run/play/stops.js';
import { appended, tablesToEnd } from '../../run/time/tables.js';
import { cardColumns } from '../../element/cards/card-columns.js';
import { inOrder } from '../../viewer/parts/column-plan.js';
import { failingNode } from '../../viewer/parts/failing.js';
import { connectionsOf, throughHubs } from '../../viewer/picture/ground.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../element/scene.js').Scene} Scene */
/** @typedef {import('../../element/cards/card-plan.js').Tables} Tables */
/** The renderer's input. `notes` are lines below the cards. @typedef {{title: string, cards: object[], notes: string[]}} Figure */

/** Of more tables than this, unless an author has written them, those up to the shown one are exported. */
const CARDS_MAX = 40;

/** An SVG file with all cards of a run, in its author's words if it has written tables. @param {ConsensusLab} element */
export async function cardsSvg(element) {
  const [figure, { render }] = await Promise.all([figureOfRun(element), import('../../engine/editor.js')]);
  return render(({ cardsSvg }) => cardsSvg(figure));
}

/**
 * The cards of the shown branch.
 * @param {ConsensusLab} element
 * @returns {Promise<Figure>}
 * @throws {Error} before the first step
 */
export async function figureOfRun(element) {
  const scene = await sceneOf(element);
  const series = await tablesOf(scene);
  const { tables } = series;
  if (tables.length === 0) throw new Error('Nothing has happened yet. Go to a later step.');
  const count = tables.every(({ written }) => written) ? tables.length : Math.min(CARDS_MAX, tables.length);
  const current = tables.findLastIndex(({ frame }) => frame <= scene.model.status.frame);
  const first = Math.max(0, current + 1 - count);
  const cards = Array.from({ length: count }, (_, offset) => tableCard(scene, series, first + offset));
  const notes = count < tables.length ? [`Tables ${first + 1} to ${first + count} of ${tables.length}.`] : [];
  return { title: titleOf(scene), cards, notes };
}

/**
 * The card of the shown step.
 * @param {ConsensusLab} element
 * @param {number[]} columns - unless the step has a card in view, which keeps its own
 * @returns {Promise<Figure>}
 */
export async function figureOfMoment(element, columns) {
  const scene = await sceneOf(element);
  const { shown, model } = scene;
  const { frame, since } = model.frame;
  const index = shown.series?.steps ? -1 : (shown.series?.tables.findIndex((table) => table.frame === frame) ?? -1);
  const named = shown.named.length > 0 ? shown.named : columns;
  const card =
    shown.series && index >= 0
      ? tableCard(scene, shown.series, index)
      : tableCard({ ...scene, shown: { ...shown, named } }, { tables: [{ frame, since }], mainCount: 0 }, 0);
  return { title: titleOf(scene), cards: [card], notes: [] };
}

/**
 * The ids of the columns that all cards have by the choice of the page, the author or the reader. It is empty if each card
 * has its own.
 * @param {Scene} scene
 */
export function chosenColumns({ lab: { setup }, shown: { home, named, columnChoice: choice } }) {
  if (!home && named.length === 0 && choice.size === 0) return [];
  const fixed = home ? Object.keys(home.tables) : setup.appearance.tableColumns;
  const ranks = cardColumns(setup, [], { ranked: [], required: 0, fixed, named, choice });
  const shown = inOrder(
    setup,
    { columns: named, isNamed: named.length > 0 },
    [...ranks.keys()].map((index) => ({ index })),
  );
  // A script cannot name a computed column.
  return shown.flatMap(({ index }) => setup.columns[index] ?? []).flatMap(({ id, place }) => (place < 0 ? [] : id));
}

/** What the element shows now. @param {ConsensusLab} element @returns {Promise<Scene>} */
export async function sceneOf(element) {
  await element.ready;
  /** @type {import('../../element/input/listen.js').Asked & {scene?: Scene}} */
  const detail = { command: { do: 'redraw' } };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
  element.dispatchEvent(new CustomEvent('lab-scene', { detail }));
  if (!detail.scene) throw new Error('This run has ended.');
  return detail.scene;
}

/** The tables of Over time, also while another view is shown. @param {Scene} scene @returns {Promise<Tables>} */
async function tablesOf({ lab, shown, model: { status } }) {
  const { series, written } = shown;
  if (series && !series.steps && !series.isPending) return series;
  if (written.length === 0 || status.branch !== 0 || shown.hasActions)
    return { tables: appended([], tablesToEnd(lab, status)), mainCount: 0 };
  const frames = written.map(({ frame }) => frame);
  const { length } = await recordStops(lab, frames, new AbortController().signal);
  const tables = written
    .slice(0, length)
    .map((table) => ({ frame: table.frame, since: table.since, timeMs: table.timeMs ?? undefined, written: table }));
  return { tables, mainCount: 0 };
}

/** @param {Scene} scene */
function titleOf({ lab: { setup }, model: { status } }) {
  return status.branch === 0 ? setup.title : `${setup.title} (branch “${nameOf(status, status.branch)}”)`;
}

/** @param {Scene} scene @param {Tables} series @param {number} index */
function tableCard(scene, series, index) {
  const { setup } = scene.lab;
  const card = describeCard(scene, series, index);
  const { table, plan, frame, marked, when, preferences } = card;
  const { named, messages, links, lines } = pictureOf(scene, series, card);
  const { caption, health } = plan;
  const hub = setup.columns.findIndex(({ id }) => id === setup.appearance.hubColumn);
  const ranked = [...preferences.ranks].map(([index, rank]) => ({ index, rank }));
  return {
    frame: frame.frame,
    since: frame.since,
    when,
    badge: plan.badge,
    rows: marked.rows,
    failingNode: failingNode(frame),
    sides: plan.sides,
    cuts: plan.cuts,
    activeFaults: frame.activeFaults,
    network: frame.network,
    connections: throughHubs([...connectionsOf(links, frame.rows), ...lines], frame.rows, hub),
    hasNamedMessages: named.length > 0,
    messages: named.length > 0 ? named : messages,
    columns: setup.columns,
    shown: inOrder(setup, preferences, ranked),
    indexPrefix: setup.appearance.indexPrefix,
    requests: plan.requests,
    headline: caption.headline,
    instead: table.instead ?? '',
    text: caption.text,
    notes: [...((table.instead && table.messages) || []), ...(health ? [`${health.headline}. ${health.text}`] : [])],
  };
}
