/** Shows what is known about the text in the editor. Whatever was computed with another text is marked as older. */

import { explainedOn } from '../../lab/element/failure/failures.js';
import { setText, show } from '../../viewer/dom.js';
import { testOf } from './saved-test.js';
import { comparisonOf } from './trial.js';
import { failureOf, judge } from './verdict.js';

/** @typedef {import('./trial.js').Lab} Lab */
/** @typedef {ReturnType<typeof import('./searching.js').createSearching>} Searching */

/** The verdict's title while the run has other code than the editor, by the phase of the last edit. */
const TITLES = { trying: 'Replaying …', refused: 'Cannot replay this code', idle: 'Run of older code' };

/** @type {WeakMap<Lab, {extent: string, failure: ReturnType<typeof failureOf>, verdict: ReturnType<typeof judge>}>} */
const judged = new WeakMap();

/** Cached, because each draw asks. @param {Lab} lab */
function outcomeOf(lab) {
  const { branch, marks, outcome } = lab.status();
  const extent = [branch, marks, outcome.status, lab.actions().length].join();
  let known = judged.get(lab);
  if (known?.extent !== extent) {
    const failure = failureOf(lab);
    known = { extent, failure, verdict: judge(lab, failure, comparisonOf(lab)) };
    judged.set(lab, known);
  }
  return known;
}

/** The run's failure, or else the one that it had before the edits, as a test. @param {Lab} lab */
export function savedTestOf(lab) {
  const { failure } = outcomeOf(lab);
  const baseline = failure ? undefined : comparisonOf(lab)?.baseline;
  const property = (failure ?? baseline?.failure)?.property ?? lab.parseScript(lab.setup.script).title.at(-1)?.property;
  return { name: property ?? 'assertion', script: baseline?.test ?? testOf(lab, failure) };
}

/**
 * @param {ReturnType<Searching['latest']>} search
 * @param {string} text - in the editor
 * @param {boolean} isFailing - the shown run fails with that text
 * @returns {import('./search.js').Result | null}
 */
export function qualified(search, text, isFailing) {
  if (!search) return null;
  const { js, result } = search;
  if (js !== text) return { ...result, kind: 'open', title: `For older code: ${result.title.toLowerCase()}` };
  const isContradicted = isFailing && result.kind === 'holds';
  return isContradicted ? { ...result, kind: 'open', title: 'The search missed this run’s failure' } : result;
}

/**
 * @param {import('./plugins.js').Page} page
 * @param {import('./session.js').Session} session
 * @param {Searching} searching
 */
export function createResults(page, { pane, state, shownCode }, searching) {
  const { buttons } = pane;
  /** The highlighted step; null if the editor has to be told again. @type {unknown} */
  let highlighted = null;

  /** @param {Lab} lab @param {boolean} isFailing */
  function showStep(lab, isFailing) {
    const { branch, frame } = lab.status();
    const isExpected = isFailing || Boolean(comparisonOf(lab)?.steps.length);
    const explanation = explainedOn(lab, branch) ?? (isExpected ? undefined : null);
    // The last lines stay in grey until the replay is explained, so that the code does not jump.
    pane.container.toggleAttribute('data-explaining', explanation === undefined);
    const step = explanation?.steps?.find((one) => one.frame === frame);
    if (step === highlighted || (explanation === undefined && comparisonOf(lab))) return;
    highlighted = step;
    pane.showStep(step?.source ?? []);
  }

  /** @param {{isFresh?: boolean}} [how] - the editor has just opened */
  return function draw({ isFresh = false } = {}) {
    if (pane.container.hidden) return;
    const { element } = page.shownRun();
    const code = shownCode();
    const lab = code === undefined ? null : /** @type {Lab} */ (element.lab);
    const known = lab && outcomeOf(lab);
    const isCurrent = code === pane.source.text();
    const isFailing = isCurrent && Boolean(known?.failure);
    if (isFresh || !isCurrent) highlighted = null;
    show(buttons.steps, isFailing && element.shownView?.tab !== 'over-time');
    show(buttons.replay, lab !== null && !isCurrent && state.phase === 'idle');
    if (lab && known && isCurrent) {
      pane.showVerdict(known.verdict, 'current');
      showStep(lab, isFailing);
    } else {
      const phase = !lab && state.phase === 'idle' ? 'trying' : state.phase;
      pane.showVerdict(
        { kind: 'open', title: TITLES[phase], text: '' },
        lab && phase !== 'trying' ? 'older' : 'replaying',
      );
    }
    // The buttons stay as they are while a run opens.
    if (element.lab)
      show(buttons.save, Boolean(lab && (known?.failure || comparisonOf(lab) || lab.setup.parsed.finding)));
    const search = searching.latest();
    const title = search || !buttons.save.hidden ? 'Search again' : 'Find a failure';
    setText(buttons.search, search?.isRunning ? 'Stop' : title);
    show(buttons.longer, search?.result.details !== undefined && search.js === pane.source.text());
    pane.showSearch(qualified(search, pane.source.text(), isFailing));
  };
}
