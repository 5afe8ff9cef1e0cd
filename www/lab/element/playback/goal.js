/**
 * Sets the point at which playback stops: a time, or a match of a search query.
 */

import { stopTimeMs } from '../../run/time/moment.js';
import { hasNewLeader } from '../../run/time/leaders.js';

/** @import { Needs } from '../needs.js' */

/**
 * Sets the playback goal without starting playback.
 * @param {Needs<'lab' | 'exclusive' | 'playback' | 'shown'>} needs
 * @param {string} until - `end`, a time, or a search query
 * @param {import('../../run/play/playback.js').Goal['isMeant']} [isMeant]
 */
async function aim({ lab, exclusive, playback, shown }, until, isMeant) {
  const untilMs = stopTimeMs(lab, until);
  if (untilMs !== null) {
    playback.aim({ hits: [], untilMs });
    return;
  }
  const hits = await exclusive(() => lab.search(until));
  lab.watch(until);
  shown.isWatching = true;
  playback.aim({ hits, untilMs: Infinity, ...(isMeant ? { isMeant } : {}) });
}

/**
 * Sets the playback goal from the user's pause conditions, if there are any.
 * @param {Needs<'lab' | 'exclusive' | 'playback' | 'shown'>} needs
 */
export async function aimAtPauses(needs) {
  const { lab, shown } = needs;
  const { pauseOn: words, pauses } = shown;
  if (pauses.size === 0) return words === '' ? dropAim(needs) : aim(needs, words);
  // The election of a second leader is marked as a failure, not as a new leader.
  const marks = new Set(pauses.has('leader') ? [...pauses, 'failure'] : pauses);
  const wanted = [...[...marks].map((mark) => `mark ${mark}`), words].filter(Boolean).join(' or ');
  return aim(needs, wanted, async () => {
    const there = lab.frame();
    const { frame, mark } = there;
    if (pauses.has('leader') && hasNewLeader(there)) return true;
    if ((mark === 'commit' || mark === 'failure') && pauses.has(mark)) return true;
    return words !== '' && (await lab.search(words)).some((hit) => hit.frame === frame);
  });
}

/** Clears the playback goal. @param {Needs<'lab' | 'playback' | 'shown'>} needs */
export function dropAim({ lab, playback, shown }) {
  if (shown.isWatching) lab.watch(null);
  shown.isWatching = false;
  playback.aim(null);
}
