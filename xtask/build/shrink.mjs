// Rearranges a linked module in a thread of its own. That takes seconds, while `npm start` has a page to serve.

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Worker, workerData } from 'node:worker_threads';
import { ROOT } from '../shell.mjs';
import { rearrange } from './wasm-layout.mjs';

/** A change in one of these files makes every module stale. */
export const SHRINK_SOURCES = ['wasm-layout', 'wasm-binary', 'function-order'].map((name) =>
  path.join(ROOT, `xtask/build/${name}.mjs`),
);

/** @param {string} from - a module's file @param {string} to - may be the same */
export async function shrink(from, to) {
  await once(new Worker(new URL(import.meta.url), { workerData: { shrink: { from, to } }, execArgv: [] }), 'exit');
}

if (workerData?.shrink) writeFileSync(workerData.shrink.to, rearrange(readFileSync(workerData.shrink.from)));
