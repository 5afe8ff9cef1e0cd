/**
 * Finds the rule set of a link that names none. Version 0.1.0 wrote every rule separately, so the page would count the
 * rules that are off from the defaults, and not from the set that the sender's script started with.
 */

/**
 * The lab's script with a `rules` line that starts from the nearest rule set, and has the same effect.
 * @param {Pick<import('../engine/messages.js').Lab, 'setup' | 'frame' | 'settingsOf' | 'editScript'>} lab
 */
export function withRuleSet({ setup: { script, parsed, rules, presets, verdict }, frame, settingsOf, editScript }) {
  const enabled = frame({ frame: 0 }).rules;
  // The rules that the scenario is about were switched on purpose, so they say nothing about the set.
  const fixed = rules.map(
    ({ id }, at) => verdict?.fixedBy.includes(id) || (enabled[at] && !verdict?.fixedWithout.includes(id)),
  );
  const sets = [{ id: '', rules: rules.flatMap((rule, at) => (rule.default ? [at] : [])) }, ...presets];
  const distance = (/** @type {{rules: number[]}} */ set, /** @type {(boolean | undefined)[]} */ wanted) =>
    wanted.filter((isOn, at) => Boolean(isOn) !== set.rules.includes(at)).length;
  // A counterexample lacks a rule of its set, even if that leaves exactly the set before it.
  const exact = parsed.title[0]?.without.length ? undefined : presets.find((set) => distance(set, enabled) === 0);
  const [nearest] = sets.toSorted((one, other) => distance(one, fixed) - distance(other, fixed));
  const set = nearest?.id ? (exact ?? nearest) : undefined;
  if (!set) return script;
  const switches = rules.flatMap(({ id }, at) =>
    enabled[at] === set.rules.includes(at) ? [] : [`${enabled[at] ? '+' : '-'}${id}`],
  );
  const named = editScript(script, [
    { do: 'line', keyword: 'rules', argument: ['ladder', set.id, ...switches].join(' ') },
  ]);
  return settingsOf?.(named) === settingsOf?.(script) ? named : script;
}
