/**
 * Reopens a link or a saved run, whichever version of the lab made it. A run that no longer plays as it did still
 * opens, with a notice that says from which frame on it differs.
 */

import { EngineError } from '../engine/engine-error.js';
import { firstDifference, fromFrame } from './saved/fingerprints.js';
import { cardsToRestore } from './saved/kept-cards.js';
import { FRAMES_MAX, replay, runTo } from './saved/journal.js';
import { isDecided } from './failure/verdict.js';

/** @typedef {import('./saved/journal.js').JournalledLab} JournalledLab */
/** @typedef {import('./open.js').Opened} Opened */

/**
 * @param {JournalledLab} lab - opened with the link's script and settings
 * @param {import('./saved/link.js').Kept} link
 * @param {AbortSignal} signal
 * @param {import('./saved/journal.js').Watcher} [watcher]
 * @returns {Promise<Opened>}
 */
export async function reopenLink(lab, link, signal, watcher) {
  const { frame, fingerprint, columns, trail, seen, unit, isFree } = link;
  await runTo(lab, Math.min(seen.frames, FRAMES_MAX), signal, watcher);
  signal.throwIfAborted();
  const isStopped = watcher?.isCancelled() ?? false;
  if (seen.isEnded && !isStopped && !isDecided(lab.status().outcome)) await lab.finish();
  if (seen.branch !== '') lab.rename(0, seen.branch);
  const status = lab.seek(frame);
  const notices = [...lab.warnings];
  if (!isStopped && columns === null) {
    // A different length suggests that behaviour changed, but a branch's script may also just reach its verdict later.
    if (status.frames !== seen.frames) notices.push('An earlier version of the lab made this link.');
  } else if (!isStopped) {
    const stored = { columns, frames: seen.frames, trail, shown: { frame, fingerprint } };
    const compare = () => firstDifference(lab, 0, stored, signal);
    notices.push(...(await differenceNotices('This run', 'linked', compare, signal)));
  }
  if (status.frame !== frame) {
    const ends = isStopped ? 'was stopped' : 'ends';
    notices.push(`The link leads to step ${frame}, but this run ${ends} at step ${status.frame}.`);
  }
  const combined = joined(notices, link.version, isStopped || columns === null ? link.version : lab.setup.version);
  const cards = cardsToRestore(link.cards, !isStopped && notices.length === lab.warnings.length);
  return { lab, notices: combined, unit, tab: seen.tab, isPlaced: true, isLinked: true, isFree, traces: null, cards };
}

/**
 * @param {JournalledLab} lab - opened with the record's script, settings and seed
 * @param {import('./saved/record.js').Record} record
 * @param {AbortSignal} signal
 * @param {import('./saved/journal.js').Watcher} [watcher]
 * @returns {Promise<Opened>}
 */
export async function reopenRecord(lab, record, signal, watcher) {
  const { columns, frame, fingerprint, isFree, tab = '', unit = null } = record;
  const { failure, ...traces } = await replay(lab, record, signal, watcher);
  const isStopped = watcher?.isCancelled() ?? false;
  const notices = [...lab.warnings, ...(isStopped ? ['The replay was stopped.'] : [])];
  const { branches } = lab.status();
  for (const [branch, { frames, trail = null }] of record.branches.slice(0, branches.length).entries()) {
    if (isStopped || traces.removed.has(branch)) continue;
    const stored = { columns, frames, trail, shown: branch === record.branch ? { frame, fingerprint } : null };
    const subject = record.branches.length > 1 ? `The branch “${branches[branch]?.name}”` : 'This run';
    notices.push(
      ...(await differenceNotices(subject, 'saved', () => firstDifference(lab, branch, stored, signal), signal)),
    );
  }
  if (failure !== '') notices.push(failure);
  const combined = joined(notices, isStopped ? lab.setup.version : record.version, lab.setup.version);
  const cards = cardsToRestore(record.cards, notices.length === lab.warnings.length);
  return { lab, notices: combined, unit, tab, isPlaced: true, isLinked: true, isFree, traces, cards };
}

/**
 * @param {string} subject
 * @param {'linked' | 'saved'} stored
 * @param {() => Promise<import('./saved/fingerprints.js').FrameRange | null>} compare
 * @param {AbortSignal} signal
 */
async function differenceNotices(subject, stored, compare, signal) {
  try {
    const range = await compare();
    return range ? [`${subject} differs from the ${stored} one ${fromFrame(range)}.`] : [];
  } catch (error) {
    if (signal.aborted || error instanceof EngineError) throw error;
    return [`${subject} cannot be compared with the ${stored} one. ${/** @type {Error} */ (error).message}`];
  }
}

/**
 * The element shows one notice at a time, so all of them become one.
 * @param {string[]} notices
 * @param {string} made - the version that stored the run
 * @param {string} current
 */
function joined(notices, made, current) {
  const versions = made === current ? [] : [`It was made with version ${made}; this is version ${current}.`];
  return notices.length === 0 ? [] : [[...notices, ...versions].join(' ')];
}
