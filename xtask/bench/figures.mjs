// The size of a story as an SVG file: the largest of the library's stories that have six tables.

import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { commandLine } from '../build/cargo.mjs';
import { filesUnder, readText } from '../build/files.mjs';
import { ROOT, Stop } from '../shell.mjs';

const TABLES = 6;
const BYTES_MAX = 15_000;
const BYTES_AIM = 6_000;

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function figureRows() {
  const program = await commandLine();
  const scripts = filesUnder(path.join(ROOT, 'tests', 'scenarios')).filter((file) => file.endsWith('.txt'));
  const stories = scripts.filter((file) => readText(file).match(/^table /gm)?.length === TABLES);
  if (stories.length === 0) throw new Stop(`The library has no story of ${TABLES} tables.`);
  const sizes = stories.map((file) => gzipSync(execFileSync(program, ['render', '--as', 'svg', file])).length);
  const largest = Math.max(...sizes);
  return [
    {
      what: `a story of six tables as SVG, gzip, the largest of ${stories.length}`,
      measured: `${(largest / 1000).toFixed(1)} kB`,
      budget: `${BYTES_MAX / 1000} kB, aim ${BYTES_AIM / 1000} kB`,
      holds: largest <= BYTES_MAX,
    },
  ];
}
