/**
 * Exports a run's cards. They are the ones that the element draws, and the editor's module
 * renders them as `consensus-lab render` does.
 */

import { cardOf } from '../../lab/element/cards/request.js';
import { cardsOf, tablesOf, titleOf, upToShown } from '../../lab/element/cards/deck.js';
import { columnRequest } from '../../lab/element/table/columns.js';

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../lab/element/scene.js').Scene} Scene */
/** The renderer's input. `notes` are lines below the cards. @typedef {{title: string, cards: object[], notes: string[], firstNumber?: number}} Figure */

/** Of more tables than this, unless an author has written them, those up to the shown one are exported. */
const CARDS_MAX = 40;
/** Of a large cluster, or a history with many processes, fewer are exported, so that an image stays readable. */
const ROWS_MAX = 200;

/** An SVG file with all cards of a run, in its author's words if it has written tables. @param {ConsensusLab} element */
export async function cardsSvg(element) {
  const [figure, { render }] = await Promise.all([figureOfRun(element), import('../../lab/engine/editor.js')]);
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
  const cards = await cardsOf(scene, series, indices);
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
  const index = shown.series?.tables.findIndex((table) => table.frame === frame) ?? -1;
  const named = shown.named.length > 0 ? shown.named : columns;
  const card =
    shown.series && index >= 0
      ? cardOf(scene, shown.series, index, true)
      : cardOf({ ...scene, shown: { ...shown, named } }, { tables: [{ frame, since }], mainCount: 0 }, 0, true);
  return { title: titleOf(scene), cards: [card], notes: [] };
}

/**
 * The ids of the columns that all cards have by the choice of the page, the author or the reader. It is empty if each card
 * has its own.
 * @param {Scene} scene
 */
export function chosenColumns(scene) {
  const { lab, shown } = scene;
  if (!shown.home && shown.named.length === 0 && shown.columnChoice.size === 0) return [];
  const fixed = shown.home ? Object.keys(shown.home.tables) : lab.setup.appearance.tableColumns;
  const card = lab.card({ frame: 0, since: 0, omitsPicture: true, columns: { ...columnRequest(scene), fixed } });
  const always = card.shown.flatMap(({ index, rank }) => (rank === 0 && card.columns[index]) || []);
  // A script cannot name a computed column.
  return always.flatMap(({ id, place }) => (place < 0 ? [] : id));
}

/**
 * The link in an export or a snippet, which does not name the file that this page follows.
 * @param {ConsensusLab} element @param {{source?: boolean}} [options]
 * @returns {Promise<string>} empty if the run does not fit into a link
 */
export function exportedLink(element, options) {
  const page = new URL(location.href);
  if (page.searchParams.has('src')) page.searchParams.delete('src');
  return element.toURL(page.href, options).catch(() => '');
}

/** What the element shows now. @param {ConsensusLab} element @returns {Promise<Scene>} */
export async function sceneOf(element) {
  await element.ready;
  /** @type {import('../../lab/element/input/listen.js').Asked & {scene?: Scene}} */
  const detail = { command: { do: 'redraw' } };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
  element.dispatchEvent(new CustomEvent('lab-scene', { detail }));
  if (!detail.scene) throw new Error('This run has ended.');
  return detail.scene;
}
