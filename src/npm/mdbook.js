// `node mdbook.js [FOLDER]`, the preprocessor for mdBook: `consensus-lab mdbook`, and then `copy` into a folder beside the
// chapters. mdBook has no hook after its build, but it copies that folder into the book.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { copyFor } from './copy.js';
import { UsageError } from './usage-error.js';

const LAUNCHER = fileURLToPath(new URL('consensus-lab.js', import.meta.url));

const args = process.argv.slice(2);
if (args.at(-2) === 'supports') process.exit(args.at(-1) === 'html' ? 0 : 1);
const [folder = 'lab'] = args;
const input = readFileSync(0, 'utf8');
const { status, stdout } = spawnSync(process.execPath, [LAUNCHER, 'mdbook'], {
  input,
  encoding: 'utf8',
  stdio: ['pipe', 'pipe', 'inherit'],
  maxBuffer: Infinity,
});
if (status !== 0) process.exit(status ?? 1);

const [{ root, config }] = JSON.parse(input);
const chapters = path.resolve(root, config.book?.src ?? 'src');
/** @type {{file: string, html: string}[]} */
const pages = [];
// The layout of the JSON differs between versions of mdBook.
JSON.parse(stdout, (_, value) => {
  if (typeof value?.content === 'string')
    pages.push({ file: path.join(chapters, value.path ?? ''), html: value.content });
  return value;
});
try {
  await copyFor(pages, chapters, path.join(chapters, folder));
  process.stdout.write(stdout);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
