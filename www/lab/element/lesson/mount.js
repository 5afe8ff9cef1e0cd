/**
 * Puts slides in front of an element's lab, which stays open behind them.
 */

import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { h } from '../../../viewer/dom.js';

/** @import { Needs } from '../needs.js' */

export const loadSlidesStyle = lazySheet(() =>
  fetchCss(import.meta.url, '../../../viewer/style/slides.css', '../style/goal.css'),
);

/**
 * Slides that an earlier stage has mounted stay where they are, so that they keep the focus.
 * @param {Needs<'host' | 'root' | 'shown' | 'layout'>} needs
 * @param {{slides: ReturnType<typeof import('../../../viewer/slides/slides.js').createSlides>, sheet: CSSStyleSheet,
 *   signal: AbortSignal}} own - the signal removes them
 */
export function mountSlides({ host, root, shown, layout }, { slides, sheet, signal }) {
  root.adoptedStyleSheets = [...new Set([...root.adoptedStyleSheets, sheet])];
  // The lab's page puts Contents and Present here.
  slides.actions.replaceChildren(layout.labLink, h('slot', { name: 'lesson-links' }));
  if (slides.container.parentNode === root) return;
  root.prepend(slides.container);
  const keys = host.getAttribute('keys') === 'page' ? document : slides.container;
  slides.connect({ keys: shown.hasKeys ? keys : null, signal });
  if (host.hasAttribute('data-present')) slides.setLarge(true);
}

/**
 * Ties the run to slides, in both directions.
 * @param {Needs<'host' | 'send' | 'signal'>} needs
 * @param {() => void} onMoved - something else has moved the run, such as a method of the element
 * @returns {(frame: number) => Promise<void>} moves the run to a card's frame
 */
export function followRun({ host, send, signal }, onMoved) {
  let pending = 0;
  host.addEventListener('lab-framechange', () => pending === 0 && onMoved(), { signal });
  return async (frame) => {
    pending += 1;
    await send({ do: 'seek', frame });
    pending -= 1;
  };
}
