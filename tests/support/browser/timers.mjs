// Lets a test wait until a page has nothing scheduled, in place of taking a silence as proof.

/**
 * Runs in the page: counts pending timeouts, intervals and animation frame requests.
 */
export function countTimers() {
  const pending = new Set();
  Object.assign(window, {
    pendingTimers: () => pending.size,
    // The workers' watchdog is an interval, which never ends.
    isIdle: () => [...pending].every((timer) => timer.startsWith('setInterval')),
  });
  const once = /** @type {const} */ ([
    ['setTimeout', 'clearTimeout'],
    ['requestAnimationFrame', 'cancelAnimationFrame'],
  ]);
  const page = /** @type {any} */ (window);
  for (const [set, clear] of [...once, /** @type {const} */ (['setInterval', 'clearInterval'])]) {
    const [original, cancel] = [page[set].bind(window), page[clear].bind(window)];
    page[set] = (/** @type {(...args: unknown[]) => void} */ callback, /** @type {unknown[]} */ ...rest) => {
      const id = original(
        (/** @type {unknown[]} */ ...args) => {
          if (set !== 'setInterval') pending.delete(`${set} ${id}`);
          callback(...args);
        },
        ...rest,
      );
      pending.add(`${set} ${id}`);
      return id;
    };
    page[clear] = (/** @type {unknown} */ id) => {
      pending.delete(`${set} ${id}`);
      cancel(id);
    };
  }
}

/** Waits until the observers of the layout have run and no timer is pending. The page has to run `countTimers`. */
export function untilIdle(page) {
  return page.evaluate(async () => {
    do {
      await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
    } while (!window.isIdle());
  });
}
