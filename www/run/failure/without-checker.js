/**
 * Takes the place of the engine's session in the single file, and on a site that does not serve the checker. It passes
 * on a violation that the run itself has marked, and never claims that the properties hold.
 */

/** @typedef {import('../../engine/shapes.js').SearchConclusion} Conclusion */

/**
 * @param {boolean} isOwnPlugin - its liveness counts only after the healing, and a run does not say which properties
 *   those are, so only what is still violated at the end counts
 * @returns {import('../play/random-faults.js').Session}
 */
export function withoutChecker(isOwnPlugin) {
  /** @type {Conclusion} */
  const conclusion = {
    verdict: 'undecided',
    summary: 'A verdict needs the checker, which could not be loaded.',
    details: [],
    property: null,
    script: null,
  };
  return {
    /** @param {import('../../engine/shapes.js').ObservedRun} run */
    observe({ phase, properties }) {
      const isHealed = phase === 'ended' || phase === 'quiet';
      const everViolated = properties.filter(({ violatedAt }) => violatedAt !== null);
      const brokenAfterHealing = isHealed ? everViolated.filter(({ status }) => status === 'broken') : [];
      const violated = isOwnPlugin ? brokenAfterHealing : everViolated;
      const [first] = violated.sort((one, other) => Number(one.violatedAt) - Number(other.violatedAt));
      if (first) {
        Object.assign(conclusion, {
          verdict: 'violated',
          summary: `“${first.title}” is violated.`,
          property: first.id,
        });
        return true;
      }
      const isSettled = properties.every(({ status }) => status !== 'open' && status !== 'broken');
      return phase === 'healed' ? isSettled : phase !== 'faults';
    },
    advance: () => true,
    conclusion: () => conclusion,
  };
}
