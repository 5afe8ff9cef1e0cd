// Chromium has no setting for its frame rate, so the tests postpone a page's requests for animation frames.

/** Runs in the page, before its scripts. The callbacks still run in real frames, together and in order. */
export function limitFrameRate(rate) {
  // Some tests replace these to count the page's own timers.
  const { requestAnimationFrame: request, setTimeout: later } = window;
  const waiting = new Map();
  let [count, isRequested, lastMs] = [0, false, 0];
  const frame = (nowMs) => {
    [isRequested, lastMs] = [false, performance.now()];
    for (const id of [...waiting.keys()]) {
      const callback = waiting.get(id);
      waiting.delete(id);
      try {
        callback?.(nowMs);
      } catch (error) {
        reportError(error);
      }
    }
  };
  window.requestAnimationFrame = (callback) => {
    if (!isRequested) later(() => request(frame), lastMs + 1000 / rate - performance.now());
    isRequested = true;
    count += 1;
    waiting.set(count, callback);
    return count;
  };
  window.cancelAnimationFrame = (id) => void waiting.delete(id);
}
