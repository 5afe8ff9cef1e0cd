// The tests of the tarball in one process, so that they share its install and the browsers. `npm test -- package` builds
// what is packed. After that, each file also runs alone:
//
//   node --test tests/package/tarball/command-line.test.mjs

import { readdirSync } from 'node:fs';
import { describe } from 'node:test';

const here = new URL('./', import.meta.url);

describe('the installed tarball', async () => {
  for (const name of readdirSync(here).sort()) {
    if (name.endsWith('.test.mjs')) await import(new URL(name, here).href);
  }
});
