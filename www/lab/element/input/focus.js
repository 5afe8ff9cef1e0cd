/**
 * Preserves keyboard focus across renders, and keeps it visible. If a render removes the focused element, focus moves
 * to the enclosing region.
 */

/** The regions of the element, innermost first. */
const PARTS = '.menu, .panel-body, .properties, .about, .notices, .compare, .story, .pane, .bar, .main';

/** Elements that cannot hold focus. Checking computed styles instead would force a recalculation on every render. */
const UNFOCUSABLE = '[hidden], [data-skimmed] :is(.state .timers, .others, .reasons)';

/**
 * @param {ShadowRoot} root
 * @param {HTMLElement} body - receives focus if the region is removed too
 * @param {() => void} draw
 */
export function keepFocus(root, body, draw) {
  const active = /** @type {HTMLElement | null} */ (root.activeElement);
  const part = /** @type {HTMLElement | null} */ (active?.closest(PARTS) ?? null);
  draw();
  // A handler may have moved focus deliberately.
  if (!active || (root.activeElement && root.activeElement !== active)) return;
  // Moving an element in the DOM also drops its focus, so restore it.
  const target = [active, part].find((one) => one?.isConnected && !one.closest(UNFOCUSABLE)) ?? body;
  if (target === root.activeElement) return;
  if (target !== active && !target.hasAttribute('tabindex')) target.tabIndex = -1;
  target.focus({ preventScroll: true });
}

/**
 * After Tab, scrolls the focused element out from under the bar and the drawer. Scroll padding is not enough, because
 * Firefox does not scroll to an element that is partly in view.
 * @param {ShadowRoot} root
 * @param {HTMLElement[]} covers
 * @param {AbortSignal} signal
 */
export function keepClear(root, covers, signal) {
  root.addEventListener(
    'keyup',
    (event) => {
      const part = root.activeElement;
      if (/** @type {KeyboardEvent} */ (event).key !== 'Tab' || !part || part.closest('.bar, .menu')) return;
      // A tall bar may also cover the middle of the window.
      for (const block of /** @type {const} */ (['center', 'start'])) {
        if (covers.some((cover) => isCovered(part, cover)))
          part.scrollIntoView({ block, inline: 'nearest', behavior: 'instant' });
      }
    },
    { signal },
  );
}

/**
 * Whether an element reaches under a cover, and would fit above it.
 * @param {Element} part
 * @param {Element} cover
 */
function isCovered(part, cover) {
  const { bottom, height, right } = part.getBoundingClientRect();
  const { top, left } = cover.getBoundingClientRect();
  return bottom > top && height < top && right > left && !cover.contains(part);
}
