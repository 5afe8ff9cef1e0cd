// All end-to-end tests in one process, so that they share browsers.

import { readdirSync } from 'node:fs';
import { describe } from 'node:test';
import { isFull } from '../../xtask/test/tier.mjs';

/** A page waits about as long as it works, so four pages keep two cores busy. In a full run each test has two. */
const AT_ONCE = isFull() ? 2 : 4;

const here = new URL('./', import.meta.url);

describe('the lab in both browsers', { concurrency: AT_ONCE }, async () => {
  for (const name of readdirSync(here).sort()) {
    if (name.endsWith('.test.mjs')) await import(new URL(name, here).href);
  }
});
