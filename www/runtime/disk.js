/**
 * Keeps a node's durable state in a store, with one entry for each group of steps. The first entry names the node and
 * has a snapshot. docs/links.md specifies the format.
 */

import { checkTexts, messageOf } from './checks.js';

/** `added` are the names that the cluster has gained since its start. @typedef {{protocol: string, name: string, members: readonly string[], added: readonly string[]}} Owner */

const FORMAT = 4;
/** A snapshot replaces the entries once they are this long, and longer than the last snapshot. */
const COMPACT_CHARS = 64_000;

/** The latest in this thread, by the node's name. @type {Map<string, number>} */
const generations = new Map();

/** Without a store, only the time gives a number that is higher than that of the node's last disk. @param {string} name */
function newGeneration(name) {
  const generation = Math.max((generations.get(name) ?? 0) + 1, Math.floor(Date.now() / 1000));
  generations.set(name, generation);
  return generation;
}

/**
 * @param {import('./types/runtime.js').Store} store
 * @param {Owner} owner
 * @param {number} firstAttempt - the number of the first dial, if the store is empty
 * @param {() => boolean} mayBeLost - whether an empty store starts a new generation of the disk
 */
export async function openDisk(store, owner, firstAttempt, mayBeLost) {
  let stored;
  try {
    stored = parse(checkTexts('result of read()', await store.read()), owner);
  } catch (error) {
    throw new Error(`The store of ${owner.name} cannot be used. ${messageOf(error)}`, { cause: error });
  }
  const { records, dials = owner.members.map(() => firstAttempt) } = stored;
  const generation = stored.generation ?? (mayBeLost() ? newGeneration(owner.name) : 0);
  /** The first write after a start is a snapshot. */
  let charsLeft = 0;
  let { added } = owner;
  const disk = {
    /** Records refer to nodes by position, so the next `write` stores these names. @param {readonly string[]} names */
    setAdded(names) {
      added = names;
      charsLeft = 0;
    },
    /** Numbers a dial. The next `write` stores the count. @param {string} peer */
    nextAttempt(peer) {
      const index = [...owner.members, ...added].indexOf(peer);
      while (dials.length <= index) dials.push(firstAttempt);
      const attempt = dials[index] ?? 0;
      dials[index] = (attempt + 1) & 0xffff;
      return attempt;
    },
    /** @param {string[]} saved - the records of some steps @param {() => string[]} snapshot - of the disk after them */
    async write(saved, snapshot) {
      const entry = JSON.stringify({ dials, records: saved });
      charsLeft -= entry.length;
      if (charsLeft > 0) return store.append(entry);
      const whole = JSON.stringify({ format: FORMAT, ...owner, added, generation, dials, records: snapshot() });
      charsLeft = Math.max(COMPACT_CHARS, whole.length);
      return store.replace(whole);
    },
  };
  return { disk, records, generation };
}

/** @param {Owner} owner */
const describe = ({ protocol, name, members }) => `${name} of the ${protocol} cluster ${members}`;

/** @param {string[]} texts @param {Owner} owner @returns {{records: string[], dials?: number[], generation?: number}} */
function parse(texts, owner) {
  const damaged = (/** @type {number} */ index) => new Error(`Its entry ${index + 1} is damaged.`);
  const entries = texts.map((text, index) => {
    try {
      return Object(JSON.parse(text));
    } catch {
      throw damaged(index);
    }
  });
  const [first] = entries;
  if (!first) return { records: [] };
  if (first.format > FORMAT) throw new Error(`It has format ${first.format}, which needs a newer version of the lab.`);
  const { added = [], generation = 0 } = first;
  if (generation !== generation >>> 0) throw damaged(0);
  if (![1, 2, 3, FORMAT].includes(first.format) || !Array.isArray(added)) throw damaged(0);
  if (describe(first) !== describe(owner))
    throw new Error(`It belongs to ${describe(first)}, not to ${describe(owner)}.`);
  if (added.some((name, index) => name !== owner.added[index]))
    throw new Error(`Its cluster has grown: start it with the option “added”, beginning with ${added.join(', ')}.`);
  for (const [index, { records, dials }] of entries.entries()) {
    const hasDials = Array.isArray(dials) && dials.every((count) => count === (count & 0xffff));
    if (!hasDials || !Array.isArray(records)) throw damaged(index);
  }
  return { records: entries.flatMap(({ records }) => records), dials: entries.at(-1).dials, generation };
}
