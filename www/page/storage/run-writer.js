/**
 * Writes the open runs to the store: an edited run until the user discards it, and an unedited one while it is shown,
 * so that a reload returns to it.
 */

import { BrokenCoreError } from '../../lab/engine/engine-error.js';
import { captureRun } from '../../lab/run/saved/capture.js';
import { ownPlugin } from '../../lab/run/plugin-code.js';
import { aboutOf, hasWork, isHome } from '../runs/runs.js';
import { claimKey } from './stored-runs.js';

/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {import('./store.js').Entry} Entry */

/**
 * A run's place in the store. `entry` is the last one that was written, and `isConfirmed` says that the write succeeded.
 * While it is under way, `hasFailed` is still about the one before.
 * @typedef {import('./stored-runs.js').Claim & {entry: Entry | null, isConfirmed: boolean, hasFailed: boolean,
 *   isTooLarge: boolean}} Slot
 */

/**
 * @param {object} options
 * @param {(entries: Record<string, Entry | null>) => Promise<boolean>} options.write - resolves with its success
 * @param {(run: Run) => boolean} options.isFirstScreen - the start of the course, which is no place to return to
 * @param {(words: string) => void} options.warn
 */
export function createRunWriter({ write, isFirstScreen, warn }) {
  /** @type {Map<Run, Slot>} */
  const slots = new Map();

  /**
   * @param {Run} run
   * @param {Entry | null} entry
   * @param {Record<string, Entry | null>} [others] - written in the same transaction
   */
  async function put(run, entry, others = {}) {
    const slot = slotOf(run);
    Object.assign(slot, { entry, isConfirmed: false });
    const isWritten = await write({ ...others, [slot.key]: entry });
    if (slot.entry === entry) Object.assign(slot, { isConfirmed: isWritten, hasFailed: !isWritten });
  }

  /** @param {Run} run @param {string} [key] - under which this tab stored it before a reload */
  function slotOf(run, key) {
    const slot = slots.get(run) ?? {
      ...claimKey(key),
      entry: null,
      isConfirmed: true,
      hasFailed: false,
      isTooLarge: false,
    };
    slots.set(run, slot);
    return slot;
  }

  /** @param {Run} run @param {boolean} isCurrent - its tab shows it */
  function save(run, isCurrent) {
    try {
      capture(run, isCurrent);
    } catch (error) {
      // The element reports a broken core itself, and offers to resume the run. The last saved state stays.
      if (!(error instanceof BrokenCoreError)) throw error;
    }
  }

  /** @param {Run} run @param {boolean} isCurrent */
  function capture(run, isCurrent) {
    const { element, address } = run;
    const lab = /** @type {import('../../lab/run/saved/journal.js').JournalledLab | null} */ (element.lab);
    if (!lab) return;
    run.hasWork = hasWork(run);
    // A stranger's code must not run unasked on the next visit.
    const isShown = isCurrent && !isHome(run) && ownPlugin(lab.setup)?.from === undefined;
    if (!run.hasWork && (!isShown || isFirstScreen(run))) {
      if (slots.get(run)?.entry) void put(run, null);
      return;
    }
    const slot = slotOf(run);
    // Computing the trails of a run that is still growing would make it stutter. A home cluster is saved while its
    // page closes, which leaves no time for them.
    const hasTrails = !isHome(run) && (element.paused || document.hidden);
    const saved = captureRun(
      lab,
      { isFree: element.isFree, address, ...element.shownView, cards: element.keptCards },
      { hasTrails },
    );
    if ('error' in saved && !slot.isTooLarge)
      warn(`This run is not saved any more: ${saved.error}. The last saved state stays.`);
    slot.isTooLarge = 'error' in saved;
    const text = 'text' in saved ? saved.text : slot.entry?.text;
    /** @type {Entry} */
    const entry = { format: 1, text, savedAt: 0, hasWork: run.hasWork, isShown, about: aboutOf(run) };
    const isStored = slot.isConfirmed && JSON.stringify(entry) === JSON.stringify({ ...slot.entry, savedAt: 0 });
    if (text !== undefined && !isStored) void put(run, { ...entry, savedAt: Date.now() });
  }

  return { slots, put, save, adopt: slotOf };
}
