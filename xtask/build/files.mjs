// The folders that the build writes to, and helpers that read and compare files.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from '../shell.mjs';

export const WWW = path.join(ROOT, 'www');
export const PKG = path.join(ROOT, 'pkg');
/** The cores, the list of them, and their glue. */
export const MODULES = path.join(PKG, 'wasm');
export const LIST = path.join(MODULES, 'protocols.js');
/** Raft's step module, and the bundles of the libraries. */
export const RUNTIME = path.join(PKG, 'runtime');

/** The text with LF line ends. A checkout may have CRLF, and must build the same. @param {string} text */
export function withLf(text) {
  return text.replaceAll('\r\n', '\n');
}

/** A text file of the checkout, with LF line ends. @param {string} file */
export function readText(file) {
  return withLf(readFileSync(file, 'utf8'));
}

/**
 * @param {string} file
 * @returns {{raw: number, gzip: number}} its size in bytes
 */
export function sizeOf(file) {
  const bytes = readFileSync(file);
  return { raw: bytes.length, gzip: gzipSync(bytes, { level: 9 }).length };
}

/**
 * @param {string} folder
 * @returns {string[]} all files under it, recursively; empty if it does not exist
 */
export function filesUnder(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name));
}

/** @param {string} file @returns {number | undefined} */
export function modifiedMs(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}

/** When the last of these inputs changed. A missing one counts as just changed. @param {string[]} files */
export function newest(files) {
  return Math.max(...files.map((file) => modifiedMs(file) ?? Infinity));
}

/** Whether all outputs exist and are newer than all inputs. @param {string[]} outputs @param {string[]} inputs */
export function isUpToDate(outputs, inputs) {
  const changedMs = newest(inputs);
  return outputs.every((file) => (modifiedMs(file) ?? 0) > changedMs);
}

/**
 * A hash of the files' names and contents, for inputs that are rewritten without changing. Missing files are left out.
 * @param {string[]} files
 */
export function fingerprintOf(files) {
  const hash = createHash('sha256');
  for (const file of files.filter(existsSync).sort()) {
    const bytes = readFileSync(file);
    hash.update(`${path.relative(ROOT, file)}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest('hex');
}

/**
 * Leaves an identical file alone, so that what is built from it stays up to date.
 * @param {string} file
 * @param {string | Buffer} content
 */
export function writeIfChanged(file, content) {
  if (existsSync(file) && readFileSync(file).equals(Buffer.from(content))) return;
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** @param {string} file @param {unknown} list */
export function writeList(file, list) {
  writeIfChanged(file, `${JSON.stringify(list)}\n`);
}
