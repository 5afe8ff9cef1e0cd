// Errors that the user can fix. They are printed without a stack trace.

import { existsSync } from 'node:fs';

export class UsageError extends Error {}

/**
 * Fails if a file that the build writes is missing, as it is after `npm install --ignore-scripts git+URL`.
 * @param {string} file
 */
export function requireBuilt(file) {
  if (existsSync(file)) return;
  throw new UsageError(
    `This copy of consensus-lab has not been built: ${file} is missing.\n` +
      'Install it again without --ignore-scripts. In a checkout, run: npm run build',
  );
}
