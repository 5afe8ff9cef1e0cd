/**
 * Detects whether a replayed run still shows what it showed when it was linked or saved, and from which frame on it
 * does not. The core computes the fingerprint of a frame; this module chooses the frames. See docs/links.md.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/**
 * The low byte of the fingerprint of every `step`-th frame of a branch and of its last frame, in hexadecimal.
 * @typedef {{step: number, hex: string}} Trail
 */

/**
 * The stored verification data of a branch.
 * @typedef {object} StoredBranch
 * @property {string[] | null} columns - the ids that the fingerprints cover; null if there are none to compare
 * @property {number} frames
 * @property {Trail | null} trail
 * @property {{frame: number, fingerprint: string} | null} shown - the frame that was shown, if it is on this branch
 */

/** The first difference lies at one of these frames. @typedef {{first: number, last: number}} FrameRange */

/** A trail has at most this many frames, which keeps a link short. Up to this length it has every frame. */
const SAMPLES_MAX = 512;
/** In a large cluster it has fewer, so that writing a link stays quick: frames times nodes. */
const ROWS_MAX = 4096;
/** Each call of the core replays from a checkpoint and back to the shown frame, so frames this close share a call. */
const BATCH_FRAMES = 32;
/** Short, because the user may be interacting with the run. */
const PREPARE_SLICE_MS = 8;
/** Long, because the user is waiting for the run, and a background tab runs only one slice per second. */
const VERIFY_SLICE_MS = 100;

/** @param {Lab} lab - newly opened; computed columns that are added later are not covered */
export function createFingerprints(lab) {
  const columns = lab.setup.columns.map(({ id }) => id);
  /** A recorded frame never changes. By branch, then frame. @type {Map<number, Map<number, number>>} */
  const cache = new Map();

  /** @param {number} branch @param {number[]} frames @returns {number[]} */
  function compute(branch, frames) {
    const known = cache.get(branch) ?? new Map();
    cache.set(branch, known);
    const missing = frames.filter((frame) => !known.has(frame));
    const found = missing.length === 0 ? [] : lab.viewFingerprints(branch, columns, missing);
    for (const [index, frame] of missing.entries()) known.set(frame, found[index]);
    return frames.map((frame) => known.get(frame));
  }

  /** The distance between the samples of a branch. @param {number} frames - its length */
  function stepFor(frames) {
    const nodes = lab.frame({ frame: lab.status().frames }).rows.length;
    const samples = Math.min(SAMPLES_MAX, Math.ceil(ROWS_MAX / nodes));
    // With a power of two, a branch that grows reuses the samples that it has.
    return 2 ** Math.ceil(Math.log2(Math.max(1, frames / samples)));
  }

  return {
    columns,
    /** The fingerprint of one frame. @param {number} branch @param {number} frame */
    at: (branch, frame) => toHex(compute(branch, [frame]), 8),
    /** @param {number} branch @param {number} frames - the length of the branch @returns {Trail} */
    trail(branch, frames) {
      const step = stepFor(frames);
      return { step, hex: toHex(compute(branch, sampledFrames(step, frames)), 2) };
    },
    /** Computes the trail of the shown branch in slices, so that a later `trail` does not block the page. */
    async prepare() {
      const { branch, frames } = lab.status();
      const yieldIfDue = slicer(PREPARE_SLICE_MS);
      const step = stepFor(frames);
      for (const batch of batches(sampledFrames(step, frames), step)) {
        compute(branch, batch);
        await yieldIfDue();
      }
    },
  };
}

/**
 * @template T
 * @param {T[]} samples
 * @param {number} step - their distance in frames
 */
function* batches(samples, step) {
  const size = Math.ceil(BATCH_FRAMES / step);
  for (let start = 0; start < samples.length; start += size) yield samples.slice(start, start + size);
}

/** @param {number} sliceMs @returns {() => Promise<void>} yields to the event loop once a slice is used up */
function slicer(sliceMs) {
  let end = performance.now() + sliceMs;
  return async () => {
    if (performance.now() < end) return;
    await new Promise((resolve) => setTimeout(resolve));
    end = performance.now() + sliceMs;
  };
}

/** @param {number[]} fingerprints @param {number} digits - how many of the last digits of each are kept */
function toHex(fingerprints, digits) {
  return fingerprints.map((bits) => bits.toString(16).padStart(8, '0').slice(-digits)).join('');
}

/** @param {number} step @param {number} frames */
function sampledFrames(step, frames) {
  const length = Math.min(SAMPLES_MAX, Math.ceil(frames / step));
  return Array.from({ length }, (_, index) => Math.min((index + 1) * step, frames));
}

/** @param {any} value @returns {value is Trail} */
export function isTrail(value) {
  const { step, hex } = value ?? {};
  return Number.isSafeInteger(step) && step > 0 && typeof hex === 'string' && /^([0-9a-f]{2})*$/.test(hex);
}

/**
 * Compares a replayed branch with the stored one.
 * @param {Lab} lab
 * @param {number} branch
 * @param {StoredBranch} stored
 * @param {AbortSignal} signal
 * @returns {Promise<FrameRange | null>} null if no difference is found
 * @throws {Error} if the lab lacks one of the columns
 */
export async function firstDifference(lab, branch, { columns, frames, trail, shown }, signal) {
  const reached = lab.status().branches[branch]?.frames ?? 0;
  const sampled = trail ? sampledFrames(trail.step, frames) : [];
  const checks = sampled.map((frame, index) => ({ frame, fingerprint: trail?.hex.slice(2 * index, 2 * index + 2) }));
  if (shown) checks.unshift(shown);
  let first = 1;
  const yieldIfDue = slicer(VERIFY_SLICE_MS);
  const comparable = checks
    .filter(({ frame, fingerprint }) => fingerprint && frame <= reached)
    .sort((one, other) => one.frame - other.frame);
  for (const batch of batches(comparable, trail?.step ?? 1)) {
    if (!columns) break;
    const numbers = batch.map(({ frame }) => frame);
    const found = lab.viewFingerprints(branch, columns, numbers);
    for (const [index, { frame, fingerprint = '' }] of batch.entries()) {
      const isSame = toHex(found.slice(index, index + 1), fingerprint.length) === fingerprint;
      if (!isSame) return { first: Math.min(first, frame), last: frame };
      first = frame + 1;
    }
    await yieldIfDue();
    signal.throwIfAborted();
  }
  return reached < frames ? { first, last: reached + 1 } : null;
}

/** "from step 37 on" @param {FrameRange} range */
export function fromFrame({ first, last }) {
  return first === last ? `from step ${first} on` : `from a step between ${first} and ${last} on`;
}
