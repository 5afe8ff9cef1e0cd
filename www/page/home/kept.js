/**
 * Keeps the clusters that a visitor has changed on the home screen across a reload. They belong to the browser's tab, so
 * a new visit starts on real workers, and finds them among the stored runs.
 */

import { isSaving, setSetting, setting } from '../storage/store.js';
import { captureRun } from '../../lab/run/saved/capture.js';
import { readRecord } from '../../lab/run/saved/record.js';

/** The sessionStorage prefix of a protocol's saved run. */
const KEPT = 'consensus-lab.home.';
/** The sessionStorage prefix of its key among the stored runs. */
const STORED_AS = 'consensus-lab.home-key.';

/** @param {string} key - the protocol's */
export function forgetCluster(key) {
  for (const prefix of [KEPT, STORED_AS]) setSetting(prefix + key, null, 'sessionStorage');
}

/**
 * The key among the stored runs that a kept cluster goes on using. A duplicate of the tab needs one of its own.
 * @param {string} key - the protocol's
 */
export function storedKeyOf(key) {
  const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  return arrival?.type === 'reload' ? setting(STORED_AS + key, 'sessionStorage') : null;
}

/** @param {import('./cluster.js').HomeCluster} cluster @param {string | null} storedKey */
export function keepCluster({ home: { key }, lab, element }, storedKey) {
  if (!isSaving()) return forgetCluster(key);
  if (!lab) return;
  setSetting(STORED_AS + key, storedKey, 'sessionStorage');
  const removed = element.shownView?.removed ?? [];
  // Trails would take too long while the page closes, and a recording has checksums of its own.
  const saved = captureRun(
    lab,
    { isFree: true, address: '', tab: 'over-time', unit: 'key', removed, cards: element.keptCards },
    { hasTrails: false },
  );
  if ('text' in saved) setSetting(KEPT + key, saved.text, 'sessionStorage');
}

/** @param {string} key @param {(words: string) => void} warn @returns {import('../../lab/run/open.js').Past | null} */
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
