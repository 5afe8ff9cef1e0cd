// The peak memory of `run --tables` for a large cluster, for `npm run bench`. GNU time measures the native program.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { targetFolder } from '../build/index.mjs';
import { must } from '../shell.mjs';

const TIME = '/usr/bin/time';
const PEAK_MAX_MB = 500;
const NODES = Array.from({ length: 50 }, (_, index) => `n${index + 10}`).join(' ');
const SCRIPT = `protocol pocket\nnodes ${NODES}\nat 20s every 200ms broadcast m{n} at n10 for 20s\nrun 60s\n`;

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function tablesRows() {
  const what = 'peak memory of run --tables, 50 nodes and 100 requests';
  if (process.platform !== 'linux' || !existsSync(TIME)) return [{ what, measured: 'not measured: needs GNU time' }];
  const file = path.join(await targetFolder(), 'tmp', 'fifty-nodes.txt');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, SCRIPT);
  const command = [TIME, '-f', 'peak %M', await commandLine(), 'run', '--tables', file];
  const quietly = ['-c', '"$@" >/dev/null', 'sh', ...command];
  const { output } = await must('Printing the tables', 'sh', quietly, { mode: 'capture' });
  const megabytes = (Number(/^peak (\d+)$/m.exec(output)?.[1]) * 1024) / 1e6;
  return [
    { what, measured: `${megabytes.toFixed(0)} MB`, budget: `${PEAK_MAX_MB} MB`, holds: megabytes <= PEAK_MAX_MB },
  ];
}
