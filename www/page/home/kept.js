/**
 * Keeps the clusters that a visitor has changed on the home screen across a reload. They belong to the browser's tab and
 * go with it, so a new visit starts on real workers, and the library does not fill up with them.
 */

import { isSaving, setSetting, setting } from '../storage/store.js';
import { captureRun } from '../../run/saved/capture.js';
import { readRecord } from '../../run/saved/record.js';

/** The sessionStorage prefix of a protocol's saved run. */
const KEPT = 'consensus-lab.home.';

/** @param {string} key - the protocol's */
export function forgetCluster(key) {
  setSetting(KEPT + key, null, 'sessionStorage');
}

/** @param {string} key @param {import('../../run/saved/journal.js').JournalledLab} lab */
export function keepCluster(key, lab) {
  if (!isSaving()) return forgetCluster(key);
  // Trails would take too long while the page closes, and a recording has checksums of its own.
  const saved = captureRun(lab, { isFree: true, address: '', tab: 'over-time', unit: 'key' }, { hasTrails: false });
  if ('text' in saved) setSetting(KEPT + key, saved.text, 'sessionStorage');
}

/** @param {string} key @param {(words: string) => void} warn @returns {import('../../run/open.js').Past | null} */
export function keptCluster(key, warn) {
  const text = isSaving() && setting(KEPT + key, 'sessionStorage');
  if (!text) return null;
  const refuse = (/** @type {string} */ why) => {
    forgetCluster(key);
    warn(`Your cluster cannot be continued, so a new one has started: ${why.replace(/\.$/, '')}.`);
  };
  const reading = readRecord(text);
  if ('record' in reading) return { record: Promise.resolve(reading.record), refuse };
  refuse(reading.error);
  return null;
}
