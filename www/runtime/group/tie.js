/**
 * Decides which of two devices goes on when they lose each other. To each, a crash of the other looks like a split. The
 * signalling server gives a name to one of them at a time, but forgets who has had it. So the winner has to hold the tie's
 * name throughout an interval that certainly overlaps the one in which the other would have to hold it.
 *
 * Each interval is fixed by the device's last contact: the greeting that the other has last answered. A device may try
 * only if it has itself answered no greeting later than `spread` after that. So two devices that try have contacts at most
 * `spread` apart, and their intervals have that length. A device that has slept or lacked the server has missed its turn.
 */

/** @import { Roll } from './copy.js' */
/** @import { Signalling } from './signalling.js' */

/** The times after the last contact, in the roll's timeouts: when a device asks for the name, when it must have it, and for how long. */
const SHARES = { ask: 0.35, have: 0.85, spread: 0.45 };
/** A server needs this much, however short the group's timeout is. */
const TIMEOUT_MS_MIN = 4000;
/** For clocks that run at slightly different rates. */
const MARGIN_MS = 50;
/** If the two clocks of a device part by more than this, it has slept, or its time was set. */
const JUMP_MS = 250;

export class Tie {
  #rollId = '';
  /** When the last answered greeting was sent, by `performance.now()`. */
  #contactMs = -Infinity;
  /** When it last answered one. */
  #grantedMs = -Infinity;
  #skewMs = Date.now() - performance.now();
  #jumpedMs = -Infinity;
  /** Its connection under the tie's name. @type {Signalling | null} */
  #claim = null;
  #owner;

  /**
   * @param {object} owner
   * @param {() => Roll | undefined} owner.pair - the roll that this device shares with one other, unless it has won that
   * @param {(rollId: string) => Signalling} owner.register - asks for the tie's name, and never again after losing it
   * @param {() => number} owner.roundTripMs
   * @param {(rollId: string) => void} owner.onWon
   */
  constructor(owner) {
    this.#owner = owner;
  }

  #roll() {
    const roll = this.#owner.pair();
    const skewMs = Date.now() - performance.now();
    if (Math.abs(skewMs - this.#skewMs) > JUMP_MS) this.#jumpedMs = performance.now();
    this.#skewMs = skewMs;
    if ((roll?.id ?? '') !== this.#rollId) {
      this.#rollId = roll?.id ?? '';
      this.#contactMs = -Infinity;
      this.#grantedMs = -Infinity;
      this.close();
    }
    return roll;
  }

  /** What to put into the answer to a peer's greeting. @param {string} id @returns {string | undefined} */
  grant(id) {
    const roll = this.#roll();
    if (!roll?.members.includes(id)) return undefined;
    this.#grantedMs = performance.now();
    return roll.id;
  }

  /** @param {string | undefined} rollId - what an answer has granted @param {number} sentMs - when its greeting was sent */
  handleGrant(rollId, sentMs) {
    if (rollId === undefined || rollId !== this.#roll()?.id || sentMs <= this.#contactMs) return;
    this.#contactMs = sentMs;
    this.close();
  }

  /** The roll for which it has no contact yet, if any. */
  lackingContact() {
    const roll = this.#roll();
    return this.#contactMs === -Infinity ? roll : undefined;
  }

  /** The roll whose tie it may try to win, with the times of the attempt. */
  #attempt() {
    const roll = this.#roll();
    if (!roll || this.#contactMs <= this.#jumpedMs) return null;
    const timeoutMs = Math.max(TIMEOUT_MS_MIN, roll.timeoutMs);
    const spreadMs = SHARES.spread * timeoutMs;
    if (this.#grantedMs > this.#contactMs + spreadMs) return null;
    const askMs = this.#contactMs + SHARES.ask * timeoutMs + this.#owner.roundTripMs();
    const haveMs = this.#contactMs + SHARES.have * timeoutMs;
    return { roll, askMs, haveMs, endMs: haveMs + spreadMs + MARGIN_MS };
  }

  onPulse() {
    const attempt = this.#attempt();
    const nowMs = performance.now();
    if (!attempt || this.#claim?.error) this.close();
    if (!attempt || nowMs < attempt.askMs) return;
    if (nowMs < attempt.haveMs) this.#claim ??= this.#owner.register(attempt.roll.id);
    const claim = this.#claim;
    if (!claim || nowMs < attempt.endMs) return;
    if (claim.upSinceMs > attempt.haveMs) return this.close();
    // A socket can be dead without a sign, so only the server's answer shows that the name is still this device's.
    claim.probe(() => {
      if (!this.#attempt() || this.#claim !== claim) return;
      this.close();
      this.#owner.onWon(attempt.roll.id);
    });
  }

  close() {
    this.#claim?.close();
    this.#claim = null;
  }
}
