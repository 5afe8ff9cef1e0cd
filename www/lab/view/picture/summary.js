/** A node's first values, as its label in the large picture. */

import { ROLE_CHARS_MAX } from '../../../viewer/picture/nodes.js';
import { textWidth } from '../../../viewer/parts/text-width.js';

/** @import { Layout } from '../../../viewer/picture/layout.js' */
/** @import { Column, Row } from '../../../viewer/shapes.js' */

/** The font sizes of `.node-role` in cluster.css, in em. */
const ROLE_SIZE = { usual: 0.88, long: 0.74 };
/** How many columns may stand in for a role, and the width that they may take, in em. */
const [SUMMARY_COLUMNS, SUMMARY_WIDTH] = [2, 9.2];

/**
 * What stands in for the role in a plug-in or a custom core that has none: those of the first values that fit.
 * @param {Pick<Row, 'cells'>} row
 * @param {Column[]} columns
 * @param {Layout['places']} places
 * @param {number} place - the node's index in `places`
 */
export function summaryOf({ cells }, columns, places, place) {
  if (columns.some(({ kind }) => kind === 'role')) return '';
  const parts = columns.flatMap(({ title, kind, isDetail }, index) => {
    if (isDetail || kind === 'term' || kind === 'timer') return [];
    const { text = '', values = [] } = cells[index] ?? {};
    if (values.length === 0 || text === 'false') return { whole: '', brief: '' };
    const name = title.toLowerCase();
    return text === 'true' ? { whole: name, brief: name } : { whole: `${name} ${text}`, brief: text };
  });
  const first = parts.slice(0, SUMMARY_COLUMNS).filter(({ whole }) => whole !== '');
  const wholes = first.map(({ whole }) => whole);
  const texts = [wholes.join(', '), ...wholes].filter((text) => textWidth(text) <= SUMMARY_WIDTH);
  if (texts.length === 0) return '';
  const gap = labelGap(places, place);
  const fits = (/** @type {string} */ text) =>
    textWidth(text) * (text.length > ROLE_CHARS_MAX ? ROLE_SIZE.long : ROLE_SIZE.usual) <= gap;
  return [...texts, ...first.map(({ brief }) => brief)].find(fits) ?? '';
}

/**
 * The distance from a node to the nearest one whose label is at the same height, in em.
 * @param {Layout['places']} places
 * @param {number} index
 */
function labelGap(places, index) {
  const own = places[index];
  if (!own) return Infinity;
  const beside = places.filter(
    (other) => other !== own && other.isLabelAbove === own.isLabelAbove && Math.abs(other.y - own.y) < ROLE_SIZE.usual,
  );
  return Math.min(...beside.map((other) => Math.abs(other.x - own.x)));
}
