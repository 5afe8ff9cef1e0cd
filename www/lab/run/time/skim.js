/**
 * Detects fast scrubbing, during which consecutive renders are unrelated. Timers, messages and the marks of changes
 * would only flicker and take most of the render time, so they are omitted until the slider stops.
 */

/** A drag that moves more frames than this between two renders starts skimming. */
const STRIDE_FRAMES = 100;
/** The slider counts as stopped after this long without a movement or the render of one. */
const REST_MS = 200;

/**
 * @typedef {object} Skim
 * @property {(isHeld: boolean) => void} moved - reports slider movement; `isHeld` is true until it is released
 * @property {(frame: number) => boolean} arrive - called before each render; returns whether to skim it
 * @property {() => void} dispose
 */

/**
 * @param {() => void} onRest - redraws after a skimmed render
 * @returns {Skim}
 */
export function createSkim(onRest) {
  let isDragged = false;
  let isSkimming = false;
  let lastFrame = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const rest = () => {
    isDragged = false;
    if (isSkimming) onRest();
  };
  const moved = (/** @type {boolean} */ isHeld) => {
    isDragged = isHeld;
    clearTimeout(timer);
    if (isHeld) timer = setTimeout(rest, REST_MS);
  };
  return {
    moved,
    arrive(frame) {
      // On a slow device, reaching the frame may take as long as a rest.
      if (isDragged && frame !== lastFrame) moved(true);
      isSkimming = isDragged && (isSkimming || Math.abs(frame - lastFrame) > STRIDE_FRAMES);
      lastFrame = frame;
      return isSkimming;
    },
    dispose: () => clearTimeout(timer),
  };
}
