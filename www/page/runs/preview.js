/** Follows the script that `consensus-lab serve` was given, and shows it again after each save. */

import { readCoreQuery } from './core-query.js';
import { OWN, hasWork, isHome } from './runs.js';
import { errorIn } from '../editor/check-script.js';
import { placeOf, returnTo } from '../editor/keep-place.js';
import { showsTrace } from '../../lab/element/scene.js';
import { readText } from '../../lab/engine/text-file.js';
import { isSavedRun } from '../../lab/run/saved/record.js';

/** @typedef {Pick<import('../lab-page.js').Parts, 'runs' | 'navigation' | 'warn'> & {retract: (words: string) => void}} Page */

/** Where that server has the user's files. */
const OWN_FILES = '/own/';
const POLL_MS = 400;

/** @param {Page} page */
export async function followServedScript(page) {
  const { core: src } = readCoreQuery(location.href, 'src');
  if (!src || !new URL(src).pathname.startsWith(OWN_FILES) || readCoreQuery(location.href, 'plugin').core) return;
  const first = page.runs.shown();
  const lab = await first.element.ready.catch(() => null);
  let known = await read(src);
  if ((lab && showsTrace(lab)) || isSavedRun(known ?? '')) return;
  // A reload continues the tab's run, which may be older than the file.
  if (lab && isTheFiles(first) && lab.setup.script !== known) known = null;
  let warning = '';
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const text = document.hidden ? null : await read(src);
    // An editor may empty or remove the file for a moment while it saves.
    if (!text || text === known) continue;
    known = text;
    const error = await errorIn(text);
    page.retract(warning);
    warning = error ? `The saved script cannot be run. ${error.where}${error.message}` : '';
    if (error) page.warn(warning);
    else replace(page, text);
  }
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
  return (run.scenario ?? OWN) === OWN && !run.isEdited && !run.guide && !isHome(run);
}

/** A run in which the user has acted stays open behind the new one. @param {Page} page @param {string} text */
function replace({ runs, navigation }, text) {
  const last = runs.shown();
  const isInPlace = isTheFiles(last) && !hasWork(last);
  const place = placeOf(last.element);
  const { element } = navigation.open(text, { scenario: OWN, isInPlace, isNext: true });
  element.autoplay = false;
  returnTo(element, place);
  if (isInPlace) element.addEventListener('lab-ready', () => runs.discard(last.id), { once: true });
}
