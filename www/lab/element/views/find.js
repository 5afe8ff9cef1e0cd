/**
 * The search popover, loaded on first use. It finds the frames that match a query, steps through them, runs to the next
 * match, and can pause playback at matches.
 */

import { note } from '../view-state.js';
import { findNext } from '../../run/time/moment.js';
import { clockOf } from '../scene.js';
import { count } from '../../text/format.js';
import { h, icon, setText, show } from '../../../viewer/dom.js';

/**
 * @typedef {import('../needs.js').Needs<'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'walk' | 'drawing' |
 *   'signal'>} SearchNeeds
 */
/** @typedef {SearchNeeds & {form: ReturnType<typeof formOf>}} Search */

/** The choices for how far to simulate while waiting for a match, in virtual time. */
const TIME_LIMITS_MS = { '60 s': 60_000, '10 min': 600_000, '1 h': 3_600_000 };
const RUN = 'Run until it happens';
/** Example queries. */
const EXAMPLES = [
  ['a new leader', 'role some is leader'],
  ['a commit', 'mark commit'],
  ['a failure', 'mark failure'],
  ['a lost message', 'is lost'],
  ['a crash', 'crashes'],
];

/** Fills the search popover. @param {SearchNeeds} needs */
export function createSearch(needs) {
  const search = { ...needs, form: formOf(needs.layout.find) };
  const { layout, playback, form } = search;
  const { field } = form;
  const toggle = () => {
    layout.viewMenu.hidePopover();
    layout.find.togglePopover();
    if (layout.find.matches(':popover-open')) field.select();
    else layout.body.focus({ preventScroll: true });
  };
  // Closing the popover hides the Stop button, so it also stops the run.
  layout.find.addEventListener('toggle', () => layout.find.matches(':popover-open') || form.running?.abort());
  form.back.addEventListener('click', () => void toHit(search, -1));
  form.forward.addEventListener('click', () => void toHit(search, 1));
  form.close.addEventListener('click', toggle);
  form.run.addEventListener('click', () => void runTo(search));
  form.pause.addEventListener('change', () => void runSearch(search));
  for (const example of form.examples) {
    example.addEventListener('click', () => {
      field.value = example.title;
      void runSearch(search);
    });
  }
  let timer = 0;
  field.addEventListener('input', () => {
    // Apply the query now in case Play is pressed next. During playback, a half-typed query would cause false pauses.
    if (!playback.isPlaying()) choosePause(search);
    clearTimeout(timer);
    timer = window.setTimeout(() => void runSearch(search), 200);
  });
  field.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    void toHit(search, event.shiftKey ? -1 : 1);
  });
  return { toggle, toHit: (/** @type {-1 | 1} */ by) => toHit(search, by) };
}

/** @param {HTMLElement} popover */
function formOf(popover) {
  const field = h('input', {
    type: 'search',
    'aria-label': 'Search this run',
    placeholder: 'words, or: role some is leader',
    autocomplete: 'off',
    spellcheck: 'false',
  });
  const iconButton = (/** @type {import('../../../viewer/dom.js').IconName} */ name, /** @type {string} */ label) =>
    h('button', { type: 'button', class: 'quiet', 'aria-label': label }, icon(name));
  const back = iconButton('back', 'previous match');
  const forward = iconButton('forward', 'next match');
  const close = iconButton('cross', 'close the search');
  const words = h('p', { class: 'find-words', role: 'status' });
  const run = h('button', { type: 'button', class: 'quiet', text: RUN });
  const limit = h('select', {}, ...Object.entries(TIME_LIMITS_MS).map(([text, value]) => h('option', { text, value })));
  const pause = h('input', { type: 'checkbox' });
  const examples = EXAMPLES.map(([text, title]) => h('button', { type: 'button', class: 'link', text, title }));
  popover.replaceChildren(
    h('div', { class: 'find-row' }, field, back, forward, close),
    words,
    h(
      'div',
      { class: 'find-row' },
      run,
      h('label', {}, 'at most ', limit),
      h('label', {}, pause, ' Pause there when playing'),
    ),
    h('p', { class: 'help find-examples' }, 'Try: ', ...examples.flatMap((one) => [one, ' '])),
  );
  const running = /** @type {AbortController | null} */ (null);
  return { field, words, run, limit, pause, back, forward, close, examples, running };
}

/** Updates the query at which playback pauses. @param {Search} search */
function choosePause(search) {
  const { field, pause } = search.form;
  search.shown.pauseOn = pause.checked ? field.value.trim() : '';
}

/**
 * Searches the recorded part of the current branch.
 * @param {Search} search
 */
async function runSearch(search) {
  const { lab, exclusive, shown, drawing } = search;
  const { field, words } = search.form;
  const wanted = field.value.trim();
  const { branch, frames } = lab.status();
  choosePause(search);
  if (wanted === '') {
    shown.found = null;
    setText(words, '');
    return drawing.request();
  }
  try {
    const found = await exclusive(() => lab.search(wanted));
    const synonym = wanted.replace(/\breplace[ds]?\b/i, 'overwrite');
    const hits = found.length === 0 && synonym !== wanted ? await exclusive(() => lab.search(synonym)) : found;
    if (field.value.trim() !== wanted) return;
    shown.found = { words: wanted, branch, frames, hits };
    showCount(search);
  } catch (error) {
    setText(words, error instanceof Error ? error.message : String(error));
  }
  drawing.request();
}

/** Shows the match count and the current match. @param {Search} search */
function showCount(search) {
  const { words, run, back, forward } = search.form;
  const { found } = search.shown;
  const { frame } = search.lab.status();
  const hits = found?.hits ?? [];
  const at = hits.findIndex((hit) => hit.frame === frame);
  const all = count(hits.length, 'match', 'matches');
  setText(words, hits.length === 0 ? 'Not in this run so far.' : at < 0 ? all : `${at + 1} of ${all}`);
  for (const button of [back, forward]) button.disabled = hits.length === 0;
  show(run, found !== null);
}

/**
 * Seeks to the next or previous match, first repeating the search if its results are stale.
 * @param {Search} search
 * @param {-1 | 1} by
 */
async function toHit(search, by) {
  const { lab, walk, shown, drawing } = search;
  const { field } = search.form;
  const { branch, frames, frame } = lab.status();
  const { found } = shown;
  const isStale = found?.branch !== branch || found.frames !== frames || found.words !== field.value.trim();
  if (isStale) await runSearch(search);
  const hits = shown.found?.hits ?? [];
  const next =
    by > 0
      ? (hits.find((hit) => hit.frame > frame) ?? hits[0])
      : (hits.findLast((hit) => hit.frame < frame) ?? hits.at(-1));
  if (!next) return;
  await walk.seek(next.frame);
  showCount(search);
  drawing.request();
}

/** Runs to the next match, simulating further if necessary. A second call cancels. @param {Search} search */
async function runTo(search) {
  const { lab, exclusive, playback, walk, shown, signal, drawing, form } = search;
  if (form.running) return form.running.abort();
  const wanted = form.field.value.trim();
  if (wanted === '') return;
  playback.pause();
  const untilMs = lab.status().timeMs + Number(form.limit.value);
  const missed = `Not within ${form.limit.selectedOptions[0]?.text}.`;
  form.running = new AbortController();
  const stop = AbortSignal.any([signal, form.running.signal]);
  setText(form.run, 'Stop');
  const found = await exclusive(() => findNext(lab, wanted, untilMs, stop)).catch((error) => {
    note(shown, error instanceof Error ? error.message : String(error), 'error');
    return undefined;
  });
  form.running = null;
  setText(form.run, RUN);
  if (found !== undefined) {
    await walk.seek(lab.status().frame);
    note(shown, found !== null ? `Found at ${clockOf(lab)(found)}.` : stop.aborted ? 'Stopped.' : missed);
    await runSearch(search);
  }
  drawing.request();
}
