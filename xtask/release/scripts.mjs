// The scenario scripts of the working tree.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

/** @returns {[string, string][]} each script's id, such as `raft/fig-8`, with its text */
export function currentScripts(folder = path.join(ROOT, 'tests', 'scenarios')) {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.txt'))
    .sort()
    .map((file) => [
      file.slice(0, -'.txt'.length).replaceAll(path.sep, '/'),
      readFileSync(path.join(folder, file), 'utf8'),
    ]);
}
