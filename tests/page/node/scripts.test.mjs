// Every script of the library ends in the wasm modules as its verdict declares.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allScenarios } from '../../../xtask/build/scenarios.mjs';
import { openLab } from '../../support/core.mjs';

for (const [protocol, scenarios] of Map.groupBy(allScenarios(), ({ protocol }) => protocol)) {
  test(`every script of ${protocol} ends as it declares`, async () => {
    const wrong = [];
    for (const { id, text, verdict } of scenarios) {
      const lab = await openLab(text);
      const { outcome } = await lab.finish();
      lab.dispose();
      if (!verdict.startsWith(outcome.status)) wrong.push(`${id}: ${outcome.words}, and not ${verdict}`);
    }
    assert.deepEqual(wrong, []);
  });
}
