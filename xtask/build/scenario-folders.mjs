// Where scenarios stand: the folders of the protocols, in the order in which the library shows them.

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

export const SCENARIOS = path.join(ROOT, 'tests', 'scenarios');
/** Those that a newcomer sees first; whatever else has groups of scenarios follows. */
const FIRST = ['raft', 'watercraft', 'itchain', 'pocket'];

export function protocolFolders() {
  const found = readdirSync(SCENARIOS).filter((name) => existsSync(path.join(SCENARIOS, name, 'GROUPS')));
  return [...FIRST, ...found.filter((name) => !FIRST.includes(name)).sort()].filter((name) => found.includes(name));
}
