/**
 * Playing that stops by itself: a moment comes in, as a search has it or as a time, and the run plays until then.
 */

import { stopTimeMs } from '../run/moment.js';
import { hasNewLeader } from '../view/cluster.js';

/** @import { Needs } from './needs.js' */

/**
 * Aims the playing at a moment; it begins when it is asked to.
 * @param {Needs<'lab' | 'alone' | 'playback' | 'shown'>} needs
 * @param {string} until - `end`, a time, or what a search looks for
 * @param {import('../run/playback.js').Goal['isMeant']} [isMeant]
 */
export async function aim({ lab, alone, playback, shown }, until, isMeant) {
  const untilMs = stopTimeMs(lab, until);
  if (untilMs !== null) {
    playback.aim({ hits: [], untilMs });
    return;
  }
  const hits = await alone(() => lab.search(until));
  lab.watch(until);
  shown.isWatching = true;
  playback.aim({ hits, untilMs: Infinity, ...(isMeant ? { isMeant } : {}) });
}

/**
 * Aims the playing at all that the reader wants it to pause on, which may be nothing.
 * @param {Needs<'lab' | 'alone' | 'playback' | 'shown'>} needs
 */
export async function aimAtPauses(needs) {
  const { lab, shown } = needs;
  const { pauseOn: words, pauses } = shown;
  if (pauses.size === 0) return words === '' ? dropAim(needs) : aim(needs, words);
  // A second leader is marked as the failure that it is.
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

/** Nothing stops the playing any more. @param {Needs<'lab' | 'playback' | 'shown'>} needs */
export function dropAim({ lab, playback, shown }) {
  if (shown.isWatching) lab.watch(null);
  shown.isWatching = false;
  playback.aim(null);
}
