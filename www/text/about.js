/**
 * Describes a scenario in sentences, from its script and its initial rules.
 */

import { list } from './format.js';

/** @typedef {import('../engine/messages.js').Setup} Setup */

/** Beyond this many rules, the rest are counted instead of named. */
const NAMED_MAX = 3;
/** Precedes the description of a run that has been changed. */
export const ORIGINAL = 'In the original run:';

/**
 * A script's description: its leading comment.
 * @param {string} script
 */
export function descriptionOf(script) {
  return headOf(script)
    .map((line) => line.replace(/^\s*#\s?/, '').trim())
    .filter((line) => line !== '')
    .join(' ');
}

/**
 * Copies the leading comment of one script to another that has none.
 * @param {string} script
 * @param {string} from - the script whose comment is copied
 * @param {boolean} [isChanged] - the run was modified, so the comment may no longer be accurate
 */
export function withDescription(script, from, isChanged = false) {
  const head = headOf(from);
  if (head.length === 0 || headOf(script).length > 0) return script;
  const lead = isChanged && !descriptionOf(from).startsWith(ORIGINAL) ? [`# ${ORIGINAL}`] : [];
  return [...lead, ...head, script].join('\n');
}

/** Marks a description as referring to the original run. @param {string} description */
export function ofOriginal(description) {
  return description === '' || description.startsWith(ORIGINAL) ? description : `${ORIGINAL} ${description}`;
}

/**
 * A run's title for display. In one that the checker wrote, rules and properties get their titles in place of their ids.
 * @param {Pick<Setup, 'title' | 'rules' | 'properties'>} setup
 */
export function plainTitle({ title, rules, properties }) {
  const named = (/** @type {{id: string, title: string}[]} */ cards, /** @type {string} */ ids) => {
    const titles = ids.split(', ').map((id) => cards.find((one) => one.id === id)?.title ?? '');
    return titles.includes('') ? '' : list(titles.map(quoted));
  };
  return title
    .replace(/(?<=^Without )[\w, ]+(?=:)/, (ids) => named(rules, ids) || ids)
    .replace(/(?:^Untitled: |(?<=^|: ))(\w+) breaks$/, (all, id) =>
      named(properties, id) ? `${named(properties, id)} is violated` : all,
    );
}

/**
 * Whether a search wrote the script. Its verdict then records a finding, and nobody's intention.
 * @param {Pick<Setup, 'script'>} setup
 */
export function isFinding({ script }) {
  return /^title +((.*: )?\w+ breaks|.*, violated by \d+ faults?)$/m.test(script);
}

/** @param {string} script @returns {string[]} the lines of its leading comment */
function headOf(script) {
  const lines = script.split('\n');
  const end = lines.findIndex((line) => !line.trim().startsWith('#'));
  return end < 0 ? lines : lines.slice(0, end);
}

/**
 * Describes the scenario's declared verdict.
 * @param {Pick<Setup, 'verdict' | 'rules' | 'script'>} setup
 */
export function claimOf({ verdict, rules, script }) {
  if (!verdict) return '';
  if (verdict.declared === 'holds') return 'Should work.';
  const { fixedBy, fixedWithout } = verdict;
  if (fixedBy.length + fixedWithout.length === 0)
    return isFinding({ script }) ? 'A search found this failure.' : 'Should fail.';
  const names = (/** @type {string[]} */ ids) =>
    list(ids.map((id) => quoted(rules.find((rule) => rule.id === id)?.title ?? id)));
  const them = (/** @type {string[]} */ ids) => (ids.length === 1 ? 'it' : 'them');
  if (fixedWithout.length === 0) return `Fails without ${names(fixedBy)}, works with ${them(fixedBy)}.`;
  if (fixedBy.length === 0) return `Fails with ${names(fixedWithout)}, works without ${them(fixedWithout)}.`;
  return `Should fail; works with ${names(fixedBy)} and without ${names(fixedWithout)}.`;
}

/**
 * Describes the enabled rules relative to the closest baseline: the defaults or a preset.
 * @param {Pick<Setup, 'rules' | 'presets' | 'script'>} setup
 * @param {readonly boolean[]} enabled
 */
export function rulesOf({ rules, presets, script }, enabled) {
  const usual = { words: 'Default rules', rules: rules.flatMap((rule, index) => (rule.default ? [index] : [])) };
  const named = /^[ \t]*rules\s+ladder\s+(\S+)/m.exec(script)?.[1];
  const steps = presets.map(({ id, title, rules: on }) => ({
    words: `Rule set ${id} (${quoted(title)})`,
    rules: on,
    isNamed: id === named,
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
 * @param {Pick<Setup, 'rules' | 'presets' | 'script'>} setup
 */
export function baselineOf({ rules, presets, script }) {
  const named = /^[ \t]*rules\s+ladder\s+(\S+)/m.exec(script)?.[1];
  const preset = presets.find(({ id }) => id === named);
  return rules.map((rule, index) => preset?.rules.includes(index) ?? rule.default);
}

/**
 * The rules that the script or the user has turned off, relative to `baselineOf`.
 * @param {Pick<Setup, 'rules' | 'presets' | 'script'>} setup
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
