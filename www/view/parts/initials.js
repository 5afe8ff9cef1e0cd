/**
 * The shortest labels that tell the given names apart: "A", "Je", "Jo"; "s1", "s2".
 * @param {readonly string[]} names
 */
export function initialsOf(names) {
  return names.map((name) => {
    const letters = [...name];
    const isShared = (/** @type {string} */ start) => names.some((other) => other !== name && other.startsWith(start));
    let length = 1;
    while (length < letters.length && isShared(letters.slice(0, length).join(''))) length += 1;
    // Half of a number would read as another node.
    while (/\d/.test(letters[length] ?? '')) length += 1;
    return letters.slice(0, length).join('');
  });
}
