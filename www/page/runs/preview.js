/**
 * Follows the file that `consensus-lab serve` was given. A script is shown again after each save, and frames as they come.
 * A run that a link has opened is never replaced, and only gains the frames that continue its own.
 */

import { followedFile } from './core-query.js';
import { examine } from './open-file.js';
import { OWN, hasWork, isHome } from './runs.js';
import { errorIn } from '../editor/check-script.js';
import { placeOf, returnTo } from '../editor/keep-place.js';
import { showsFrames } from '../../lab/element/scene.js';
import { isScript } from '../../lab/engine/script-text.js';
import { readText } from '../../lab/engine/text-file.js';
import { diagnosticOf, messageOf } from '../../lab/run/open.js';
import { isSavedRun } from '../../lab/run/saved/record.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'warn'> & {retract: (words: string) => void}} Page */

/** @typedef {import('./runs.js').Run} Run */

const POLL_MS = 400;
/** A large file is read less often, so that reading takes at most this share of the time. */
const BUSY_SHARE = 0.2;
const OTHER_RUN =
  'This is the linked run. The file has changed: to follow it, open the address that “serve” has printed.';

/** @param {Page} page */
export async function followServedScript(page) {
  const src = followedFile();
  if (!src) return;
  const first = page.runs.shown();
  const lab = await first.element.ready.catch(() => null);
  let known = await read(src);
  if (isSavedRun(known ?? '')) return;
  // A file that could not be opened may only end in the middle of a line.
  let previous = lab ? known : null;
  // A reload continues the tab's run, which may be older than the file. And the file may have grown since it was opened.
  const script = first.lesson?.text || lab?.setup.script || lab?.script();
  const isOlder = !lab || (isTheFiles(first) && script !== known && script !== (await keptOf(known)));
  if (isOlder && !first.isLinked) known = framesOf(first);
  let warning = '';
  /** The last text that was dealt with, and the linked run that was shown then. @type {{text?: string, linked?: Run | null}} */
  let tried = {};
  for (let pauseMs = POLL_MS; ;) {
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    const beganMs = performance.now();
    const whole = document.hidden ? null : await read(src);
    pauseMs = Math.max(POLL_MS, (performance.now() - beganMs) / BUSY_SHARE);
    // An editor may empty or remove the file for a moment while it saves.
    if (!whole) continue;
    // A program may be in the middle of a line.
    const text = whole === previous || isScript(whole) ? whole : whole.slice(0, whole.lastIndexOf('\n') + 1);
    previous = whole;
    const linked = page.runs.shown().isLinked ? page.runs.shown() : null;
    if (!text || (text === tried.text && linked === tried.linked)) continue;
    tried = { text, linked };
    const words = await (linked ? extendLinked(linked, text, known) : show(page, text, known));
    if (!linked && words === '') known = text;
    // A linked run's file may go on growing, and the user may have dismissed the warning.
    if (linked && words === warning) continue;
    page.retract(warning);
    warning = words;
    if (warning) page.warn(warning);
  }
}

/** The script of a file's run. A trace's lacks what its reader has skipped. @param {string | null} file */
async function keptOf(file) {
  const found = file === null || isScript(file) ? null : await examine(file);
  return (found && 'kept' in found && found.kept) || file;
}

/** What a file has after the frames of a run; null unless it continues those. @param {Run} run @param {string} file */
async function addedTo(run, file) {
  const frames = framesOf(run);
  if (frames === null) return null;
  const text = file.startsWith(frames) ? file : await keptOf(file);
  return text?.startsWith(frames) ? text.slice(frames.length) : null;
}

/** The text of the frames that a run shows; null if it has none. @param {Run} run */
const framesOf = ({ element: { lab } }) => (lab && showsFrames(lab) ? lab.lastSeen().script : null);

/** @param {Run} run @param {string} added @returns {Promise<string>} the warning, or empty */
function addFrames({ element }, added) {
  return element.addFrames(added).then(
    () => '',
    (error) => `The file cannot be shown. Line ${diagnosticOf(error)?.line}: ${messageOf(error)}`,
  );
}

/**
 * Adds what is new to the frames that are shown, or else opens the text as a run.
 * @param {Page} page @param {string} text @param {string | null} known - the text of the run that the file had last
 * @returns {Promise<string>} the warning, or empty
 */
async function show(page, text, known) {
  if (text === known) return '';
  const run = page.runs.shown();
  const added = await addedTo(run, text);
  if (added !== null) return added && addFrames(run, added);
  const error = await errorIn(text);
  if (!error) replace(page, text);
  const refusal = isScript(text) ? 'The saved script cannot be run' : 'The file cannot be shown';
  return error ? `${refusal}. ${error.where}${error.message}` : '';
}

/** The same for a linked run, which stays at its table. @param {Run} run @param {string} text @param {string | null} known */
async function extendLinked(run, text, known) {
  const { element } = run;
  await element.ready.catch(() => {});
  const added = await addedTo(run, text);
  if (added === '' || (framesOf(run) === null && text === known)) return '';
  if (added === null) return OTHER_RUN;
  const { frame } = element;
  const warning = await addFrames(run, added);
  if (element.lab && element.frame !== frame) await element.seek(frame);
  return warning;
}

/** @param {string} src @returns {Promise<string | null>} null if there is no file, or no server any more */
async function read(src) {
  try {
    const response = await fetch(src, { cache: 'no-store' });
    return response.ok ? await readText(await response.blob(), src) : null;
  } catch {
    return null;
  }
}

/** @param {Run} run */
function isTheFiles(run) {
  return (run.scenario ?? OWN) === OWN && !run.isEdited && !run.lesson?.id && !isHome(run);
}

/** A run in which the user has acted stays open behind the new one. @param {Page} page @param {string} text */
function replace({ runs, navigation }, text) {
  const last = runs.shown();
  const isInPlace = isTheFiles(last) && !hasWork(last);
  const place = placeOf(last.element);
  const { element } = navigation.open(text, { scenario: OWN, isInPlace, isNext: true });
  element.autoplay = false;
  element.dataset['file'] = followedFile().split('/').pop();
  if (last.lesson) element.dataset['card'] = last.lesson.card;
  else returnTo(element, place);
  if (isInPlace) element.addEventListener('lab-ready', () => runs.discard(last.id), { once: true });
}
