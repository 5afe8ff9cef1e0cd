// The budgets for what the reader of a figure downloads, so that growth is a decision.

import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { shellBytes } from '../../../xtask/bench/sizes.mjs';
import { PKG, sizeOf } from '../../../xtask/build/files.mjs';

const BUDGETS = [
  { what: 'the viewer, with gzip,', max_kB: 40, bytes: () => sizeOf(path.join(PKG, 'viewer.js')).gzip },
  { what: 'an element out of sight, with gzip,', max_kB: 6, bytes: shellBytes },
];

for (const { what, max_kB, bytes } of BUDGETS) {
  test(`${what} has at most ${max_kB} kB`, () => {
    const kB = bytes() / 1000;
    assert.ok(kB <= max_kB, `It has ${kB} kB.`);
  });
}
