/**
 * Gives a counterexample's script a description. A custom core of an earlier release numbers the steps from that.
 */

import { count } from './format.js';

/**
 * @param {import('../engine/messages.js').HuntFound} found
 * @param {string} title - of the violated property
 * @param {import('../engine/messages.js').Parser} parser
 */
export function withStepCount({ property, lines, script }, title, parser) {
  if (property === null || lines.length === 0) return script;
  const before = parser.parseScript(script).lines.filter(({ keyword }) => keyword === 'at').length - lines.length;
  const start = before > 0 ? ` They follow a start state: the script reaches it with ${count(before, 'action')}.` : '';
  return `# “${title}” is violated after ${count(lines.length, 'step')}.${start}\n${script}`;
}
