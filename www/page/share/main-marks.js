/** Chooses the moments of a run that an embed is offered. */

import { hasNewLeader } from '../../lab/run/time/leaders.js';

/** @typedef {import('../../lab/engine/messages.js').Mark} Mark */

/** The priority of each kind of mark; lower is more important. @type {Record<Mark['kind'], number>} */
const WEIGHTS = {
  failure: 0,
  leader: 1,
  fault: 2,
  repair: 2,
  recovered: 2,
  commit: 3,
  membership: 3,
  action: 4,
  news: 5,
};

/**
 * The most important marks, in frame order.
 * @param {Mark[]} marks
 * @param {number} max
 * @param {Set<Mark>} [lesser] - marks that get the lowest priority, regardless of kind
 */
export function mostImportant(marks, max, lesser = new Set()) {
  const weightOf = (/** @type {Mark} */ mark) => WEIGHTS[lesser.has(mark) ? 'news' : mark.kind];
  const ranked = marks.toSorted((one, other) => weightOf(one) - weightOf(other) || one.frame - other.frame);
  return ranked.slice(0, max).toSorted((one, other) => one.frame - other.frame);
}

/** How many leader marks are inspected. Each requires building a frame. */
const LOOKED_AT_MAX = 200;

/**
 * The minor marks, which only lead up to another or repeat it: votes, and nodes learning of a new leader or a commit.
 * @param {Pick<import('../../lab/engine/messages.js').Lab, 'frame'>} lab
 * @param {import('../../lab/engine/messages.js').Mark[]} marks
 */
export function minorMarks(lab, marks) {
  const votes = marks
    .filter(({ kind }) => kind === 'leader')
    .filter(({ frame }, index) => index >= LOOKED_AT_MAX || !hasNewLeader(lab.frame({ frame })));
  const echoes = marks.filter(({ kind }, index) => kind === 'commit' && marks[index - 1]?.kind === 'commit');
  return new Set([...votes, ...echoes]);
}
