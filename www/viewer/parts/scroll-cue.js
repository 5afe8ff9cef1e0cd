/**
 * Marks a scroll container with `data-cue` while it has more content below or to the right. Many systems hide
 * scrollbars, and text that merely ends at an edge looks cut off. style/base.css draws the cue.
 */

/** Less hidden content than this, in pixels, is only padding. */
const SLACK_PX = 4;
/** A click on the cue, which is about this high, scrolls on. */
const CUE_PX = 36;

/** @type {WeakMap<HTMLElement, () => void>} */
const updates = new WeakMap();

/** For content that overflows a child whose own size stays the same. @param {HTMLElement} scroller */
export function updateCue(scroller) {
  updates.get(scroller)?.();
}

/** @param {HTMLElement} scroller */
export function cueScrolling(scroller) {
  const update = () => {
    const below = scroller.scrollHeight - scroller.clientHeight - scroller.scrollTop > SLACK_PX;
    const right = scroller.scrollWidth - scroller.clientWidth - scroller.scrollLeft > SLACK_PX;
    const scrolls = (below || right) && getComputedStyle(scroller).overflowY !== 'visible';
    const cue = scrolls ? `${below ? 'below' : ''} ${right ? 'right' : ''}`.trim() : '';
    if ((scroller.dataset['cue'] ?? '') !== cue) scroller.dataset['cue'] = cue;
  };
  const sizes = new ResizeObserver(update);
  const watch = () => {
    sizes.disconnect();
    for (const part of [scroller, ...scroller.children]) sizes.observe(part);
  };
  new MutationObserver(watch).observe(scroller, { childList: true });
  updates.set(scroller, update);
  scroller.addEventListener('scroll', update, { passive: true });
  scroller.addEventListener('click', ({ target, clientY }) => {
    const isOnCue = target === scroller && scroller.getBoundingClientRect().bottom - clientY < CUE_PX;
    if (isOnCue) scroller.scrollBy({ top: scroller.clientHeight / 2, behavior: 'smooth' });
  });
  watch();
  return scroller;
}
