/**
 * Rule switches, as tours and the ladder make them: the script lines for a switch.
 */

/** @typedef {import('../engine/messages.js').Setup} Setup */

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
 * Parses a chapter's `try` line.
 * @param {string} line
 * @param {Pick<Setup, 'rules' | 'presets'>} setup
 * @param {boolean[]} enabled - whether each rule is enabled at the start of the run
 * @returns {Turn}
 */
export function turnOf(line, setup, enabled) {
  const [, word = '', rest = ''] = /^(\S+) ?(.*)$/.exec(line) ?? [];
  if (word === 'ladder') {
    const name = setup.presets.find((preset) => preset.id === rest)?.title ?? rest;
    return { do: 'replay', lines: ladderLines(setup, enabled, rest), name: `${rest}: ${name}` };
  }
  if (word === 'rule') {
    const name = setup.rules.find((rule) => rest.startsWith(`${rule.id} `))?.title ?? rest;
    return { do: 'replay', lines: [line], name: `${name} · ${rest.split(' ').at(-1)}` };
  }
  if (word === 'play') return { do: 'play', until: rest.replace(/^until /, '') };
  if (word === 'seek') return { do: 'seek', at: rest };
  if (word === 'view') return { do: 'view', view: rest };
  return { do: 'act', line };
}
