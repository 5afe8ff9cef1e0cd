// All end-to-end tests in one process, so that they share browsers.

import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { describe } from 'node:test';

/** A page keeps playing while its test waits for a processor, so more tests than processors only add work. */
const AT_ONCE = Math.min(4, availableParallelism());

const files = ['../../page/browser/', '../../runtime/browser/']
  .map((folder) => new URL(folder, import.meta.url))
  .flatMap((folder) => readdirSync(folder).map((name) => new URL(name, folder).href))
  .filter((file) => file.endsWith('.test.mjs'));

describe('the lab in both browsers', { concurrency: AT_ONCE }, async () => {
  for (const file of files.sort()) await import(file);
});
