/**
 * Keeps a node's durable state in a store, with one entry for each group of steps. The first entry names the node and
 * has a snapshot. Each ends with a checksum of itself and of all before it. www/lab/run/README.md specifies the format.
 */

import { crc32 } from './crc32.js';
import { checkTexts, messageOf } from './checks.js';

/** `added` are the names that the cluster has gained since its start. @typedef {{protocol: string, name: string, members: readonly string[], added: readonly string[]}} Owner */

const FORMAT = 5;
/** The first format whose entries have checksums. */
const FORMAT_WITH_CHECKSUMS = 4;
/** A snapshot replaces the entries once they are this long, and longer than the last snapshot. */
const COMPACT_CHARS = 64_000;

const ADVICE = 'Put back an intact copy of its latest state, or else treat the store as lost.';
const CHECKSUM = /,"checksum":(\d+)\}$/;

const encoder = new TextEncoder();
/** Most entries are short, and allocating their bytes would cost more than the checksum. */
const scratch = new Uint8Array(4096);

/** @param {string} text @param {number} before */
function checksumOf(text, before) {
  if (3 * text.length > scratch.length) return crc32(encoder.encode(text), before);
  return crc32(scratch.subarray(0, encoder.encodeInto(text, scratch).written), before);
}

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
  let { peerStores = {} } = stored;
  const generation = stored.generation ?? (mayBeLost() ? newGeneration(owner.name) : 0);
  /** The first write after a start is a snapshot. */
  let charsLeft = 0;
  let { added } = owner;
  let checksum = 0;
  /** @param {object} fields */
  const sealed = (fields) => {
    const text = JSON.stringify(fields).slice(0, -1);
    checksum = checksumOf(text, checksum);
    return `${text},"checksum":${checksum}}`;
  };
  const disk = {
    /** It tells this store from any other of its node, and counts from the first write on. */
    id: stored.id ?? Math.random().toString(36).slice(2, 10),
    /** Records that a peer has a store. The next `write` stores that. @param {Record<string, string>} ids - by name */
    setPeerStores(ids) {
      peerStores = ids;
      charsLeft = 0;
    },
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
    /**
     * @param {unknown[]} saved - the records of some steps
     * @param {() => unknown[]} snapshot - of the disk after them
     * @param {string[]} [requests] - those that are unanswered after them
     */
    async write(saved, snapshot, requests = []) {
      const unanswered = requests.length > 0 ? requests : undefined;
      const entry = sealed({ dials, unanswered, records: saved });
      charsLeft -= entry.length;
      if (charsLeft > 0) return store.append(entry);
      checksum = 0;
      const whole = sealed({
        format: FORMAT,
        ...owner,
        added,
        generation,
        id: disk.id,
        peerStores,
        dials,
        unanswered,
        records: snapshot(),
      });
      charsLeft = Math.max(COMPACT_CHARS, whole.length);
      return store.replace(whole);
    },
  };
  return { disk, records, generation, peerStores, id: stored.id, unanswered: stored.unanswered ?? [] };
}

/** @param {Owner} owner */
const describe = ({ protocol, name, members }) => `${name} of the ${protocol} cluster ${members}`;

/** @param {string[]} texts @param {Owner} owner @returns {{records: any[], dials?: number[], unanswered?: string[], generation?: number, id?: string, peerStores?: Record<string, string>}} */
function parse(texts, owner) {
  const damaged = (/** @type {number} */ index) => new Error(`Its entry ${index + 1} is damaged. ${ADVICE}`);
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
  const { added = [], generation = 0, id, peerStores } = first;
  let checksum = 0;
  for (const [index, text] of first.format >= FORMAT_WITH_CHECKSUMS || 'checksum' in first ? texts.entries() : []) {
    const found = CHECKSUM.exec(text.slice(-24));
    checksum = checksumOf(text.slice(0, text.length - (found?.[0].length ?? 0)), checksum);
    if (checksum !== Number(found?.[1])) throw damaged(index);
  }
  if (generation !== generation >>> 0) throw damaged(0);
  if (![1, 2, 3, 4, FORMAT].includes(first.format) || !Array.isArray(added)) throw damaged(0);
  if (describe(first) !== describe(owner))
    throw new Error(`It belongs to ${describe(first)}, not to ${describe(owner)}.`);
  if (added.some((name, index) => name !== owner.added[index]))
    throw new Error(`Its cluster has grown: start it with the option “added”, beginning with ${added.join(', ')}.`);
  for (const [index, { records, dials, unanswered = [] }] of entries.entries()) {
    const hasDials = Array.isArray(dials) && dials.every((count) => count === (count & 0xffff));
    if (!hasDials || !Array.isArray(records) || !Array.isArray(unanswered)) throw damaged(index);
  }
  return {
    records: entries.flatMap(({ records }) => records),
    dials: entries.at(-1).dials,
    unanswered: entries.at(-1).unanswered,
    generation,
    id,
    peerStores,
  };
}
