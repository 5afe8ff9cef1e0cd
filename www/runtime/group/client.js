/** A peer's own changes, from their sending to their outcome. It repeats them to each new host, whose session tells them apart. */

import { ENTRY_CHARS } from './host.js';

/** @import { Session } from './copy.js' */
/** @import { Change, Message } from './messages.js' */

/** `failed`: it was never sent. `unknown`: it may take effect. @typedef {'done' | import('./copy.js').Refusal | 'failed' | 'unknown'} Outcome */
/** @typedef {{change: Change, resolve: (outcome: Outcome) => void, askedMs: number, wasSent: boolean}} Call */

/** A change is given up after this many timeouts in which no other one was confirmed. */
const WAIT_TIMEOUTS = 8;
/** No further changes are sent while this much is on its way, because greetings share the link. */
const WINDOW_CHARS = 64_000;

/** @param {Call} call */
const charsOf = ({ change }) => ENTRY_CHARS + change.key.length + (change.json?.length ?? 0);

export class Client {
  /** Oldest first. @type {Call[]} */
  #calls = [];
  /** How many of them the present host was sent, and their size. */
  #sent = { count: 0, chars: 0, atMs: 0 };
  /** The term in which its session began, or 0. */
  #since = 0;
  #serial = 0;
  #progressMs = 0;
  #isSendDue = false;
  #peer;
  #host;

  /** @param {import('./agreement.js').Peer} peer @param {() => string | null} host - the one that decides, if any */
  constructor(peer, host) {
    this.#peer = peer;
    this.#host = host;
  }

  /** @param {Omit<Change, 'serial'>} change @returns {Promise<Outcome>} */
  request(change) {
    this.#serial += 1;
    this.#sendSoon();
    return new Promise((resolve) => {
      const askedMs = this.#peer.nowMs();
      this.#calls.push({ change: { ...change, serial: this.#serial }, resolve, askedMs, wasSent: false });
    });
  }

  #sendSoon() {
    if (this.#isSendDue) return;
    this.#isSendDue = true;
    queueMicrotask(() => this.#send());
  }

  #send() {
    this.#isSendDue = false;
    const host = this.#host();
    const sent = this.#sent;
    const first = sent.count;
    if (host === null) return;
    for (let call = this.#calls[first]; call && sent.chars < WINDOW_CHARS; call = this.#calls[sent.count]) {
      sent.count += 1;
      sent.chars += charsOf(call);
    }
    if (sent.count === first) return;
    if (first === 0) sent.atMs = this.#peer.nowMs();
    this.#peer.send(host, this.#requestOf(first, sent.count));
  }

  /** @param {number} first @param {number} end @returns {Message} */
  #requestOf(first, end) {
    const calls = this.#calls.slice(first, end);
    for (const call of calls) call.wasSent = true;
    return {
      kind: 'request',
      by: this.#peer.id,
      since: this.#since,
      after: this.#calls[first - 1]?.change.serial ?? 0,
      settled: this.#calls[0]?.change.serial ?? 0,
      changes: calls.map(({ change }) => change),
    };
  }

  /** All open changes, for a page that cannot wait for its host. */
  lastRequest() {
    return this.#calls.length > 0 && this.#since > 0 ? this.#requestOf(0, this.#calls.length) : null;
  }

  /** Sends all open changes again. */
  restart() {
    this.#sent = { count: 0, chars: 0, atMs: 0 };
    if (this.#calls.length > 0) this.#sendSoon();
  }

  /** Takes the outcomes from a confirmed state of its session. @param {Session} session */
  settle({ since, last, refused }) {
    // The group has forgotten the earlier session, so a repeated change could count twice.
    if (since !== this.#since) this.#giveUp(({ wasSent }) => wasSent);
    this.#since = since;
    const refusals = new Map(refused);
    for (let call = this.#calls[0]; call && call.change.serial <= last; call = this.#calls[0]) {
      this.#calls.shift();
      if (this.#sent.count > 0) {
        this.#sent.count -= 1;
        this.#sent.chars -= charsOf(call);
      }
      this.#progressMs = this.#peer.nowMs();
      call.resolve(refusals.get(call.change.serial) ?? 'done');
    }
    if (this.#calls.length > this.#sent.count) this.#sendSoon();
  }

  /** @param {import('./copy.js').ChangeEntry} entry - a confirmed one of this peer */
  settleOne({ serial, refusal }) {
    this.settle({ since: this.#since, last: serial, refused: refusal ? [[serial, refusal]] : [] });
  }

  onPulse() {
    if (this.#calls.length === 0) return;
    const { nowMs, timeoutMs } = this.#peer;
    const waitedMs = (/** @type {number} */ sinceMs) => nowMs() - Math.max(sinceMs, this.#progressMs);
    this.#giveUp(({ askedMs }) => waitedMs(askedMs) > WAIT_TIMEOUTS * timeoutMs());
    if (waitedMs(this.#sent.atMs) > timeoutMs()) this.restart();
  }

  stop() {
    this.#giveUp(() => true);
  }

  /** @param {(call: Call) => boolean} isLost */
  #giveUp(isLost) {
    const lost = this.#calls.filter(isLost);
    if (lost.length === 0) return;
    this.#calls = this.#calls.filter((call) => !isLost(call));
    for (const { resolve, wasSent } of lost) resolve(wasSent ? 'unknown' : 'failed');
    this.restart();
  }
}
