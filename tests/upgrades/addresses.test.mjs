// The addresses that readers have kept, and the answers in their lesson progress, still exist.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scenarioAddresses } from '../../xtask/release/addresses.mjs';
import { answerLabels } from '../../xtask/release/answers.mjs';
import { releases } from '../../xtask/release/releases.mjs';

for (const [file, current] of Object.entries({
  'addresses.json': scenarioAddresses(),
  'answers.json': answerLabels(),
})) {
  for (const release of releases().filter((one) => one.has(file))) {
    test(`everything in ${file} of ${release.name} still exists`, () => {
      const gone = release.json(file).filter((entry) => !current.includes(entry));
      assert.deepEqual(gone, []);
    });
  }
}
