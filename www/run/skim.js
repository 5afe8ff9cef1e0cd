/**
 * Whether a reader skims: the slider is dragged so fast that one picture has nothing to do with the last. Timers,
 * reasons and arrows would only flicker then, and take a third of a picture's time. They come when the slider rests.
 */

/** A drag that goes further than this from one picture to the next skims until it rests. */
const STRIDE_FRAMES = 100;
/** A slider that was not moved for so long rests. */
const REST_MS = 150;

/**
 * @typedef {object} Skim
 * @property {(isHeld: boolean) => void} moved - the slider was; `isHeld`: it has not been let go
 * @property {(frame: number) => boolean} arrive - a picture of this frame is due; whether it is skimmed
 * @property {() => void} dispose
 */

/**
 * @param {() => void} onRest - draws again, where the last picture was not whole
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
  return {
    moved(isHeld) {
      isDragged = isHeld;
      clearTimeout(timer);
      if (isHeld) timer = setTimeout(rest, REST_MS);
    },
    arrive(frame) {
      isSkimming = isDragged && (isSkimming || Math.abs(frame - lastFrame) > STRIDE_FRAMES);
      lastFrame = frame;
      return isSkimming;
    },
    dispose: () => clearTimeout(timer),
  };
}
