// Lists the protocols' scenario folders, in the order in which the library shows them.

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

export const SCENARIOS = path.join(ROOT, 'tests', 'scenarios');
/** The protocols in Rust come first, then the plug-ins. Any other folder with a GROUPS file follows in alphabetical order. */
const FIRST = ['raft', 'watercraft', 'itchain', 'pocket', 'paxos', '2pc', 'vr'];

export function protocolFolders() {
  const found = readdirSync(SCENARIOS).filter((name) => existsSync(path.join(SCENARIOS, name, 'GROUPS')));
  return [...FIRST, ...found.filter((name) => !FIRST.includes(name)).sort()].filter((name) => found.includes(name));
}
