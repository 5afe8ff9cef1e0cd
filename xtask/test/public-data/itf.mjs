// Checks `consensus-lab trace` on the public ITF traces.

import assert from 'node:assert/strict';
import { ITF_TRACES } from './catalog.mjs';

/**
 * What the printed tables of some traces must contain.
 * @type {Record<string, RegExp[]>}
 */
const CONTENTS = {
  // A map of records: one row for its key and one for the other variables.
  'traces/itf/DecideNonProposerTest0.itf.json': [
    /^state 5 .*\n.*\n +height +lockedRound +lockedValue .*\n +Josef +1 +-1 → 0 +nil → block .*\n +world .*\n\n/m,
  ],
  'traces/itf/MissionariesAndCannibals.itf.json': [
    /^state 1 .*\nwho_is_on_bank of E becomes c1_OF_PERSON m1_OF_PERSON;.*\n.*\n +E .*\n +W .*\n +world +E → W\n/m,
    /^state 2 .*\n(.*\n){4} +world +W → E\n/m,
  ],
  'traces/itf/SumTypes0.itf.json': [/^state 1 .*\n.*\n +value\n +world +None → Some\(40\)\n/m],
};

/**
 * @param {import('../public-data.mjs').Context} context
 * @returns {import('../public-data.mjs').Check[]}
 */
export function itfChecks({ cli, read }) {
  return ITF_TRACES.map(({ file, states, spec, isViolation, lacksStatus }) => ({
    name: file,
    run() {
      const { status, output } = cli('trace', read(file));
      assert.equal(output.split('\n', 1)[0], spec ? `Trace of ${spec}` : 'A trace');
      const last = output.match(/^state \d+.*/gm)?.at(-1);
      assert.equal(last?.trim(), `state ${states - 1}${isViolation ? '  failure' : ''}`);
      assert.equal(status, isViolation || lacksStatus ? 1 : 0);
      assert.equal(output.includes('Undecided.'), Boolean(lacksStatus));
      for (const pattern of CONTENTS[file] ?? []) assert.ok(pattern.test(output), `no match for ${pattern}`);
    },
  }));
}
