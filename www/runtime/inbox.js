/** A node's queue of work. Tasks run one at a time, so no step begins before the previous one's writes are durable. */

/** @typedef {() => Promise<void>} Task */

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
  /** @type {Promise<void> | null} */
  #draining = null;
  #onError;

  /** @param {(error: unknown) => void} onError - a task has failed */
  constructor(onError) {
    this.#onError = onError;
  }

  isFull() {
    return this.#waiting.length >= TASKS_MAX || this.#chars >= CHARS_MAX;
  }

  /** @param {Task} task @param {number} [chars] - the size of its packet */
  push(task, chars = 0) {
    this.#waiting.push({ task, chars });
    this.#chars += chars;
    if (this.#isOpen) this.open();
  }

  /** Starts to run the tasks. None runs within the caller's own turn. */
  open() {
    this.#isOpen = true;
    this.#draining ??= Promise.resolve().then(() => this.#drain());
  }

  /** Drops the waiting tasks, and resolves when the running one has ended. */
  async close() {
    this.#isOpen = false;
    this.#waiting = [];
    await this.#draining;
  }

  async #drain() {
    while (this.#isOpen) {
      const next = this.#waiting.shift();
      if (!next) break;
      this.#chars -= next.chars;
      try {
        await next.task();
      } catch (error) {
        this.#onError(error);
      }
      this.#taken += 1;
      if (this.#taken % TASKS_PER_TURN === 0) await new Promise((resolve) => setTimeout(resolve));
    }
    this.#draining = null;
  }
}
