// npm's lifecycle scripts, which build the package before it is packed or installed from git.

import { spawnSync } from 'node:child_process';
import { realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

const HINT =
  'Installing consensus-lab from git compiles it from source. A tarball made with `npm pack` installs without Rust.\n';

/** Builds with the progress on stderr: scripts read the tarball's name or `npm pack --json` from stdout. */
export function prepack() {
  // A package that is packed in the root has its files in pkg/. With this, the README's script tag works there too.
  const isInRoot = realpathSync('.') === realpathSync(ROOT);
  if (isInRoot) writeFileSync(path.join(ROOT, 'element.js'), "export * from './pkg/element.js';\n");
  const args = [path.join(ROOT, 'xtask', 'main.mjs'), 'build'];
  return spawnSync(process.execPath, args, { stdio: ['ignore', 2, 2] }).status ?? 1;
}

/**
 * Builds when another project installs this repository as a dependency, and does nothing after `npm ci` in the
 * checkout. For a git dependency npm runs it twice in its clone: first from an `npm install` of its own there, then
 * from the project that asked for it. Only the second run builds.
 */
export function prepare() {
  const project = process.env['npm_config_local_prefix'];
  if (project === undefined || realpathSync(project) === realpathSync(ROOT)) return 0;
  const status = prepack();
  if (status !== 0) process.stderr.write(HINT);
  return status;
}
