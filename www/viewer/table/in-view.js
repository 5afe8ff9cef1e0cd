/**
 * Defers rendering of off-screen rows while a long table changes quickly, because their layout and paint would dominate
 * the frame time. They catch up when the table is idle.
 */

/** A table with at most this many rows is always drawn in full. */
const ROWS_FEW = 24;
/** A table is idle after this long without a render. */
const REST_MS = 300;

/**
 * Call `begin` before each render. It returns a function that runs or defers a row's draw callback.
 * @typedef {{begin: (rows: number) => (row: Element, draw: () => void) => void}} InView
 */

/** @returns {InView} */
export function createInView() {
  /** @type {WeakSet<Element>} */
  const unseen = new WeakSet();
  /** @type {Map<Element, () => void>} */
  const owed = new Map();
  let timer = 0;
  const catchUp = (/** @type {Element} */ row) => {
    owed.get(row)?.();
    owed.delete(row);
  };
  const observer = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) {
      if (!target.isConnected) observer.unobserve(target);
      if (isIntersecting && unseen.delete(target)) catchUp(target);
      else if (!isIntersecting) unseen.add(target);
    }
  });
  const rest = () => {
    timer = 0;
    for (const row of owed.keys()) catchUp(row);
  };
  return {
    begin(rows) {
      owed.clear();
      if (rows <= ROWS_FEW) return (_, draw) => draw();
      const isMoving = timer !== 0;
      clearTimeout(timer);
      timer = window.setTimeout(rest, REST_MS);
      return (row, draw) => {
        observer.observe(row);
        if (isMoving && unseen.has(row)) owed.set(row, draw);
        else draw();
      };
    },
  };
}
