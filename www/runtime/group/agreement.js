/**
 * One peer's part in keeping the group's changes linearizable. It has no clock or transport of its own.
 *
 * Of the peers that reach each other, the first by name is the candidate. Whenever they change, it starts a term, as in
 * Paxos: all promise to follow no earlier one, and it goes on from their latest copy if they are a quorum of that
 * copy's members. quorum.js has that rule.
 */

import { rollsOf } from './choice.js';
import { Client } from './client.js';
import { Copy } from './copy.js';
import { Election } from './election.js';
import { Host } from './host.js';
import { Ledger } from './ledger.js';
import { randomWord } from './random.js';

/** @import { Farewell, Survey } from './choice.js' */
/** @import { Loss, Message } from './messages.js' */

/**
 * What it needs of the peer that runs it. All peers are named by their ids.
 * @typedef {object} Peer
 * @property {string} id
 * @property {() => string[]} peers - those that it reaches, sorted, and with itself
 * @property {(to: string, message: Message, text?: string) => void} send
 * @property {Pick<import('./journal.js').Journal, 'save' | 'after'>} journal
 * @property {() => number} nowMs
 * @property {() => number} timeoutMs
 * @property {(id: string) => boolean} isBusy - whether much data is on its way to or from a peer
 * @property {() => boolean} expectsMore - whether a further peer is about to take part
 * @property {boolean} mayFound - whether its side founds the group if it knows of none
 * @property {() => boolean} hasFoundAll - false while a silent name may be in use
 * @property {import('./copy.js').Mode} mode
 * @property {Site | null} site - only a tab has one
 * @property {(update: import('./ledger.js').Update) => void} onUpdate
 * @property {(key: string, json: string) => void} onDiscarded
 * @property {() => void} onChange - of the host, the view, or whether its side is blocked
 */
/**
 * @typedef {object} Site
 * @property {(present: string[]) => Promise<(Omit<Survey, 'copies'> & {copies: Copy[]}) | null>} survey - takes the
 *   host's lock, and then reads the stores of all other peers; null if it cannot
 * @property {() => Promise<boolean>} holdsLock
 */
/** What a peer starts from. `formers` are the ids of the earlier starts whose store it has. @typedef {{term: number, formers: string[], copy: Copy, strays: Copy[]}} Past */

const FAREWELLS_MAX = 64;
/** The last changes of a closed page wait this many timeouts for the next host. */
const ORPHAN_TIMEOUTS = 2;

export class Agreement {
  /** The latest that it has promised. */
  term;
  /** The roll whose tie it has won. @type {string | null} */
  wonTie = null;
  /** To whom it has promised its term. @type {string | null} */
  #promisedTo = null;
  /** The first of the peers that it reaches. */
  #candidate = '';
  /** The latest term that another peer is known to have promised. */
  #rivalTerm = 0;
  #blockedTerm = -1;
  /** @type {Election | null} */
  #election = null;
  /** @type {Host | null} */
  #host = null;
  /** The peers for which it has started its latest election. */
  #electorate = '';
  /** Its mark before it became host. @type {import('./copy.js').Mark} */
  #markBefore;
  /** @type {Farewell[]} */
  #farewells = [];
  /** @type {Farewell[]} */
  #formers;
  /** @type {{request: Message & {kind: 'request'}, endMs: number}[]} */
  #orphans = [];
  #remindedMs = 0;
  #wantsTakeOver = false;
  #isStopped = false;
  #client;
  #ledger;
  #peer;

  /** @param {Past} past @param {Peer} peer */
  constructor(past, peer) {
    /** @type {Peer['send']} */
    const send = (to, message, text) => {
      if (this.#isStopped) return;
      if (to === peer.id) this.receive(to, message, text);
      else peer.send(to, message, text);
    };
    this.#peer = { ...peer, send };
    this.term = past.term;
    this.#markBefore = past.copy.mark;
    this.#formers = past.formers.map((id) => ({ id, term: past.term, floor: past.copy.mark }));
    this.#client = new Client(this.#peer, () => this.host());
    this.#ledger = new Ledger(past, this.#peer, this.#client);
  }

  /** It may be ahead of what is confirmed. */
  get copy() {
    return this.#ledger.copy;
  }

  /** Its own copy, and those from the site's other stores. */
  copies() {
    return [this.copy, ...this.#ledger.strays];
  }

  /** The peer that decides this one's changes, or null. */
  host() {
    const isCurrent = this.#ledger.shownTerm === this.term && this.#promisedTo === this.#candidate;
    return isCurrent && !this.#isStopped && (this.#host || this.#candidate !== this.#peer.id) ? this.#candidate : null;
  }

  /** Whether it has a host, and a vote in the confirmed view. */
  isMember() {
    const view = this.#ledger.shownView;
    return this.host() !== null && !view?.former && Boolean(view?.roll.members.includes(this.#peer.id));
  }

  /** Whether its side is known to lack a quorum. */
  isBlocked() {
    return this.#election?.isBlocked ?? (this.#blockedTerm === this.term && this.#ledger.shownTerm !== this.term);
  }

  /** The roll that it shares with just one other peer, if any. */
  pair() {
    return rollsOf(this.copy.view).find(({ members }) => members.length === 2 && members.includes(this.#peer.id));
  }

  /** @param {string} rollId */
  winTie(rollId) {
    this.wonTie = rollId;
    this.#promisedTo = null;
    if (this.#candidate === this.#peer.id) this.#elect();
    else this.#reportLost();
  }

  /** Has its side go on without a quorum, if it lacks one now. */
  takeOver() {
    this.#wantsTakeOver = true;
    this.onPulse();
  }

  /** @param {Omit<import('./messages.js').Change, 'serial'>} change @returns {Promise<import('./client.js').Outcome>} */
  request(change) {
    return this.#client.request(change);
  }

  /** Follows a change of the peers that it reaches. */
  review() {
    if (this.#isStopped) return;
    const peers = this.#peer.peers();
    const [candidate = ''] = peers;
    const hasChanged = candidate !== this.#candidate;
    this.#candidate = candidate;
    if (candidate === this.#peer.id) {
      if (peers.join() !== this.#electorate) this.#elect();
    } else if (hasChanged) {
      this.#resign();
      this.#reportLost();
      this.#peer.onChange();
    }
  }

  onPulse() {
    this.review();
    const { nowMs, timeoutMs, send } = this.#peer;
    this.#election?.onPulse();
    this.#host?.onPulse();
    this.#client.onPulse();
    this.#orphans = this.#orphans.filter(({ endMs }) => endMs > nowMs());
    if (this.host() !== null) this.#wantsTakeOver = false;
    if (this.#wantsTakeOver && this.isBlocked()) send(this.#candidate, { kind: 'force', term: this.term });
    if (this.#candidate === this.#peer.id || nowMs() - this.#remindedMs < timeoutMs() / 2) return;
    if (this.#ledger.isWaiting() && this.copy.term === this.term) this.#acknowledge(true);
    if (this.host() === null) this.#reportLost();
  }

  #resign() {
    this.#election?.end();
    this.#host?.end();
    this.#election = null;
    this.#host = null;
    this.#electorate = '';
  }

  #elect() {
    this.#resign();
    const peers = this.#peer.peers();
    const term = Math.max(this.term, this.#rivalTerm) + 1;
    const election = new Election(term, peers, this.#peer, {
      copies: () => this.copies(),
      onOutdated: (rivalTerm) => this.#outbid(rivalTerm),
      onWon: (result) => this.#lead(term, result),
    });
    this.#election = election;
    this.#electorate = peers.join();
    for (const id of peers) election.prepare(id);
  }

  /** @param {number} rivalTerm */
  #outbid(rivalTerm) {
    this.#rivalTerm = Math.max(this.#rivalTerm, rivalTerm);
    this.#elect();
  }

  /** @param {number} term @param {import('./election.js').Result} result */
  #lead(term, { base, others, absences, pledges }) {
    const { id, mode, timeoutMs, onDiscarded } = this.#peer;
    const ledger = this.#ledger;
    this.#election = null;
    this.#markBefore = this.copy.mark;
    if (!absences)
      base.beginEra(randomWord(), {
        id: randomWord(),
        members: [id],
        timeoutMs: timeoutMs(),
        mode: base.nextMode(mode),
      });
    const discarded = others.flatMap((other) => base.merge(other));
    const isNew = !absences || others.length > 0;
    if (isNew || base !== ledger.copy) ledger.replace(base);
    /** @type {Loss[]} */
    const losses = discarded.map(([key, { mark }]) => [key, mark]);
    const start = { term, copy: base, pledges, losses: isNew ? losses : null };
    const host = new Host({ ...start, absences: absences ?? NO_ABSENCES }, this.#peer, {
      accept: (entry) => ledger.accept(entry),
      onConfirmed: (index) => ledger.advance({ confirmed: index, stored: index }),
      onFenced: () => this.#elect(),
    });
    this.#host = host;
    for (const { request } of this.#orphans.splice(0)) host.handleRequest(request);
    for (const [key, { json }] of discarded) onDiscarded(key, json);
  }

  #reportLost() {
    this.#remindedMs = this.#peer.nowMs();
    this.#peer.send(this.#candidate, { kind: 'lost', term: this.term, host: this.#promisedTo });
  }

  /** Throws if a copy in it is malformed. @param {string} from @param {Message} message @param {string} [text] */
  receive(from, message, text = '') {
    if (this.#isStopped) return;
    if (message.kind === 'request') return this.#handleRequest(from, message);
    if (message.kind === 'prepare') return this.#handlePrepare(from, message.term);
    if (message.kind === 'lost') return this.#handleLost(from, message);
    if (message.term !== this.term) return;
    if (message.kind === 'stored') return this.#host?.handleStored(from, message);
    if (message.kind === 'gap') return this.#host?.handleGap(from, message.index);
    if (message.kind === 'promise') return this.#handlePromise(from, message.pledge);
    if (message.kind === 'copies') return this.#election?.addCopies(text.split('\n').map(Copy.parse));
    if (message.kind === 'force') return this.#election?.force();
    if (from !== this.#promisedTo) return;
    if (message.kind === 'append') return this.#handleAppend(message);
    if (message.kind === 'install') return this.#handleInstall(message, text);
    if (message.kind === 'fetch') return this.#peer.send(from, { kind: 'copies', term: this.term }, this.toText());
    this.#blockedTerm = this.term;
    this.#peer.onChange();
  }

  /** Its copies, one to a line. */
  toText() {
    return this.copies()
      .map((copy) => copy.toText())
      .join('\n');
  }

  /** @param {string} from @param {number} term */
  #handlePrepare(from, term) {
    const { id, journal, send, mayFound, onChange } = this.#peer;
    if (from !== this.#candidate) return;
    if (term < this.term || (term === this.term && from !== this.#promisedTo)) return this.#reportLost();
    if (term > this.term) journal.save({ term });
    this.term = term;
    this.#promisedTo = from;
    const pledge = {
      id,
      copies: this.copies().map((copy) => copy.summary()),
      farewells: [...this.#formers, ...this.#farewells],
      formers: this.#formers.map((former) => former.id),
      tie: this.wonTie,
      mayFound,
    };
    journal.after(() => send(from, { kind: 'promise', term, pledge }));
    onChange();
  }

  /** @param {string} from @param {import('./choice.js').Pledge} pledge */
  #handlePromise(from, pledge) {
    if (pledge.id !== from) return;
    if (this.#host && !this.#host.members.includes(from) && this.#peer.peers().includes(from)) this.#elect();
    else this.#election?.addPledge(pledge);
  }

  /** @param {string} from @param {Message & {kind: 'lost'}} message */
  #handleLost(from, { term, host }) {
    const { id, peers } = this.#peer;
    if (this.#candidate !== id || !peers().includes(from)) return;
    const isOutbid = term > this.term || (term === this.term && host !== id);
    if (isOutbid || (this.#host && !this.#host.members.includes(from))) this.#outbid(term);
    else this.#election?.prepare(from);
  }

  /** @param {string} from @param {Message & {kind: 'request'}} request */
  #handleRequest(from, request) {
    const { nowMs, timeoutMs, peers } = this.#peer;
    this.#host?.handleRequest(request);
    if (!peers().includes(from)) this.#orphans.push({ request, endMs: nowMs() + ORPHAN_TIMEOUTS * timeoutMs() });
  }

  /** @param {Message & {kind: 'install'}} message @param {string} text */
  #handleInstall({ term, confirmed, losses }, text) {
    const copy = Copy.parse(text);
    if (copy.term !== term) return;
    if (this.copy.term !== term || copy.index > this.copy.index) {
      this.#ledger.reportLosses(losses);
      this.#ledger.replace(copy);
      this.#ledger.beginTerm();
    }
    this.#acknowledge(false);
    this.#ledger.advance({ confirmed });
  }

  /** @param {Message & {kind: 'append'}} message */
  #handleAppend({ term, index, entries, confirmed }) {
    const { copy } = this;
    // A host sends its first entry only to a follower that has the copy before it.
    const begins = index === copy.index && entries[0] !== undefined && 'term' in entries[0];
    if (copy.term === term ? index > copy.index : !begins)
      return this.#peer.send(this.#promisedTo ?? '', { kind: 'gap', term, index: copy.term === term ? copy.index : 0 });
    for (const entry of entries.slice(copy.index - index)) this.#ledger.accept(entry);
    if (entries.length > 0) this.#acknowledge(false);
    this.#ledger.advance({ confirmed });
  }

  /** @param {boolean} isRepeat */
  #acknowledge(isRepeat) {
    const { term, index } = this.copy;
    const host = this.#promisedTo ?? '';
    this.#remindedMs = this.#peer.nowMs();
    this.#peer.journal.after(() => {
      this.#peer.send(host, { kind: 'stored', term, index, isRepeat });
      if (this.copy.term === term && !this.#isStopped) this.#ledger.advance({ stored: index });
    });
  }

  /** @param {Farewell} farewell */
  hearFarewell(farewell) {
    this.#farewells = [...this.#farewells.slice(1 - FAREWELLS_MAX), farewell];
    this.#rivalTerm = Math.max(this.#rivalTerm, farewell.term);
    // It may be the word that a blocked side has been waiting for.
    if (this.#election) this.#electorate = '';
    else if (this.isBlocked()) this.#promisedTo = null;
  }

  /** Takes no further part. @returns {Farewell} */
  leave() {
    this.#host?.flush();
    const host = this.#host;
    const floor = this.copy.mark;
    // Nobody but a host counts its entries, so the others need not have those that it has not confirmed.
    if (host) floor[2] = host.confirmed;
    this.#isStopped = true;
    this.#resign();
    return { id: this.#peer.id, term: this.term, floor: host?.confirmed === 0 ? this.#markBefore : floor };
  }

  /** The open changes of a page that is closing, which any peer can pass on. */
  lastRequest() {
    return this.#client.lastRequest();
  }

  /** Settles all open changes. */
  stop() {
    this.leave();
    this.#client.stop();
  }
}

/** @type {import('./quorum.js').Absences} */
const NO_ABSENCES = { gone: [], dead: [], heirs: [], ties: [], isFenced: false };
