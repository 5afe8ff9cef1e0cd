// `consensus-lab compress`: writes `.br` and `.gz` copies, for servers that serve precompressed files.

import { existsSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants, gunzipSync, gzip } from 'node:zlib';
import { UsageError } from './usage-error.js';
import { writeWhole } from './whole-file.js';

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
  writeWhole(`${file}.gz`, zipped);
  try {
    writeWhole(`${file}.br`, brotli);
  } catch (error) {
    // Copies that differ from each other would count as a user's.
    for (const copy of [`${file}.br`, `${file}.gz`]) rmSync(copy, { force: true });
    throw error;
  }
}

/** The most that a copy may unpack to. */
const BYTES_MAX = 256 << 20;

/** @param {string} copy @returns {Buffer | undefined} undefined if it is missing or invalid */
function unpacked(copy) {
  const unpack = copy.endsWith('.br') ? brotliDecompressSync : gunzipSync;
  try {
    return unpack(readFileSync(copy), { maxOutputLength: BYTES_MAX });
  } catch {
    return undefined;
  }
}

/**
 * A `.br` or `.gz` beside the file whose contents would be lost. Copies of an earlier state of the file come as a pair.
 * @param {string} file
 */
function foreignCopy(file) {
  const copies = [`${file}.br`, `${file}.gz`].filter((copy) => existsSync(copy) && statSync(copy).size > 0);
  const contents = copies.map(unpacked);
  if (contents[0] && contents[1]?.equals(contents[0])) return undefined;
  return copies.find((_, index) => !contents[index]?.equals(readFileSync(file)));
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
    const foreign = files.map(foreignCopy).find((copy) => copy !== undefined);
    if (foreign)
      throw new UsageError(`${foreign} exists, and has other contents than its namesake. Move or delete it.`);
    for (const file of files) await compressFile(file);
    process.stdout.write(`Wrote .br and .gz copies of ${files.length} file${files.length === 1 ? '' : 's'}.\n`);
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new UsageError(`Cannot compress ${folder}: ${error.message}`);
  }
}
