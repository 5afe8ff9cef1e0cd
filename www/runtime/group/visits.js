/**
 * Keeps a page in its group. Its peer leaves when the page is closed, frozen or put into the back/forward cache. When the
 * page returns, a new peer joins with the values and the presence of the last.
 */

import { messageOf } from '../checks.js';
import { Peer } from './peer.js';

/** A device that returns may have no network yet, so it keeps trying for this long. */
const RETURN_MS = 60_000;
const RETRY_MS = 2000;

export class Visits {
  /** @type {Peer | undefined} */
  #peer;
  /** Pending while the page has no peer that has joined. @type {Promise<void> | null} */
  #joining = null;
  /** @type {import('./records.js').Stored | null} */
  #inherited = null;
  #presence = '';
  #isAway = false;
  #hasJoined = false;
  /** Whether the present peer was stopped in order to be replaced. */
  #isInterrupted = false;
  #events = new AbortController();
  #seating;
  #context;

  /** @param {import('./seats.js').Seating} seating @param {import('./peer.js').Context} context */
  constructor(seating, context) {
    this.#seating = seating;
    this.#context = context;
  }

  start() {
    if ('document' in globalThis) this.#watchPage();
    this.#joining = this.#join(0);
    return this.#joining;
  }

  #watchPage() {
    const { signal } = this.#events;
    const { mode } = this.#seating;
    let onHidden = () => {};
    const goAway = () => {
      this.#isAway = true;
      this.#peer?.farewell(true);
      this.#replace();
    };
    const comeBack = () => {
      onHidden = () => {};
      this.#isAway = false;
      this.#context.pulse.wake();
    };
    /** @param {PageTransitionEvent} event */
    const onPageHide = ({ persisted }) => {
      if (persisted && mode === 'own') return;
      onHidden = persisted ? goAway : () => this.#peer?.farewell(true);
      // Pages save in `visibilitychange`, which may still follow. A listener that is added now comes after theirs.
      if (document.hidden) onHidden();
      else addEventListener('visibilitychange', () => onHidden(), { once: true, signal });
    };
    addEventListener('pagehide', onPageHide, { signal });
    addEventListener('pageshow', comeBack, { signal });
    if (mode !== 'tab') return;
    document.addEventListener('freeze', goAway, { signal });
    document.addEventListener('resume', comeBack, { signal });
  }

  #replace() {
    const name = this.#peer?.name ?? '';
    this.#isInterrupted = true;
    void this.#peer?.stop();
    this.#joining ??= this.#join(this.#seating.mode === 'device' ? RETURN_MS : 0).catch((error) =>
      this.#context.onProblem({ name, kind: 'stopped', message: messageOf(error) }),
    );
  }

  /** @param {number} retryForMs - for how long it tries again after an error */
  async #join(retryForMs) {
    const { pulse } = this.#context;
    const { signal } = this.#events;
    const endMs = pulse.nowMs + retryForMs;
    let dueMs = 0;
    for (;;) {
      await this.#peer?.stop();
      while ((this.#isAway || pulse.nowMs < dueMs) && !signal.aborted) await pulse.next();
      if (signal.aborted) break;
      this.#isInterrupted = false;
      try {
        await this.#visit();
        if (!this.#isInterrupted) break;
      } catch (error) {
        if (this.#isInterrupted || signal.aborted) continue;
        if (pulse.nowMs >= endMs) throw error;
        dueMs = pulse.nowMs + RETRY_MS;
      }
    }
    this.#hasJoined = true;
    this.#joining = null;
  }

  async #visit() {
    const last = this.#peer;
    this.#inherited = last?.stored() ?? this.#inherited;
    if (last) this.#context.onMembers({ name: last.name, host: null, peers: [], presence: [], status: 'offline' });
    const seat = await this.#seating.take(this.#context, last?.name, () => this.#replace());
    this.#peer = new Peer(seat, this.#context);
    this.#peer.presence.publish(this.#presence);
    if (this.#events.signal.aborted) await this.#peer.stop();
    await this.#peer.join(this.#inherited, this.#hasJoined);
  }

  hasStopped() {
    return this.#events.signal.aborted;
  }

  /**
   * Calls `request` at once if the page has a peer, and otherwise when it has one again. A change that a replaced peer
   * has never sent goes to the next one.
   * @template T
   * @param {(peer: Peer) => Promise<T>} request
   */
  async withPeer(request) {
    if (this.#joining) await this.#joining;
    for (;;) {
      const peer = /** @type {Peer} */ (this.#peer);
      const outcome = await request(peer);
      if (outcome !== 'failed') return outcome;
      await this.#joining;
      if (this.#peer === peer) return outcome;
    }
  }

  /** @param {string} json - empty for none */
  setPresence(json) {
    this.#presence = json;
    this.#peer?.presence.publish(json);
  }

  async stop() {
    this.#events.abort();
    await Promise.allSettled([this.#peer?.stop(), this.#joining]);
    await this.#peer?.stop();
  }
}
