/** One term's election at its candidate: it collects promises, and then the copies that the next host has to include. */

import { absencesOf, choose, latestCopies, rollsOf } from './choice.js';
import { Copy, isSameMark } from './copy.js';

/** @import { Evidence, Pledge, Survey } from './choice.js' */
/** @import { Summary } from './copy.js' */

/**
 * @typedef {object} Result
 * @property {Copy} base - it may be one of the candidate's own
 * @property {Copy[]} others - to be merged into it
 * @property {import('./quorum.js').Absences | null} absences - null if the host begins a new era
 * @property {Pledge[]} pledges
 */

export class Election {
  /** Whether its side has turned out to lack a quorum. */
  isBlocked = false;
  /** @type {Map<string, Pledge>} */
  #pledges = new Map();
  /** The copies that it has fetched or read. @type {Copy[]} */
  #copies = [];
  /** When it last asked each peer for its copies. @type {Map<string, number>} */
  #askedMs = new Map();
  /** @type {Survey | null} */
  #survey = null;
  #surveyDueMs = 0;
  #isForced = false;
  #isOver = false;
  #startMs;
  #peer;
  #owner;

  /**
   * @param {number} term
   * @param {string[]} peers - with the candidate, which is first
   * @param {import('./agreement.js').Peer} peer
   * @param {object} owner
   * @param {() => Copy[]} owner.copies - the candidate's
   * @param {(term: number) => void} owner.onOutdated - this term, or a later one, has been promised to another candidate
   * @param {(result: Result) => void} owner.onWon
   */
  constructor(term, peers, peer, owner) {
    this.term = term;
    this.peers = peers;
    this.#peer = peer;
    this.#owner = owner;
    this.#startMs = peer.nowMs();
  }

  end() {
    this.#isOver = true;
  }

  /** @param {string} id */
  prepare(id) {
    this.#peer.send(id, { kind: this.#pledges.has(id) && this.isBlocked ? 'blocked' : 'prepare', term: this.term });
  }

  onPulse() {
    for (const id of this.peers.slice(1)) if (!this.#pledges.has(id)) this.prepare(id);
    this.#advance();
  }

  /** @param {Pledge} pledge */
  addPledge(pledge) {
    if (!this.peers.includes(pledge.id)) return;
    this.#pledges.set(pledge.id, pledge);
    if (this.isBlocked && pledge.id !== this.#peer.id) this.prepare(pledge.id);
    this.#advance();
  }

  /** @param {Copy[]} copies */
  addCopies(copies) {
    this.#copies.push(...copies);
    this.#advance();
  }

  /** Lets it go on without a quorum. */
  force() {
    this.#isForced = true;
    this.#advance();
  }

  #advance() {
    const { id, nowMs, timeoutMs, site, mode } = this.#peer;
    if (this.#isOver || !this.#pledges.has(id)) return;
    const isLate = nowMs() - this.#startMs > timeoutMs();
    if (!isLate && this.peers.some((peer) => !this.#pledges.has(peer))) return;
    if (site && (!this.#survey || this.isBlocked) && nowMs() >= this.#surveyDueMs) return void this.#takeSurvey(site);
    if (site && !this.#survey) return;

    // The candidate is first, so that its own copy is used if it is as good as another.
    const pledges = this.peers.flatMap((peer) => this.#pledges.get(peer) ?? []);
    const promised = pledges.flatMap(({ farewells }) => farewells.map(({ term }) => term));
    const latestTerm = Math.max(this.#survey?.term ?? 0, ...promised);
    if (latestTerm >= this.term) return this.#owner.onOutdated(latestTerm);
    const evidence = { pledges, survey: this.#survey, hasWitness: mode === 'device' };
    const chosen = choose(evidence);
    const latest = latestCopies(evidence);
    if (!chosen && !this.#isForced) {
      // A peer that is starting may bring a quorum, or be about to found the group too.
      if (this.#peer.expectsMore()) return;
      if (!this.#mayFound(latest, evidence)) return this.#block();
    }

    const first = chosen?.base ?? latest.find(({ view }) => view);
    const needed = first ? [first, ...latest.filter((copy) => copy !== first)] : latest;
    const copies = needed.flatMap((summary) => this.#obtain(summary, pledges));
    if (copies.length < needed.length) return;
    const [base = new Copy(), ...others] = copies;
    this.#isOver = true;
    this.#owner.onWon({ base, others, absences: chosen?.absences ?? null, pledges });
  }

  /**
   * A group is founded if one of these peers may do so, and none is known. So it is if all its members said goodbye while
   * these peers were joining it for the first time, as it would be a moment later.
   * @param {Summary[]} latest
   * @param {Evidence} evidence
   */
  #mayFound(latest, evidence) {
    const isDeserted = (/** @type {Summary} */ copy) => {
      const { gone } = absencesOf(copy, evidence);
      const members = rollsOf(copy.view).flatMap((roll) => roll.members);
      const isNew = evidence.pledges.every(({ formers }) => formers.length === 0);
      return members.every((member) => isNew && gone.includes(member));
    };
    const { pledges, survey } = evidence;
    // A silent tab without a store may have the group's values.
    const isUnknown = (/** @type {string} */ id) =>
      !survey?.stored.includes(id) && !pledges.some((one) => one.id === id);
    const isAsked = pledges.some(({ mayFound }) => mayFound);
    return isAsked && latest.every(isDeserted) && !survey?.alive.some(isUnknown) && this.#peer.hasFoundAll();
  }

  #block() {
    if (this.isBlocked) return;
    this.isBlocked = true;
    for (const id of this.peers.slice(1)) this.prepare(id);
    this.#peer.onChange();
  }

  /** Asks for the copy unless it is here. @param {Summary} summary @param {Pledge[]} pledges @returns {Copy[]} */
  #obtain({ mark }, pledges) {
    const { nowMs, timeoutMs, isBusy, send } = this.#peer;
    const found = [...this.#owner.copies(), ...this.#copies].find((copy) => isSameMark(copy.mark, mark));
    if (found) return [found];
    const id = pledges.find(({ copies }) => copies.some((copy) => isSameMark(copy.mark, mark)))?.id;
    if (id && nowMs() - (this.#askedMs.get(id) ?? -Infinity) > timeoutMs() / 2 && !isBusy(id)) {
      this.#askedMs.set(id, nowMs());
      send(id, { kind: 'fetch', term: this.term });
    }
    return [];
  }

  /** @param {NonNullable<import('./agreement.js').Peer['site']>} site */
  async #takeSurvey(site) {
    this.#surveyDueMs = Infinity;
    const found = await site.survey([...this.#pledges.keys()]);
    this.#surveyDueMs = this.#peer.nowMs() + this.#peer.timeoutMs();
    this.#survey = found && { ...found, copies: found.copies.map((copy) => copy.summary()) };
    this.#copies = found?.copies ?? [];
    if (this.#isOver) return;
    if (found) this.#advance();
    else this.#block();
  }
}
