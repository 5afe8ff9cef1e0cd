/** Reads the records of a group's store, whose texts `watercraft/versions/texts.rs` defines. */

/** @typedef {{id: string, json: string}} Version */

/** The writer and serial, version, attempt and length in bytes, before each value. */
const HEAD = /^(\S+ \d+) \d+ \d+ (\d+) /;

/** @param {string} record @returns {[string, string][]} */
function textsOf(record) {
  const { snapshot, write } = JSON.parse(record);
  return snapshot ?? write;
}

/** The key of a record with a single change, and the name of the peer that made it. @param {string} record */
export function changeOf(record) {
  const [head, change] = textsOf(record);
  if (!head?.[1].startsWith('change ') || !change) return null;
  return { key: change[0].slice(1), name: change[1].slice(0, change[1].indexOf('.')) };
}

/** The versions of each key in a whole copy. The last is the key's value, and hides the others. @param {string} record */
export function versionsOf(record) {
  const [head, ...texts] = textsOf(record);
  /** @type {Map<string, Version[]>} */
  const byKey = new Map();
  if (head?.[0] === '' && head[1].startsWith('copy'))
    for (const [key, text] of texts) byKey.set(key.slice(1), split(text));
  return byKey;
}

/** @param {string} text */
function split(text) {
  const versions = [];
  let rest = text;
  for (let head = HEAD.exec(rest); head; head = HEAD.exec(rest)) {
    const [{ length }, id = '', bytes] = head;
    const { read } = new TextEncoder().encodeInto(rest.slice(length), new Uint8Array(Number(bytes)));
    versions.push({ id, json: rest.slice(length, length + read) });
    rest = rest.slice(length + read);
  }
  return versions;
}
