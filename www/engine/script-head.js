/**
 * The lines of a script that say what runs: a script comes in, the words of `protocol` and `transport` go out, or the
 * same script over another transport. What the words mean is the core's to say.
 */

/**
 * @param {string} script
 * @returns {{protocol: string | undefined, transport: string | undefined}} the first word behind each, as far as there
 *   is one
 */
export function whatRuns(script) {
  const lines = script
    .replace(/^\ufeff+/, '')
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const wordOf = (/** @type {string} */ head) => lines.find(([first]) => first === head)?.[1];
  return { protocol: wordOf('protocol'), transport: wordOf('transport') };
}

/**
 * @param {string} script
 * @param {string} word - empty: the usual one, for which no line is written
 */
export function withTransport(script, word) {
  const line = `transport  ${word}`;
  const there = /^[^\S\n\r\u2028\u2029]*transport(?!\S).*$/m;
  if (word === '') return script.replace(/^[^\S\n\r\u2028\u2029]*transport(?!\S).*(\n|$)/m, '');
  if (there.test(script)) return script.replace(there, line);
  const protocol = /^(\ufeff*[^\S\n\r\u2028\u2029]*protocol(?!\S).*)$/m;
  return protocol.test(script) ? script.replace(protocol, `$1\n${line}`) : `${line}\n${script}`;
}

/** The nodes that a script begins with. @param {string} script */
export function nodesOf(script) {
  const line = behind(script, 'nodes') ?? '';
  return line.split(/[\s|()]+/).filter((name) => name !== '');
}

/**
 * What stands behind a word in the first line that begins with it, without its comment. Line by line: a pattern for
 * the whole script would take minutes where it has a million empty ones.
 * @param {string} script
 * @param {string} head
 * @returns {string | undefined}
 */
export function behind(script, head) {
  const line = script.split('\n').find((one) => one.trimStart().split(/\s/, 1)[0] === head);
  return line?.trimStart().slice(head.length).split(/\s#/, 1)[0]?.trim();
}
