// All end-to-end tests in one process, so that they share browsers.

import { readdirSync } from 'node:fs';
import { describe } from 'node:test';
import { isFull } from '../../xtask/test/tier.mjs';

/** A page waits about as long as it works, so four pages keep two cores busy. In a full run each test has two. */
const AT_ONCE = isFull() ? 2 : 4;

const here = new URL('./', import.meta.url);
const files = readdirSync(here).filter((name) => name.endsWith('.test.mjs'));
/** A release job runs a share of the files. */
const [shard, shards] = (process.env['CONSENSUS_LAB_SHARD'] ?? '1/1').split('/').map(Number);

describe('the lab in both browsers', { concurrency: AT_ONCE }, async () => {
  for (const [index, name] of files.sort().entries()) {
    if (index % shards === shard - 1) await import(new URL(name, here).href);
  }
});
