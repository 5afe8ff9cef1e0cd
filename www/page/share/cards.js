/**
 * Exports a run's cards. They are put together as `TableCard`s of src/engine/lab/card from what the element itself draws,
 * and the editor's module renders them as `consensus-lab render` does.
 */

import { cardOf } from '../../element/cards/card-plan.js';
import { tablesOf, titleOf, upToShown } from '../../element/cards/deck.js';
import { cardColumns } from '../../element/cards/card-columns.js';
import { appended } from '../../run/time/tables.js';
import { inOrder } from '../../viewer/parts/column-plan.js';
import { failingNode } from '../../viewer/parts/failing.js';
import { connectionsOf, throughHubs } from '../../viewer/picture/ground.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../element/scene.js').Scene} Scene */
/** @typedef {import('../../element/cards/card-plan.js').Tables} Tables */
/** The renderer's input. `notes` are lines below the cards. @typedef {{title: string, cards: object[], notes: string[], firstNumber?: number}} Figure */

/** Of more tables than this, unless an author has written them, those up to the shown one are exported. */
const CARDS_MAX = 40;
/** Of a large cluster, or a history with many processes, fewer are exported, so that an image stays readable. */
const ROWS_MAX = 200;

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
  const fitting = Math.max(2, Math.min(CARDS_MAX, Math.floor(ROWS_MAX / scene.shown.rowsMax)));
  const indices = upToShown(scene, series, tables.every(({ written }) => written) ? tables.length : fitting);
  const cards = indices.map((index) => tableCard(scene, series, index));
  const [first = 0] = indices;
  const notes =
    cards.length < tables.length ? [`Tables ${first + 1} to ${first + cards.length} of ${tables.length}.`] : [];
  return { title: titleOf(scene), cards, notes, firstNumber: first + 1 };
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
 * A card for each of these frames of the shown branch, with what has happened since the one before.
 * @param {ConsensusLab} element
 * @param {number[]} frames - in order
 */
export async function cardsAt(element, frames) {
  const scene = await sceneOf(element);
  const series = { tables: appended([], frames), mainCount: 0 };
  return frames.map((_, index) => tableCard(scene, series, index));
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

/** A card in the renderer's form. @param {Scene} scene @param {Tables} series @param {number} index */
function tableCard(scene, series, index) {
  const { setup } = scene.lab;
  const card = cardOf(scene, series, index, true);
  const { frame, columns, caption, mistake, health } = card;
  const { named, messages, cuts, links, lines } = /** @type {NonNullable<typeof card.picture>} */ (card.picture);
  const hub = setup.columns.findIndex(({ id }) => id === setup.appearance.hubColumn);
  const ranked = columns.ranks.map(([index, rank]) => ({ index, rank }));
  return {
    frame: frame.frame,
    since: frame.since,
    when: card.when,
    badge: card.badge,
    rows: card.rows ?? frame.rows,
    failingNode: failingNode(frame),
    sides: card.sides,
    cuts,
    activeFaults: frame.activeFaults,
    network: frame.network,
    connections: throughHubs([...connectionsOf(links, frame.rows), ...lines], frame.rows, hub),
    hasNamedMessages: named.length > 0,
    messages: named.length > 0 ? named : messages,
    columns: setup.columns,
    shown: inOrder(setup, { columns: columns.named, isNamed: columns.named.length > 0 }, ranked),
    indexPrefix: setup.appearance.indexPrefix,
    requests: card.requests,
    headline: caption.headline,
    instead: mistake?.instead ?? '',
    text: caption.text,
    notes: [...(mistake?.messages ?? []), ...(health ? [`${health.headline}. ${health.text}`] : [])],
  };
}
