/**
 * Decides when the page's runs are saved in the browser, and restores them: the shown one after a reload, and the
 * others from the list.
 */

import { followSaving, hasRefusedDraft, listDrafts } from './drafts.js';
import { createRunWriter } from './run-writer.js';
import { hasWork, isHome } from '../runs/runs.js';
import * as store from './store.js';
import { createStoredNotice } from './stored-notice.js';
import { SHOWN, cannotContinue, createStoredRuns } from './stored-runs.js';
import { showsTrace } from '../../lab/element/scene.js';

/** @typedef {import('../runs/runs.js').Run} Run */
/** @typedef {import('./store.js').Entry} Entry */
/** @typedef {import('../../lab/run/open.js').Past} Past */

/**
 * @typedef {object} Options
 * @property {Parameters<typeof createStoredNotice>[0] & {box: HTMLInputElement}} parts - `box` enables saving
 * @property {ReturnType<typeof import('../runs/runs.js').createRuns>} runs
 * @property {(run: Run) => boolean} isFirstScreen
 * @property {(script: string, isInPlace: boolean) => void} open - opens a run in front of the shown one
 * @property {(about: Entry['about'], isReload: boolean) => void} onRestore - the shown run is a stored one
 * @property {() => void} onList - the list of stored runs has changed
 * @property {(words: string) => void} notify
 * @property {(words: string) => void} warn
 * @property {(words: string) => void} retract - takes back a warning
 */

/**
 * `current` is the run that a reload continues: the shown one, or the one before it while that is opening.
 * @typedef {Options & {writer: ReturnType<typeof createRunWriter>, stored: ReturnType<typeof createStoredRuns>,
 *   current: Run | null, timer: number}} Autosave
 */

/** The save interval during playback, and the debounce delay while paused. The URL has been updated by then. */
const WRITE_AFTER_MS = 1000;
/** Events after which a run may need saving. */
const CHANGES = [
  'lab-ready',
  'lab-framechange',
  'lab-pause',
  'lab-branch',
  'lab-ruleschange',
  'lab-branch-edit',
  'lab-address-written',
];
const FORGET_QUESTION =
  'Delete all runs, scripts, protocols and stories that are stored in this browser? Those that are open stay until you close their tab.';

/** @param {Options} options */
export function createAutosave(options) {
  const { parts, runs } = options;
  const writer = createRunWriter({ ...options, write: (entries) => write(options, entries) });
  const stored = createStoredRuns({
    write: (entries) => write(options, entries),
    isOpen: (key) => [...writer.slots.values()].some((slot) => slot.key === key),
    onChange: () => {
      showProblem(stored.problem());
      options.onList();
    },
  });
  /** @type {Autosave} */
  const autosave = { ...options, writer, stored, current: null, timer: 0 };
  const onOpen = (/** @type {string} */ key, isInPlace = false) => openStored(autosave, key, isInPlace);
  const showProblem = createStoredNotice(parts, { onOpen, onDiscard: stored.discard });
  runs.listen({
    onHide: (run) => writer.save(run, run === autosave.current),
    onClose: (run, isDiscarded) => onClose(autosave, run, isDiscarded),
  });
  for (const name of CHANGES)
    document.addEventListener(name, ({ target }) => target === runs.shown().element && changed(autosave));
  document.addEventListener(
    'lab-attempt-end',
    ({ target }) => target === runs.shown().element && keepAttempt(autosave),
  );
  document.addEventListener('lab-error', ({ target }) => {
    const run = runs.shown();
    if (target === run.element && run !== autosave.current && !run.element.lab) turnTo(autosave, null);
  });
  window.addEventListener('pagehide', () => onPageHide(autosave));
  window.addEventListener('beforeunload', (event) => wouldLoseWork(autosave) && event.preventDefault());
  window.addEventListener('pageshow', ({ persisted }) => persisted && store.setSetting(SHOWN, null, 'sessionStorage'));
  document.addEventListener('visibilitychange', () => document.hidden && flush(autosave));
  parts.box.checked = store.isSaving();
  parts.box.addEventListener('change', () => void switched(autosave));
  window.addEventListener('storage', ({ key }) => key === store.SWITCH && followSwitch(autosave));
  return {
    /** Call it after a change that the element does not announce, such as a switch to another open run. */
    changed: () => changed(autosave),
    /** The stored run that the page opens with; null if there is certainly none. */
    past: () => (store.isSaving() && store.isUsed() ? firstPast(autosave) : null),
    /** The stored run that the home screen offers: the last one shown, or else the last one edited. */
    async latest() {
      if (!store.isSaving() || !store.isUsed()) return undefined;
      const chosen = await stored.choose().catch((error) => report(options, error));
      return chosen?.run ?? stored.edited()[0];
    },
    keyOf: (/** @type {Run} */ run) => writer.slots.get(run)?.key ?? null,
    adopt: writer.adopt,
    stored: stored.edited,
    open: onOpen,
    discard: stored.discard,
    /** Looks for the runs of tabs that have closed since. */
    refresh: () =>
      void (store.isSaving() && store.isUsed() && stored.refresh().catch((error) => report(options, error))),
  };
}

/**
 * @param {Options} options
 * @param {Record<string, Entry | null>} entries
 * @returns {Promise<boolean>} whether they were written
 */
async function write(options, entries) {
  if (!store.isSaving()) return false;
  try {
    await store.put(entries);
    options.retract(options.parts.box.title);
    Object.assign(options.parts.box, { checked: store.isSaving(), title: '' });
    return true;
  } catch (error) {
    report(options, error);
    return false;
  }
}

/**
 * Reports a failure of the store once. Saving is tried again after the next change.
 * @param {Options} options
 * @param {unknown} error
 */
function report({ parts: { box }, warn }, error) {
  const words = `Runs cannot be saved here: ${/** @type {Error} */ (error).message}.`;
  if (box.title !== words) warn(words);
  Object.assign(box, { checked: false, title: words });
}

/** Saves the shown run soon. @param {Autosave} autosave */
function changed(autosave) {
  const run = autosave.runs.shown();
  if (run.element.lab) turnTo(autosave, run);
  if (!store.isSaving() || isHome(run) || (autosave.timer !== 0 && !run.element.paused)) return;
  clearTimeout(autosave.timer);
  autosave.timer = window.setTimeout(() => void settled(autosave), WRITE_AFTER_MS);
}

/** @param {Autosave} autosave */
async function settled(autosave) {
  autosave.timer = 0;
  const run = autosave.runs.shown();
  const { element } = run;
  // For a paused run, compute the URL directly: the address bar may not be updated yet.
  const address = element.lab && element.paused ? await element.toAddress().catch(() => location.hash) : location.hash;
  if (run !== autosave.runs.shown() || !element.lab) return;
  run.address = address;
  autosave.writer.save(run, true);
}

/** @param {Autosave} autosave @param {Run | null} run */
function turnTo(autosave, run) {
  const { current: before, writer } = autosave;
  autosave.current = run;
  if (before && before !== run && writer.slots.has(before)) writer.save(before, false);
}

/** Stores the shown run as one of its own, because its element is about to open another. @param {Autosave} autosave */
function keepAttempt({ runs, writer, stored }) {
  const run = runs.shown();
  writer.save(run, false);
  const entry = writer.slots.get(run)?.entry;
  if (entry) {
    const key = store.newKey();
    void writer.put(run, null, { [key]: entry });
    stored.list(key, entry);
  }
  Object.assign(run, { hasWork: false, given: null });
}

/** Saves every run that is not known to be stored as it is. @param {Autosave} autosave */
function flush({ runs, writer, current }) {
  if (!store.isSaving()) return;
  if (current === runs.shown()) current.address = location.hash;
  for (const run of [runs.shown(), ...runs.others()])
    if (run === current || writer.slots.get(run)?.isConfirmed === false) writer.save(run, run === current);
}

/** Whether the user has work that should be stored, and cannot be. @param {Autosave} autosave */
function wouldLoseWork({ runs, writer }) {
  const isLost = (/** @type {Run} */ run) => {
    const { lab } = run.element;
    const slot = writer.slots.get(run);
    // A trace is still in its file.
    return lab && (slot?.isTooLarge || slot?.hasFailed) && !showsTrace(lab) && hasWork(run);
  };
  return store.isSaving() && (hasRefusedDraft() || [runs.shown(), ...runs.others()].some(isLost));
}

/** @param {Autosave} autosave */
function onPageHide(autosave) {
  const { runs, writer, current } = autosave;
  if (!store.isSaving()) return;
  flush(autosave);
  for (const { key, entry, isConfirmed } of writer.slots.values())
    if (entry && !isConfirmed) store.putWhileClosing(key, entry);
  // A run that is being opened from its address is opened from it again.
  if (current !== runs.shown() && location.hash !== '') return;
  // Before the store has been read, the key from the last page still stands.
  if (!current) return;
  // The home screen continues its clusters itself.
  store.setSetting(SHOWN, isHome(current) ? '' : (writer.slots.get(current)?.key ?? ''), 'sessionStorage');
}

/** @param {Autosave} autosave @param {Run} run @param {boolean} isDiscarded */
function onClose({ writer, stored }, run, isDiscarded) {
  if (!isDiscarded) writer.save(run, false);
  const slot = writer.slots.get(run);
  if (!slot) return;
  if (!isDiscarded && slot.entry?.hasWork) stored.list(slot.key, slot.entry);
  else if (slot.entry) void writer.put(run, null);
  writer.slots.delete(run);
  slot.release();
}

/** @param {Autosave} autosave @returns {Past} */
function firstPast(autosave) {
  const first = autosave.runs.shown();
  /** @type {Past} */
  const past = { record: Promise.resolve(null), refuse: () => {} };
  const continued = async () => {
    const chosen = await autosave.stored.choose().catch((error) => report(autosave, error));
    if (!chosen || first !== autosave.runs.shown()) return null;
    const { record, ...handlers } = take(autosave, chosen.run, chosen.isReload);
    Object.assign(past, handlers);
    // The element opens again for the lesson.
    if (first.lesson) first.element.past = past;
    return record;
  };
  past.record = continued();
  return past;
}

/** @param {Autosave} autosave @param {string} key @param {boolean} isInPlace */
function openStored(autosave, key, isInPlace) {
  const found = autosave.stored.get(key);
  if (!found) return;
  autosave.open(found.record.script, isInPlace);
  autosave.runs.shown().element.past = take(autosave, found, false);
}

/**
 * Makes a stored run the shown one, whose element has not opened yet.
 * @param {Autosave} autosave
 * @param {import('./stored-runs.js').StoredRun} found
 * @param {boolean} isReload
 * @returns {Past}
 */
function take(autosave, { key, entry: { problem: _, ...entry }, record }, isReload) {
  const { runs, writer, stored, onRestore } = autosave;
  const run = Object.assign(runs.shown(), { hasWork: entry.hasWork, address: record.address });
  void writer.put(run, entry, { [key]: null });
  stored.list(key, null);
  turnTo(autosave, run);
  onRestore(entry.about, isReload);
  /** Keeps the original, which the next save would overwrite. @param {string} problem @param {Entry | null} left */
  const setAside = (problem, left) => {
    const [aside, original] = [store.newKey(), { ...entry, problem }];
    void writer.put(run, left, entry.hasWork ? { [aside]: original } : {});
    if (entry.hasWork) stored.list(aside, original);
  };
  return {
    record: Promise.resolve(record),
    onDiffer(isStopped) {
      const differs = 'This version plays the stored run differently. The original can be downloaded.';
      setAside(isStopped ? 'The replay was stopped early. The whole run is still stored.' : differs, entry);
    },
    refuse(why) {
      setAside(cannotContinue(why), null);
      run.hasWork = false;
      if (run === runs.shown()) onRestore({}, false);
    },
  };
}

/** @param {Autosave} autosave */
async function switched(autosave) {
  const { parts, stored, notify } = autosave;
  const hasStored = store.isUsed() || listDrafts().length > 0;
  if (!parts.box.checked && hasStored && !confirm(FORGET_QUESTION)) {
    parts.box.checked = true;
    return;
  }
  store.setSetting(store.SWITCH, parts.box.checked ? null : 'no');
  followSwitch(autosave);
  if (!store.isSaving()) {
    const deleted = () => notify('Saving is off; the stored runs and drafts were deleted.');
    await store.empty().then(deleted, (error) => report(autosave, error));
  } else if (await write(autosave, Object.fromEntries(stored.all()))) notify('Saved. A reload will continue this run.');
}

/** The switch applies to all tabs, and turning it off empties the store. @param {Autosave} autosave */
function followSwitch(autosave) {
  autosave.parts.box.checked = store.isSaving();
  followSaving();
  if (!store.isSaving()) for (const key of autosave.stored.all().keys()) autosave.stored.list(key, null);
  autosave.onList();
  for (const slot of autosave.writer.slots.values()) slot.isConfirmed = false;
  flush(autosave);
}
