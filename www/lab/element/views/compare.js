/**
 * Opens the comparison of two branches, and keeps it at the moment that the player shows.
 */

import { columnRequest } from '../table/columns.js';
import { keepFocus } from '../input/focus.js';
import { nameOf } from '../scene.js';
import { violatedAt } from '../failure/violation.js';
import { contrastsOf, firstVisible, inEach, listed, stepsOf } from '../../run/failure/comparison.js';
import { clock } from '../../text/format.js';
import { renderCompare, splitStep } from '../../view/failure/compare.js';
import { show } from '../../../viewer/dom.js';
import { NODES_MAX } from '../../../viewer/picture/cluster.js';

/** @import { Frame } from '../../engine/messages.js' */
/** @import { Needs } from '../needs.js' */

/**
 * @typedef {object} Compared
 * @property {number[]} branches
 * @property {import('../../engine/messages.js').Difference} found
 * @property {ReturnType<typeof listed>} moments
 * @property {boolean} isStepwise
 * @property {import('../../view/failure/compare.js').Side['violation'][]} violations
 * @property {import('../../view/failure/compare.js').Search | undefined} search
 * @property {number} first - the index of the first difference that can be seen; -1 if it is not among the moments
 * @property {number} at - the index of the shown moment
 */

/** How many recent messages are searched for those of a step. */
const MESSAGES = 80;

/** @param {Needs<'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'walk' | 'send'>} needs */
export function createComparison({ root, signal, lab, exclusive, shown, layout, playback, walk, send }) {
  const view = { root, lab, shown, layout, send };
  /** @type {Compared | undefined} */
  let current;

  function follow() {
    const compared = current;
    if (!compared || layout.compare.hidden) return;
    const { branch, frame } = lab.status();
    const side = compared.branches.indexOf(branch);
    if (side < 0) return show(layout.compare, false);
    if (compared.moments[compared.at]?.frames[side] === frame) return;
    const at = compared.moments.findLastIndex(({ frames }) => (frames[side] ?? 0) <= frame);
    if (Math.max(0, at) === compared.at) return;
    compared.at = Math.max(0, at);
    void exclusive(() => draw(view, compared)).then(() => send({ do: 'redraw' }));
  }
  root.host.addEventListener('lab-framechange', follow, { signal });

  /** Moves both sides, and the player, to one of the compared moments. @param {number} at */
  async function goTo(at) {
    const compared = current;
    const moment = compared?.moments[at];
    if (!compared || !moment) return;
    compared.at = at;
    const frame = moment.frames[compared.branches.indexOf(lab.status().branch)];
    if (frame !== undefined) await walk.seek(frame);
    await exclusive(() => {
      show(layout.compare, true);
      draw(view, compared);
    });
  }

  return {
    /**
     * Shows where two branches diverge.
     * @param {number} a
     * @param {number} b
     * @param {Compared['search']} search
     * @param {number} [wanted] - the place of the moment to show
     */
    async compare(a, b, search, wanted) {
      playback.pause();
      // It must not follow the player until that has reached the moment.
      show(layout.compare, false);
      const at = await exclusive(async () => {
        const branches = [a, b];
        const found = await lab.compare(a, b);
        const steps = stepsOf(lab, branches, found.conduct);
        const moments = listed(steps ?? contrastsOf(lab, branches, found.conduct), wanted);
        const differs = steps?.findIndex(({ frames }) => frames[0] === found.conduct?.[0]) ?? 0;
        const first = steps && differs >= 0 ? firstVisible(lab, branches, steps, differs) : differs;
        const linked = moments.findIndex(({ place }) => place === wanted);
        const at = linked >= 0 ? linked : Math.max(0, first);
        const violations = inEach(lab, branches, (_, { frames }) => {
          const all = violatedAt(lab.setup, lab.frame({ frame: frames }));
          const first = all.find(({ frame }) => frame === all.at(-1)?.frame);
          return first ? { ...first, frame: first.frame ?? frames } : null;
        });
        const labels = moments.map(({ sentences }) => splitStep(sentences[0]?.[0] ?? '')[0]);
        shown.steps = steps && { branches, frames: steps.map(({ frames }) => frames), labels };
        current = { branches, found, moments, isStepwise: steps !== null, violations, first, at, search };
        return at;
      });
      await goTo(at);
    },
    goTo,
  };
}

/** @param {Needs<'root' | 'lab' | 'shown' | 'layout' | 'send'>} needs @param {Compared} compared */
function draw({ root, lab, shown, layout, send }, compared) {
  const { branches, moments, at, violations, isStepwise } = compared;
  const { setup } = lab;
  const { place = 0, timeMs = 0 } = moments[at] ?? {};
  shown.comparison = { a: branches[0] ?? 0, b: branches[1] ?? 0, at: place, search: compared.search };
  shown.compared = { index: at, count: moments.length, timeMs };
  const failing = isStepwise ? moments.findIndex(({ frames }) => frames[0] === violations[0]?.frame) : -1;
  const frames = inEach(lab, branches, (side) => lab.frame({ frame: moments[at]?.frames[side] ?? 0 }));
  const [one] = /** @type {[Frame, Frame]} */ (frames);
  const columns = { ...columnRequest({ lab, shown, model: { frame: one } }), areUsual: true };
  const sides = inEach(lab, branches, (side, status) => {
    const frame = frames[side] ?? one;
    const since = Math.max(0, Math.min(frame.frame, moments[at - 1]?.frames[side] ?? frame.frame - 1));
    const words = since < frame.frame ? {} : { headline: '', text: 'This run takes no step here.' };
    const omitsPicture = frame.rows.length > NODES_MAX;
    // Both sides of a counterexample's step receive the same message, and differ in what they send.
    const messageIds = isStepwise ? sentAt(lab, frame.frame, since) : [];
    const request = { ...words, since, frame: frame.frame, isExplained: isStepwise, omitsPicture, columns, messageIds };
    const card = lab.card({ ...request, timeMs, counterpart: frames[1 - side] });
    // Both tables have the same columns.
    const named = card.shown.flatMap(({ index, rank }) => (rank === 0 && card.columns[index]?.id) || []);
    const ahead = { since: frame.frame, omitsPicture: true, columns: { ...columns, turnedOn: named } };
    const last = failing > at ? (moments[failing]?.frames[side] ?? frame.frame) : undefined;
    return {
      name: nameOf(status, status.branch),
      frame,
      card: { ...card, number: at + 1, when: isStepwise ? `Step ${at + 1}` : card.when },
      later: last === undefined ? null : { step: failing + 1, card: lab.card({ ...ahead, frame: last }) },
      violation: violations[side] ?? null,
    };
  });
  const data = { ...compared, sides, setup, description: shown.about.description, clock };
  keepFocus(root, layout.body, () => renderCompare(layout.compare, data, send));
}

/** The ids of the messages of the steps after `since`. @param {Needs<'lab'>['lab']} lab @param {number} frame @param {number} since */
function sentAt(lab, frame, since) {
  return lab.messages(MESSAGES, { frame }).flatMap(({ id, sentFrame }) => (sentFrame > since ? id : []));
}
