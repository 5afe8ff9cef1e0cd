/**
 * Says how a run's rules differ from the defaults or from a rule set.
 */

import { quoted } from './about.js';
import { list } from './format.js';

/** @typedef {import('../engine/messages.js').Setup} Setup */

/** Beyond this many rules, the rest are counted instead of named. */
const NAMED_MAX = 3;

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
 * Which rules are on in the rule set that the script names, or else by default. In a script that a search wrote, the
 * rule set is not the user's choice, so it counts for nothing.
 * @param {Pick<Setup, 'rules' | 'presets' | 'parsed'>} setup
 */
export function baselineOf({ rules, presets, parsed }) {
  const preset = parsed.finding ? undefined : presets.find(({ id }) => id === parsed.ruleSet);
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
