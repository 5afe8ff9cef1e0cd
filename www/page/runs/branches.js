/**
 * Adds a history entry for each change of branch, so that Back returns to the previous branch where it was left.
 */

import { entryOf, screenOf } from './screens.js';

/** @param {() => Pick<import('./runs.js').Run, 'id' | 'element' | 'lesson' | 'isLinked'>} shown */
export function followBranches(shown) {
  /** For each run, the last rendered branch and the last frame shown on each branch. */
  const seen = /** @type {WeakMap<object, {branch: number, frames: Map<number, number>}>} */ (new WeakMap());
  /** The number of Back or Forward moves in progress. They add no entries. */
  let returning = 0;

  /** @param {Event} event */
  function note({ target }) {
    const run = shown();
    const { element, lesson } = run;
    if (target !== element || !element.lab) return;
    const { branch, frame } = element;
    const { branch: before, frames } = seen.get(element.lab) ?? { branch, frames: new Map() };
    seen.set(element.lab, { branch, frames: frames.set(branch, frame) });
    if (screenOf(run) === 'home') return;
    // Each attempt at a goal is a branch.
    if (branch === before || returning > 0 || lesson) return;
    history.replaceState({ ...entryOf(run), branch: before }, '');
    history.pushState({ ...entryOf(run), branch }, '');
  }
  for (const name of ['lab-ready', 'lab-framechange']) document.addEventListener(name, note);

  /**
   * Switches the current run to a history entry's branch.
   * @param {{branch?: number}} entry
   * @returns {boolean} whether the branch still exists
   */
  return ({ branch }) => {
    const { element } = shown();
    if (branch === undefined) return true;
    const frame = element.lab ? seen.get(element.lab)?.frames.get(branch) : undefined;
    if (frame === undefined) return false;
    if (branch === element.branch && returning === 0) return true;
    returning += 1;
    const arrive = () => {
      returning -= 1;
    };
    // The element reports its own errors.
    element.show(branch, frame).then(arrive, arrive);
    return true;
  };
}
