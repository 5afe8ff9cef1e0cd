// The installs from source in one process, so that they share a repository. Each file also runs alone:
//
//   node --test tests/package/install/cargo.test.mjs

import { readdirSync } from 'node:fs';
import { describe } from 'node:test';

const here = new URL('./', import.meta.url);

describe('installing', async () => {
  for (const name of readdirSync(here).sort()) {
    if (name.endsWith('.test.mjs')) await import(new URL(name, here).href);
  }
});
