// Tells a test whether it runs under `npm run test:all`. To get that with `node --test`, set CONSENSUS_LAB_TESTS=all.

export const IS_FULL = process.env['CONSENSUS_LAB_TESTS'] === 'all';

/**
 * The cases of an exhaustive test: all of them under `npm run test:all`, otherwise a sample.
 * @template T
 * @param {readonly T[]} cases
 * @param {(one: T, index: number) => boolean} isInSample
 */
export function sampled(cases, isInSample) {
  return cases.filter((one, index) => IS_FULL || isInSample(one, index));
}
