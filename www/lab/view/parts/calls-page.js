/** Splits a long client history into pages, because a lane fits only a few dozen bars. */

/** The number of frames per page. In a history, each operation takes two. */
const PAGE_FRAMES = 40;

/**
 * The calls and faults on the page that contains the shown frame, with the page's first and last frame.
 * @template {Pick<import('../events/clients.js').ClientsData, 'calls' | 'faults' | 'frame' | 'frames'>} Data
 * @param {Data} data
 * @returns {Data & {first: number}}
 */
export function pageOf(data) {
  const end = Math.max(1, Math.ceil(data.frame / (PAGE_FRAMES / 2))) * (PAGE_FRAMES / 2);
  // Pages overlap by half, so that what led to the shown frame is visible too.
  const frames = Math.min(data.frames, Math.max(end, PAGE_FRAMES));
  const first = Math.max(0, frames - PAGE_FRAMES);
  const calls = data.calls?.filter((call) => call.askedFrame <= frames && (call.answeredFrame ?? frames) > first);
  const faults = data.faults.filter(({ frame }) => frame > first && frame <= frames);
  return { ...data, calls: calls ?? null, faults, first, frames };
}
