/** Follows the file that `consensus-lab serve` was given. A script is shown again after each save, and frames as they come. */

import { readCoreQuery } from './core-query.js';
import { OWN, hasWork, isHome } from './runs.js';
import { errorIn } from '../editor/check-script.js';
import { placeOf, returnTo } from '../editor/keep-place.js';
import { showsFrames } from '../../lab/element/scene.js';
import { isScript } from '../../lab/engine/script-text.js';
import { readText } from '../../lab/engine/text-file.js';
import { diagnosticOf, messageOf } from '../../lab/run/open.js';
import { isSavedRun } from '../../lab/run/saved/record.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'warn'> & {retract: (words: string) => void}} Page */

/** Where that server has the user's files. */
const OWN_FILES = '/own/';
const POLL_MS = 400;
/** A large file is read less often, so that reading takes at most this share of the time. */
const BUSY_SHARE = 0.2;

/** @param {Page} page */
export async function followServedScript(page) {
  const { core: src } = readCoreQuery(location.href, 'src');
  if (!src || !new URL(src).pathname.startsWith(OWN_FILES) || readCoreQuery(location.href, 'plugin').core) return;
  const first = page.runs.shown();
  const lab = await first.element.ready.catch(() => null);
  let known = await read(src);
  if (isSavedRun(known ?? '')) return;
  // A file that could not be opened may only end in the middle of a line.
  let previous = lab ? known : null;
  // A reload continues the tab's run, which may be older than the file. And the file may have grown since it was opened.
  if (!lab || (isTheFiles(first) && (first.lesson?.text || lab.setup.script || lab.script()) !== known))
    known = lab && showsFrames(lab) ? lab.script() : null;
  let warning = '';
  /** @type {string | null} */
  let refused = null;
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
    if (!text || text === refused || (text === known && !refused)) continue;
    const error = await show(page, text, known);
    page.retract(warning);
    warning = error && `${isScript(text) ? 'The saved script cannot be run' : 'The file cannot be shown'}. ${error}`;
    if (error) page.warn(warning);
    else known = text;
    refused = error ? text : null;
  }
}

/**
 * Adds what is new to the frames that are shown, or else opens the text as a run.
 * @param {Page} page @param {string} text @param {string | null} known - the text of the run that the file had last
 * @returns {Promise<string>} the error, or empty
 */
async function show(page, text, known) {
  const { element } = page.runs.shown();
  const { lab } = element;
  if (known && lab && showsFrames(lab) && text.startsWith(known) && lab.lastSeen().script === known) {
    return element.addFrames(text.slice(known.length)).then(
      () => '',
      (error) => `Line ${diagnosticOf(error)?.line}: ${messageOf(error)}`,
    );
  }
  const error = await errorIn(text);
  if (!error) replace(page, text);
  return error ? error.where + error.message : '';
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

/** @param {import('./runs.js').Run} run */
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
  if (last.lesson) element.dataset['card'] = last.lesson.card;
  else returnTo(element, place);
  if (isInPlace) element.addEventListener('lab-ready', () => runs.discard(last.id), { once: true });
}
