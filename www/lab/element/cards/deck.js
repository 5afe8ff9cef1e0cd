/**
 * The cards of the shown branch as one whole, for the viewer and the exports.
 */

import { cardOf } from './request.js';
import { stripOf } from './over-time.js';
import { chooseTables, isUnrecorded } from './table-series.js';
import { cardsTimeline } from '../playback/timeline.js';
import { nameOf } from '../scene.js';
import { recordStops } from '../../run/play/stops.js';
import { appended, tableOfWritten } from '../../run/time/tables.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('./request.js').Tables} Tables */

/** As many as an author can write. Of more, a deck has those up to the shown one. */
const CARDS_MAX = 100;
/** The page gets its turn after this long. */
const SLICE_MS = 30;
/** The pause between two looks at whether the tables are settled. */
const POLL_MS = 50;

/**
 * The cards that Over time shows, or would show, once the scenario has been recorded and its failure explained.
 * @param {import('../needs.js').Needs<'exclusive' | 'drawing' | 'send' | 'signal'>} needs
 * @throws {Error} before the first step
 */
export async function settledDeck({ exclusive, drawing, send, signal }) {
  for (;;) {
    const refused = await send({ do: isUnrecorded(drawing.scene()) ? 'record' : 'redraw' });
    signal.throwIfAborted();
    if (refused) throw refused;
    const deck = await exclusive(async () => {
      const scene = drawing.scene();
      const series = scene.shown.series ?? chooseTables(scene);
      if (series.isPending) return null;
      return deckOf(scene, copied(series));
    });
    if (deck) return deck;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** @param {Scene} scene @param {Tables} series @returns {Promise<import('../../../viewer/index.js').Deck>} */
export async function deckOf(scene, series) {
  const indices = upToShown(scene, series, CARDS_MAX);
  const strip = stripOf(scene, series);
  const cards = (await cardsOf(scene, series, indices, strip.hasPictures)).map((card) => ({
    ...card,
    caption: { headline: card.headline, text: card.text },
  }));
  const [first = 0] = indices;
  return {
    version: scene.lab.setup.version,
    title: titleOf(scene),
    total: series.tables.length,
    cards,
    strip: { ...strip, mainCount: Math.max(0, Math.min(cards.length, strip.mainCount - first)) },
    timeline: cardsTimeline(scene, series.tables, first, cards.length),
  };
}

/**
 * The cards of some tables, without blocking the page.
 * @param {Scene} scene @param {Tables} series @param {number[]} indices @param {boolean} [hasPictures]
 */
export async function cardsOf(scene, series, indices, hasPictures = true) {
  const cards = [];
  let sliceEndMs = performance.now() + SLICE_MS;
  for (const index of indices) {
    cards.push(cardOf(scene, series, index, hasPictures));
    if (performance.now() < sliceEndMs) continue;
    await new Promise((resolve) => setTimeout(resolve));
    sliceEndMs = performance.now() + SLICE_MS;
  }
  return cards;
}

/** The tables to export at once. @param {Scene} scene @returns {Promise<Tables>} */
export async function tablesOf(scene) {
  const { series } = scene.shown;
  return copied(series && !series.isPending ? series : await unseenTables(scene));
}

/** The home screen's list grows in place. @param {Tables} series @throws {Error} if there is no table yet */
function copied(series) {
  if (series.tables.length === 0) throw new Error('Nothing has happened yet. Go to a later step.');
  return { ...series, tables: [...series.tables] };
}

/** The tables of a run whose cards are not in view. @param {Scene} scene @returns {Promise<Tables>} */
async function unseenTables({ lab, shown: { written, hasActions }, model: { status } }) {
  if (written.length === 0 || status.branch !== 0 || hasActions)
    return { tables: appended([], lab.newTables({ isEnded: true }).frames), mainCount: 0 };
  const frames = written.map(({ frame }) => frame);
  const { length } = await recordStops(lab, frames, new AbortController().signal);
  return { tables: written.slice(0, length).map(tableOfWritten), mainCount: 0 };
}

/**
 * The indices of at most `most` tables: the first ones, or those up to the shown one.
 * @param {Scene} scene @param {Tables} series @param {number} most
 */
export function upToShown({ model }, { tables }, most) {
  const count = Math.min(most, tables.length);
  const current = tables.findLastIndex(({ frame }) => frame <= model.status.frame);
  const first = Math.max(0, current + 1 - count);
  return Array.from({ length: count }, (_, offset) => first + offset);
}

/** @param {Scene} scene */
export function titleOf({ lab: { setup }, model: { status } }) {
  return status.branch === 0 ? setup.title : `${setup.title} (branch “${nameOf(status, status.branch)}”)`;
}
