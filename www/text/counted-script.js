/**
 * Adds to a counterexample's script the comment from which run/steps.js numbers its steps, as the command line does.
 */

import { count } from './format.js';

/**
 * @param {import('../engine/messages.js').HuntFound} found
 * @param {string} title - of the violated property
 */
export function withStepCount({ property, lines, script }, title) {
  if (property === null || lines.length === 0) return script;
  const before = (script.match(/^at /gm) ?? []).length - lines.length;
  const start = before > 0 ? ` They follow a start state: the script reaches it with ${count(before, 'action')}.` : '';
  return `# “${title}” is violated after ${count(lines.length, 'step')}.${start}\n${script}`;
}
