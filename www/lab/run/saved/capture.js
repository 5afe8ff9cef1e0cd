/**
 * Captures a run as a saved run, with the settings and fingerprints that let a later version replay and verify it.
 * reopen.js does the reverse.
 */

import { coveredColumns } from './journal.js';
import { writeRecord } from './record.js';

/** @typedef {import('./journal.js').JournalledLab} JournalledLab */

/**
 * The text of a saved run, with all branches.
 * @param {JournalledLab} lab
 * @param {Pick<import('./record.js').Record, 'isFree' | 'address' | 'tab' | 'unit' | 'removed' | 'plugin' | 'cards'>} view
 * @param {{hasTrails?: boolean}} [options] - without trails only the shown frame can be verified
 */
export function captureRun(lab, view, { hasTrails = true } = {}) {
  const { branch, frame } = lab.status();
  const seen = lab.lastSeen();
  const branches = seen.branches.map((one, id) => (hasTrails ? { ...one, trail: lab.trail(id, one.frames) } : one));
  return writeRecord({
    ...seen,
    branches,
    columns: coveredColumns(lab),
    fingerprint: lab.fingerprint(branch, frame),
    ...view,
  });
}
