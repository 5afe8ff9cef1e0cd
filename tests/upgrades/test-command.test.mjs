// The failures that a release's `test` has saved are judged as they were.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releases } from '../../xtask/release/releases.mjs';
import { runTest } from '../../xtask/release/test-command.mjs';

for (const release of releases().filter((one) => one.has('test.json'))) {
  const { failures, plugins } = release.json('test.json');
  for (const { name, code, result } of plugins) {
    test(`test replays the failures of ${release.name} with the ${name} plug-in`, async () => {
      const now = await runTest(code, failures);
      assert.deepEqual(now.result, result);
      assert.deepEqual(now.failures, failures);
    });
  }
}
