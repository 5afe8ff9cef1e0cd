/**
 * The page's input layer: turns the bytes of a script, trace or history into text with LF line ends, or refuses them
 * with the cause. `src/cli/files.rs` does the same for the command line.
 */

/** An operation of Jepsen, an event of etcd's raft or a state of TLC. */
const LOG_SIGN = /\s:invoke\s|"nid":|^(State )?\d+: </m;

/**
 * Decodes UTF-16 with a byte order mark, and otherwise UTF-8.
 * @param {Blob | Response} source
 * @param {string} name - for the error's message
 * @returns {Promise<string>}
 */
export async function readText(source, name) {
  const bytes = new Uint8Array(await source.arrayBuffer());
  const refusal = (/** @type {string} */ why) => new Error(`${name}: ${why}`);
  const startsWith = (/** @type {number[]} */ ...prefix) => prefix.every((byte, index) => bytes[index] === byte);
  if (startsWith(0xff, 0xfe, 0, 0) || startsWith(0, 0, 0xfe, 0xff))
    throw refusal('The file is UTF-32: save it as UTF-8.');
  if (startsWith(0x1f, 0x8b) || startsWith(0x50, 0x4b, 3, 4)) throw refusal('The file is compressed: unpack it first.');
  if (bytes.subarray(0, 2).includes(0))
    throw refusal('The file is binary, or UTF-16 without a byte order mark: save it as UTF-8.');
  const encoding = startsWith(0xff, 0xfe) ? 'UTF-16LE' : startsWith(0xfe, 0xff) ? 'UTF-16BE' : 'UTF-8';
  /** @param {number} length @param {boolean} stream - the bytes may end inside a character */
  const decode = (length, stream) => {
    try {
      return new TextDecoder(encoding, { fatal: true }).decode(bytes.subarray(0, length), { stream });
    } catch {
      return null;
    }
  };
  const text = decode(bytes.length, false);
  if (text !== null) return text.replace(/\r\n?/g, '\n');
  // Logs mix encodings. Their readers refuse this mark, `INVALID_BYTE` in Rust, only in the lines that they use.
  const marked = new TextDecoder().decode(bytes).replaceAll('\ufffd', '\uffff').replace(/\r\n?/g, '\n');
  if (encoding === 'UTF-8' && LOG_SIGN.test(marked)) return marked;
  // The decoder does not say where it failed, so bisect for the longest valid prefix.
  let [valid, invalid] = [0, bytes.length + 1];
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >> 1;
    if (decode(middle, true) === null) invalid = middle;
    else valid = middle;
  }
  const line = decode(valid, true)?.split(/\r\n?|\n/).length;
  throw refusal(`Line ${line} is not valid ${encoding}: save the file as UTF-8.`);
}
