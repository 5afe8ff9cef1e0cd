/**
 * Detects a page that is dark without declaring `color-scheme: dark`, so that an element without a theme can match it.
 */

/** @type {CanvasRenderingContext2D | null | undefined} */
let canvas;

/**
 * @param {string} colour - in any CSS notation
 * @returns {number | null} from 0 to 1; null if it is mostly transparent
 */
function lightnessOf(colour) {
  canvas ??= document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  if (!canvas) return null;
  canvas.clearRect(0, 0, 1, 1);
  canvas.fillStyle = colour;
  canvas.fillRect(0, 0, 1, 1);
  const [red = 0, green = 0, blue = 0, alpha = 0] = canvas.getImageData(0, 0, 1, 1).data;
  return alpha < 128 ? null : (0.2126 * red + 0.7152 * green + 0.0722 * blue) / 255;
}

/** Uses the nearest background colour, or the text colour if the background is an image or unset. */
export function isOnDarkPage(/** @type {HTMLElement} */ host) {
  // A declared colour scheme takes precedence.
  if (getComputedStyle(host).colorScheme !== 'normal') return false;
  /** @type {Element | null | undefined} */
  let around = host;
  while (around) {
    const { backgroundColor, backgroundImage } = getComputedStyle(around);
    const lightness = backgroundColor === 'rgba(0, 0, 0, 0)' ? null : lightnessOf(backgroundColor);
    if (lightness !== null) return lightness < 0.4;
    if (backgroundImage !== 'none') break;
    around = around.parentElement ?? /** @type {ShadowRoot} */ (around.getRootNode()).host;
  }
  return (lightnessOf(getComputedStyle(host).color) ?? 0) > 0.6;
}

/**
 * Keeps `data-dark` on `target` up to date while the page switches its theme.
 * @param {HTMLElement} host
 * @param {HTMLElement} target
 * @param {AbortSignal} signal
 */
export function followBackdrop(host, target, signal) {
  const update = () => target.toggleAttribute('data-dark', isOnDarkPage(host));
  const changes = new MutationObserver(update);
  for (const part of [document.documentElement, document.body]) changes.observe(part, { attributes: true });
  changes.observe(host, { attributeFilter: ['theme'] });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', update, { signal });
  // A page may fade from one theme to the other.
  const onFaded = (/** @type {Event} */ { target: faded }) => faded instanceof Node && faded.contains(host) && update();
  document.addEventListener('transitionend', onFaded, { signal });
  signal.addEventListener('abort', () => changes.disconnect());
  update();
}
