/**
 * Reports the values that merges discard. If two sides have changed a key without knowing of each other, the merged copy
 * has both versions, and one hides the other until the key's next change removes it.
 */

import { parseValue } from './json.js';
import { versionsOf } from './records.js';

/** With more hidden versions than this, one can be reported again. */
const SEEN_MAX = 10_000;

export class Conflicts {
  /** The ids of the versions that are known to be hidden. @type {Set<string>} */
  #seen = new Set();
  #report;

  /** @param {(problem: Omit<import('../types/runtime.js').Problem, 'name'>) => void} report */
  constructor(report) {
    this.#report = report;
  }

  /**
   * @param {string} merged - a whole copy
   * @param {string[]} copies - those that went into it
   * @param {Map<string, string>} [values] - the values of a further one
   */
  check(merged, copies, values) {
    /** @type {ReturnType<typeof versionsOf>[] | undefined} */
    let sides;
    if (this.#seen.size > SEEN_MAX) this.#seen.clear();
    for (const [key, versions] of versionsOf(merged)) {
      for (const { id, json } of versions.slice(0, -1)) {
        if (this.#seen.has(id)) continue;
        this.#seen.add(id);
        sides ??= copies.map(versionsOf);
        const wasShown = values?.get(key) === json || sides.some((side) => side.get(key)?.at(-1)?.id === id);
        const message = `A merge has discarded a value of “${key}”, which another peer had changed meanwhile.`;
        // The program may answer with a change, which must not begin in the middle of a step.
        if (wasShown) queueMicrotask(() => this.#report({ kind: 'discarded', message, key, value: parseValue(json) }));
      }
    }
  }

  /** The program, with its merges checked. @param {import('./program.js').Program} program @returns {import('./program.js').Program} */
  watch(program) {
    return {
      ...program,
      merge: (snapshots) => {
        const merged = program.merge(snapshots);
        this.check(merged, snapshots);
        return merged;
      },
    };
  }
}
