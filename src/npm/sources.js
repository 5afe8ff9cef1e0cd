// Reads the `sources.json` that may lie beside a served plug-in. docs/wasm-plugins.md has the format.

import { readFileSync, statSync } from 'node:fs';

export const SOURCES_FILE = 'sources.json';
const VERSION = 1;
const MIB_MAX = 16;

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * The checked contents of the file, or undefined if there is none. Throws an error that says what is wrong with it.
 * @param {string} file
 */
export function readSources(file) {
  const found = statSync(file, { throwIfNoEntry: false });
  if (!found) return undefined;
  if (!found.isFile()) throw new Error('it is not a file');
  if (found.size > MIB_MAX << 20) throw new Error(`it is larger than ${MIB_MAX} MiB`);
  const { version, files, failure } = parse(readFileSync(file));
  if (typeof version === 'number' && version > VERSION)
    throw new Error(`it has version ${version}, and this consensus-lab reads version ${VERSION}. Update consensus-lab`);
  if (version !== VERSION) throw new Error(`it is damaged: expected "version": ${VERSION}`);
  if (!isObject(files) || !Object.entries(files).every(([name, text]) => name !== '' && typeof text === 'string'))
    throw new Error('it is damaged: expected "files" with a text for each name');
  return Buffer.from(JSON.stringify({ version, files, failure }));
}

/** @param {Uint8Array} bytes */
function parse(bytes) {
  try {
    const parsed = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
    return isObject(parsed) ? parsed : {};
  } catch {
    // The parser's message would quote the file.
    throw new Error('it is damaged: expected JSON in UTF-8');
  }
}
