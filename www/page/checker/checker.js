/**
 * The model checker panel, loaded on first use. It searches for a counterexample or a reachable state, and offers the
 * shortest result as a playable run.
 */

import { startSearch } from '../../lab/engine/checker.js';
import { ownPlugin } from '../../lab/run/plugin-code.js';
import {
  effortWords,
  endingWords,
  othersWords,
  progressWords,
  searchFacts,
  describeAlternative,
  describeAlternatives,
} from '../../lab/text/checker.js';
import { describeSwitches } from '../../lab/text/counterexample.js';
import { h, setText, show } from '../../viewer/dom.js';
import { createSearchResult } from '../../lab/view/failure/search-result.js';
import { renderChainOf } from './checker-chain.js';
import { createForm } from './checker-form.js';
import { download } from '../share/download.js';

/** @typedef {import('../../lab/engine/messages.js').Setup} Setup */
/** @typedef {import('../../lab/engine/messages.js').SearchQuery} SearchQuery */
/** @typedef {import('../../lab/engine/messages.js').SearchStatus} SearchStatus */
/** @typedef {import('../../lab/engine/messages.js').Counterexample} Counterexample */
/** @typedef {import('./checker-form.js').Shown} Shown */

/** After this long, partial results are shown while the search continues. */
const PARTIAL_RESULT_MS = 6_000;
const KINDS = /** @type {const} */ ({ '✕': 'fails', '✓': 'holds', '…': 'open' });
const OLDER = 'This result is for older code. Search again to check the current code.';

/**
 * @typedef {object} CheckerOptions
 * @property {HTMLElement} container - an empty section
 * @property {(script: string) => void} play - opens a result
 * @property {(script: string, frame: number) => void} show - opens a result at a frame
 * @property {(script: string, rules: string[], search: import('../../lab/view/failure/compare.js').Search) => void} compare - compares
 *   a result with the rules off and on
 * @property {(script: string) => void} share - opens a result and copies its link
 * @property {(find: import('../../lab/run/lessons/found-goal.js').Find) => void} challenge - turns a result into a lesson with a goal
 */

/**
 * The context of a search. It stays fixed even if another run is shown meanwhile.
 * @typedef {CheckerOptions & {setup: Setup, parser: Shown['parser'], rules: string[],
 *   showAlternatives: ReturnType<typeof createAlternatives>['show']}} Search
 */

/**
 * @param {CheckerOptions} options
 * @returns {{show: (shown: Shown) => void, stop: () => void}} `show` updates the form for a run
 */
export function createChecker(options) {
  const form = createForm();
  const status = h('p', { class: 'checker-status', role: 'status' });
  const result = h('div', { class: 'checker-result', hidden: true });
  const alternatives = createAlternatives(options.play);
  const older = h('p', { class: 'checker-older', text: OLDER, hidden: true });
  options.container.replaceChildren(form.element, status, older, result);
  /** The code that the result is for. @type {string | undefined} */
  let searched;
  /** @type {Shown | null} */
  let shown = null;
  let stop = () => {};

  /** @param {SearchQuery} asked @param {Search} search */
  const startFailureSearch = (asked, search) => {
    const [draw, began] = [createResult(result, search), performance.now()];
    /** @type {SearchStatus | null} */
    let known = null;
    const end = startSearch('search', asked, {
      hear: (now) => {
        known = now;
        setText(status, progressWords(now));
        if (now.isOver) stop();
        else if (now.found || performance.now() - began > PARTIAL_RESULT_MS) draw(now);
      },
      fail: (message) => {
        stop();
        setText(status, known ? `${message} The results so far are shown below.` : message);
      },
    });
    stop = () => {
      stop = () => {};
      end();
      form.setRunning(false);
      setText(status, '');
      if (known) draw(known);
    };
    setText(status, 'Loading the checker …');
    form.setRunning(true);
  };
  const clear = () => {
    stop();
    alternatives.stop();
    searched = undefined;
    setText(status, '');
    result.replaceChildren();
    for (const part of [older, result]) show(part, false);
  };
  form.element.addEventListener('submit', (event) => {
    event.preventDefault();
    if (!shown) return;
    clear();
    const asked = { ...form.asked(shown), core: shown.setup.core };
    searched = ownPlugin(shown.setup)?.js;
    show(result, form.kind() === 'alternatives');
    if (form.kind() === 'alternatives') alternatives.show(result, asked);
    else
      startFailureSearch(asked, {
        ...options,
        setup: shown.setup,
        parser: shown.parser,
        rules: asked.off ?? [],
        showAlternatives: alternatives.show,
      });
  });
  form.stop.addEventListener('click', () => stop());
  return {
    show: (now) => {
      const { module, script, core } = now.setup;
      const isNew = shown?.setup.module !== module || shown.setup.script !== script || shown.setup.core !== core;
      const isSwitched = shown?.enabled.join() !== now.enabled.join();
      if (shown && shown.setup.protocol.key !== now.setup.protocol.key) clear();
      shown = now;
      show(older, searched !== undefined && searched !== ownPlugin(now.setup)?.js);
      if (isNew) form.offer(now);
      else if (isSwitched) form.choose(now);
    },
    stop: () => {
      stop();
      alternatives.stop();
    },
  };
}

/**
 * Renders search results. The schedule is only re-rendered when a shorter one is found, so that it stays usable.
 * @param {HTMLElement} host
 * @param {Search} search
 * @returns {(known: SearchStatus) => void}
 */
function createResult(host, search) {
  const view = createSearchResult(h('h2'), { openSign: '… ', isUnfolded: true });
  const [schedule, othersText] = [h('div', {}), h('span', {})];
  const otherRules = h('p', { class: 'checker-other-rules' });
  const titleOf = (/** @type {string | null} */ id) =>
    search.setup.properties.find((one) => one.id === id)?.title ?? id ?? '';
  const cards = search.setup.rules.filter((rule) => search.rules.includes(rule.id));
  const purpose = h('p', { text: cards.map((rule) => `Without “${rule.title}”: ${rule.breaksWithout}`).join(' ') });
  let [drawn, other] = ['', ''];
  let hasOutcome = false;
  const others = h(
    'p',
    {},
    othersText,
    ' ',
    press('Play that run', () => search.play(other)),
  );
  /** Updated separately, because the same schedule may be proved minimal later. @type {SearchStatus} */
  let latest;
  host.replaceChildren(view.heading, otherRules, schedule, view.body, purpose, others);
  return (known) => {
    latest = known;
    const { sign, title, words } = endingWords(known, titleOf);
    view.show({ kind: KINDS[sign], title, text: words, details: [effortWords(known)] });
    const switches = describeSwitches(known.report.otherRules, search.setup.rules);
    setText(otherRules, switches && `This run differs from your rules: it also has ${switches}.`);
    show(otherRules, switches !== '');
    show(purpose, !known.found && cards.length > 0);
    if (known.found && known.found.script !== drawn) {
      schedule.replaceChildren(...renderSchedule(known.found, search, () => latest));
    }
    [drawn, other] = [known.found?.script ?? '', known.other?.script ?? ''];
    show(others, other !== '');
    setText(othersText, known.other ? othersWords(known.others, titleOf(known.other.property)) : '');
    show(host, true);
    if (hasOutcome || !(known.found || known.isOver)) return;
    hasOutcome = true;
    // The form may fill the drawer.
    (schedule.firstElementChild ?? view.heading).scrollIntoView({ block: 'nearest' });
    otherRules.scrollIntoView({ block: 'nearest' });
  };
}

/**
 * Renders a result's steps and its action buttons.
 * @param {Counterexample} found
 * @param {Search} search
 * @param {() => SearchStatus} latest - returns the search's latest status
 */
function renderSchedule(found, search, latest) {
  const { play, compare, share, challenge, setup, parser, rules, showAlternatives } = search;
  const { property, lines, script } = found;
  const item = (/** @type {Counterexample['lines'][number]} */ { words, sentence, without, before }) => {
    const small = h('small', { text: `${without} ` });
    const line = h('li', {}, h('span', { text: sentence, title: words }), ' ', small);
    if (!before || !property) return line;
    const { frame, timeMs, steps, requests } = before;
    const asked = { script, moment: { frame, timeMs }, steps, requests, properties: [property], core: setup.core };
    small.append(press('What else could happen?', () => showAlternatives(line, asked), 'checker-link'));
    return line;
  };
  const withRules = `Compare with ${rules.length > 1 ? 'the rules' : 'the rule'} on`;
  return [
    h(
      'p',
      { class: 'checker-buttons' },
      press('Play it', () => play(script), 'main-button'),
      property !== null && rules.length > 0 && press(withRules, () => compare(script, rules, searchFacts(latest()))),
      press('Save as a script', () => download(script, 'found.txt', 'text/plain')),
      press(`Copy its link${ownPlugin(setup)?.js === undefined ? '' : ', with the source'}`, () => share(script)),
      setup.properties.some(({ id }) => id === property) &&
        lines.length > 0 &&
        press('Find it yourself', () => challenge({ found, ending: latest().ending, setup, parser, rules })),
    ),
    renderChainOf(script, setup.core, (frame) => search.show(script, frame)),
    h('ol', { class: 'checker-lines' }, ...lines.map(item)),
    h('details', {}, h('summary', { text: 'As a script' }), h('pre', {}, h('code', { text: script }))),
  ];
}

/**
 * Shows the alternative successors of one frame at a time.
 * @param {CheckerOptions['play']} play
 */
function createAlternatives(play) {
  const [summary, list] = [h('p', { role: 'status' }), h('ul', {})];
  const halt = press('Stop and keep', () => stop(), 'checker-link');
  const element = h('div', { class: 'checker-alternatives' }, summary, halt, list);
  let end = () => {};
  const stop = () => {
    end();
    if (!halt.hidden && list.children.length === 0) setText(summary, 'Stopped.');
    show(halt, false);
  };
  /** @param {import('../../lab/engine/messages.js').Alternative} alternative */
  const item = (alternative) => {
    const [{ sign, words }, { found }] = [describeAlternative(alternative), alternative];
    const more = h('small', {}, `${words} `, found && press('Play that run', () => play(found.script), 'checker-link'));
    return h('li', { title: alternative.words }, `${sign} ${alternative.sentence} `, more);
  };
  return {
    stop,
    /** @param {HTMLElement} host @param {SearchQuery} asked */
    show: (host, asked) => {
      end();
      host.append(element);
      list.replaceChildren();
      setText(summary, 'Searching …');
      show(halt, true);
      end = startSearch('alternatives', asked, {
        hear: (map) => {
          show(halt, !map.isOver);
          // The step was replaced by a shorter schedule.
          if (!element.isConnected) stop();
          setText(summary, describeAlternatives(map));
          const searched = map.alternatives.filter((alternative) => alternative.ending !== null);
          list.append(...searched.slice(list.children.length).map(item));
        },
        fail: (message) => {
          stop();
          setText(summary, message);
        },
      });
    },
  };
}

/** @param {string} text @param {() => void} act */
function press(text, act, kind = '') {
  const button = h('button', { type: 'button', class: kind, text });
  button.addEventListener('click', act);
  return button;
}
