/** What a candidate concludes from the promises of its side: whether that side decides, and from which copy. */

import { compareMarks, covers } from './copy.js';
import { hasQuorum } from './quorum.js';

/** @import { Mark, Summary, View } from './copy.js' */
/** @import { Absences } from './quorum.js' */

/** A peer's last word: it has promised no later term, and helped to confirm nothing beyond `floor`. @typedef {{id: string, term: number, floor: Mark}} Farewell */
/**
 * A peer's promise to follow no earlier term.
 * @typedef {object} Pledge
 * @property {string} id
 * @property {Summary[]} copies - its own, and then any from other stores of its site
 * @property {Farewell[]} farewells - those that it has heard, and those of `formers`
 * @property {string[]} formers - the ids of the earlier starts whose store it has
 * @property {string | null} tie - the roll whose tie it has won
 * @property {boolean} mayFound
 */
/**
 * What the tabs of a site can see of each other without an answer.
 * @typedef {object} Survey
 * @property {number} term - the latest that any of the other stores has promised
 * @property {Summary[]} copies - of those stores
 * @property {string[]} stored - the peers that those stores belong to
 * @property {string[]} alive - the peers that hold their locks
 */
/**
 * @typedef {object} Evidence
 * @property {Pledge[]} pledges
 * @property {Survey | null} survey
 * @property {boolean} hasWitness - a tie between two members has to be won. Otherwise the first of them wins it
 */

/** An id is a name, a space and a random word. @param {string} id */
export const nameOf = (id) => id.slice(0, id.lastIndexOf(' '));

/** The rolls of a view. @param {View | null} view */
export const rollsOf = (view) => (view ? [view.roll, ...(view.former ? [view.former] : [])] : []);

/** All copies, except for those that another one covers. @param {Evidence} evidence */
export function latestCopies({ pledges, survey }) {
  const all = [...pledges.flatMap(({ copies }) => copies), ...(survey?.copies ?? [])];
  const isCovered = (/** @type {Summary} */ copy, /** @type {number} */ index) =>
    all.some((other, at) => at !== index && covers(other, copy) && (at < index || !covers(copy, other)));
  return all.filter((copy, index) => !isCovered(copy, index));
}

/**
 * The copy from which this side may go on. If several eras have met, the one with most members continues.
 * @param {Evidence} evidence
 * @returns {{base: Summary, absences: Absences} | null} null if another side may be deciding
 */
export function choose(evidence) {
  const size = (/** @type {Summary} */ { view }) => view?.roll.members.length ?? 0;
  for (const base of latestCopies(evidence).sort((one, other) => size(other) - size(one))) {
    if (!base.view) continue;
    // A peer that has moved to another era has taken its vote along.
    const voters = evidence.pledges.filter(({ copies: [own] }) => !own?.view || own.mark[0] === base.mark[0]);
    const present = voters.map(({ id }) => id);
    const absences = absencesOf(base, evidence);
    if (hasQuorum(base.view, present, absences)) return { base, absences };
  }
  return null;
}

/** @param {Summary} base @param {Evidence} evidence @returns {Absences} */
export function absencesOf({ mark, view }, { pledges, survey, hasWitness }) {
  const present = pledges.map(({ id }) => id);
  const rolls = rollsOf(view);
  const absent = rolls.flatMap(({ members }) => members).filter((id) => !present.includes(id));
  const farewells = pledges.flatMap((pledge) => pledge.farewells);
  const isKnownWhole = (/** @type {string} */ id) =>
    survey?.stored.includes(id) ||
    farewells.some((one) => one.id === id && one.floor[0] === mark[0] && compareMarks(one.floor, mark) <= 0);
  // A device holds no lock on this site, whether it is alive or not.
  const hasEnded = (/** @type {string} */ id) => view?.roll.mode === 'tab' && survey?.alive.includes(id) === false;
  const isWon = (/** @type {import('./copy.js').Roll} */ { id, members }) =>
    members.length === 2 &&
    (hasWitness ? pledges.some(({ tie }) => tie === id) : present.includes(members[0] ?? '')) &&
    members.some((member) => absent.includes(member));
  return {
    gone: absent.filter(isKnownWhole),
    dead: absent.filter(hasEnded),
    heirs: pledges.flatMap(({ id, formers }) =>
      formers.map((former) => /** @type {[string, string]} */ ([former, id])),
    ),
    ties: rolls.filter(isWon).map(({ id }) => id),
    isFenced: survey !== null,
  };
}
