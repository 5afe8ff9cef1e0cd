/**
 * Sets `data-more` to the edges at which a scroll container has hidden content, and keeps elements that are scrolled
 * into view clear of sticky table headers.
 */

import { boxOf } from '../../../viewer/parts/box.js';

/**
 * @param {HTMLElement[]} scrollers - each in its own wrapper, which receives the attribute
 * @param {AbortSignal} signal
 */
export function watchEdges(scrollers, signal) {
  const update = (/** @type {HTMLElement} */ scroller) => {
    const { scrollLeft, scrollWidth, clientWidth, parentElement: frame } = scroller;
    if (!frame || clientWidth === 0) return;
    const right = scrollWidth - clientWidth - scrollLeft > 1;
    const more = [scrollLeft > 1 ? 'left' : '', right ? 'right' : ''].join(' ').trim();
    if (scrollLeft > 0 || scroller.scrollTop > 0) measureHeads(scroller);
    if (frame.dataset['more'] !== more) frame.dataset['more'] = more;
  };
  const sizes = new ResizeObserver((entries) => {
    for (const { target } of entries) {
      const scroller = scrollers.find((one) => one === target || one === target.parentElement);
      if (scroller) update(scroller);
    }
  });
  const contents = new MutationObserver((changes) => {
    for (const { target } of changes)
      for (const child of target instanceof Element ? target.children : []) sizes.observe(child);
  });
  for (const scroller of scrollers) {
    scroller.addEventListener('scroll', () => update(scroller), { signal, passive: true });
    scroller.addEventListener('keyup', uncoverFocus, { signal });
    for (const part of [scroller, ...scroller.children]) sizes.observe(part);
    contents.observe(scroller, { childList: true });
  }
  signal.addEventListener('abort', () => {
    sizes.disconnect();
    contents.disconnect();
  });
}

/** Measures the sticky headers, using the table's corner cell. @param {HTMLElement} scroller */
function measureHeads(scroller) {
  const corner = scroller.querySelector('thead th');
  const { width = 0, height = 0 } = corner ? boxOf(corner) : {};
  // Prefer scroll padding: changing a custom property restyles every cell. But header buttons would always lie inside
  // the padding.
  const hasButtons = scroller.querySelector('thead button') !== null;
  const above = scroller.querySelector('.moment-parts')?.clientHeight ?? 0;
  scroller.style.scrollPaddingTop = hasButtons ? '' : `${Math.ceil(height + above)}px`;
  scroller.style.setProperty('--sticky-top', hasButtons ? `${Math.ceil(height)}px` : '');
  if (scroller.scrollLeft > 0) scroller.style.setProperty('--sticky-left', `${Math.ceil(width)}px`);
}

/** Browsers treat a button under a sticky header as visible and do not scroll to it. @param {KeyboardEvent} event */
function uncoverFocus({ key, target }) {
  if (key === 'Tab' && target instanceof Element && target.matches('table button'))
    target.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}
