// The plug-in that follows the handbook's page "The whole algorithm" line by line: it is correct, and needs each line.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import plugin from '../../docs/handbook/figure-2/figure-2.js';
import { sampled } from '../../xtask/test/tier.mjs';
import { openLab } from '../support/core.mjs';

const read = (name) => readFileSync(new URL(`../../docs/handbook/figure-2/${name}`, import.meta.url), 'utf8');
const core = { js: read('figure-2.js') };

/** The assertions and invariants that a script violates. */
async function failuresOf(script) {
  const lab = await openLab(script, { core, seed: '1' });
  const { outcome, frames } = await lab.finish();
  const failed = [...outcome.expectations, ...lab.frame({ frame: frames }).properties].filter(
    ({ status }) => status === 'broken',
  );
  lab.dispose();
  return failed.map(({ text, id }) => text ?? id);
}

for (const rule of Object.keys(plugin.rules)) {
  test(`the run for ${rule} fails without that rule, and violates nothing with it`, async () => {
    const script = read(`${rule.replaceAll('_', '-')}.txt`).replace(/^verdict.*/m, '');
    assert.notDeepEqual(await failuresOf(script), []);
    assert.deepEqual(await failuresOf(script.replace(`-${rule}`, `+${rule}`)), []);
  });
}

test('its normal run holds', async () => {
  assert.deepEqual(await failuresOf(read('normal.txt')), []);
});

test('with every rule on, it survives random faults and commits a write afterwards', async () => {
  const seeds = Array.from({ length: 24 }, (_, index) => index + 1);
  for (const seed of sampled(seeds, (one) => one <= 3)) {
    const script = `protocol figure_2
      nodes ${seed % 2 ? 'a b c' : 'a b c d e'}
      seed ${seed}
      network latency=20ms jitter=200ms loss=5% duplication=10% reordering=30%
      params heartbeat=300ms timeout=1s batch=${1 + (seed % 3)} step=${1 + (seed % 4)}
      every 700ms write x={n} at leader for 15s
      at 2s chaos seed=${seed} every=700ms aim=50% for 15s
      at 17s network jitter=0ms loss=0%
      at 30s write y=1 at leader
      run 32s
      expect store everyone has y=1`;
    assert.deepEqual(await failuresOf(script), [], `seed ${seed}`);
  }
});
