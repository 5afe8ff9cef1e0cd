/**
 * Chooses how many cards stand side by side, and on a slide the largest type with which they fit.
 */

/** The least width of a lesson's card, and the width of a slide's, in em. */
const CARD_EM = { lesson: 24, slide: 22 };
const ACROSS_MAX = 4;
/** A slide's height, in em, with three nodes and a usual text. */
const HEIGHT_EM = 37;
/** Each attempt makes the type smaller by this factor, down to the least size. */
const SHRINKING = 0.94;
const LEAST_PX = 12;
/** The tables measure themselves in the frame after they are painted. */
const SETTLING_FRAMES = 2;

/** The latest fitting of each body. @type {WeakMap<HTMLElement, object>} */
const fittings = new WeakMap();

/** @param {HTMLElement} body @param {number} cards - of the part @param {boolean} isLarge */
export function cardsAcross(body, cards, isLarge) {
  body.style.removeProperty('--size');
  const { clientWidth: width, clientHeight: height } = body;
  const em = isLarge ? LEAST_PX : Number.parseFloat(getComputedStyle(body).fontSize);
  const fitting = Math.max(1, Math.floor(width / (em * (isLarge ? CARD_EM.slide : CARD_EM.lesson))));
  if (!isLarge) return Math.min(fitting, ACROSS_MAX);
  // A scene is seen whole if it can be.
  const wanted = cards <= ACROSS_MAX ? Math.max(2, cards) : ACROSS_MAX - 1;
  return Math.min(wanted, fitting, width > height ? ACROSS_MAX : 1);
}

/**
 * @param {{body: HTMLElement, pane: HTMLElement, across: number, isLarge: boolean}} slides
 * @param {() => void} paint
 */
export async function sizeToFit({ body, pane, across, isLarge }, paint) {
  const fitting = {};
  fittings.set(body, fitting);
  body.classList.toggle('is-fitting', isLarge);
  if (!isLarge) return paint();
  const largest = Math.min(body.clientWidth / (across * CARD_EM.slide + 3), body.clientHeight / HEIGHT_EM);
  for (let size = Math.max(LEAST_PX, largest); ; size = Math.max(LEAST_PX, size * SHRINKING)) {
    body.style.setProperty('--size', `${size.toFixed(1)}px`);
    paint();
    for (let frame = 0; frame < SETTLING_FRAMES; frame += 1) await new Promise(requestAnimationFrame);
    if (fittings.get(body) !== fitting) return;
    const scroller = pane.firstElementChild;
    // The slides have been closed meanwhile.
    if (!scroller) return;
    const isTooHigh = scroller.scrollHeight > scroller.clientHeight + 1;
    const isTooWide = pane.style.getPropertyValue('--needed') !== '';
    if (size === LEAST_PX || !(isTooHigh || isTooWide)) break;
  }
  body.classList.remove('is-fitting');
}
