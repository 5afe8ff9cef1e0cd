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

/** @import { Needs } from './needs.js' */

/**
 * @typedef {object} Compared
 * @property {number[]} branches
 * @property {import('../engine/messages.js').Difference} found
 * @property {import('../run/comparison.js').Contrast[]} moments
 */

/** @param {Needs<'root' | 'lab' | 'alone' | 'shown' | 'layout' | 'playback' | 'walk' | 'send'>} needs */
export function createComparison({ root, lab, alone, shown, layout, playback, walk, send }) {
  const view = { root, lab, shown, layout, send };
  /** @type {Compared | undefined} */
  let current;
  return {
    /** Shows where two branches diverge. @param {number} a @param {number} b */
    async compare(a, b) {
      playback.pause();
      await alone(async () => {
        const found = await lab.compare(a, b);
        current = { branches: [a, b], found, moments: contrastsOf(lab, [a, b], found.conduct) };
        draw(view, current, 0);
        show(layout.compare, true);
      });
      layout.compare.scrollIntoView({ block: 'nearest' });
    },
    /** Moves both sides, and the shown run, to another of the compared moments. @param {number} at */
    async goTo(at) {
      const compared = current;
      const moment = compared?.moments[at];
      if (!compared || !moment) return;
      const frame = moment.frames[compared.branches.indexOf(lab.status().branch)];
      if (frame !== undefined) await walk.seek(frame);
      await alone(() => draw(view, compared, at));
    },
  };
}

/** @param {Needs<'root' | 'lab' | 'shown' | 'layout' | 'send'>} needs @param {Compared} compared @param {number} at */
function draw({ root, lab, shown, layout, send }, { branches, found, moments }, at) {
  const sides = inEach(lab, branches, (side, status) => ({
    name: nameOf(status, status.branch),
    frame: lab.frame({ frame: moments[at]?.frames[side] ?? 0 }),
  }));
  const columns = sides.flatMap(({ frame }) => shownColumns({ lab, shown, model: { frame } }));
  const data = { found, sides, moments, at, columns, setup: lab.setup, clock };
  keepFocus(root, layout.body, () => renderCompare(layout.compare, data, send));
}
