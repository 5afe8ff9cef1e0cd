/**
 * The search through a run, loaded when somebody first wants it: words come in, the frames that say them go out, to be
 * walked, to be run on to, and to pause at.
 */

import { note } from './parts.js';
import { findNext } from '../run/moment.js';
import { clock, count } from '../text/words.js';
import { h, icon, setText, show } from '../view/dom.js';

export { fillShake } from './shake.js';

/** @typedef {import('./parts.js').Parts} Parts */

/** For how much virtual time something may be waited for that is not recorded yet. */
const PATIENCES_MS = { '60 s': 60_000, '10 min': 600_000, '1 h': 3_600_000 };
const RUN = 'Run until it happens';
/** What can be looked for, to begin with. */
const EXAMPLES = [
  ['somebody leads', 'role some is leader'],
  ['something is committed', 'mark commit'],
  ['something breaks', 'mark failure'],
  ['a message is lost', 'is lost'],
  ['a crash', 'crashes'],
];

/** @type {WeakMap<HTMLElement, ReturnType<typeof build>>} */
const made = new WeakMap();

/** Opens the search, or closes it. @param {Parts} parts */
export function toggleFind(parts) {
  const { find } = parts.layout;
  const made = partsOf(parts);
  parts.layout.pauseMenu.hidePopover();
  find.togglePopover();
  if (find.matches(':popover-open')) made.field.select();
  else parts.layout.body.focus({ preventScroll: true });
}

/** @param {Parts} parts */
function partsOf(parts) {
  const { find } = parts.layout;
  const found = made.get(find) ?? build(parts);
  made.set(find, found);
  return found;
}

/** @param {Parts} parts */
function build(parts) {
  const { layout } = parts;
  const field = h('input', {
    type: 'search',
    'aria-label': 'Search this run',
    placeholder: 'words, or: role some is leader',
    autocomplete: 'off',
    spellcheck: 'false',
  });
  const press = (/** @type {() => unknown} */ go, /** @type {import('../view/dom.js').Attributes} */ attributes) => {
    const button = h('button', { type: 'button', class: 'quiet', ...attributes });
    button.addEventListener('click', () => void go());
    return button;
  };
  const back = press(() => toHit(parts, -1), { 'aria-label': 'previous match' });
  const forward = press(() => toHit(parts, 1), { 'aria-label': 'next match' });
  const shut = press(() => toggleFind(parts), { 'aria-label': 'close the search' });
  // Its Stop goes out of sight with it.
  layout.find.addEventListener('toggle', () => layout.find.matches(':popover-open') || partsOf(parts).way?.abort());
  back.append(icon('back'));
  forward.append(icon('forward'));
  shut.append(icon('cross'));
  const words = h('p', { class: 'find-words', role: 'status' });
  const run = press(() => runTo(parts), { text: RUN });
  const patience = h(
    'select',
    {},
    ...Object.entries(PATIENCES_MS).map(([text, value]) => h('option', { text, value })),
  );
  const pause = h('input', { type: 'checkbox' });
  pause.addEventListener('change', () => void look(parts));
  const examples = EXAMPLES.map(([title = '', query = '']) =>
    press(
      () => {
        field.value = query;
        return look(parts);
      },
      { class: 'link', text: title, title: query },
    ),
  );
  layout.find.replaceChildren(
    h('div', { class: 'find-row' }, field, back, forward, shut),
    words,
    h(
      'div',
      { class: 'find-row' },
      run,
      h('label', {}, 'at most ', patience),
      h('label', {}, pause, ' Pause there when playing'),
    ),
    h('p', { class: 'help find-examples' }, 'Try: ', ...examples.flatMap((one) => [one, ' '])),
  );
  let timer = 0;
  field.addEventListener('input', () => {
    // Whoever presses Play right away means these words. What plays already would pause at half of them.
    if (!parts.playback.isPlaying()) choosePause(parts);
    clearTimeout(timer);
    timer = window.setTimeout(() => void look(parts), 200);
  });
  field.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    void toHit(parts, event.shiftKey ? -1 : 1);
  });
  return { field, words, run, patience, pause, back, forward, way: /** @type {AbortController | null} */ (null) };
}

/** What playing pauses at from now on. @param {Parts} parts */
function choosePause(parts) {
  const { field, pause } = partsOf(parts);
  parts.shown.pauseOn = pause.checked ? field.value.trim() : '';
}

/**
 * Looks through the shown branch, as far as it is recorded.
 * @param {Parts} parts
 */
async function look(parts) {
  const { lab, alone, shown, drawing } = parts;
  const { field, words } = partsOf(parts);
  const wanted = field.value.trim();
  const { branch, frames } = lab.status();
  choosePause(parts);
  if (wanted === '') {
    shown.found = null;
    setText(words, '');
    return drawing.request();
  }
  try {
    const hits = await alone(() => lab.search(wanted));
    if (field.value.trim() !== wanted) return;
    shown.found = { words: wanted, branch, frames, hits };
    tell(parts);
  } catch (error) {
    setText(words, error instanceof Error ? error.message : String(error));
  }
  drawing.request();
}

/** Says which of the matches is shown. @param {Parts} parts */
function tell(parts) {
  const { words, run, back, forward } = partsOf(parts);
  const { found } = parts.shown;
  const { frame } = parts.lab.status();
  const hits = found?.hits ?? [];
  const at = hits.findIndex((hit) => hit.frame === frame);
  const all = count(hits.length, 'match', 'matches');
  setText(words, hits.length === 0 ? 'Not in this run so far.' : at < 0 ? all : `${at + 1} of ${all}`);
  for (const button of [back, forward]) button.disabled = hits.length === 0;
  show(run, found !== null);
}

/**
 * Goes to the next or the last match; first looks anew where the run has gone on.
 * @param {Parts} parts
 * @param {-1 | 1} by
 */
export async function toHit(parts, by) {
  const { lab, walk, shown, drawing } = parts;
  const { field } = partsOf(parts);
  const { branch, frames, frame } = lab.status();
  const { found } = shown;
  const isStale = found?.branch !== branch || found.frames !== frames || found.words !== field.value.trim();
  if (isStale) await look(parts);
  const hits = shown.found?.hits ?? [];
  const next =
    by > 0
      ? (hits.find((hit) => hit.frame > frame) ?? hits[0])
      : (hits.findLast((hit) => hit.frame < frame) ?? hits.at(-1));
  if (!next) return;
  await walk.seek(next.frame);
  tell(parts);
  drawing.request();
}

/** Runs on to the next match, be it recorded or not; or stops on the way. @param {Parts} parts */
async function runTo(parts) {
  const { lab, alone, playback, walk, shown, signal, drawing } = parts;
  const form = partsOf(parts);
  if (form.way) return form.way.abort();
  const wanted = form.field.value.trim();
  if (wanted === '') return;
  playback.pause();
  const untilMs = lab.status().timeMs + Number(form.patience.value);
  const missed = `Not within ${form.patience.selectedOptions[0]?.text}.`;
  form.way = new AbortController();
  const stop = AbortSignal.any([signal, form.way.signal]);
  setText(form.run, 'Stop');
  const found = await alone(() => findNext(lab, wanted, untilMs, stop)).catch((error) => {
    note(shown, error instanceof Error ? error.message : String(error), 'error');
    return undefined;
  });
  form.way = null;
  setText(form.run, RUN);
  if (found !== undefined) {
    await walk.seek(lab.status().frame);
    note(shown, found !== null ? `Found at ${clock(found)}.` : stop.aborted ? 'Stopped.' : missed);
    await look(parts);
  }
  drawing.request();
}
