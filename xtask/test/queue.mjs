// The queue of a test run: a free slot takes the first job that can start.

/**
 * @typedef {object} Job
 * @property {Promise<unknown>} ready  the job starts only when this has settled
 * @property {string | undefined} [lock]  jobs with the same lock take turns
 * @property {() => Promise<void>} run
 */

/**
 * @param {Job[]} jobs  in order of priority
 * @param {number} slots  how many run at a time
 * @returns {Promise<void>}
 */
export function runQueue(jobs, slots) {
  const waiting = new Set(jobs);
  /** @type {Set<Job>} */
  const ready = new Set();
  /** @type {Set<Job>} */
  const running = new Set();
  const isLocked = (/** @type {Job} */ job) => [...running].some(({ lock }) => lock && lock === job.lock);

  return new Promise((resolve, reject) => {
    function startMore() {
      for (const job of waiting) {
        if (running.size >= slots || !ready.has(job) || isLocked(job)) continue;
        waiting.delete(job);
        running.add(job);
        job.run().then(() => {
          running.delete(job);
          startMore();
        }, reject);
      }
      if (waiting.size + running.size === 0) resolve();
    }
    for (const job of jobs) {
      void Promise.allSettled([job.ready]).then(() => {
        ready.add(job);
        // Lets the jobs that waited for the same build become ready too, so that their priority decides.
        setImmediate(startMore);
      });
    }
    startMore();
  });
}
