/**
 * Sends the element a command for which it has no public method.
 * @param {Element} element
 * @param {import('./commands.js').PageCommand} command
 */
export async function sendCommand(element, command) {
  /** @type {{command: import('./commands.js').PageCommand, done?: Promise<unknown>}} */
  const detail = { command };
  element.dispatchEvent(new CustomEvent('lab-command', { detail }));
  await detail.done;
}
