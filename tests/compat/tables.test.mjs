// A script's written tables keep their moments, columns, messages and text, in the core and in the command line.

import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { releasesSince } from '../../xtask/release/releases.mjs';
import { tablesOf } from '../../xtask/release/tables.mjs';
import { assertOnlyExceptions } from './exceptions.mjs';

for (const release of releasesSince('0.2.2')) {
  test(`the written tables of ${release.name} show the same`, async () => {
    const broken = [];
    for (const { name, script, gives } of release.json('tables.json')) {
      const now = await tablesOf(script);
      for (const [part, released] of Object.entries(gives)) {
        const error = `was ${JSON.stringify(released)}, is ${JSON.stringify(now[part])}`;
        if (!isDeepStrictEqual(now[part], released)) broken.push({ id: `${name}: ${part}`, error });
      }
    }
    assertOnlyExceptions(release, 'tables', broken);
  });
}
