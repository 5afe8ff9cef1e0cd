/**
 * The comparison of two branches: which two, or one of their moments, comes in; its panel is drawn.
 */

import { shownColumns } from './columns.js';
import { keepFocus } from './focus.js';
import { nameOf } from './scene.js';
import { contrastsOf, inEach } from '../run/comparison.js';
import { clock } from '../text/words.js';
import { renderCompare } from '../view/compare.js';
import { show } from '../view/dom.js';

/** @typedef {import('./parts.js').Parts} Parts */

/**
 * @typedef {object} Compared
 * @property {number[]} branches
 * @property {import('../engine/messages.js').Difference} found
 * @property {import('../run/comparison.js').Contrast[]} moments
 */

/** What each element compares. @type {WeakMap<Parts, Compared>} */
const comparisons = new WeakMap();

/** Shows where two branches part. @param {Parts} parts @param {number} a @param {number} b */
export async function compareBranches(parts, a, b) {
  const { lab, alone, playback, layout } = parts;
  playback.pause();
  await alone(async () => {
    const found = await lab.compare(a, b);
    const compared = { branches: [a, b], found, moments: contrastsOf(lab, [a, b], found.conduct) };
    comparisons.set(parts, compared);
    draw(parts, compared, 0);
    show(layout.compare, true);
  });
  layout.compare.scrollIntoView({ block: 'nearest' });
}

/** Takes both to another of their moments; the shown run goes along. @param {Parts} parts @param {number} at */
export async function compareAt(parts, at) {
  const compared = comparisons.get(parts);
  const moment = compared?.moments[at];
  if (!compared || !moment) return;
  const frame = moment.frames[compared.branches.indexOf(parts.lab.status().branch)];
  if (frame !== undefined) await parts.walk.seek(frame);
  await parts.alone(() => draw(parts, compared, at));
}

/** @param {Parts} parts @param {Compared} compared @param {number} at */
function draw({ root, lab, shown, layout, send }, { branches, found, moments }, at) {
  const sides = inEach(lab, branches, (side, status) => ({
    name: nameOf(status, status.branch),
    frame: lab.frame({ frame: moments[at]?.frames[side] ?? 0 }),
  }));
  const columns = sides.flatMap(({ frame }) => shownColumns({ lab, shown, model: { frame } }));
  const data = { found, sides, moments, at, columns, setup: lab.setup, clock };
  keepFocus(root, layout.body, () => renderCompare(layout.compare, data, send));
}
