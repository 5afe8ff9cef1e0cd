// Rearranges a linked module in a thread of its own. That takes seconds, while `npm start` has a page to serve.

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Worker, workerData } from 'node:worker_threads';
import { ROOT } from '../shell.mjs';
import { rearrange } from './wasm-layout.mjs';
import { callsPerStep } from './wasm-profile.mjs';

/** A change in one of these files makes every module stale. */
export const SHRINK_SOURCES = [
  'wasm-layout',
  'wasm-binary',
  'wasm-blocks',
  'wasm-locals',
  'wasm-outline',
  'wasm-profile',
  'function-order',
].map((name) => path.join(ROOT, `xtask/build/${name}.mjs`));

/**
 * @param {string} from - a module's file
 * @param {string} to - may be the same
 * @param {string} [glue] - for a module that embeds download, the source of its JavaScript. Its cold code then shrinks further.
 */
export async function shrink(from, to, glue) {
  await once(
    new Worker(new URL(import.meta.url), { workerData: { shrink: { from, to, glue } }, execArgv: [] }),
    'exit',
  );
}

if (workerData?.shrink) {
  const { from, to, glue } = workerData.shrink;
  const module = readFileSync(from);
  writeFileSync(to, rearrange(module, glue && (await callsPerStep(module, glue))));
}
