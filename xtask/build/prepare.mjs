// npm's `prepare` script. It builds the package when another project installs this repository as a dependency
// (`npm install git+URL`, or a path). npm also runs it after `npm ci` and `npm install` in the checkout, where it
// does nothing. `npm pack` builds through `prepack`.

import { realpathSync } from 'node:fs';
import { buildForNpm } from './prepack.mjs';
import { ROOT } from '../shell.mjs';

const HINT =
  'Installing consensus-lab from git compiles it from source. A tarball made with `npm pack` installs without Rust.\n';

// For a git dependency npm runs this script twice in its clone: first from an `npm install` of its own there, then
// from the project that asked for it. Only the second run builds.
const project = process.env['npm_config_local_prefix'];
if (project !== undefined && realpathSync(project) !== realpathSync(ROOT)) {
  process.exitCode = buildForNpm();
  if (process.exitCode !== 0) process.stderr.write(HINT);
}
