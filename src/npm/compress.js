// `consensus-lab compress`: writes `.br` and `.gz` copies, for servers that serve precompressed files.

import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { UsageError } from './usage-error.js';

const USAGE = `Usage: consensus-lab compress FOLDER

Writes .br and .gz copies of the scripts, styles, pages and modules in FOLDER and its subfolders.`;

/** Smaller files gain nothing from compression. */
const BYTES_MIN = 1000;
const COMPRESSED = /\.(js|css|json|wasm|html)$/;

/** @param {string} file */
export function isCompressible(file) {
  return COMPRESSED.test(file) && statSync(file).size >= BYTES_MIN;
}

/** @param {string} file */
export async function compressFile(file) {
  const bytes = readFileSync(file);
  const params = { [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length };
  const [brotli, zipped] = await Promise.all([
    promisify(brotliCompress)(bytes, { params }),
    promisify(gzip)(bytes, { level: 9 }),
  ]);
  writeFileSync(`${file}.br`, brotli);
  writeFileSync(`${file}.gz`, zipped);
}

/** @param {string} folder @returns {string[]} without following links, which may lead out of the site */
function filesIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    return entry.isDirectory() ? filesIn(file) : entry.isFile() ? [file] : [];
  });
}

/** @param {string[]} args  the arguments after `compress` @param {boolean} isHelp */
export async function compressFolder([folder, ...others], isHelp) {
  if (isHelp) return void process.stdout.write(`${USAGE}\n`);
  if (folder === undefined || others.length > 0) throw new UsageError(USAGE);
  try {
    // Every file, because npm and some copying tools keep old modification times.
    const files = filesIn(folder).filter(isCompressible);
    for (const file of files) await compressFile(file);
    process.stdout.write(`Wrote .br and .gz copies of ${files.length} file${files.length === 1 ? '' : 's'}.\n`);
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new UsageError(`Cannot compress ${folder}: ${error.message}`);
  }
}
