// The addresses of the library's scenarios, such as `#raft/fig-8`. Readers keep them as bookmarks and links.

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

/** @returns {string[]} */
export function scenarioAddresses() {
  return readdirSync(path.join(ROOT, 'tests', 'scenarios'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.txt'))
    .map((file) => `#${file.slice(0, -'.txt'.length).replaceAll(path.sep, '/')}`)
    .sort();
}
