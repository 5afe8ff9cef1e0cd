/**
 * The Random faults panel. It injects seeded faults, searches for a seed that violates a property, and minimises the
 * faults of a failing run.
 */

import {
  AMOUNTS,
  NoChecker,
  SEEDS,
  chaosLine,
  defaultAmounts,
  findSeed,
  minimiseFaults,
  runWithFaults,
} from '../../run/play/random-faults.js';
import { clock, count, left } from '../../text/format.js';
import { h, setText, show } from '../../../viewer/dom.js';
import { KINDS, createSearchResult } from '../../view/failure/search-result.js';

/**
 * @typedef {import('../needs.js').Needs<'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'walk' | 'actions' |
 *   'drawing' | 'send' | 'signal'>} PanelNeeds
 */
/** @typedef {import('../../run/play/random-faults.js').Amount} Amount */
/** @import { FaultFindings, FaultRun, SearchConclusion } from '../../engine/shapes.js' */
/** @typedef {import('../../run/play/random-faults.js').Start} Start */
/** @typedef {import('../../view/failure/search-result.js').SearchResult} SearchResult */

/** The maximum duration of the faults, in seconds. */
const SECONDS_MAX = 600;
const SEED_MAX = 1_000_000_000;
const UNJUDGED = 'The faults were injected. A verdict needs the checker, which could not be loaded.';

/**
 * The panel's controls and state.
 * @typedef {object} Panel
 * @property {HTMLFormElement} form
 * @property {HTMLInputElement} seed
 * @property {() => import('../../run/play/random-faults.js').FaultProfile} profile - the fault profile that the form describes
 * @property {(result: SearchResult | string) => void} showResult - shows a result or a message, and announces it to screen readers
 * @property {(words: string) => void} showProgress - shows progress
 * @property {{run: FaultRun | null, start: Start, branch: number, frame: number} | null} last - the last run, where its
 *   faults began, and the position afterwards
 * @property {string | null} short - the script of the minimised run
 */

/** Builds the panel on the first call. @param {PanelNeeds} needs */
export function buildRandomFaults(needs) {
  const { body } = needs.layout.panels['random-faults'];
  if (body.firstChild) return;
  const progress = h('p', { class: 'help' });
  const openScript = (/** @type {string} */ script) => needs.send({ do: 'open', scenario: null, script });
  const view = createSearchResult(h('strong', { role: 'status' }), { play: openScript });
  /** @type {Panel} */
  const panel = {
    ...formOf(defaultAmounts(needs.lab)),
    showResult: (result) => view.show(typeof result === 'string' ? { kind: 'open', title: result, text: '' } : result),
    showProgress: (text) => setText(progress, text),
    last: null,
    short: null,
  };
  const { form } = panel;
  let running = new AbortController();
  let isBusy = false;
  const press = (/** @type {string} */ text, /** @type {() => unknown} */ go) => {
    const button = h('button', { type: 'button', class: 'button', text });
    button.addEventListener('click', () => void go());
    return button;
  };
  const stop = press('Stop', () => running.abort());
  const next = press('Next seed', () => work(injectNext));
  const find = press('Find a failing seed', () => work(seek));
  const shorten = press('Minimise', () => work(minimise));
  const open = press('Open the minimal run', () => panel.short && openScript(panel.short));
  const buttons = [...form.querySelectorAll('button'), next, find, shorten, open];

  /** Runs one cancellable task at a time. @param {typeof inject} task */
  async function work(task) {
    if (isBusy || !form.reportValidity()) return;
    isBusy = true;
    running = new AbortController();
    const pressed = buttons.find((button) => button.matches(':focus'));
    for (const button of buttons) button.setAttribute('aria-disabled', 'true');
    show(stop, true);
    if (pressed) stop.focus();
    panel.showResult('');
    try {
      await task(needs, panel, AbortSignal.any([running.signal, needs.signal]));
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      panel.showResult(running.signal.aborted ? 'Stopped.' : words);
    }
    isBusy = false;
    panel.showProgress('');
    for (const button of buttons) button.removeAttribute('aria-disabled');
    show(shorten, panel.last?.run?.failure != null && !panel.short);
    show(open, panel.short !== null);
    if (stop.matches(':focus')) (pressed?.hidden ? open : pressed)?.focus();
    show(stop, false);
    needs.drawing.request();
  }

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void work(inject);
  });
  for (const hidden of [stop, shorten, open]) show(hidden, false);
  const help = 'Injects random faults from this moment on, then heals them and checks the properties.';
  const row = h('div', { class: 'request' }, next, find, shorten, open, stop);
  body.replaceChildren(h('p', { class: 'help', text: help }), form, row, progress, view.heading, view.body);
  panel.showResult('');
}

/** @param {ReturnType<typeof defaultAmounts>} defaults */
function formOf(defaults) {
  const amount = (/** @type {string} */ label, /** @type {Amount} */ usual) => {
    const options = Object.keys(AMOUNTS).map((word) => h('option', { text: word, selected: word === usual }));
    return h('select', { 'aria-label': label }, ...options);
  };
  const number = (/** @type {string} */ label, /** @type {number} */ value, /** @type {number} */ max) =>
    h('input', { type: 'number', 'aria-label': label, value, min: 1, max, step: 1, required: true });
  const seed = number('Seed', 1, SEED_MAX);
  const seconds = number('Seconds', 60, SECONDS_MAX);
  const crashes = amount('Crashes', defaults.crashes);
  const cuts = amount('Cuts', defaults.cuts);
  const losses = amount('Lost messages', defaults.losses);
  const form = h(
    'form',
    { class: 'request' },
    ...[h('label', {}, 'Seed ', seed), h('label', {}, 'crashes ', crashes), h('label', {}, 'cuts ', cuts)],
    ...[h('label', {}, 'lost messages ', losses), h('label', {}, 'for ', seconds, ' s')],
    h('button', { type: 'submit', class: 'button', text: 'Inject faults' }),
  );
  const profile = () => ({
    seed: Number(seed.value),
    crashes: /** @type {Amount} */ (crashes.value),
    cuts: /** @type {Amount} */ (cuts.value),
    losses: /** @type {Amount} */ (losses.value),
    forMs: Number(seconds.value) * 1000,
  });
  return { form, seed, profile };
}

/**
 * Where the next faults begin. If the user has not moved since the last attempt, its start is reused so that the two
 * can be compared.
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @returns {Start}
 * @throws {Error} if a property is already violated
 */
function startOf({ lab, playback }, panel) {
  playback.pause();
  const { branch, frame } = lab.status();
  const { last } = panel;
  const start =
    last?.branch === branch && last.frame === frame
      ? last.start
      : { branch, frame, timeMs: Math.floor(playback.position()) };
  Object.assign(panel, { last: null, short: null });
  if (start.branch === branch && lab.frame({ frame: start.frame }).properties.some(({ status }) => status === 'broken'))
    throw new Error('A property is already violated here. Go back to an earlier step.');
  return start;
}

/**
 * Injects faults at the current frame.
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @param {AbortSignal} signal
 */
async function inject(needs, panel, signal) {
  chaosLine(panel.profile());
  await injectAt(needs, panel, startOf(needs, panel), signal);
}

/**
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @param {Start} start
 * @param {AbortSignal} signal
 */
async function injectAt({ lab, exclusive, actions, walk, shown }, panel, start, signal) {
  const profile = panel.profile();
  await walk.seek(start.frame, start.branch);
  await actions.act(chaosLine(profile), start.timeMs);
  const showProgress = (/** @type {FaultFindings} */ { run }) =>
    panel.showProgress(`${Math.floor((run?.passedMs ?? 0) / 1000)} of ${profile.forMs / 1000} s …`);
  const findings = await exclusive(() =>
    runWithFaults(lab, profile, signal, showProgress).catch(async (error) => {
      if (!(error instanceof NoChecker)) throw error;
      await lab.advance({ untilMs: start.timeMs + profile.forMs, eventsMax: Infinity });
      return null;
    }),
  );
  const run = findings?.run ?? null;
  // The explanation would take the place of this panel, which has the result and the button that minimises it.
  if (run?.failure) shown.isExplained = false;
  await walk.seek(run?.failure?.frame ?? lab.status().frames);
  const { branch, frame } = lab.status();
  panel.last = { run, start, branch, frame };
  panel.showResult(findings ? describeResult(findings, signal.aborted) : UNJUDGED);
}

/**
 * Injects faults with the same profile and the next seed.
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @param {AbortSignal} signal
 */
async function injectNext(needs, panel, signal) {
  panel.seed.value = String(panel.profile().seed + 1);
  await inject(needs, panel, signal);
}

/**
 * Searches for a seed that causes a violation, and injects its faults.
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @param {AbortSignal} signal
 */
async function seek(needs, panel, signal) {
  const profile = panel.profile();
  chaosLine(profile);
  const start = startOf(needs, panel);
  const showProgress = (/** @type {FaultFindings} */ { seed }) => panel.showProgress(seed ? `Seed ${seed} …` : '');
  const { run, seed, conclusion } = await findSeed(needs.lab, start, profile, signal, showProgress);
  if (run?.failure && seed !== null) {
    panel.seed.value = String(seed);
    await injectAt(needs, panel, start, signal);
  } else if (run?.failure) panel.showResult(resultOf(conclusion, 'This run also fails without random faults'));
  else if (signal.aborted) panel.showResult('Stopped.');
  else panel.showResult(resultOf(conclusion, `No violation in ${count(SEEDS, 'seed')} from ${profile.seed} on`));
}

/**
 * Shrinks the faults to a minimal set that still causes the same violation.
 * @param {PanelNeeds} needs
 * @param {Panel} panel
 * @param {AbortSignal} signal
 */
async function minimise({ lab }, panel, signal) {
  if (!panel.last?.run?.failure) return;
  const { from, failure } = panel.last.run;
  const showProgress = (/** @type {FaultFindings} */ { minimal }) =>
    panel.showProgress(minimal ? `${minimal.left} of ${count(minimal.all, 'fault')} left …` : '');
  const found = await minimiseFaults(lab, panel.last.branch, { from, failure }, signal, showProgress);
  if (!found?.script)
    return panel.showResult(signal.aborted ? 'Stopped.' : 'These faults alone do not reproduce the violation.');
  if (found.left === 0) return panel.showResult('The run also fails without these faults.');
  panel.short = found.script;
  panel.showResult(
    `${count(found.left, 'fault')} of ${found.all}. ${signal.aborted ? 'Fewer may be enough.' : 'Each is needed.'}`,
  );
}

/**
 * @param {SearchConclusion} conclusion
 * @param {string} title - what has happened in the page's own runs
 * @returns {SearchResult}
 */
function resultOf({ verdict, summary, details, script }, title) {
  const result = { kind: KINDS[verdict], title, text: summary, details };
  if (script) return { ...result, title: 'A run with more requests fails', otherRun: script };
  return verdict === 'undecided' ? { ...result, title: `${title}, but undecided` } : result;
}

/** Summarises the result of injecting faults. @param {FaultFindings} findings @returns {SearchResult} */
export function describeResult({ run, conclusion }, isStopped = false) {
  const { failure = null, faults = 0, elections = 0, passedMs = 0 } = run ?? {};
  const counts = `(${count(faults, 'fault')}, ${count(elections, 'change of leader', 'changes of leader')})`;
  if (isStopped && !failure) return { kind: 'open', title: `Stopped after ${left(passedMs)} ${counts}`, text: '' };
  const ending = failure ? `Violated after ${clock(passedMs)}` : `No violation for ${left(passedMs)}`;
  return resultOf(conclusion, `${ending} ${counts}`);
}
