/**
 * The host of one term. It orders the changes, sends them to its followers, and confirms each once a quorum has stored it.
 *
 * It also makes its followers the members. They first get the values, so that a slow newcomer delays nothing. Then the old
 * and the new members decide together, until the new roll is confirmed: Raft's joint consensus (§6).
 */

import { isSameMark } from './copy.js';
import { hasQuorum } from './quorum.js';
import { randomWord } from './random.js';

/** @import { Copy, Entry } from './copy.js' */
/** @import { Loss, Message } from './messages.js' */

/**
 * @typedef {object} Follower
 * @property {number} stored - the last index that it has on disk; 0 until it has this term
 * @property {number} sent - the last index that it was sent; -1 if it needs the whole copy
 * @property {number} told - the last confirmed index that it was sent
 * @property {number} rewoundMs - when it was last sent something again
 * @property {number} progressMs - when it last stored more, or had nothing outstanding
 */

/** A follower gets no further entries while this much is on its way, because greetings share the link. */
const WINDOW_CHARS = 64_000;
/** A follower that is further behind gets the whole copy. */
const LOG_CHARS_MAX = 4_000_000;
/** What an entry takes besides its key and value. */
export const ENTRY_CHARS = 60;

export class Host {
  /** The last confirmed index, or 0. */
  confirmed = 0;
  /** The entries that some follower lacks, each with the total size up to its end. @type {{entry: Entry, endChars: number}[]} */
  #log = [];
  /** The index and the total size before the first of them. */
  #logStart;
  /** @type {Map<string, Follower>} */
  #followers = new Map();
  #ownStored = 0;
  #firstIndex;
  /** The index of the latest view, or of the term's first entry. */
  #viewIndex;
  #needsRoll;
  #isChecking = false;
  #isFlushDue = false;
  #isOver = false;
  #copy;
  #absences;
  #losses;
  #peer;
  #owner;

  /**
   * @param {object} start
   * @param {number} start.term
   * @param {Copy} start.copy
   * @param {import('./choice.js').Pledge[]} start.pledges
   * @param {import('./quorum.js').Absences} start.absences
   * @param {Loss[] | null} start.losses - null unless the copy is new or merged, so that no follower has it
   * @param {import('./agreement.js').Peer} peer
   * @param {object} owner
   * @param {(entry: Entry) => void} owner.accept - applies it to the copy, and saves it
   * @param {(index: number) => void} owner.onConfirmed
   * @param {() => void} owner.onFenced - another tab has taken over
   */
  constructor({ term, copy, pledges, absences, losses }, peer, owner) {
    this.term = term;
    this.members = pledges.map(({ id }) => id);
    this.#copy = copy;
    this.#absences = absences;
    this.#losses = losses ?? [];
    this.#peer = peer;
    this.#owner = owner;
    this.#logStart = { index: copy.index, chars: 0 };
    this.#firstIndex = copy.index + 1;
    this.#viewIndex = this.#firstIndex;
    // The winner of a tie grants the other member nothing, so that roll has to end.
    const isWon = pledges.some(({ tie }) => tie === copy.view?.roll.id);
    this.#needsRoll = isWon || this.members.join() !== copy.view?.roll.members.join();
    for (const { id, copies } of pledges.slice(1)) {
      const hasCopy = losses === null && isSameMark(copies[0]?.mark ?? null, copy.mark);
      this.#followers.set(id, {
        stored: 0,
        sent: hasCopy ? copy.index : -1,
        told: 0,
        rewoundMs: -Infinity,
        progressMs: peer.nowMs(),
      });
    }
    this.#append({ term, clients: this.members });
  }

  end() {
    this.#isOver = true;
  }

  /** @param {Entry} entry */
  #append(entry) {
    this.#owner.accept(entry);
    const chars = ENTRY_CHARS + ('by' in entry ? (entry.key?.length ?? 0) + (entry.json?.length ?? 0) : 0);
    this.#log.push({ entry, endChars: this.#charsUpTo(this.#copy.index - 1) + chars });
    this.flushSoon();
  }

  /** @param {number} index */
  #charsUpTo(index) {
    return this.#log[index - this.#logStart.index - 1]?.endChars ?? this.#logStart.chars;
  }

  /**
   * Decides a peer's changes in their order, and each only once.
   * @param {Message & {kind: 'request'}} request
   */
  handleRequest({ by, since, after, settled, changes }) {
    const copy = this.#copy;
    const session = copy.sessions.get(by);
    if (session?.since !== since || after > session.last) return;
    for (const { serial, key, json, seen } of changes) {
      if (serial <= session.last) continue;
      const outcome = { by, serial, settled };
      const held = copy.values.get(key);
      if (seen !== undefined && !isSameMark(seen, held?.mark ?? null)) this.#append({ ...outcome, refusal: 'stale' });
      else if (seen !== undefined && json === (held?.json ?? null)) this.#append(outcome);
      else if (!copy.hasRoomFor(key, json)) this.#append({ ...outcome, refusal: 'full' });
      else this.#append({ ...outcome, key, json });
    }
  }

  /** @param {string} id @param {Message & {kind: 'stored'}} message */
  handleStored(id, { index, isRepeat }) {
    const follower = this.#followers.get(id);
    if (!follower || index > this.#copy.index || index < this.#firstIndex) return;
    if (isRepeat) follower.told = 0;
    if (index > follower.stored) follower.progressMs = this.#peer.nowMs();
    follower.stored = Math.max(follower.stored, index);
    follower.sent = Math.max(follower.sent, index);
    this.#advance();
    this.flushSoon();
  }

  /** Each message behind a gap reports it, so only the first report counts for a while. @param {string} id @param {number} index */
  handleGap(id, index) {
    const { nowMs, timeoutMs } = this.#peer;
    const follower = this.#followers.get(id);
    if (follower && index <= follower.sent && nowMs() - follower.rewoundMs > timeoutMs() / 2)
      this.#rewind(follower, index);
  }

  /** @param {Follower} follower @param {number} index - the last that it has of this term, or 0 */
  #rewind(follower, index) {
    follower.sent = index || -1;
    follower.rewoundMs = this.#peer.nowMs();
    follower.progressMs = follower.rewoundMs;
    this.flushSoon();
  }

  /** Sends again what a follower seems to have missed. */
  onPulse() {
    const { nowMs, timeoutMs, isBusy } = this.#peer;
    for (const [id, follower] of this.#followers) {
      if (follower.stored >= follower.sent || isBusy(id)) follower.progressMs = nowMs();
      if (nowMs() - follower.progressMs > timeoutMs() / 2) this.#rewind(follower, follower.stored);
    }
  }

  /** All entries of this turn share a write and a message. */
  flushSoon() {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    queueMicrotask(() => this.flush());
  }

  flush() {
    if (!this.#isFlushDue || this.#isOver) return;
    this.#isFlushDue = false;
    const { index } = this.#copy;
    if (index > this.#ownStored)
      this.#peer.journal.after(() => {
        this.#ownStored = index;
        this.#advance();
      });
    for (const [id, follower] of this.#followers) this.#sendTo(id, follower);
    this.#trimLog();
  }

  /** @param {string} id @param {Follower} follower */
  #sendTo(id, follower) {
    const { term, confirmed } = this;
    if (follower.sent < this.#logStart.index) {
      follower.sent = this.#copy.index;
      follower.told = confirmed;
      return this.#peer.send(id, { kind: 'install', term, confirmed, losses: this.#losses }, this.#copy.toText());
    }
    const index = follower.sent;
    const endChars = this.#charsUpTo(follower.stored) + WINDOW_CHARS;
    while (follower.sent < this.#copy.index && this.#charsUpTo(follower.sent) < endChars) follower.sent += 1;
    if (follower.sent === index && follower.told >= Math.min(confirmed, index)) return;
    follower.told = confirmed;
    const offset = this.#logStart.index;
    const entries = this.#log.slice(index - offset, follower.sent - offset).map(({ entry }) => entry);
    this.#peer.send(id, { kind: 'append', term, index, entries, confirmed });
  }

  #trimLog() {
    const { index: last } = this.#copy;
    const needs = Array.from(
      this.#followers.values(),
      ({ stored, sent }) => stored || Math.min(sent, this.#firstIndex - 1),
    );
    let index = Math.max(this.#logStart.index, Math.min(last, ...needs));
    while (this.#charsUpTo(last) - this.#charsUpTo(index) > LOG_CHARS_MAX) index += 1;
    const chars = this.#charsUpTo(index);
    this.#log.splice(0, index - this.#logStart.index);
    this.#logStart = { index, chars };
  }

  #advance() {
    const { id, site } = this.#peer;
    const { view } = this.#copy;
    if (this.#isOver || this.#isChecking || !view) return;
    const storedOf = (/** @type {string} */ member) => this.#followers.get(member)?.stored ?? this.#ownStored;
    const holders = (/** @type {number} */ index) => this.members.filter((member) => storedOf(member) >= index);
    const reached = this.members.map(storedOf).filter((index) => index > this.confirmed && index <= storedOf(id));
    const index = Math.max(0, ...reached.filter((one) => hasQuorum(view, holders(one), this.#absences)));
    if (index === 0) this.#changeView();
    else if (site) void this.#confirmIfHolding(site, index);
    else this.#confirm(index);
  }

  /**
   * A tab that takes over steals the lock before it reads the stores. So it reads all that was stored while this one held it.
   * @param {NonNullable<import('./agreement.js').Peer['site']>} site
   * @param {number} index
   */
  async #confirmIfHolding(site, index) {
    this.#isChecking = true;
    const isHolding = await site.holdsLock();
    this.#isChecking = false;
    if (this.#isOver) return;
    if (!isHolding) return this.#owner.onFenced();
    this.#confirm(index);
    this.#advance();
  }

  /** @param {number} index */
  #confirm(index) {
    this.confirmed = index;
    if (this.#followers.size > 0) this.flushSoon();
    this.#changeView();
    this.#owner.onConfirmed(index);
  }

  #changeView() {
    const { view } = this.#copy;
    if (!view || this.confirmed < this.#viewIndex) return;
    if (view.former) {
      this.#append({ view: { roll: view.roll } });
    } else if (this.#needsRoll && [...this.#followers.values()].every(({ stored }) => stored > 0)) {
      this.#needsRoll = false;
      const mode = this.#copy.nextMode(this.#peer.mode);
      const roll = { id: randomWord(), members: this.members, timeoutMs: this.#peer.timeoutMs(), mode };
      this.#append({ view: { roll, former: view.roll } });
    } else {
      return;
    }
    this.#viewIndex = this.#copy.index;
  }
}
