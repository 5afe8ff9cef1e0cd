/**
 * Numbers the steps of a run for the reader. Usually a step is a frame. In a counterexample in which time stands still,
 * the steps are those that the checker counted, and the frames before them are its start state.
 */

/** @param {number} frame @param {number} start - the lab's `startFrame` */
export const stepOf = (frame, start) => Math.max(0, frame - start);
