/**
 * Shows where a part that scrolls goes on: hosts come in, and each says at its edges in `data-more` what lies beyond
 * them. What is scrolled into view stops clear of the heads of its table.
 */

/**
 * @param {HTMLElement[]} scrollers - each inside a frame of its own, which gets the attribute
 * @param {AbortSignal} signal
 */
export function watchEdges(scrollers, signal) {
  const look = (/** @type {HTMLElement} */ scroller) => {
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
      if (scroller) look(scroller);
    }
  });
  const contents = new MutationObserver((changes) => {
    for (const { target } of changes)
      for (const child of target instanceof Element ? target.children : []) sizes.observe(child);
  });
  for (const scroller of scrollers) {
    scroller.addEventListener('scroll', () => look(scroller), { signal, passive: true });
    scroller.addEventListener('keyup', uncoverFocus, { signal });
    sizes.observe(scroller);
    contents.observe(scroller, { childList: true });
  }
  signal.addEventListener('abort', () => {
    sizes.disconnect();
    contents.disconnect();
  });
}

/** The corner of a table is as wide and as high as the heads that stay in view. @param {HTMLElement} scroller */
function measureHeads(scroller) {
  const { width = 0, height = 0 } = scroller.querySelector('thead th')?.getBoundingClientRect() ?? {};
  // Padding is cheap: all cells inherit a variable, and are styled anew. But no button of a head is ever clear of it.
  const hasButtons = scroller.querySelector('thead button') !== null;
  const above = scroller.querySelector('.moment-parts')?.clientHeight ?? 0;
  scroller.style.scrollPaddingTop = hasButtons ? '' : `${Math.ceil(height + above)}px`;
  scroller.style.setProperty('--sticky-top', hasButtons ? `${Math.ceil(height)}px` : '');
  if (scroller.scrollLeft > 0) scroller.style.setProperty('--sticky-left', `${Math.ceil(width)}px`);
}

/** Browsers take a button under a head for visible, and leave it there. @param {KeyboardEvent} event */
function uncoverFocus({ key, target }) {
  if (key === 'Tab' && target instanceof Element && target.matches('table button'))
    target.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}
