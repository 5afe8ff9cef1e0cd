// npm's `prepack` script, of the root and of pkg/: brings the package up to date before it is packed or published.

import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { ROOT, isMain } from '../shell.mjs';

/**
 * Runs `npm run build` with its progress on stderr: scripts read the tarball's name or `npm pack --json` from stdout.
 * @returns {number} the exit status
 */
export function buildForNpm() {
  return (
    spawnSync(process.execPath, [path.join(ROOT, 'xtask', 'build', 'index.mjs')], { stdio: ['ignore', 2, 2] }).status ??
    1
  );
}

if (isMain(import.meta.url)) process.exitCode = buildForNpm();
