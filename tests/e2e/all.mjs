// All end-to-end tests in one process, so that they share browsers.

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { describe } from 'node:test';

/** A page keeps playing while its test waits for a processor, so more tests than processors only add work. */
const AT_ONCE = Math.min(4, availableParallelism());

const here = new URL('./', import.meta.url);
const files = readdirSync(here).filter((name) => name.endsWith('.test.mjs'));

describe('the lab in both browsers', { concurrency: AT_ONCE }, async () => {
  for (const name of files.sort()) await import(new URL(name, here).href);
});
