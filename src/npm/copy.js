// `consensus-lab copy`: copies the files that a site's labs load into that site, and no others. The adapters for site
// generators call it after each build. It deletes nothing, and replaces only what it has written.

import { hash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, readdirSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { LISTS, PACKAGE, SCENARIO_LIST, figureFiles, needsOfPage } from './site-needs.js';
import { UsageError, requireBuilt } from './usage-error.js';
import { writeWhole } from './whole-file.js';

const USAGE = `Usage: consensus-lab copy SITE FOLDER

Reads the HTML pages in SITE and its subfolders, and copies the files that their labs load into FOLDER.`;

/** The file in the folder that says what this command has written there. */
const RECORD = '.consensus-lab.json';
/** The checksum of the embed.css of version 0.3.0, which kept no record. */
const UNRECORDED_SHEET = '9628c635d00db988';
/**
 * How the other files of that version begin whose names a site may have too. Its scripts differ from build to build, but all
 * are minified.
 * @type {Record<string, RegExp>}
 */
const UNRECORDED_STARTS = {
  'element.js': /^.{500}/,
  'viewer.js': /^.{500}/,
  'worker.js': /^.*__wbg_/,
  'lessons.json': /^\[(\]$|\{"id":"\w+\/)/,
  'scenarios.json': /^\[\{"id":"\w+\//,
};
const SKIPPED = ['node_modules', '.git'];

/** @param {string} file  in the package */
const read = (file) => readFileSync(path.join(PACKAGE, file));

/**
 * @param {Iterable<{file: string, html: string}>} pages
 * @param {string} site  the folder that has them
 * @param {string} folder
 * @returns {Promise<Map<string, Buffer>>} the files that they need, by their names in the folder
 */
export async function copyFor(pages, site, folder) {
  requireBuilt(path.join(PACKAGE, 'element.js'));
  /** @type {import('./site-needs.js').Modules} */
  const modules = await import(new URL('../wasm/protocols.js', import.meta.url).href);
  const needs = [...Iterator.from(pages).flatMap((page) => needsOfPage(page, site, modules))];
  const patterns = new Set(needs.flatMap((one) => one.patterns));
  const names = [...figureFiles(), ...globSync([...patterns], { cwd: PACKAGE })];
  // A folder that has the library, such as the package itself, keeps the lists that lead there.
  if (existsSync(path.join(folder, SCENARIO_LIST))) names.push(...Object.values(LISTS));
  const used = needs.flatMap(({ protocol }) => protocol ?? []);
  /** @type {Map<string, Buffer>} */
  const files = new Map(names.map((name) => [name, read(name)]));
  for (const [name, bytes] of shortLists(used)) if (!files.has(name)) files.set(name, bytes);
  update(folder, files);
  return files;
}

/**
 * @typedef {object} CopyRecord
 * @property {1} version
 * @property {boolean} hasUnrecorded - version 0.3.0 has copied into the folder
 * @property {Record<string, string[]>} files - by name, the checksums of all contents that were written
 */

/** Git may have changed the line ends. @param {Buffer} bytes */
const checksumOf = (bytes) => hash('sha256', bytes.toString('latin1').replaceAll('\r\n', '\n')).slice(0, 16);

/** Writes nothing unless every file is missing, right already, or as this command has left it. @param {string} folder @param {Map<string, Buffer>} files */
function update(folder, files) {
  const record = readRecord(folder);
  /** @type {[string, Buffer][]} */
  const outdated = [];
  for (const [name, bytes] of files) {
    const file = path.join(folder, name);
    const old = existsSync(file) ? readFileSync(file) : undefined;
    const checksums = new Set(record.files[name]).add(checksumOf(bytes));
    if (old && !checksums.has(checksumOf(old)) && (name in record.files || !isUnrecorded(record, name, old)))
      throw new UsageError(
        `${file} exists, and is not the lab’s file, or has been edited. Name another folder, or delete that file.`,
      );
    record.files[name] = [...(old ? checksums.add(checksumOf(old)) : checksums)];
    // A generator that watches the folder would build again after each write.
    if (!old?.equals(bytes)) outdated.push([name, bytes]);
  }
  // The record is first, so that the next call can finish after a failed write.
  if (outdated.length > 0 || !existsSync(path.join(folder, RECORD)))
    outdated.unshift([RECORD, Buffer.from(`${JSON.stringify(record)}\n`)]);
  for (const [name, bytes] of outdated) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeWhole(path.join(folder, name), bytes);
  }
}

/** @param {string} folder @returns {CopyRecord} */
function readRecord(folder) {
  const file = path.join(folder, RECORD);
  if (!existsSync(file)) {
    const hasUnrecorded = ['embed.css', 'element.js', 'LICENSE-APACHE'].every((name) =>
      existsSync(path.join(folder, name)),
    );
    return { version: 1, hasUnrecorded, files: {} };
  }
  try {
    const record = JSON.parse(readFileSync(file, 'utf8'));
    if (record.version === 1 && Object.values(record.files).every(Array.isArray)) return record;
  } catch {
    // The error below says what to do.
  }
  throw new UsageError(`${file} is damaged, or from a newer version. Name another folder, or delete the lab’s files.`);
}

/** Whether version 0.3.0 has written a file. @param {CopyRecord} record @param {string} name @param {Buffer} bytes */
function isUnrecorded({ hasUnrecorded }, name, bytes) {
  if (name === 'embed.css') return checksumOf(bytes) === UNRECORDED_SHEET;
  return hasUnrecorded && !name.startsWith('LICENSE') && (UNRECORDED_STARTS[name]?.test(String(bytes)) ?? true);
}

/**
 * The lists for a site without the library: the rules of its protocols, with no link to a scenario or a lesson.
 * @param {string[]} protocols
 * @returns {[string, Buffer][]}
 */
function shortLists(protocols) {
  if (protocols.length === 0) return [];
  const results = Object.entries(JSON.parse(String(read(LISTS.results)))).filter(([key]) => protocols.includes(key));
  const text = JSON.stringify(Object.fromEntries(results), (key, value) => (key === 'scenario' ? null : value));
  return [
    [LISTS.results, Buffer.from(text)],
    [LISTS.lessons, Buffer.from('[]')],
  ];
}

/**
 * @param {string} folder
 * @param {Set<string>} [seen]  links are followed, and may form a loop
 * @returns {Generator<{file: string, html: string}>}
 */
function* pagesOf(folder, seen = new Set()) {
  if (seen.has(realpathSync(folder))) return;
  seen.add(realpathSync(folder));
  for (const name of readdirSync(folder).filter((one) => !SKIPPED.includes(one))) {
    const file = path.join(folder, name);
    const found = statSync(file, { throwIfNoEntry: false });
    if (found?.isDirectory()) yield* pagesOf(file, seen);
    else if (found?.isFile() && /\.x?html?$/i.test(name)) yield { file, html: readFileSync(file, 'utf8') };
  }
}

/** @param {string[]} args  the arguments after `copy` @param {boolean} isHelp */
export async function copyIntoSite([site, folder, ...others], isHelp) {
  if (isHelp) return void process.stdout.write(`${USAGE}\n`);
  if (site === undefined || folder === undefined || others.length > 0) throw new UsageError(USAGE);
  try {
    if (!statSync(site).isDirectory()) throw new UsageError(`${site} is not a folder.\n${USAGE}`);
    const files = await copyFor(pagesOf(site), site, folder);
    const megabytes = files.values().reduce((sum, { length }) => sum + length, 0) / 1e6;
    process.stdout.write(`${folder} has the ${files.size} files that the site needs, ${megabytes.toFixed(2)} MB.\n`);
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new UsageError(`Cannot copy the lab’s files: ${error.message}`);
  }
}
