/** Steps of a protocol's ladder of rule sets. */

/** @typedef {import('../engine/messages.js').Setup} Setup */

/**
 * The script lines that switch to a preset. Only rules that differ are switched.
 * @param {Pick<Setup, 'rules' | 'presets'>} setup
 * @param {boolean[]} enabled - whether each rule is enabled
 * @param {string} id - the preset's id
 * @returns {string[]}
 */
export function ladderLines({ rules, presets }, enabled, id) {
  const wanted = presets.find((preset) => preset.id === id);
  if (!wanted) return [];
  return rules.flatMap((rule, index) => {
    const isOn = wanted.rules.includes(index);
    return isOn === enabled[index] ? [] : [`rule ${rule.id} ${isOn ? 'on' : 'off'}`];
  });
}
