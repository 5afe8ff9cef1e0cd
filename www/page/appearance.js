/**
 * The page's theme and size, and its settings sheet.
 */

/** @typedef {import('../lab/element.js').ConsensusLab} ConsensusLab */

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
    shown().toggleAttribute('large', size.value === 'large');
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
