/**
 * Keeps column widths stable: a column never shrinks, because a table whose columns move is hard to read. Widths are
 * measured again when the host is resized or the table changes shape.
 */

import { boxOf } from '../../../viewer/parts/box.js';

/**
 * @typedef {{watch: (head: HTMLElement) => void, forget: () => void, hold: (isPlaying: boolean) => void}} Widths
 */

/** Smaller changes of width, as caused by a scrollbar, are ignored. */
const SCROLLBAR_MAX_PX = 20;

/**
 * @param {HTMLElement} host - the table's container
 * @param {HTMLTableElement} table
 * @param {() => boolean} isUnfolded - whether a cell is expanded; its temporary width is not recorded
 * @param {() => boolean} [isBeside] - whether the picture is beside the table
 * @returns {Widths} `watch` observes a header cell, `forget` resets the widths, and `hold` prevents shrinking during
 *   playback
 */
export function createWidths(host, table, isUnfolded, isBeside = () => false) {
  const heads = () => /** @type {HTMLElement[]} */ ([...(table.tHead?.rows[0]?.cells ?? [])]);
  const isTooWide = () => table.offsetWidth > host.clientWidth + 1;
  let isHeld = false;
  let isForgotten = false;
  const isSqueezed = () => host.classList.contains('is-squeezed');
  /** Beside the picture, the table switches to a narrower layout once and keeps it. */
  const squeeze = () => {
    if (isSqueezed() || !isBeside()) return false;
    host.classList.add('is-squeezed');
    forget();
    return true;
  };
  /** If the table overflows, releases the recorded widths, provided that it then fits. */
  const giveBack = () => {
    if (!isTooWide()) return false;
    if (isHeld) return squeeze();
    const kept = heads().map((head) => head.dataset['width'] ?? '');
    forget();
    if (!isTooWide() || squeeze()) return true;
    for (const [index, head] of heads().entries()) keepWidth(head, Number(kept[index]));
    return false;
  };
  const hold = (/** @type {boolean} */ isPlaying) => {
    if (isHeld && !isPlaying) requestAnimationFrame(() => isUnfolded() || giveBack());
    isHeld = isPlaying;
    if (!isHeld || !isForgotten || isUnfolded()) return;
    // The observer does not report columns whose width did not change.
    isForgotten = false;
    const found = heads().map((head) => Math.floor(boxOf(head).width));
    for (const [index, head] of heads().entries()) keepWidth(head, found[index] ?? 0);
  };
  const widths = new ResizeObserver((entries) => {
    if (isUnfolded() || giveBack()) return;
    for (const { target, borderBoxSize } of entries) {
      // If the columns fill the host, rounding up would overflow it.
      const width = (isSqueezed() ? Math.floor : Math.ceil)(borderBoxSize[0]?.inlineSize ?? 0);
      keepWidth(/** @type {HTMLElement} */ (target), width);
    }
  });
  const forget = () => {
    isForgotten = true;
    for (const head of heads()) {
      delete head.dataset['width'];
      head.style.minWidth = '';
    }
  };
  let hostWidth = 0;
  new ResizeObserver(([entry]) => {
    const width = Math.round(entry?.contentRect.width ?? 0);
    if (width === 0 || Math.abs(width - hostWidth) < SCROLLBAR_MAX_PX) return;
    hostWidth = width;
    host.classList.remove('is-squeezed');
    forget();
    if (isTooWide()) squeeze();
  }).observe(host);
  return { watch: (head) => widths.observe(head), forget, hold };
}

/** Raises a header cell's minimum width. @param {HTMLElement} head @param {number} width */
function keepWidth(head, width) {
  if (width <= Number(head.dataset['width'] ?? 0)) return;
  head.dataset['width'] = String(width);
  head.style.minWidth = `${width}px`;
}
