/** A node's queue of work. Tasks run in order, and never within the call that adds them. */

/** @typedef {() => void} Task */

const TASKS_MAX = 8192;
const CHARS_MAX = 64 << 20;
/** Nodes in one thread can keep each other busy without ever waiting, so timers get a turn after this many tasks. */
const TASKS_PER_TURN = 1000;

export class Inbox {
  /** @type {{task: Task, chars: number}[]} */
  #waiting = [];
  #chars = 0;
  #taken = 0;
  #isOpen = false;
  #isDraining = false;
  #isBlocked;
  #onError;

  /**
   * @param {() => boolean} isBlocked - the tasks then wait for `resume`
   * @param {(error: unknown) => void} onError - a task has failed
   */
  constructor(isBlocked, onError) {
    this.#isBlocked = isBlocked;
    this.#onError = onError;
  }

  isFull() {
    return this.#waiting.length >= TASKS_MAX || this.#chars >= CHARS_MAX;
  }

  /** @param {Task} task @param {number} [chars] - the size of its packet */
  push(task, chars = 0) {
    this.#waiting.push({ task, chars });
    this.#chars += chars;
    this.resume();
  }

  open() {
    this.#isOpen = true;
    this.resume();
  }

  resume() {
    if (this.#isDraining) return;
    this.#isDraining = true;
    void Promise.resolve().then(() => this.#drain());
  }

  /** Drops the waiting tasks. */
  close() {
    this.#isOpen = false;
    this.#waiting = [];
  }

  async #drain() {
    while (this.#isOpen && !this.#isBlocked()) {
      const next = this.#waiting.shift();
      if (!next) break;
      this.#chars -= next.chars;
      try {
        next.task();
      } catch (error) {
        this.#onError(error);
      }
      this.#taken += 1;
      if (this.#taken % TASKS_PER_TURN === 0) await new Promise((resolve) => setTimeout(resolve));
    }
    this.#isDraining = false;
  }
}
