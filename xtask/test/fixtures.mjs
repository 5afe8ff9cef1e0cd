// Writes the generated fixtures in tests/data/histories and tests/data/traces. A unit test checks that they are up to date.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { histories } from './fixtures/histories.mjs';
import { raftLog } from './fixtures/raft-log.mjs';
import { ROOT, say } from '../shell.mjs';

/**
 * The text of each generated fixture, by its path in the repository.
 * @returns {Map<string, string>}
 */
export function fixtures() {
  const files = new Map([['tests/data/traces/raft-election.ndjson', raftLog()]]);
  for (const [name, text] of histories()) files.set(`tests/data/histories/${name}`, text);
  return files;
}

export async function main() {
  const files = fixtures();
  for (const [file, text] of files) writeFileSync(path.join(ROOT, file), text);
  say(`Wrote ${files.size} files.`);
}
