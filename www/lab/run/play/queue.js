/**
 * Serializes access to a lab.
 */

/**
 * Returns a function that runs tasks one at a time, in FIFO order.
 * @returns {<T>(task: () => T | Promise<T>) => Promise<T>}
 */
export function createQueue() {
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}
