/**
 * The rows of a long table that changes fast: those in view are drawn at once, the others when it has come to rest.
 * To lay out and paint what nobody sees takes most of a browser's time there.
 */

/** A table with no more rows than this is always drawn whole. */
const ROWS_FEW = 24;
/** A table that was not drawn for so long is at rest. */
const REST_MS = 300;

/**
 * `begin` is called before each drawing of the table, and gives what each row's drawing is to be handed to.
 * @typedef {{begin: (rows: number) => (row: Element, draw: () => void) => void}} InView
 */

/**
 * @param {HTMLElement} host - in which the table scrolls
 * @returns {InView}
 */
export function createInView(host) {
  /** @type {WeakSet<Element>} */
  const unseen = new WeakSet();
  /** @type {Map<Element, () => void>} */
  const owed = new Map();
  let timer = 0;
  const catchUp = (/** @type {Element} */ row) => {
    owed.get(row)?.();
    owed.delete(row);
  };
  const observer = new IntersectionObserver(
    (entries) => {
      for (const { target, isIntersecting } of entries) {
        if (!target.isConnected) observer.unobserve(target);
        if (isIntersecting && unseen.delete(target)) catchUp(target);
        else if (!isIntersecting) unseen.add(target);
      }
    },
    { root: host },
  );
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
