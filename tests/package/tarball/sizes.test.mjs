// The budgets for what users download. Each is about 5 % above a measured size, so that growth is a decision.

import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { copiedBytes, shellBytes } from '../../../xtask/bench/sizes.mjs';
import { PKG, sizeOf } from '../../../xtask/build/files.mjs';
import { moduleOf } from '../../../xtask/build/modules.mjs';
import { testedTarball } from '../../../xtask/test/tarball.mjs';

const BUDGETS = [
  { what: 'Raft’s module, with gzip,', max_kB: 482, bytes: () => sizeOf(moduleOf('raft')).gzip },
  { what: 'the viewer, with gzip,', max_kB: 40, bytes: () => sizeOf(path.join(PKG, 'viewer.js')).gzip },
  { what: 'an element out of sight, with gzip,', max_kB: 6, bytes: shellBytes },
  { what: 'what a bundler copies for only/raft', max_kB: 11_000, bytes: () => copiedBytes('only-raft.js') },
  { what: 'the tarball', max_kB: 15_850, bytes: async () => statSync(await testedTarball()).size },
];

for (const { what, max_kB, bytes } of BUDGETS) {
  test(`${what} has at most ${max_kB} kB`, async () => {
    const kB = (await bytes()) / 1000;
    assert.ok(kB <= max_kB, `It has ${kB} kB.`);
  });
}
