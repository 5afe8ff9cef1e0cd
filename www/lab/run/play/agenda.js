/** The actions that a real-time cluster still has to take: its script's lines, and the turns of repeated requests. */

/** `nth` counts the turns of a repeated request from 1. @typedef {{dueMs: number, line: string, nth?: number}} Due */

/** A line that is later than this postpones the rest of the script, so that the cluster keeps its time between them. */
const LATE_MS_MAX = 50;

export class Agenda {
  #lines;
  #postponedMs = 0;
  /** @type {(Required<Due> & {everyMs: number, count: number})[]} */
  #repeats = [];

  /** @param {Due[]} lines - in order */
  constructor(lines) {
    this.#lines = [...lines];
  }

  /** @param {{request: string, everyMs: number, count: number}} repeat @param {number} nowMs */
  repeat({ request, everyMs, count }, nowMs) {
    this.#repeats.push({ dueMs: nowMs + everyMs, line: request, nth: 1, everyMs, count });
  }

  /** @param {[everyMs: number, request: string] | null} only - null for all repeated requests */
  cancel(only) {
    this.#repeats = this.#repeats.filter(({ everyMs, line }) => only && (everyMs !== only[0] || line !== only[1]));
  }

  /** Whether a line of the script is still to come. @param {Due} line */
  has(line) {
    return this.#lines.includes(line);
  }

  /** When the next action is due; infinite if there is none. */
  nextMs() {
    return Math.min(this.#nextLineMs(), ...this.#repeats.map(({ dueMs }) => dueMs));
  }

  #nextLineMs() {
    return (this.#lines[0]?.dueMs ?? Infinity) + this.#postponedMs;
  }

  /**
   * Removes the next action if it is due. A repeated request that has missed several turns takes only the last.
   * @param {number} nowMs
   * @returns {Due | undefined}
   */
  takeDue(nowMs) {
    const dueMs = this.nextMs();
    if (dueMs > nowMs) return undefined;
    const repeat = this.#repeats.find((one) => one.dueMs === dueMs);
    if (!repeat || dueMs === this.#nextLineMs()) {
      this.#postponedMs += Math.max(0, nowMs - dueMs - LATE_MS_MAX);
      return this.#lines.shift();
    }
    const turns = 1 + Math.floor((nowMs - dueMs) / repeat.everyMs);
    repeat.dueMs += turns * repeat.everyMs;
    repeat.nth += turns;
    this.#repeats = this.#repeats.filter(({ nth, count }) => nth <= count);
    return { dueMs, line: repeat.line, nth: Math.min(repeat.nth - 1, repeat.count) };
  }
}
