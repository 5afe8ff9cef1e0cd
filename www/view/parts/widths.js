/**
 * The widths of a table's columns: a column that was once so wide stays so wide, because a table whose columns come and
 * go with their values cannot be read. In another room, and at another size of the messages, they are found anew.
 */

/**
 * @typedef {{watch: (head: HTMLElement) => void, forget: () => void, hold: (isPlaying: boolean) => void}} Widths
 */

/** A page's scrollbar that comes or goes leaves the room as it is. */
const SCROLLBAR_MAX_PX = 20;

/**
 * @param {HTMLElement} host - the room of the table
 * @param {HTMLTableElement} table
 * @param {() => boolean} isUnfolded - somebody has unfolded a cell for a look: it goes back to its width
 * @param {() => boolean} [isBeside] - the picture stands beside it
 * @returns {Widths} - `watch` each head of a column; `forget` where the table takes another form; `hold`: while
 *   the run plays no column gives room back
 */
export function createWidths(host, table, isUnfolded, isBeside = () => false) {
  const heads = () => /** @type {HTMLElement[]} */ ([...(table.tHead?.rows[0]?.cells ?? [])]);
  const isTooWide = () => table.offsetWidth > host.clientWidth + 1;
  let isHeld = false;
  let isForgotten = false;
  const isSqueezed = () => host.classList.contains('is-squeezed');
  /** Beside the picture it takes a narrower form, once, and keeps it. */
  const squeeze = () => {
    if (isSqueezed() || !isBeside()) return false;
    host.classList.add('is-squeezed');
    forget();
    return true;
  };
  /** What was once so wide gives its room back where another column needs it, if all find room then. */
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
    // The observer has not told of those that stayed as they were.
    isForgotten = false;
    const found = heads().map((head) => Math.floor(head.getBoundingClientRect().width));
    for (const [index, head] of heads().entries()) keepWidth(head, found[index] ?? 0);
  };
  const widths = new ResizeObserver((entries) => {
    if (isUnfolded() || giveBack()) return;
    for (const { target, borderBoxSize } of entries) {
      // Where the columns fill the room, to round up would make them too wide for it.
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
  let room = 0;
  new ResizeObserver(([entry]) => {
    const width = Math.round(entry?.contentRect.width ?? 0);
    if (width === 0 || Math.abs(width - room) < SCROLLBAR_MAX_PX) return;
    room = width;
    host.classList.remove('is-squeezed');
    forget();
    if (isTooWide()) squeeze();
  }).observe(host);
  return { watch: (head) => widths.observe(head), forget, hold };
}

/** A head is never narrower than it was. @param {HTMLElement} head @param {number} width */
function keepWidth(head, width) {
  if (width <= Number(head.dataset['width'] ?? 0)) return;
  head.dataset['width'] = String(width);
  head.style.minWidth = `${width}px`;
}
