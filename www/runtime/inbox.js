/**
 * A node's queue of work. No task runs within the call that adds it. Packets and timers overtake requests, so that a
 * burst of clients does not silence a leader.
 */

/** @typedef {() => void} Task */

const TASKS_MAX = 8192;
const CHARS_MAX = 64 << 20;
/** Nodes in one thread can keep each other busy without ever waiting, so timers get a turn after this many tasks. */
const TASKS_PER_TURN = 1000;
/** With a backlog, timers, packets and finished writes get a turn after this long. */
const TURN_MS = 10;
/** One in this many tasks is a request if any waits, so that endless packets cannot starve the clients. */
const TASKS_PER_REQUEST = 8;

export class Inbox {
  /** @type {{task: Task, chars: number}[]} */
  #waiting = [];
  /** @type {Task[]} */
  #requests = [];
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

  #size() {
    return this.#waiting.length + this.#requests.length;
  }

  isFull() {
    return this.#size() >= TASKS_MAX || this.#chars >= CHARS_MAX;
  }

  /** @param {Task} task @param {number} [chars] - the size of its packet */
  push(task, chars = 0) {
    this.#waiting.push({ task, chars });
    this.#chars += chars;
    this.resume();
  }

  /** @param {Task} task */
  pushRequest(task) {
    this.#requests.push(task);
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
    this.#requests = [];
  }

  #take() {
    this.#taken += 1;
    const isRequestDue = this.#requests.length > 0 && this.#taken % TASKS_PER_REQUEST === 0;
    const next = isRequestDue ? undefined : this.#waiting.shift();
    if (!next) return this.#requests.shift();
    this.#chars -= next.chars;
    return next.task;
  }

  async #drain() {
    let turnEndMs = performance.now() + TURN_MS;
    while (this.#isOpen && this.#size() > 0 && !this.#isBlocked()) {
      try {
        this.#take()?.();
      } catch (error) {
        this.#onError(error);
      }
      if (this.#taken % TASKS_PER_TURN === 0 || (this.#size() > 0 && performance.now() >= turnEndMs)) {
        await new Promise((resolve) => setTimeout(resolve));
        turnEndMs = performance.now() + TURN_MS;
      }
    }
    this.#isDraining = false;
  }
}
