/**
 * Reads a group's store of format 3 or earlier, whose records are WaterCraft's: `src/protocol/watercraft/versions/texts.rs`
 * specifies them. Each writer becomes an era, so the stores of a group's peers merge as they did in that version.
 */

import { Copy } from './copy.js';
import { hashOf } from './pieces.js';

/** @typedef {{writer: string, serial: number}} Id */
/** @typedef {Id & {version: number, attempt: number, json: string}} Version */
/** The versions of each key in ascending rank, and the latest serial number of each writer. @typedef {{keys: Map<string, Version[]>, writers: Map<string, number>}} Register */

class Reader {
  /** @param {string} text */
  constructor(text) {
    this.rest = text;
  }

  word() {
    const [word = ''] = this.rest.split(' ', 1);
    this.rest = this.rest.slice(word.length + 1);
    return word;
  }

  count() {
    const word = this.word();
    if (!/^\d+$/.test(word)) throw new Error('The group’s values are damaged.');
    return Number(word);
  }

  /** @returns {Id} */
  id() {
    return { writer: this.word(), serial: this.count() };
  }

  /** A text after its size in UTF-8. */
  text() {
    const bytes = Math.min(this.count(), 3 * this.rest.length);
    const { read } = new TextEncoder().encodeInto(this.rest, new Uint8Array(bytes));
    const text = this.rest.slice(0, read);
    this.rest = this.rest.slice(read);
    return text;
  }
}

/** @param {Register} register @param {Id} id */
const includes = ({ writers }, { writer, serial }) => serial <= (writers.get(writer) ?? 0);
/** @param {Register} register @param {Id} id */
const include = (register, id) => includes(register, id) || register.writers.set(id.writer, id.serial);
/** @param {Id} one @param {Id} other */
const isSame = (one, other) => one.writer === other.writer && one.serial === other.serial;
/** @param {Id} id */
const nameOf = ({ writer }) => writer.split('.')[0] ?? '';
/** @param {string} one @param {string} other */
const compare = (one, other) => Number(one > other) - Number(one < other);
/** @param {Version} one @param {Version} other */
const byRank = (one, other) =>
  one.version - other.version ||
  compare(nameOf(other), nameOf(one)) ||
  compare(one.writer, other.writer) ||
  one.serial - other.serial;

/** @param {Reader} head @param {[string, string][]} texts @returns {Register} */
function readCopy(head, texts) {
  /** @type {Register} */
  const register = { keys: new Map(), writers: new Map() };
  for (; head.rest; head.count()) include(register, head.id());
  for (const [key, text] of texts) {
    const reader = new Reader(text);
    const versions = [];
    while (reader.rest)
      versions.push({ ...reader.id(), version: reader.count(), attempt: reader.count(), json: reader.text() });
    register.keys.set(key.slice(1), versions);
  }
  return register;
}

/** @param {Register} register @param {string} key @param {Reader} reader */
function applyChange(register, key, reader) {
  const id = reader.id();
  const attempt = reader.count();
  const replaced = [];
  for (let left = reader.count(); left > 0; left -= 1) replaced.push(reader.id());
  const isDeletion = reader.rest === '-';
  const before = register.keys.get(key) ?? [];
  const versions = [];
  // A deletion does not uncover a hidden value.
  for (const old of before)
    if (!replaced.some((one) => isSame(one, old)) || (isDeletion && versions.length > 0)) versions.push(old);
  if (!isDeletion)
    versions.push({ ...id, version: (before.at(-1)?.version ?? 0) + 1, attempt, json: reader.rest.slice(1) });
  register.keys.set(key, versions);
  for (const one of [...replaced, id]) include(register, one);
}

/** @param {Register} register @param {Register} other */
function merge(register, other) {
  for (const key of new Set([...register.keys.keys(), ...other.keys.keys()])) {
    const theirs = other.keys.get(key) ?? [];
    const kept = (register.keys.get(key) ?? []).flatMap((own) => {
      const same = theirs.find((one) => isSame(one, own));
      if (!same) return includes(other, own) ? [] : [own];
      return (same.attempt - own.attempt || same.version - own.version) > 0 ? [same] : [own];
    });
    register.keys.set(key, [...kept, ...theirs.filter((one) => !includes(register, one))].sort(byRank));
  }
  for (const [writer, serial] of other.writers) include(register, { writer, serial });
}

/** Throws if they are damaged. @param {string[]} records */
export function readOldRecords(records) {
  /** @type {Register} */
  const register = { keys: new Map(), writers: new Map() };
  for (const record of records) {
    const { snapshot, write } = JSON.parse(record);
    /** @type {[string, string][]} */
    const [[, first] = ['', 'copy'], ...texts] = snapshot ?? write;
    const head = new Reader(first);
    if (head.word() === 'copy') merge(register, readCopy(head, texts));
    else for (const [key, text] of texts) applyChange(register, key.slice(1), new Reader(text));
  }
  const copy = new Copy();
  for (const [writer, serial] of register.writers) copy.marks.set(writer, [writer, 0, serial]);
  for (const [key, versions] of register.keys) {
    const shown = versions.at(-1);
    if (shown) copy.put(key, { json: shown.json, mark: [shown.writer, 0, shown.serial], rank: shown.version });
  }
  // Its content stands for its era, so a host can tell whether it has merged this store.
  if (register.writers.size > 0) copy.era = hashOf([...register.writers].sort().join()).replaceAll('.', '-');
  return copy;
}
