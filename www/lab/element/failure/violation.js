/**
 * Finds what is violated at a frame.
 */

import { clockOf, isCounted } from '../scene.js';
import { stepOf } from '../../run/play/step-number.js';
import { grouped } from '../../text/format.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../view/failure/violation.js').Violation} Violation */
/** @typedef {import('../../engine/shapes.js').Explanation | null} Summary */

/** What is wrong at each failure of a branch, by its marks. @type {WeakMap<object, Map<number, Summary>>} */
const summaries = new WeakMap();

/**
 * The properties that are violated at a frame, the latest first.
 * @param {Scene['lab']['setup']} setup
 * @param {Frame} frame
 */
export function violatedAt({ properties: cards }, { properties }) {
  return properties
    .filter(({ status }) => status === 'broken')
    .map((violated) => {
      const { title = violated.id, help = '' } = cards.find(({ id }) => id === violated.id) ?? {};
      return { ...violated, title, help };
    })
    .sort((one, other) => (other.frame ?? 0) - (one.frame ?? 0));
}

/**
 * A caption without what is said about its violation next to it.
 * @param {import('../../engine/messages.js').Caption} caption
 * @param {Violation} violation
 */
export function withoutRepeats(caption, { title }) {
  if (!caption.violates.includes(title)) return caption;
  return { ...caption, text: caption.text.replace(caption.violates, '').replace('  ', ' ').trim() };
}

/** @param {Scene} scene @param {number} frame - that of a failure */
function summaryAt({ lab, model: { marks } }, frame) {
  const known = summaries.get(marks) ?? new Map();
  summaries.set(marks, known);
  if (!known.has(frame)) known.set(frame, lab.failure(frame));
  return /** @type {Summary} */ (known.get(frame));
}

/**
 * The latest violation that is active at a frame. A failed assertion counts only at its own frame, and not beside
 * an author's text, which says what has gone wrong.
 * @param {Scene} scene
 * @param {Frame} frame - a frame of the current branch
 * @returns {Violation | null}
 */
export function violationAt(scene, frame) {
  const { lab, model } = scene;
  const broken = violatedAt(lab.setup, frame);
  const [latest, ...others] = broken;
  if (!latest && frame.mark !== 'failure') return null;
  const marks = model.marks.filter((mark) => mark.kind === 'failure' && mark.frame <= frame.frame);
  const last = marks.at(-1);
  const isAssertion = last?.frame === frame.frame && last.isAssertion && latest?.frame !== frame.frame;
  // A property that has time to recover stops holding before it counts as violated.
  const since = latest?.frame ?? 0;
  const start = isAssertion || !latest ? frame : (marks.find((mark) => mark.frame >= since) ?? frame);
  const found = summaryAt(scene, start.frame);
  const summary = found?.frame === start.frame ? found : null;
  const step = `step ${grouped(stepOf(start.frame, model.start))}`;
  const common = {
    frame: start.frame,
    when: isCounted(scene) ? step : clockOf(lab)(summary?.timeMs ?? start.timeMs),
    step,
    summary,
  };
  const titles = (/** @type {{title: string}[]} */ all) => all.map(({ title }) => title);
  if (isAssertion && (summary?.isAssertion || !latest)) {
    const words = summary ? `${summary.headline}.` : last.words;
    return { ...common, kind: 'assertion', title: '', help: summary?.requirement ?? '', words, others: titles(broken) };
  }
  if (!latest) {
    const help = 'The tool that recorded this trace reports a violation in this state.';
    return { ...common, kind: 'property', title: 'The checked property', help, words: frame.sentence, others: [] };
  }
  const { title, help } = latest;
  const overdue =
    start !== frame && start.frame > since ? `It stopped holding at step ${since} and did not recover in time.` : '';
  const property = { title, help, words: latest.words, overdue, isPast: frame.past.includes(latest.id) };
  return { ...common, ...property, kind: 'property', others: titles(others) };
}
