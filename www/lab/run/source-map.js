/**
 * Removes the authors' files from a bundle's inline source map. A bundler copies them whole, with their comments and the
 * unused parts of a configuration, and nobody expects to share those along with the code.
 */

/** A comment with an inline map, to the end of its line: its start, the URL's type and data, and the comment's end. */
const INLINE_MAP = /(\/[/*][#@][ \t]*sourceMappingURL=)data:([^,\s]*),(.*?)([ \t]*\*\/)?[ \t]*$/gm;

/**
 * The code with maps that only say where each line was written. Its lines keep their numbers.
 * @param {string} js
 */
export function withoutMappedFiles(js) {
  return js.replace(INLINE_MAP, (comment, start, type, data, end = '', /** @type {number} */ at) => {
    const positions = positionsIn(type, data);
    if (positions !== null) return `${start}data:application/json;base64,${positions}${end}`;
    // A damaged map is of no use. After other text on its line, this may be a string in the code.
    const isAlone = js.slice(js.lastIndexOf('\n', at) + 1, at).trim() === '';
    return isAlone ? '' : comment;
  });
}

/** @param {string} type @param {string} data @returns {string | null} in base64; null if the map cannot be read */
function positionsIn(type, data) {
  try {
    const { version, sources, mappings } = JSON.parse(
      type.endsWith(';base64') ? fromBase64(data) : decodeURIComponent(data),
    );
    const bytes = new TextEncoder().encode(JSON.stringify({ version, sources, mappings }));
    return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  } catch {
    return null;
  }
}

/** @param {string} data */
function fromBase64(data) {
  return new TextDecoder().decode(Uint8Array.from(atob(data), (char) => char.charCodeAt(0)));
}
