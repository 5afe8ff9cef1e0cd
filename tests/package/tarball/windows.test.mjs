// The command line with the paths and the console of Windows, both imitated.

import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createFolder, publishedProject } from '../install/projects.mjs';
import { CHECKS } from './windows/checks.mjs';

const PATHS = fileURLToPath(new URL('windows/paths.cjs', import.meta.url));

for (const [name, check] of Object.entries(CHECKS)) {
  test(`as on Windows, ${name}`, async () => {
    const launcher = path.join(await publishedProject(), 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
    check({ launch: ['--require', PATHS, launcher], cwd: createFolder('windows'), sep: '\\' });
  });
}
