/** The checker panel's form, which builds a search config for the current run. */

import { describeSwitches } from '../../lab/text/counterexample.js';
import { rulesOff } from '../../lab/text/enabled-rules.js';
import { list } from '../../lab/text/format.js';
import { h, setText, show } from '../../viewer/dom.js';

/** @typedef {import('../../lab/engine/messages.js').Setup} Setup */
/** @typedef {import('../../lab/engine/messages.js').SearchQuery} SearchQuery */

/** The kinds of steps that a scope bounds, as [id, label]. Deliveries are unbounded. */
const STEPS = /** @type {const} */ ([
  ['timers', 'timers'],
  ['crashes', 'crashes'],
  ['restarts', 'restarts'],
  ['requests', 'requests'],
  ['duplicates', 'duplicated messages'],
  ['links', 'link cuts'],
]);
/** The checker's maximum bound for one kind of step. */
const STEPS_MAX = 31;
/** The memory limit on phones, which kill a tab that uses the desktop default. */
const PHONE_MEGABYTES = 128;
/** Preset bounds, in the order of `STEPS`. @type {Record<string, number[]>} */
const SCOPES = { usual: [3, 1, 1, 1, 0, 0], small: [2, 0, 0, 0, 0, 0], large: [4, 2, 2, 2, 1, 1] };
/** The goal option for a reachability search. The other options are property ids. */
const REACH = '?';
/** The goal option that explores the alternatives at the current frame. */
const ALTERNATIVES = '*';
/** The start option for the current frame. */
const HERE = 'here';
/** The form names at most this many of the run's other rules. */
const NAMED_MAX = 3;

/**
 * The data about the current run that the panel needs.
 * @typedef {object} Shown
 * @property {Setup} setup
 * @property {import('../../lab/engine/messages.js').Parser} parser
 * @property {boolean[]} enabled - whether each rule is enabled
 * @property {boolean[]} atStart - the same before the first step
 * @property {Awaited<ReturnType<typeof import('../../lab/run/homes.js').homeOf>>} own - what the protocol declares for the page
 * @property {() => Pick<SearchQuery, 'script' | 'moment'>} moment - returns the run's current position
 */

/** A search's memory limit in MiB; null for the default. */
export const memoryLimit = () => (matchMedia('(pointer: coarse)').matches ? PHONE_MEGABYTES : null);

/**
 * The rules to search without, of which the form takes two: those that the user has turned off, or else one that the
 * script turns off. Our protocols fail only without a rule, but authors look for bugs in their code as it is.
 * @param {Pick<Shown, 'setup' | 'enabled' | 'atStart' | 'own'>} shown
 * @returns {string[]} their ids
 */
export function suspectedRules({ setup, enabled, atStart, own }) {
  const usual = setup.rules.filter((rule) => rule.default);
  const off = usual.filter((rule) => enabled[setup.rules.indexOf(rule)] === false);
  const switched = off.filter((rule) => atStart[setup.rules.indexOf(rule)]);
  if (switched.length > 0) return switched.map(({ id }) => id);
  // A script may do without optimisations such as PreVote, which is no fault to look for.
  const named = [...(setup.verdict?.fixedBy ?? []), ...(own?.home.rules ?? [])];
  const suspect = named.flatMap((name) => off.filter(({ id }) => id === name))[0] ?? (own ? undefined : off[0]);
  const scripted = own?.isCluster ? undefined : suspect;
  const isOwnCode = typeof setup.core === 'object' ? !setup.core.shipped : Boolean(setup.core);
  const id = scripted?.id ?? (isOwnCode ? undefined : (own?.home.rules[0] ?? usual[0]?.id));
  return id === undefined ? [] : [id];
}

/**
 * How the run's other rules differ from the defaults, if the search is about this run: it is the home screen's cluster,
 * or has turned off a rule under test. A lesson that has not introduced the rule yet says nothing about it.
 * @param {Pick<Shown, 'setup' | 'enabled' | 'own'>} shown
 * @param {string[]} tested - the ids of the rules to search without
 * @returns {string[]} switches as in a script, such as `-pre_vote`
 */
export function ownRules({ setup, enabled, own }, tested) {
  const isAboutRun = own?.isCluster || rulesOff(setup, enabled).some(({ id }) => tested.includes(id));
  if (!isAboutRun || tested.length === 0) return [];
  return setup.rules.flatMap((rule, index) =>
    enabled[index] === rule.default || tested.includes(rule.id) ? [] : `${rule.default ? '-' : '+'}${rule.id}`,
  );
}

/** Creates the form. */
export function createForm() {
  const rule = h('select', { id: 'checker-rule' });
  const second = h('select', { id: 'checker-second', 'aria-label': 'and a second rule' });
  const goal = h('select', { id: 'checker-goal' });
  const reach = h('input', {
    id: 'checker-reach',
    type: 'text',
    pattern: '.*[^\\s,].*',
    'aria-label': 'What happens in the run',
  });
  const from = h(
    'select',
    { id: 'checker-from' },
    option('a fresh cluster, then later starts', 'any'),
    option('a fresh cluster alone', 'first'),
    option('this step, replayed with these rules', HERE),
  );
  const scope = createScope();
  const find = h('button', { type: 'submit', id: 'find', class: 'main-button', text: 'Find a failure' });
  const stop = h('button', { type: 'button', text: 'Stop and keep', hidden: true });
  const without = h('p', { class: 'hint checker-without' });
  const rules = [labelled('Turn off', rule), labelled('and', second)];
  const fields = [...rules, labelled('Look for', goal), reach, labelled('From', from), ...scope.elements];
  const bounds = h(
    'details',
    {},
    h('summary', { text: 'Bounds of the search' }),
    h('div', { class: 'checker-fields' }, ...fields),
  );
  const element = h('form', { class: 'checker-form' }, find, stop, without, bounds);
  /** The run that the rules were chosen for. @type {Shown | null} */
  let run = null;
  const tested = () => [...new Set([rule.value, second.value].filter(Boolean))];
  const describe = () => run && setText(without, withoutWords(run, tested()));
  /** @param {Shown} shown */
  const choose = (shown) => {
    run = shown;
    [rule.value = '', second.value = ''] = suspectedRules(shown);
    describe();
  };
  element.addEventListener('change', describe);
  // A field that is folded away cannot say what is wrong with it.
  element.addEventListener('invalid', () => bounds.toggleAttribute('open', true), { capture: true });
  const offerReach = () => {
    const isWanted = goal.value === REACH;
    show(reach, isWanted);
    reach.required = isWanted;
    if (goal.value === ALTERNATIVES) from.value = HERE;
  };
  goal.addEventListener('change', () => {
    offerReach();
    // These searches apply to the run with its current rules.
    if ([REACH, ALTERNATIVES].includes(goal.value)) rule.value = second.value = '';
  });
  return {
    element,
    stop,
    /** @param {boolean} isRunning */
    setRunning: (isRunning) => {
      show(stop, isRunning);
      find.disabled = isRunning;
    },
    /** @param {Shown} shown */
    offer: (shown) => {
      const { setup } = shown;
      rule.replaceChildren(option('no rule', ''), ...groups(setup));
      second.replaceChildren(option('no other rule', ''), ...groups(setup));
      choose(shown);
      goal.replaceChildren(
        option('any failure', ''),
        ...setup.properties.map(({ id, title }) => option(`a failure of “${title}”`, id)),
        option('a run in which …', REACH),
        option('what could happen next, and what still fails', ALTERNATIVES),
      );
      const node = setup.cast[0] ?? 'a';
      reach.placeholder = `${setup.columns[0]?.id ?? 'role'} ${node} is …`;
      offerReach();
    },
    choose,
    kind: () => (goal.value === ALTERNATIVES ? 'alternatives' : 'search'),
    /** @param {Shown} shown @returns {SearchQuery} */
    asked: (shown) => ({
      protocol: shown.setup.protocol.key,
      ...(from.value === HERE ? shown.moment() : { startState: from.value, ownRules: ownRules(shown, tested()) }),
      off: tested(),
      properties: ['', REACH, ALTERNATIVES].includes(goal.value) ? [] : [goal.value],
      reach: goal.value === REACH ? reach.value.split(',').flatMap((words) => words.trim() || []) : [],
      steps: scope.steps(),
      megabytes: memoryLimit(),
    }),
  };
}

/** Says which rules the search does without. @param {Shown} shown @param {string[]} tested */
function withoutWords(shown, tested) {
  const { rules } = shown.setup;
  if (tested.length === 0) return 'Searches with all rules on.';
  const titles = tested.map((id) => `“${rules.find((rule) => rule.id === id)?.title}”`);
  const own = ownRules(shown, tested);
  const without = `Searches without ${list(titles)}.`;
  if (own.length === 0) return without;
  if (own.length > NAMED_MAX) return `${without} The other rules are those of this run.`;
  return `${without} This run also has ${describeSwitches(own, rules)}.`;
}

/** The scope controls: a preset menu, and a bound for each kind of step. */
function createScope() {
  const preset = h('select', { id: 'checker-scope' }, ...Object.keys(SCOPES).map((name) => option(name, name)));
  const counts = STEPS.map(([name]) => h('input', { type: 'number', name, min: 0, max: STEPS_MAX, required: true }));
  const fields = h(
    'fieldset',
    { class: 'checker-steps' },
    h('legend', { text: 'Bounds (deliveries are unlimited)' }),
    ...STEPS.map(([, words], index) => h('label', {}, counts[index], ' ', h('span', { text: words }))),
    h('small', {
      text: 'Unless you change these, a start state may use its own bounds, and the search of a plug-in goes beyond them. The result lists them.',
    }),
  );
  const fill = () => {
    for (const [index, input] of counts.entries()) input.value = String(SCOPES[preset.value]?.[index] ?? 0);
  };
  preset.addEventListener('change', fill);
  fill();
  const isUsual = () => counts.every((input, index) => Number(input.value) === SCOPES['usual']?.[index]);
  return {
    elements: [labelled('Scope', preset), fields],
    /** Empty for the default scope, so that each start state uses its own. @returns {[string, number][]} */
    steps: () => (isUsual() ? [] : counts.map((input) => [input.name, Number(input.value)])),
  };
}

/** @param {string} text @param {HTMLElement} control */
function labelled(text, control) {
  return h('label', {}, h('span', { text }), ' ', control);
}

/** @param {string} title @param {string} value */
function option(title, value) {
  return h('option', { value, text: title });
}

/** Option groups for the rules that are enabled by default. @param {Setup} setup */
function groups({ rules }) {
  const usual = rules.filter((rule) => rule.default);
  const titles = [...new Set(usual.map((rule) => rule.group ?? ''))];
  return titles.map((label) =>
    h(
      'optgroup',
      { label: label === '' ? 'Rules' : label },
      ...usual.filter((rule) => (rule.group ?? '') === label).map((rule) => option(rule.title, rule.id)),
    ),
  );
}
