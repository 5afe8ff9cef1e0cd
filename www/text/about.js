/**
 * Describes a scenario in sentences, from its script and its initial rules.
 */

import { list } from './format.js';

/** @typedef {import('../engine/messages.js').Setup} Setup */

/** Beyond this many rules, the rest are counted instead of named. */
const NAMED_MAX = 3;
/** Precedes the description of a run that has been changed. */
const ORIGINAL = 'In the original run:';

/**
 * Puts the leading comment of one script before another, which the core has written and so has none.
 * @param {string} script
 * @param {Setup['parsed']} from
 * @param {boolean} [isChanged] - the run was modified, so the comment may no longer be accurate
 */
export function withDescription(script, { lines, commentLines, describesOriginal }, isChanged = false) {
  if (commentLines === 0) return script;
  const lead = isChanged && !describesOriginal ? [`# ${ORIGINAL}`] : [];
  return [...lead, ...lines.slice(0, commentLines).map(({ text }) => text), script].join('\n');
}

/** Marks a script's description as referring to the original run. @param {string} description @param {Setup['parsed']} script */
export function ofOriginal(description, { describesOriginal }) {
  return description === '' || describesOriginal ? description : `${ORIGINAL} ${description}`;
}

/**
 * A run's title for display. In one that the checker wrote, rules and properties get their titles in place of their ids.
 * @param {Pick<Setup, 'title' | 'parsed' | 'rules' | 'properties'>} setup
 */
export function plainTitle({ title, parsed, rules, properties }) {
  const named = (/** @type {{id: string, title: string}[]} */ cards, /** @type {(string | null)[]} */ ids) => {
    const titles = ids.map((id) => cards.find((one) => one.id === id)?.title ?? '');
    return titles.includes('') ? '' : list(titles.map(quoted));
  };
  const clauses = parsed.title.map(({ text, without, property }) => {
    if (named(rules, without)) return `Without ${named(rules, without)}`;
    return named(properties, [property]) ? `${named(properties, [property])} is violated` : text;
  });
  return parsed.title.every(({ text }, at) => text === clauses[at]) ? title : clauses.join(': ');
}

/**
 * Describes the scenario's declared verdict.
 * @param {Pick<Setup, 'verdict' | 'rules' | 'parsed'>} setup
 */
export function claimOf({ verdict, rules, parsed }) {
  if (!verdict) return '';
  if (verdict.declared === 'holds') return 'Should work.';
  const { fixedBy, fixedWithout } = verdict;
  if (fixedBy.length + fixedWithout.length === 0)
    return parsed.finding ? 'A search found this failure.' : 'Should fail.';
  const names = (/** @type {string[]} */ ids) =>
    list(ids.map((id) => quoted(rules.find((rule) => rule.id === id)?.title ?? id)));
  const them = (/** @type {string[]} */ ids) => (ids.length === 1 ? 'it' : 'them');
  if (fixedWithout.length === 0) return `Fails without ${names(fixedBy)}, works with ${them(fixedBy)}.`;
  if (fixedBy.length === 0) return `Fails with ${names(fixedWithout)}, works without ${them(fixedWithout)}.`;
  return `Should fail; works with ${names(fixedBy)} and without ${names(fixedWithout)}.`;
}

/**
 * Describes the enabled rules relative to the closest baseline: the defaults or a preset.
 * @param {Pick<Setup, 'rules' | 'presets' | 'parsed'>} setup
 * @param {readonly boolean[]} enabled
 */
export function rulesOf({ rules, presets, parsed }, enabled) {
  const usual = { words: 'Default rules', rules: rules.flatMap((rule, index) => (rule.default ? [index] : [])) };
  const steps = presets.map(({ id, title, rules: on }) => ({
    words: `Rule set ${id} (${quoted(title)})`,
    rules: on,
    isNamed: id === parsed.ruleSet,
  }));
  // On a tie, prefer the preset that the script names.
  const [nearest = usual] = [...steps.filter((one) => one.isNamed), usual, ...steps].toSorted(
    (a, b) => distance(a.rules, enabled) - distance(b.rules, enabled),
  );
  const titles = (/** @type {boolean} */ isOn) =>
    rules
      .filter((_, index) => enabled[index] === isOn && nearest.rules.includes(index) !== isOn)
      .map((rule) => rule.title);
  const [on, off] = [titles(true), titles(false)];
  if (nearest === usual && on.length + off.length === 0) return 'All rules at their defaults.';
  const parts = [
    nearest.words,
    off.length === 0 ? '' : `without ${some(off)}`,
    on.length === 0 ? '' : `${off.length === 0 ? '' : 'and '}with ${some(on)}`,
  ].filter((part) => part !== '');
  return `${parts.join(' ')}.`;
}

/**
 * Which rules are on in the rule set that the script names, or else by default.
 * @param {Pick<Setup, 'rules' | 'presets' | 'parsed'>} setup
 */
export function baselineOf({ rules, presets, parsed }) {
  const preset = presets.find(({ id }) => id === parsed.ruleSet);
  return rules.map((rule, index) => preset?.rules.includes(index) ?? rule.default);
}

/**
 * The rules that the script or the user has turned off, relative to `baselineOf`.
 * @param {Pick<Setup, 'rules' | 'presets' | 'parsed'>} setup
 * @param {readonly boolean[]} enabled
 */
export function rulesOff(setup, enabled) {
  const baseline = baselineOf(setup);
  return setup.rules.filter((_, index) => baseline[index] && !enabled[index]);
}

/** @param {readonly number[]} choice @param {readonly boolean[]} enabled */
function distance(choice, enabled) {
  const chosen = new Set(choice);
  return enabled.filter((isOn, index) => chosen.has(index) !== isOn).length;
}

/** @param {readonly string[]} titles */
function some(titles) {
  const rest = titles.length - NAMED_MAX;
  return rest <= 1 ? list(titles.map(quoted)) : list([...titles.slice(0, NAMED_MAX).map(quoted), `${rest} more`]);
}

/** @param {string} text */
function quoted(text) {
  return `“${text}”`;
}
