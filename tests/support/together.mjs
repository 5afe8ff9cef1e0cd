// Runs test files in one process, so that they share browsers and installs: node together.mjs TESTS_AT_ONCE FILE…
// `node --test --test-isolation=none` would run only one test at a time.

import { describe } from 'node:test';
import { pathToFileURL } from 'node:url';

const [atOnce, ...files] = process.argv.slice(2);

describe('in one process', { concurrency: Number(atOnce) }, async () => {
  for (const file of files) await import(pathToFileURL(file).href);
});
