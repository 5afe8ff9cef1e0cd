// Tells a test which tier is running. The variable CONSENSUS_LAB_TESTS says so:
//
//   short    `npm test`
//   long     `npm run test:long`, which has what CI runs beyond `npm test`
//   (unset)  both of those, when a part or a file is named
//   all      `npm run test:release`: both, and every case in both browsers

// Functions, because the runner sets the variable after its modules have loaded.
export const isFull = () => process.env['CONSENSUS_LAB_TESTS'] === 'all';
export const runsShort = () => process.env['CONSENSUS_LAB_TESTS'] !== 'long';
export const runsLong = () => process.env['CONSENSUS_LAB_TESTS'] !== 'short';

/**
 * The cases of an exhaustive test: all of them under `npm run test:release`, otherwise a sample.
 * @template T
 * @param {readonly T[]} cases
 * @param {(one: T, index: number) => boolean} isInSample
 */
export function sampled(cases, isInSample) {
  return cases.filter((one, index) => isFull() || isInSample(one, index));
}
