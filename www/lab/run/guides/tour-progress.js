/**
 * Works out from the shown frame how far a reader has got in a tour, however they got there.
 */

import { stopTimeMs } from '../time/moment.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Chapter} Chapter */

/** The actions that have changed a run, on any branch. @param {Lab | null} lab */
export function changesOf(lab) {
  const actions = /** @type {import('../saved/journal.js').JournalledLab | null} */ (lab)?.actions() ?? [];
  return actions.filter((action) => action.do !== 'rename');
}

/** Whether a chapter's button only plays the run on, and changes nothing. @param {Chapter} chapter */
export function onlyPlays({ actions }) {
  return actions.length > 0 && actions.every((action) => action.do === 'play');
}

/** Whether a chapter's button leads to the end of the run. @param {Chapter} chapter */
export function playsToEnd({ actions, seeAtEnd }) {
  return seeAtEnd !== undefined || actions.some((action) => action.do === 'play' && action.until === 'end');
}

/**
 * Whether the shown frame is at or after the one to which a chapter's button plays.
 * @param {Lab} lab
 * @param {Chapter} chapter
 * @param {boolean} hasEnded - whether the run is recorded to its end
 */
export async function isPlayedOut(lab, chapter, hasEnded) {
  if (!onlyPlays(chapter)) return false;
  const { frame, frames } = lab.status();
  if (playsToEnd(chapter)) return hasEnded && frame === frames;
  const fromMs = stopTimeMs(lab, chapter.at) ?? 0;
  const hasHeld = async (/** @type {string} */ query) =>
    (await lab.search(query)).some((hit) => hit.timeMs >= fromMs && hit.frame <= frame);
  const until = chapter.actions.findLast((action) => action.do === 'play')?.until ?? '';
  const untilMs = stopTimeMs(lab, until);
  const isThere = untilMs === null ? await hasHeld(until) : frame >= lab.frameAt(untilMs, 'all');
  // The last recorded frame may lie before the goal, so the time alone does not settle it.
  return isThere && hasHeld(chapter.see);
}

/**
 * The chapter that describes the shown frame, among those that share a run with the current one.
 * @param {Lab} lab
 * @param {Chapter[]} chapters
 * @param {{at: number, hasEnded: boolean}} now - `at` is the current chapter's index
 * @returns {Promise<{at: number, hasSeen: boolean}>} `hasSeen` asks for the chapter's text about the result
 */
export async function placeInTour(lab, chapters, { at: current, hasEnded }) {
  const leadsOn = (/** @type {Chapter | undefined} */ chapter) => chapter?.say === '' && onlyPlays(chapter);
  let at = current;
  while (leadsOn(chapters[at - 1])) at -= 1;
  for (; ; at += 1) {
    const chapter = /** @type {Chapter} */ (chapters[at]);
    const hasSeen = await isPlayedOut(lab, chapter, hasEnded);
    if (!hasSeen || !leadsOn(chapter)) return { at, hasSeen };
  }
}
