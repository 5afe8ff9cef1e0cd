/**
 * The page's theme and size, its settings sheet, and the space that its controls take in the element's header.
 */

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

const THEME = 'consensus-lab.theme';
/** On a narrow page the header's buttons move into the sheet. */
const NARROW = '(max-width: 759px)';

/**
 * @param {{theme: HTMLSelectElement, size: HTMLSelectElement}} menus
 * @param {() => ConsensusLab} shown
 * @returns {() => void} applies them to the shown run
 */
export function createLooks({ theme, size }, shown) {
  function draw() {
    document.documentElement.dataset['theme'] = theme.value;
    if (theme.value === '') shown().removeAttribute('theme');
    else shown().setAttribute('theme', theme.value);
    shown().toggleAttribute('large', size.value === 'large' || shown().hasAttribute('data-present'));
  }
  theme.value = document.documentElement.dataset['theme'] ?? '';
  theme.addEventListener('change', () => {
    draw();
    try {
      localStorage.setItem(THEME, theme.value);
    } catch {
      // Without storage the theme lasts for this visit only.
    }
  });
  size.addEventListener('change', draw);
  draw();
  return draw;
}

/**
 * @param {{opener: HTMLElement, sheet: HTMLElement, ends: HTMLElement}} parts - `ends`: the buttons at the end of the
 *   head
 */
export function createSheet({ opener, sheet, ends }) {
  const next = /** @type {HTMLElement} */ (ends.nextElementSibling);
  const narrow = matchMedia(NARROW);
  const arrange = () => (narrow.matches ? sheet.prepend(ends) : next.before(ends));
  const place = () => placeSheet(sheet, opener);
  sheet.addEventListener('beforetoggle', place);
  // The sheet would cover the effect of the button.
  ends.addEventListener('click', () => sheet.hidePopover());
  narrow.addEventListener('change', arrange);
  window.addEventListener('resize', () => {
    if (sheet.matches(':popover-open')) place();
  });
  arrange();
}

/** Between the view tabs and the controls that follow them. */
const HEAD_GAP_PX = 12;

/**
 * The page's controls lie over both ends of the element's header. This keeps the element's own controls between them,
 * and makes the scenario picker leave them room.
 * @param {HTMLElement} start
 * @param {HTMLElement} end
 */
export function reserveHeader(start, end) {
  const sizes = new ResizeObserver(() => {
    document.body.style.setProperty('--head-start', `${start.offsetWidth}px`);
    document.body.style.setProperty('--head-end', `${end.offsetWidth}px`);
  });
  for (const part of [start, end]) sizes.observe(part, { box: 'border-box' });
  const middleOf = (/** @type {Element | null} */ element) =>
    /** @type {HTMLElement[]} */ ([...(element?.shadowRoot?.querySelectorAll('.view-tabs, .head-end') ?? [])]);
  const middles = new ResizeObserver(() => {
    // In a narrow window, the tabs are not in the header.
    const parts = middleOf(document.getElementById('lab')).filter(
      (part) => part.closest('.head') && part.offsetWidth > 0,
    );
    const width = parts.reduce((sum, part) => sum + part.offsetWidth, HEAD_GAP_PX * Math.max(0, parts.length - 1));
    requestAnimationFrame(() => start.parentElement?.style.setProperty('--head-middle', `${width}px`));
  });
  document.addEventListener('lab-ready', ({ target }) => {
    for (const part of middleOf(/** @type {Element} */ (target))) middles.observe(part);
  });
}

/**
 * Puts a sheet below its button; its style keeps it inside the window.
 * @param {HTMLElement} sheet
 * @param {HTMLElement} opener
 */
export function placeSheet(sheet, opener) {
  const { left, bottom } = opener.getBoundingClientRect();
  sheet.style.setProperty('--beside', `${left}px`);
  sheet.style.setProperty('--below', `${Math.max(0, bottom) + 4}px`);
}
