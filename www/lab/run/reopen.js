/**
 * Reopens a link or a saved run, whichever version of the lab made it. A run that no longer plays as it did still
 * opens, with a notice that says from which frame on it differs.
 */

import { isUntitledTrace } from '../engine/script-text.js';
import { cardsToRestore } from './saved/kept-cards.js';
import { FRAMES_MAX, replay } from './saved/journal.js';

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
  const branches = [{ frames: Math.min(seen.frames, FRAMES_MAX), isDecided: seen.isEnded, trail }];
  const saved = { actions: [], branches, branch: 0, frame, columns, fingerprint };
  const { differences } = await replay(lab, saved, signal, watcher);
  const isStopped = watcher?.isCancelled() ?? false;
  if (seen.branch !== '') lab.rename(0, seen.branch);
  if (link.traceTitle && isUntitledTrace(lab.setup)) lab.setup.title = link.traceTitle;
  const status = lab.seek(frame);
  const notices = [...lab.warnings];
  if (!isStopped && columns === null) {
    // A different length suggests that behaviour changed, but a branch's script may also just reach its verdict later.
    if (status.frames !== seen.frames) notices.push('An earlier version of the lab made this link.');
  } else notices.push(...differences.map((difference) => noticeOf(difference, 'This run', 'linked')));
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
  const { isFree, tab = '', unit = null } = record;
  const { failure, differences, ...traces } = await replay(lab, record, signal, watcher);
  const isStopped = watcher?.isCancelled() ?? false;
  const notices = [...lab.warnings, ...(isStopped ? ['The replay was stopped.'] : [])];
  const { branches } = lab.status();
  for (const difference of differences) {
    const subject = record.branches.length > 1 ? `The branch “${branches[difference.branch]?.name}”` : 'This run';
    notices.push(noticeOf(difference, subject, 'saved'));
  }
  if (failure !== '') notices.push(failure);
  const combined = joined(notices, isStopped ? lab.setup.version : record.version, lab.setup.version);
  const cards = cardsToRestore(record.cards, notices.length === lab.warnings.length);
  return { lab, notices: combined, unit, tab, isPlaced: true, isLinked: true, isFree, traces, cards };
}

/** @param {import('../engine/shapes.js').BranchDifference} difference @param {string} subject @param {'linked' | 'saved'} stored */
function noticeOf({ first, last, error }, subject, stored) {
  if (error !== null) return `${subject} cannot be compared with the ${stored} one. ${error}`;
  const from = first === last ? `step ${first}` : `a step between ${first} and ${last}`;
  return `${subject} differs from the ${stored} one from ${from} on.`;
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
