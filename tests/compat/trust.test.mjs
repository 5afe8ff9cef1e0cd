// A call with `--trust` ends as it did, in the native program. tests/package/tarball/trust.test.mjs has the npm program.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releasesSince } from '../../xtask/release/releases.mjs';
import { promisedResult, runNatively } from '../../xtask/release/trust.mjs';

for (const release of releasesSince('0.2.2')) {
  for (const sample of release.json('trust.json')) {
    test(`--trust: ${sample.name} ends as in ${release.name}`, async () => {
      assert.deepEqual(promisedResult(sample, await runNatively(sample)), sample.result);
    });
  }
}
