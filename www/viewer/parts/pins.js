/**
 * Chooses the marks that the timeline draws and labels, so that neither pins nor labels overlap. The more important
 * mark wins; on a tie, the earlier one. Among many marks, a label is not repeated.
 */

/** The minimum distance between two pins, in px. */
const PIN_GAP = 22;
/** The same for pins whose numbers have three digits or more. */
const WIDE_PIN_GAP = 44;
/** The minimum space between two labels, in px. */
const LABEL_GAP = 12;
/** A generous estimate of a character's width, in px. The style clips a label that is wider. */
const CHARACTER = 6.5;
const LABEL_MAX = 30;
const FEW_MARKS = 10;
/** A label may overhang the ends of the timeline by this many px. */
const OVERHANG = 8;

/**
 * @template {{x: number, weight: number, label: string}} M
 * @param {M[]} marks - `x` in px
 * @param {number} width - the timeline's width, in px
 * @param {number} [numberMax] - the highest number on a pin
 * @returns {(M & {box: {left: number, width: number} | null})[]} `box`: where the label goes, if it fits
 */
export function placePins(marks, width, numberMax = 0) {
  const gap = numberMax < 100 ? PIN_GAP : WIDE_PIN_GAP;
  /** @type {ReturnType<typeof placePins<M>>} */
  const pins = [];
  for (const mark of marks.toSorted((a, b) => b.weight - a.weight || a.x - b.x)) {
    if (pins.some(({ x }) => Math.abs(x - mark.x) < gap)) continue;
    const size = Math.min(LABEL_MAX, mark.label.length + 1) * CHARACTER;
    const left = Math.max(-OVERHANG, Math.min(width + OVERHANG - size, mark.x - size / 2));
    const isTaken = pins.some(
      ({ box }) => box && left < box.left + box.width + LABEL_GAP && box.left < left + size + LABEL_GAP,
    );
    const isRepeated = marks.length > FEW_MARKS && pins.some(({ box, label }) => box && label === mark.label);
    pins.push({
      ...mark,
      box: isTaken || isRepeated || mark.label === '' || size > width ? null : { left, width: size },
    });
  }
  return pins.sort((a, b) => a.x - b.x);
}
