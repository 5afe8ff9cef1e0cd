/**
 * The rule by which at most one side of a group decides. Elections and confirmations both use it, and any two sets of
 * peers that satisfy it share a peer, or what a departed peer has left behind.
 * `tests/runtime/group-model.js` has the checker attack it.
 */

/**
 * What a host has established about the members that do not answer. All are ids, of which each start of a peer has its own.
 * @typedef {object} Absences
 * @property {string[]} gone - they take no further part, and the host has all that they may have confirmed
 * @property {string[]} dead - tabs that have ended. What they had is lost, unless they are also gone
 * @property {[former: string, heir: string][]} heirs - the peers that have started from the stores of gone members
 * @property {string[]} ties - the rolls of two members whose tie the host's side has won
 * @property {boolean} isFenced - no other host can confirm anything now, and no store has more than the host
 */

/**
 * @param {import('./copy.js').View} view
 * @param {string[]} present - the peers that agree
 * @param {Absences} absences
 */
export function hasQuorum({ roll, former }, present, absences) {
  return isQuorumOf(roll, present, absences) && (!former || isQuorumOf(former, present, absences));
}

/** @param {import('./copy.js').Roll} roll @param {string[]} present @param {Absences} absences */
function isQuorumOf({ id, members }, present, { gone, dead, heirs, ties, isFenced }) {
  const isPresent = (/** @type {string} */ member) => present.includes(member);
  const voters = members.filter((member) => !gone.includes(member));
  const living = voters.filter((member) => !dead.includes(member));
  const agreeing = voters.filter(isPresent);
  const departed = members.filter((member) => gone.includes(member));
  // A restarted peer cannot know whether it has said goodbye, so its vote counts only where nobody else's can.
  const areHeirsPresent =
    departed.length > 0 && departed.every((one) => heirs.some(([former, heir]) => former === one && isPresent(heir)));

  if (living.length === 0) return isFenced || areHeirsPresent;
  if (living.every(isPresent) || 2 * agreeing.length > voters.length) return true;
  if (2 * agreeing.length < voters.length) return false;
  if (voters.length > 2) return isPresent(voters[0] ?? '');
  return members.length === 2 ? ties.includes(id) : areHeirsPresent;
}
