/**
 * A peer's copy of the group's state, which entries change in the order that the hosts have given them.
 *
 * An era is one line of hosts. It begins when a group is founded, or when an app takes it over. Within an era, a later copy
 * replaces an earlier one whole, so a deleted value cannot return. Copies of different eras are merged: each value has
 * the mark of its entry, and a copy that includes an entry but lacks its value has removed it for good.
 */

/** A position in an era. @typedef {[era: string, term: number, index: number]} Mark */
/** `rank` decides between two values from stores of format 3 or earlier. @typedef {{json: string, mark: Mark, rank?: number}} Value */
/** How a group's peers are connected: as tabs, as devices, or by the program's own transport. @typedef {'tab' | 'device' | 'own'} Mode */
/**
 * The ids of the peers that decide. `timeoutMs` sets the times of a tie-break. The rolls of version 0.3.0 lack `mode`.
 * @typedef {{id: string, members: string[], timeoutMs: number, mode?: Mode | undefined}} Roll
 */
/** While `former` is there, decisions need a quorum of both rolls. @typedef {{roll: Roll, former?: Roll}} View */
/** @typedef {'stale' | 'full'} Refusal */
/**
 * What the group has done with one peer's changes. It began in the term `since`. All up to the serial number `last` that the
 * peer still waits for have been applied, unless they are in `refused`.
 * @typedef {{since: number, last: number, refused: [serial: number, why: Refusal][]}} Session
 */
/**
 * The outcome of a change. Without a key, it changes no value. Its peer no longer waits for those before `settled`.
 * @typedef {{by: string, serial: number, settled: number, key?: string, json?: string | null, refusal?: Refusal}} ChangeEntry
 * @typedef {ChangeEntry | {term: number, clients: string[]} | {view: View}} Entry
 */
/** What an election needs to know of a copy. `marks` are the other eras that it includes. @typedef {{mark: Mark, marks: Mark[], view: View | null}} Summary */

export const KEYS_MAX = 2000;
export const BYTES_MAX = 1_200_000;
/** The sessions of departed peers stay for a while, because such a peer may return and repeat a change. */
const SESSIONS_MAX = 80;

/** Its size in UTF-8. @param {string} text */
export const bytesOf = (text) => (/^[ -~]*$/.test(text) ? text.length : new TextEncoder().encode(text).length);

/** Negative if the first is earlier, for two marks of one era. @param {Mark} one @param {Mark} other */
export const compareMarks = (one, other) => one[1] - other[1] || one[2] - other[2];

/** @param {Mark | null} one @param {Mark | null} other */
export const isSameMark = (one, other) =>
  one && other ? one[0] === other[0] && compareMarks(one, other) === 0 : one === other;

/** Whether a copy has all that another has. @param {Summary} one @param {Summary} other */
export function covers({ mark, marks }, other) {
  const [era] = other.mark;
  return era === '' || [mark, ...marks].some((own) => own[0] === era && compareMarks(own, other.mark) >= 0);
}

/** The marks of values from older stores name their writers, of which there can be thousands. @param {Mark} mark */
const isOfWriter = ([era]) => era.includes('.');

export class Copy {
  /** Empty if it has never had any content. */
  era = '';
  term = 0;
  index = 0;
  /** Null unless a host has made it. @type {View | null} */
  view = null;
  /** @type {Map<string, Value>} */
  values = new Map();
  /** How much it includes of each other era. @type {Map<string, Mark>} */
  marks = new Map();
  /** Oldest first. @type {Map<string, Session>} */
  sessions = new Map();
  #bytes = 0;

  /** @returns {Mark} */
  get mark() {
    return [this.era, this.term, this.index];
  }

  /** @returns {Summary} */
  summary() {
    return { mark: this.mark, marks: [...this.marks.values()].filter((mark) => !isOfWriter(mark)), view: this.view };
  }

  /** @returns {[string, string][]} */
  pairs() {
    return Array.from(this.values, ([key, { json }]) => [key, json]);
  }

  /** @param {string} key @param {Value | null} value */
  put(key, value) {
    this.#bytes += this.#growth(key, value?.json ?? null);
    if (value) this.values.set(key, value);
    else this.values.delete(key);
  }

  /** @param {string} key @param {string | null} json */
  #growth(key, json) {
    const size = (/** @type {string | null} */ text) => (text === null ? 0 : bytesOf(key) + bytesOf(text));
    return size(json) - size(this.values.get(key)?.json ?? null);
  }

  /** A merge can exceed the limits, so a change that adds nothing always fits. @param {string} key @param {string | null} json */
  hasRoomFor(key, json) {
    if (json !== null && !this.values.has(key) && this.values.size >= KEYS_MAX) return false;
    const growth = this.#growth(key, json);
    return growth <= 0 || this.#bytes + growth <= BYTES_MAX;
  }

  /** @param {Entry} entry */
  apply(entry) {
    this.index += 1;
    if ('by' in entry) this.#applyChange(entry);
    else if ('view' in entry) this.view = entry.view;
    else this.#beginTerm(entry.term, entry.clients);
  }

  /** @param {ChangeEntry} entry */
  #applyChange({ by, serial, settled, key, json = null, refusal }) {
    if (key !== undefined) this.put(key, json === null ? null : { json, mark: this.mark });
    const session = this.sessions.get(by);
    if (!session) return;
    session.last = serial;
    while (session.refused[0] && session.refused[0][0] < settled) session.refused.shift();
    if (refusal) session.refused.push([serial, refusal]);
  }

  /** @param {number} term @param {string[]} clients */
  #beginTerm(term, clients) {
    this.term = term;
    for (const id of clients) {
      const session = this.sessions.get(id) ?? { since: term, last: 0, refused: [] };
      this.sessions.delete(id);
      this.sessions.set(id, session);
    }
    for (const id of this.sessions.keys()) if (this.sessions.size > SESSIONS_MAX) this.sessions.delete(id);
  }

  /**
   * The mode of its next roll. Values without a mode may be a device's, so a tab does not claim them for tabs.
   * @param {Mode} mode - the host's
   */
  nextMode(mode) {
    return mode === 'tab' && this.era !== '' ? this.view?.roll.mode : mode;
  }

  /** @param {string} era @param {Roll} roll */
  beginEra(era, roll) {
    const last = this.mark;
    this.era = era;
    this.view = { roll };
    this.#include(last);
  }

  /** @param {Mark} mark */
  #includes(mark) {
    const own = mark[0] === this.era ? this.mark : this.marks.get(mark[0]);
    return own !== undefined && compareMarks(own, mark) >= 0;
  }

  /** @param {Mark} mark */
  #include(mark) {
    if (mark[0] !== '' && mark[0] !== this.era && !this.#includes(mark)) this.marks.set(mark[0], mark);
  }

  /**
   * Takes in the changes of another era. If both have set a key, this copy's value stays.
   * @param {Copy} other
   * @returns {[key: string, value: Value][]} the values that have lost such a conflict
   */
  merge(other) {
    /** @type {[string, Value][]} */
    const discarded = [];
    for (const [key, own] of this.values) if (!other.values.has(key) && other.#includes(own.mark)) this.put(key, null);
    for (const [key, theirs] of other.values) {
      if (this.#includes(theirs.mark)) continue;
      const own = this.values.get(key);
      const isConflict = own !== undefined && !other.#includes(own.mark);
      const takesTheirs = !isConflict || outranks(theirs, own);
      if (takesTheirs) this.put(key, theirs);
      if (isConflict && own.json !== theirs.json) discarded.push([key, takesTheirs ? own : theirs]);
    }
    for (const mark of [other.mark, ...other.marks.values()]) this.#include(mark);
    for (const [id, session] of other.sessions)
      if (session.last > (this.sessions.get(id)?.last ?? -1)) this.sessions.set(id, structuredClone(session));
    return discarded;
  }

  /** A stored format. Each value begins with `["=`, where pieces.js may cut. */
  toText() {
    const values = Array.from(this.values, ([key, { json, mark, rank }]) =>
      rank === undefined ? [`=${key}`, json, mark] : [`=${key}`, json, mark, rank],
    );
    const { mark, view } = this;
    return JSON.stringify({ values, marks: [...this.marks.values()], sessions: [...this.sessions], view, mark });
  }

  /** Throws if it is malformed. @param {string} text */
  static parse(text) {
    const { values, marks, sessions, view, mark } = JSON.parse(text);
    const copy = new Copy();
    [copy.era, copy.term, copy.index] = mark;
    copy.view = view;
    for (const [key, json, since, rank] of values) copy.put(key.slice(1), { json, mark: since, ...(rank && { rank }) });
    for (const other of marks) copy.marks.set(other[0], other);
    copy.sessions = new Map(sessions);
    return copy;
  }
}

/** Older stores are merged as their version did: by the number of sets, and then by name. @param {Value} one @param {Value} other */
function outranks(one, other) {
  if (other.rank === undefined) return false;
  return one.rank === undefined || one.rank > other.rank || (one.rank === other.rank && one.mark[0] < other.mark[0]);
}

/** Those that no other one covers. Of equal ones, the first stays. @param {Copy[]} copies */
export function uncovered(copies) {
  /** @type {Copy[]} */
  let kept = [];
  for (const copy of copies) {
    const summary = copy.summary();
    if (!kept.some((other) => covers(other.summary(), summary)))
      kept = [...kept.filter((other) => !covers(summary, other.summary())), copy];
  }
  return kept;
}
