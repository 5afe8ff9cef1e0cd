// Checks the GitHub workflows with actionlint.

import path from 'node:path';
import { filesUnder } from '../build/files.mjs';
import { ROOT, run } from '../shell.mjs';
import { ensureProgram } from './conda.mjs';
import { countExit } from './results.mjs';

const WORKFLOWS = path.join(ROOT, '.github', 'workflows');
const NO_ACTIONLINT =
  'actionlint is missing, and neither micromamba, mamba nor conda could install it (https://github.com/rhysd/actionlint)';

async function hasActionlint() {
  return (await run('actionlint', ['-version'], { mode: 'capture' })).status === 0;
}

/** @returns {Promise<import('./results.mjs').Count>} */
export async function lintWorkflows() {
  const isInstalled = await ensureProgram({ name: 'actionlint', spec: 'actionlint=1.7', works: hasActionlint });
  if (!isInstalled) return { passed: 0, failed: 0, notRun: NO_ACTIONLINT };
  // Without file names it would need a Git repository to find them.
  return countExit(await run('actionlint', filesUnder(WORKFLOWS)));
}
