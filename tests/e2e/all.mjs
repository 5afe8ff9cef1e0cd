// All end-to-end tests in one process, so that they share browsers.

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { describe } from 'node:test';

/** A page keeps playing while its test waits for a processor, so more tests than processors only add work. */
const AT_ONCE = Math.min(4, availableParallelism());

const here = new URL('./', import.meta.url);
const files = readdirSync(here).filter((name) => name.endsWith('.test.mjs'));
/** A release job runs a share of the files. */
const [shard, shards] = (process.env['CONSENSUS_LAB_SHARD'] ?? '1/1').split('/').map(Number);

describe('the lab in both browsers', { concurrency: AT_ONCE }, async () => {
  for (const [index, name] of files.sort().entries()) {
    if (index % shards === shard - 1) await import(new URL(name, here).href);
  }
});
