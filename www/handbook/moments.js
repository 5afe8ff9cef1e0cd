/**
 * Ties the numbered sentences above a figure to its frames: the current one is highlighted, and a click on another
 * shows its frame.
 */

/** @param {Element} list - its items have `data-frame`, and the figure follows it */
export function tieToFigure(list) {
  /** @type {import('../element.js').ConsensusLab | null | undefined} */
  const figure = list.nextElementSibling?.querySelector('consensus-lab');
  if (!figure) return;
  const items = [...list.querySelectorAll('li')];
  const frameOf = (/** @type {HTMLElement} */ item) => Number(item.dataset['frame']);
  const highlight = () => {
    // Between two of the frames, the earlier sentence still describes the table.
    const current = items.findLast((item) => frameOf(item) <= (figure.status?.frame ?? -1));
    for (const item of items) item.ariaCurrent = item === current ? 'step' : null;
  };
  const show = async (/** @type {HTMLElement} */ item) => {
    await customElements.whenDefined('consensus-lab');
    // The list goes to the top only if the figure would be mostly out of sight.
    if (figure.getBoundingClientRect().top > innerHeight / 2) list.scrollIntoView();
    await figure.ready;
    await figure.pause();
    await figure.seek(frameOf(item));
  };
  for (const [index, item] of items.entries()) {
    const number = Object.assign(document.createElement('button'), { type: 'button', textContent: index + 1 });
    number.ariaLabel = `Show moment ${index + 1}`;
    item.prepend(number);
    item.addEventListener('click', ({ target }) => {
      const isReading = getSelection()?.isCollapsed === false || (target instanceof Element && target.closest('a'));
      // The element reports its own load errors.
      if (target === number || !isReading) show(item).catch(() => {});
    });
  }
  figure.addEventListener('lab-ready', highlight);
  figure.addEventListener('lab-framechange', highlight);
  highlight();
}
