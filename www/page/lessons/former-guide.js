/**
 * Reads the place in a lesson that a run from before 0.3 has in the browser's store.
 */

import { challengeLesson } from '../../lab/run/lessons/found-goal.js';
import { FORMER_CHAPTERS } from '../../lab/run/lessons/former-chapters.js';

/**
 * `at` is the index of a chapter, and `hasSeen` says that its result was shown. The oldest answers have the `choice`'s
 * position in place of its label.
 * @typedef {{tour: string, edition?: number, place: {at?: number, hasSeen?: boolean, isChanged?: boolean,
 *   answer?: {at: number, label?: string, choice?: number | null} | null}}
 *   | {mission: import('../../lab/run/lessons/found-goal.js').Challenge & {id: string}, isShown: boolean}} FormerGuide
 */

/**
 * @param {FormerGuide} guide
 * @param {boolean} hasWork - the reader has changed the run
 * @returns {(import('./lessons.js').InLesson & {answers?: Record<string, string>}) | null} null if the run stands by itself
 */
export function lessonOfGuide(guide, hasWork) {
  if ('mission' in guide) {
    const { mission, isShown } = guide;
    if (isShown) return null;
    const source = mission.id === 'found' ? { id: '', text: challengeLesson(mission) } : { id: mission.id, text: '' };
    return { ...source, card: '1.1', isGoal: true };
  }
  const { at = 0, hasSeen, isChanged, answer } = guide.place;
  const former = FORMER_CHAPTERS[guide.tour];
  const card = former?.[hasSeen ? 'results' : 'starts'].split(' ')[at];
  if (!card || former?.edition !== (guide.edition ?? 1) || isChanged || hasWork) return null;
  const [asked, ...labels] = former.questions[(answer?.at ?? -1) + 1] ?? [];
  const label = answer?.label ?? labels[answer?.choice ?? -1];
  return { id: guide.tour, text: '', card, isGoal: false, answers: asked && label ? { [asked]: label } : {} };
}
