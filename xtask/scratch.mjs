// A temporary folder that is removed afterwards.

import { mkdtempDisposableSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';

/**
 * @template T
 * @param {(folder: string) => T | Promise<T>} work
 * @returns {Promise<T>}
 */
export async function inScratch(work) {
  using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'consensus-lab-'));
  return await work(folder.path);
}
