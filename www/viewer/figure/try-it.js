/** The button that replaces finished cards by the lab. */

/** Opens the lab at a frame. If it rejects, it has shown the error. @typedef {(frame: number) => Promise<unknown>} TryIt */

/** @param {TryIt} tryIt @param {() => number} frameNow - of the selected card */
export function tryItButton(tryIt, frameNow) {
  const button = document.createElement('button');
  const show = (/** @type {boolean} */ isLoading) =>
    Object.assign(button, { textContent: isLoading ? 'Loading …' : 'Try it', ariaDisabled: String(isLoading) });
  Object.assign(button, { type: 'button', className: 'try-it', title: 'Run these nodes here, from this table on' });
  button.addEventListener('click', async () => {
    if (button.ariaDisabled === 'true') return;
    show(true);
    await tryIt(frameNow()).catch(() => {});
    show(false);
  });
  return show(false);
}
