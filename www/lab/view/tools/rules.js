/**
 * A switch for each rule of the protocol. Rules that differ from the scenario's rule set are listed first.
 */

import { button, h, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').RuleInfo} RuleInfo */
/** @typedef {import('../../engine/messages.js').RuleResult} RuleResult */
/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} RulesData
 * @property {RuleInfo[]} rules
 * @property {boolean[]} enabled
 * @property {string} words - the enabled rules, in a sentence
 * @property {boolean[]} baseline - the scenario's rule set
 * @property {string[]} fixedBy - rules that fix the scenario when enabled
 * @property {string[]} fixedWithout - rules that fix it when disabled
 * @property {Record<string, RuleResult>} ruleResults - what the checker has found without each rule
 * @property {Record<string, {id: string, title: string}[]>} lessons - the lessons that use each rule
 * @property {(result: RuleResult) => string} describeCounterexample
 */

/** Fewer rules need no filter. */
const FILTER_FROM = 12;
/** A longer list of changed rules starts folded. */
const UNUSUAL_MAX = 6;

/**
 * @param {HTMLElement} host
 * @param {RulesData} data
 * @param {Send} send
 */
export function renderRules(host, data, send) {
  if (!host.firstChild) build(host);
  const [words, unusual, filter, groups, none] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!words || !unusual || !filter || !groups || !none) return;
  setText(words, data.words);
  const count = drawUnusual(/** @type {HTMLDetailsElement} */ (unusual), data, send);
  show(words, count === 0 || count > UNUSUAL_MAX);
  show(filter, data.rules.length >= FILTER_FROM);
  const titles = [...new Set(data.rules.map((rule) => rule.group ?? ''))];
  keep(
    groups,
    titles,
    (title) => title,
    (title) =>
      h(
        'section',
        {},
        h('h4', { text: title, hidden: title === '' }),
        h('ul', { class: 'rules', 'aria-label': title === '' ? 'Rules' : title }),
      ),
    (section, title) => {
      const list = /** @type {HTMLElement} */ (section.lastElementChild);
      keep(
        list,
        data.rules.filter((rule) => (rule.group ?? '') === title),
        (rule) => rule.id,
        (rule) => makeRule(rule, send),
        (item, rule) => {
          drawRule(item, rule, data);
          drawCounterexample(item, data.ruleResults[rule.id], data, send);
          drawLessons(item, data.lessons[rule.id] ?? [], send);
        },
      );
    },
  );
  filterRules(host);
}

/** @param {HTMLElement} host */
function build(host) {
  const field = h('input', {
    type: 'search',
    placeholder: 'Search rules',
    'aria-label': 'Search rules',
  });
  field.addEventListener('input', () => filterRules(host));
  host.replaceChildren(
    h('p', { class: 'help rules-words' }),
    h('details', { class: 'unusual', hidden: true }, h('summary', {}, h('span')), h('ul')),
    h('p', { class: 'rules-filter' }, field),
    h('div', { class: 'rule-groups' }),
    h('p', { class: 'help', role: 'status', hidden: true, text: 'No rule matches.' }),
  );
}

/**
 * Lists the changed rules, each with a button that restores it.
 * @param {HTMLDetailsElement} host
 * @param {RulesData} data
 * @param {Send} send
 * @returns {number} how many there are
 */
function drawUnusual(host, { rules, enabled, baseline }, send) {
  const found = rules.filter((_, index) => enabled[index] !== baseline[index]);
  show(host, found.length > 0);
  if (host.dataset['count'] !== String(found.length)) {
    host.dataset['count'] = String(found.length);
    host.open = found.length <= UNUSUAL_MAX;
  }
  setText(
    /** @type {Element} */ (host.querySelector('summary span')),
    `Differences from the rule set: ${found.length}`,
  );
  keep(
    /** @type {Element} */ (host.querySelector('ul')),
    found,
    (rule) => rule.id,
    (rule) => {
      const way = baseline[rules.indexOf(rule)] ? 'on' : 'off';
      return h(
        'li',
        {},
        h('span', { text: `${rule.title}: ${way === 'on' ? 'off' : 'on'} ` }),
        button(send, `rule ${rule.id} ${way}`, {
          class: 'link',
          'aria-label': `turn ${way}: ${rule.title}`,
          text: `turn ${way}`,
        }),
      );
    },
  );
  return found.length;
}

/**
 * Shows the rules that match all search words.
 * @param {HTMLElement} host
 */
function filterRules(host) {
  const words = (host.querySelector('input')?.value ?? '').toLowerCase().split(/\s+/);
  let found = 0;
  for (const section of /** @type {Iterable<HTMLElement>} */ (host.querySelectorAll('.rule-groups section'))) {
    const items = /** @type {HTMLElement[]} */ ([...section.querySelectorAll('li')]);
    for (const item of items)
      show(
        item,
        words.every((word) => item.dataset['search']?.includes(word)),
      );
    const left = items.filter((item) => !item.hidden).length;
    show(section, left > 0);
    found += left;
  }
  show(/** @type {HTMLElement} */ (host.lastElementChild), found === 0);
}

/**
 * @param {HTMLElement} item
 * @param {RuleInfo} rule
 * @param {RulesData} data
 */
function drawRule(item, rule, { rules, enabled, baseline, fixedBy, fixedWithout }) {
  const isOn = enabled[rules.indexOf(rule)] ?? rule.default;
  const box = /** @type {HTMLInputElement} */ (item.querySelector('input'));
  if (box.checked !== isOn) box.checked = isOn;
  const isMissing = !isOn && baseline[rules.indexOf(rule)] === true;
  item.classList.toggle('off', isMissing);
  const note = /** @type {HTMLElement} */ (item.querySelector('.breaks'));
  const fixesOff = isOn && fixedWithout.includes(rule.id);
  const fixesOn = !isOn && fixedBy.includes(rule.id);
  const fixes = fixedBy.includes(rule.id) || fixedWithout.includes(rule.id);
  const words = [
    isMissing && rule.breaksWithout !== '' ? `Off: ${lowerFirst(rule.breaksWithout)}` : '',
    fixesOn ? 'Turning it on fixes this script.' : '',
    fixesOff ? 'Turning it off fixes this script.' : '',
  ];
  setText(note, words.filter((word) => word !== '').join(' '));
  show(note, note.textContent !== '');
  setAttribute(item, 'data-fixes', fixes);
}

/**
 * Shows what the checker found without the rule, with a button that opens it.
 * @param {HTMLElement} item
 * @param {RuleResult | undefined} result
 * @param {Pick<RulesData, 'describeCounterexample'>} data
 * @param {Send} send
 */
function drawCounterexample(item, result, { describeCounterexample }, send) {
  const line = /** @type {HTMLElement} */ (item.querySelector('.rule-result'));
  const [words, see] = /** @type {HTMLElement[]} */ ([...line.children]);
  show(line, result !== undefined);
  if (!result || !words || !see) return;
  setText(words, `Without it: ${describeCounterexample(result)} `);
  const isFound = 'script' in result;
  show(see, isFound || result.scenario !== null);
  const where = isFound ? { scenario: null, script: result.script } : { scenario: result.scenario, script: '' };
  onPress(see, send, { do: 'open', ...where });
}

/**
 * The lessons that use the rule.
 * @param {HTMLElement} item
 * @param {RulesData['lessons'][string]} lessons
 * @param {Send} send
 */
function drawLessons(item, lessons, send) {
  const line = /** @type {HTMLElement} */ (item.querySelector('.taught'));
  show(line, lessons.length > 0);
  keep(
    line,
    lessons,
    ({ id }) => id,
    ({ id, title }) =>
      button(send, { do: 'open', scenario: null, script: '', tour: id }, { class: 'link', text: `Lesson: ${title}` }),
  );
}

/**
 * @param {RuleInfo} rule
 * @param {Send} send
 */
function makeRule(rule, send) {
  const box = h('input', { type: 'checkbox' });
  box.addEventListener('change', () => send(`rule ${rule.id} ${box.checked ? 'on' : 'off'}`));
  const words = [rule.id, rule.id.replaceAll('_', ' '), rule.title, rule.source, rule.breaksWithout, rule.group ?? ''];
  const search = words.join(' ').toLowerCase();
  return h(
    'li',
    { 'data-search': search },
    h(
      'label',
      { title: rule.breaksWithout },
      box,
      h(
        'span',
        {},
        h('span', { class: 'rule-title', text: rule.title }),
        ' ',
        h('span', { class: 'source', text: rule.source }),
      ),
    ),
    h('p', { class: 'breaks', hidden: true }),
    h(
      'p',
      { class: 'rule-result', hidden: true },
      h('span'),
      h('button', {
        type: 'button',
        class: 'link',
        'aria-label': `See it: the failure without “${rule.title}”`,
        text: 'See it',
      }),
    ),
    h('p', { class: 'taught', hidden: true }),
  );
}

/** @param {string} text */
function lowerFirst(text) {
  return text.slice(0, 1).toLowerCase() + text.slice(1);
}
