// Finds the JavaScript test files, and reads what they declare in comments above their first import:
//
//   // Needs: program, package    what the file needs beyond `build`; needs.mjs lists the names
//   // Tier: long                 `npm test` leaves this file to `npm run test:long`

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { readText } from '../build/files.mjs';
import { ROOT, Stop } from '../shell.mjs';

const ENDING = '.test.mjs';

/** The test files that are directly in these folders. @param {string[]} folders - within the repository, with `/` */
export function testFilesIn(folders) {
  return folders.flatMap((folder) => {
    const names = readdirSync(path.join(ROOT, folder)).filter((name) => name.endsWith(ENDING));
    if (names.length === 0) throw new Stop(`${folder} holds no *${ENDING}.`);
    return names.sort().map((name) => `${folder}/${name}`);
  });
}

/** Whether an operand is a path, and not the name of a part. @param {string} operand */
export const isPath = (operand) => /[./\\]/.test(operand);

/**
 * The test files that a path on the command line names: itself, or those under it.
 * @param {string} operand
 * @param {string[]} known - all test files
 */
export function testFilesAt(operand, known) {
  // npm runs a script in the root, wherever it was called.
  const absolute = path.resolve(process.env['INIT_CWD'] ?? '.', operand);
  if (!existsSync(absolute)) throw new Stop(`${operand} does not exist.`);
  const inside = path.relative(ROOT, absolute).replaceAll(path.sep, '/');
  const found = known.filter((file) =>
    statSync(absolute).isDirectory() ? file.startsWith(`${inside}/`) : file === inside,
  );
  if (found.length === 0) throw new Stop(`${operand} has no JavaScript tests. For Rust tests, see tests/README.md.`);
  return found;
}

/** @param {string} file - within the repository @returns {{needs: string[], isLong: boolean}} */
export function headerOf(file) {
  const [header = ''] = readText(path.join(ROOT, file)).split(/^import /m, 1);
  const tier = /^\/\/ Tier: (.*)/m.exec(header)?.[1];
  if (tier !== undefined && tier !== 'long') throw new Stop(`${file} has the tier "${tier}": expected long, or none.`);
  const needs = [...header.matchAll(/^\/\/ Needs: (.*)/gm)].flatMap(([, names = '']) => names.split(', '));
  return { needs, isLong: tier === 'long' };
}
