/** Calls the methods of an object in another thread, and serves that thread's calls. All arrive in order. */

import { messageOf } from './checks.js';

/** @typedef {{method: string, args: unknown[], id?: number} | {id: number, value?: unknown, error?: string}} Message */

/** @template {Record<keyof Other, (...args: any[]) => unknown>} Other */
export class Remote {
  /** @type {Map<number, (result: {value?: any, error?: string}) => void>} */
  #calls = new Map();
  #lastId = 0;
  #isClosed = false;
  #post;
  #served;

  /** @param {(message: Message) => void} post @param {object} served - has the methods that the other side calls */
  constructor(post, served) {
    this.#post = post;
    this.#served = served;
  }

  /**
   * @template {keyof Other & string} Method
   * @param {Method} method
   * @param {Parameters<Other[Method]>} args
   * @returns {Promise<Awaited<ReturnType<Other[Method]>> | null>} null if the other thread ends first
   */
  call(method, ...args) {
    if (this.#isClosed) return Promise.resolve(null);
    return new Promise((resolve, reject) => {
      this.#lastId += 1;
      this.#post({ method, args, id: this.#lastId });
      this.#calls.set(this.#lastId, ({ value, error }) =>
        error === undefined ? resolve(value) : reject(new Error(error)),
      );
    });
  }

  /**
   * A call without a result.
   * @template {keyof Other & string} Method
   * @param {Method} method
   * @param {Parameters<Other[Method]>} args
   */
  notify(method, ...args) {
    if (!this.#isClosed) this.#post({ method, args });
  }

  /** @param {Message} message */
  receive(message) {
    if (this.#isClosed) return;
    if ('method' in message) {
      const run = () => Object(this.#served)[message.method](...message.args);
      if (message.id === undefined) run();
      else void this.#answer(message.id, run);
    } else {
      this.#calls.get(message.id)?.(message);
      this.#calls.delete(message.id);
    }
  }

  /** The other thread has ended. */
  close() {
    this.#isClosed = true;
    for (const settle of this.#calls.values()) settle({ value: null });
    this.#calls.clear();
  }

  /** @param {number} id @param {() => unknown} run */
  async #answer(id, run) {
    try {
      this.#post({ id, value: await run() });
    } catch (error) {
      this.#post({ id, error: messageOf(error) });
    }
  }
}
