/**
 * Keeps the shown run in the browser and gives it back after a reload: what the lab shows comes in, a record goes to
 * the store now and then, and at the start the kept run goes out. What cannot be continued is refused with a sentence
 * and stays to be downloaded.
 */

import { captureRun } from '../run/capture.js';
import { readRecord } from '../run/record.js';
import * as store from './store.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../run/open.js').Past} Past */
/** @typedef {import('../run/record.js').Record} Record */

/**
 * While a run plays it is written as often as this; one that stands still, once it has not changed for so long. The
 * address tells of the shown moment by then.
 */
const WRITE_AFTER_MS = 1000;
/** Says "no" where a person has switched it off. */
const SWITCH = 'consensus-lab.keep';
/** The name under which the browser knows which of its tabs keeps the run. */
const KEEPER = 'consensus-lab.keeper';
/** A tab that was just reloaded or closed may have that name for a moment still. */
const KEEPER_PATIENCE_MS = 1500;
/** Is there once something was stored: who comes for the first time does not wait for an empty store. */
const STORED = 'consensus-lab.stored';

/**
 * What the page shows of it.
 * @typedef {object} KeepParts
 * @property {HTMLInputElement} box - the switch
 * @property {HTMLElement} room - for what is kept and not shown
 * @property {HTMLElement} words
 * @property {HTMLElement} goOn
 * @property {HTMLElement} download
 * @property {HTMLElement} forget
 */

/**
 * @typedef {object} Options
 * @property {KeepParts} parts
 * @property {() => ConsensusLab} shown
 * @property {() => boolean} isWorthIt - the shown run is more than a first look
 * @property {(record: Record, past: Past) => void} onGoOn - another run is to take the place of the shown one
 * @property {(words: string) => void} say
 */

/**
 * @typedef {Options & {
 *   isOn: boolean,
 *   isKeeper: boolean,
 *   keeper: Promise<void>,
 *   isRead: boolean,
 *   isTooLarge: boolean,
 *   timer: number,
 *   written: string,
 *   offered: {shelf: 'aside' | 'refused', thing: unknown} | null,
 * }} Keep
 * `isKeeper`: there is one kept run, and the tab that was there first keeps it as long as it is open; `keeper`: it is
 * known by now;
 * `isRead`: the store has been read, so that nothing is written over unseen; `written`: what lies in the store as far
 * as this page knows; `offered`: what the room shows
 */

/** After each of these the run may be another than the one that was written. */
const CHANGES = ['lab-ready', 'lab-framechange', 'lab-pause', 'lab-branch', 'lab-ruleschange'];

/**
 * @param {Options} options
 * @returns {{past: () => Past | null, changed: () => void}} `past`: the run that the page is to open with, where one
 *   was kept; `changed`: another open run is shown
 */
export function createKeep(options) {
  const { parts, shown } = options;
  /** @type {Keep} */
  const keep = {
    ...options,
    isOn: setting(SWITCH) !== 'no',
    isKeeper: false,
    keeper: Promise.resolve(),
    isRead: setting(STORED) === null,
    isTooLarge: false,
    timer: 0,
    written: '',
    offered: null,
  };
  parts.box.checked = keep.isOn;
  keep.keeper = becomeKeeper().then((isKeeper) => {
    keep.isKeeper = isKeeper;
    if (!isKeeper) standBack(keep);
  });
  parts.box.addEventListener('change', () => switched(keep));
  parts.goOn.addEventListener('click', () => void goOn(keep));
  parts.download.addEventListener('click', () => download(keep));
  parts.forget.addEventListener('click', () => void forget(keep));
  const changed = () => {
    if (!keep.isOn || (keep.timer !== 0 && !shown().paused)) return;
    clearTimeout(keep.timer);
    keep.timer = window.setTimeout(() => void settled(keep), WRITE_AFTER_MS);
  };
  for (const name of CHANGES) document.addEventListener(name, changed);
  window.addEventListener('pagehide', () => write(keep));
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) write(keep);
  });
  return {
    changed,
    past: () => (keep.isOn && !keep.isRead ? pastOf(keep, read(keep), () => keep.written) : null),
  };
}

/**
 * A stored run that does not reopen as it was stays available for download: the next write would replace it.
 * @param {Keep} keep
 * @param {Past['record']} record
 * @param {() => unknown} original - as it was stored
 * @returns {Past}
 */
function pastOf(keep, record, original) {
  const differs = 'This version plays the stored run differently. The original can be downloaded.';
  return {
    record,
    refuse: (why) => void refuse(keep, original(), why),
    onDiffer: () => void setAside(keep, { thing: original(), words: differs }),
  };
}

/**
 * Whether no other tab keeps the run. This one does from now on, until it is closed.
 * @returns {Promise<boolean>}
 */
function becomeKeeper() {
  // Without a secure address no tab knows of the others.
  if (!navigator.locks) return Promise.resolve(true);
  return new Promise((resolve) => {
    const untilClosed = () => {
      resolve(true);
      return new Promise(() => {});
    };
    const signal = AbortSignal.timeout(KEEPER_PATIENCE_MS);
    navigator.locks.request(KEEPER, { signal }, untilClosed).catch(() => resolve(false));
  });
}

/** Another tab keeps its run, and this one takes nothing from it. @param {Keep} keep */
function standBack({ parts, isOn, say }) {
  const words = 'Another tab keeps its run in this browser: what you do in this one is not kept.';
  Object.assign(parts.box, { checked: false, disabled: true, title: words });
  if (isOn) say(words);
}

/**
 * Asks something of the store; where it cannot be had, nothing is kept from now on, and that is said.
 * @param {Keep} keep
 * @param {() => Promise<unknown>} work
 */
async function attempt(keep, work) {
  try {
    return await work();
  } catch (error) {
    keep.isOn = false;
    const words = `Runs cannot be saved here: ${/** @type {Error} */ (error).message}.`;
    Object.assign(keep.parts.box, { checked: false, disabled: true, title: words });
    keep.say(words);
    return undefined;
  }
}

/** @param {Keep} keep @returns {Promise<Record | null>} */
async function read(keep) {
  await keep.keeper;
  if (!keep.isKeeper) return null;
  const [run, aside, refused] = /** @type {unknown[]} */ (
    (await attempt(keep, () => store.take(['run', 'aside', 'refused']))) ?? []
  );
  keep.isRead = true;
  if (isThere(aside)) offer(keep, 'aside', aside);
  if (isThere(refused)) offer(keep, 'refused', refused);
  if (!isThere(run)) return null;
  const reading = readRecord(run);
  if ('error' in reading) {
    await refuse(keep, run, reading.error);
    return null;
  }
  const { record } = reading;
  if (location.hash !== '' && location.hash !== record.address) {
    await attempt(keep, () => store.put({ aside: run, run: null }));
    offer(keep, 'aside', run);
    return null;
  }
  keep.written = String(run);
  return record;
}

/** @param {Keep} keep @param {unknown} thing @param {string} why */
async function refuse(keep, thing, why) {
  const end = 'A new one has begun; what was stored can be downloaded.';
  await setAside(keep, { thing, words: `The stored run cannot be continued: ${why.replace(/\.$/, '')}. ${end}` });
}

/** @param {Keep} keep @param {{thing: unknown, words: string}} refused */
async function setAside(keep, refused) {
  keep.written = '';
  offer(keep, 'refused', refused);
  await attempt(keep, () => store.put({ refused, run: null }));
}

/** @param {Keep} keep @param {'aside' | 'refused'} shelf @param {unknown} thing */
function offer(keep, shelf, thing) {
  const { words, goOn, download, room } = keep.parts;
  keep.offered = { shelf, thing };
  const reading = readRecord(shelf === 'aside' ? thing : thingOf(thing));
  const title = 'record' in reading ? `“${reading.record.title}”` : 'A run';
  words.textContent =
    shelf === 'aside'
      ? `${title} is saved in this browser as you left it. The link was opened instead.`
      : wordsOf(thing);
  // What an earlier version refused, this one may open.
  goOn.hidden = shelf === 'refused' && 'error' in reading;
  download.hidden = false;
  room.hidden = false;
}

/** @param {Keep} keep */
async function goOn(keep) {
  if (!keep.offered) return;
  const { shelf } = keep.offered;
  const thing = shelf === 'aside' ? keep.offered.thing : thingOf(keep.offered.thing);
  const reading = readRecord(thing);
  keep.parts.room.hidden = true;
  if ('error' in reading) {
    await refuse(keep, thing, reading.error);
    return;
  }
  await attempt(keep, () => store.put({ [shelf]: null }));
  const { record } = reading;
  keep.onGoOn(
    record,
    pastOf(keep, Promise.resolve(record), () => thing),
  );
}

/** @param {Keep} keep */
function download({ offered }) {
  const thing = offered?.shelf === 'refused' ? thingOf(offered.thing) : offered?.thing;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([textOf(thing)], { type: 'text/plain' }));
  link.download = 'consensus-lab-run.txt';
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href));
}

/** @param {Keep} keep */
async function forget(keep) {
  const { offered } = keep;
  keep.parts.room.hidden = true;
  if (offered) await attempt(keep, () => store.put({ [offered.shelf]: null }));
  keep.offered = null;
}

/** The run has not changed for a while, or plays. @param {Keep} keep */
async function settled(keep) {
  keep.timer = 0;
  const element = keep.shown();
  // What the address will say of a run that stands still, should it not say so yet.
  const url = element.lab && element.paused ? await element.toURL().catch(() => location.href) : location.href;
  if (element === keep.shown() && keep.timer === 0) write(keep, new URL(url).hash);
}

/** @param {Keep} keep @param {string} [address] */
function write(keep, address = location.hash) {
  clearTimeout(keep.timer);
  keep.timer = 0;
  const element = keep.shown();
  if (!keep.isOn || !keep.isKeeper || !keep.isRead || !element.lab) return;
  const outcome = keep.isWorthIt() ? savedRunOf(element, address) : { text: '' };
  const error = 'error' in outcome ? outcome.error : '';
  if (error !== '' && !keep.isTooLarge) {
    keep.say(`This run is not saved any more: ${error}. The last saved state stays.`);
  }
  keep.isTooLarge = error !== '';
  if (!('text' in outcome) || outcome.text === keep.written) return;
  keep.written = outcome.text;
  set(STORED, 'yes');
  void attempt(keep, () => store.put({ run: outcome.text === '' ? null : outcome.text }));
}

/** @param {Keep} keep */
function switched(keep) {
  keep.isOn = keep.parts.box.checked;
  set(SWITCH, keep.isOn ? null : 'no');
  if (keep.isOn) {
    keep.isRead = true;
    write(keep);
    keep.say('Saved. A reload will continue this run.');
    return;
  }
  keep.written = '';
  keep.offered = null;
  keep.parts.room.hidden = true;
  set(STORED, null);
  void attempt(keep, store.empty).then(() => keep.isOn || keep.say('Saving is off; the saved run was deleted.'));
}

/** @param {ConsensusLab} element @param {string} address */
function savedRunOf(element, address) {
  const lab = /** @type {import('../run/journal.js').JournalledLab} */ (element.lab);
  // Computing the trails of a run that is still growing would make it stutter.
  const hasTrails = element.paused || document.hidden;
  return captureRun(lab, { isFree: element.isFree, address, ...element.shownView }, { hasTrails });
}

/** @param {unknown} thing */
function isThere(thing) {
  return thing !== undefined && thing !== null;
}

/** @param {unknown} refused - as `refuse` has stored it, unless somebody else has */
function wordsOf(refused) {
  const { words } = /** @type {{words?: unknown}} */ (refused);
  return typeof words === 'string' ? words : 'A stored run could not be continued; it can be downloaded.';
}

/** @param {unknown} refused */
function thingOf(refused) {
  return typeof refused === 'object' && refused !== null && 'thing' in refused ? refused.thing : refused;
}

/** @param {unknown} thing */
function textOf(thing) {
  if (typeof thing === 'string') return thing;
  try {
    return JSON.stringify(thing) ?? String(thing);
  } catch {
    return String(thing);
  }
}

/** @param {string} name */
function setting(name) {
  try {
    return localStorage.getItem(name);
  } catch {
    return null;
  }
}

/** @param {string} name @param {string | null} value */
function set(name, value) {
  try {
    if (value === null) localStorage.removeItem(name);
    else localStorage.setItem(name, value);
  } catch {
    // Where nothing may be remembered, the next visit begins as the first.
  }
}
