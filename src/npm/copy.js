// `consensus-lab copy`: copies the files that a site's labs load into that site, and no others. The adapters for site
// generators call it after each build. It deletes nothing, and leaves a file alone that is already right.

import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { LISTS, PACKAGE, SCENARIO_LIST, figureFiles, needsOfPage } from './site-needs.js';
import { UsageError, requireBuilt } from './usage-error.js';

const USAGE = `Usage: consensus-lab copy SITE FOLDER

Reads the HTML pages in SITE and its subfolders, and copies the files that their labs load into FOLDER.`;

/** How the embed.css of every release begins. */
const SHEET_START = '/* For pages that embed the lab:';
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
  assertOwnFolder(folder);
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
  for (const [name, bytes] of files) {
    const file = path.join(folder, name);
    // A generator that watches the folder would build again after each write.
    if (existsSync(file) && bytes.equals(readFileSync(file))) continue;
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, bytes);
  }
  return files;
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

/** Names such as worker.js could be those of the site's own files. @param {string} folder */
function assertOwnFolder(folder) {
  if (!existsSync(folder) || readdirSync(folder).every((name) => name.startsWith('.'))) return;
  const sheet = path.join(folder, 'embed.css');
  if (existsSync(sheet) && readFileSync(sheet, 'utf8').startsWith(SHEET_START)) return;
  throw new UsageError(`${folder} has other files than the lab’s. Name a new or empty folder.`);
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
