/**
 * An element's box in the pixels of its layout, which are those of `scrollLeft` and of styles. On a slide that is scaled
 * to the screen, `getBoundingClientRect` counts other ones.
 * @param {Element} element
 */
export function boxOf(element) {
  const lab = element.closest('.lab');
  const box = element.getBoundingClientRect();
  const scale = lab ? lab.getBoundingClientRect().width / Number.parseFloat(getComputedStyle(lab).width) : 1;
  // A computed width is rounded, and a hidden element has none.
  if (!(scale > 0) || Math.abs(scale - 1) < 0.001) return box;
  return new DOMRect(box.x / scale, box.y / scale, box.width / scale, box.height / scale);
}
