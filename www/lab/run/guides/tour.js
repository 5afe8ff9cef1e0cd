/**
 * Rule switches, as tours and the ladder make them: the script lines for a switch.
 */

/** @typedef {import('../../engine/messages.js').Setup} Setup */

/**
 * One action of a chapter's button. `replay` reruns the whole run with rules switched at the start.
 * @typedef {{do: 'act', line: string} | {do: 'replay', lines: string[], name: string} | {do: 'play', until: string}
 *   | {do: 'seek', at: string} | {do: 'view', view: string}} Turn
 */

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

/**
 * What a chapter's action does in a run.
 * @param {import('../../engine/messages.js').ChapterAction} action
 * @param {Pick<Setup, 'rules' | 'presets'>} setup
 * @param {boolean[]} enabled - whether each rule is enabled at the start of the run
 * @returns {Turn}
 */
export function turnOf(action, setup, enabled) {
  if (action.do === 'ladder') {
    const name = setup.presets.find(({ id }) => id === action.id)?.title ?? action.id;
    return { do: 'replay', lines: ladderLines(setup, enabled, action.id), name: `${action.id}: ${name}` };
  }
  if (action.do === 'rule') {
    const name = setup.rules.find(({ id }) => id === action.id)?.title ?? action.id;
    return { do: 'replay', lines: [`rule ${action.id} ${action.state}`], name: `${name} · ${action.state}` };
  }
  return action;
}
