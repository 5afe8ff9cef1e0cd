// Writes the lab page and the handbook as a static site: the package's files for the browser, in the package's layout.
// All their addresses are relative, so the site works under any path of a plain file server.
//
// The site lists its own files in a record. Only those are ever deleted or overwritten.

import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PKG, filesUnder, readText } from './build/files.mjs';
import { buildPackage } from './build/index.mjs';
import { Stop, say } from './shell.mjs';

const RECORD = '.consensus-lab-site';

/** What the package has for Node.js, for compilers and editors, and for readers of the package. */
const NOT_FOR_BROWSERS = ['adapters', 'bin', '**/*.d.ts', 'custom-elements.json', 'CHANGELOG.md'];

/** A refresh alone would drop the query and the fragment, which name the run. */
const INDEX = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<link rel="icon" href="data:,">
<title>Consensus Lab</title>
<script>location.replace('page/' + location.search + location.hash)</script>
<noscript><meta http-equiv="refresh" content="0; url=page/"></noscript>
<a href="page/">Open the lab</a> or <a href="handbook/">the handbook</a>.
</html>
`;

/** The files that the site adds. The second tells GitHub Pages to serve a branch as it is. */
const ADDED = { 'index.html': INDEX, '.nojekyll': '' };

/** @type {Record<string, string>} */
const GLOB_SIGNS = { '**/': '(?:.*/)?', '*': '[^/]*', '.': '\\.', '{': '(?:', ',': '|', '}': ')' };

/**
 * Whether a file, or a folder that it is in, matches a pattern like those of a manifest's `files`.
 * @param {string[]} patterns
 * @returns {(name: string) => boolean}
 */
function matcherOf(patterns) {
  const sources = patterns.map((one) =>
    one.replace(/^!?\/?/, '').replace(/\*\*\/|[*.{,}]/g, (sign) => GLOB_SIGNS[sign] ?? sign),
  );
  const expression = new RegExp(`^(?:${sources.join('|')})(?:/|$)`);
  return (name) => expression.test(name);
}

/** The files under a folder, as relative names with `/`. @param {string} folder */
function namesUnder(folder) {
  return filesUnder(folder).map((file) => path.relative(folder, file).replaceAll(path.sep, '/'));
}

/** The files that a built package ships for the browser. @param {string} pkg */
function browserFiles(pkg) {
  /** @type {{files: string[]}} */
  const { files } = JSON.parse(readText(path.join(pkg, 'package.json')));
  const isListed = matcherOf(files.filter((pattern) => !pattern.startsWith('!')));
  const isLeftOut = matcherOf([...files.filter((pattern) => pattern.startsWith('!')), ...NOT_FOR_BROWSERS]);
  return namesUnder(pkg).filter((name) => isListed(name) && !isLeftOut(name));
}

/**
 * The files of an earlier site in a folder. Fails unless the folder is new, empty or such a site.
 * @param {string} folder
 * @returns {Set<string>}
 */
function recordedFiles(folder) {
  if (!existsSync(folder)) return new Set();
  if (!statSync(folder).isDirectory()) throw new Stop(`${folder} is not a folder. Name a new or empty one.`);
  const record = path.join(folder, RECORD);
  if (existsSync(record)) return new Set(readText(record).split('\n'));
  if (readdirSync(folder).length === 0) return new Set();
  throw new Stop(`${folder} is not empty, and this command did not write it. Name a new or empty folder.`);
}

/**
 * Copies a built package's page and handbook into a folder. An earlier site there is replaced, and files that were
 * added to it stay.
 * @param {string} folder
 * @param {string} [pkg] - the package's folder
 * @returns {string[]} the site's files
 */
export function writeSite(folder, pkg = PKG) {
  const recorded = recordedFiles(folder);
  const copied = browserFiles(pkg);
  const missing = ['page/index.html', 'handbook/index.html'].find((name) => !copied.includes(name));
  if (missing) throw new Stop(`${path.join(pkg, missing)} is missing. Build the package first: npm run build`);
  const names = [...copied, ...Object.keys(ADDED)].sort();
  const foreign = names.find((name) => !recorded.has(name) && existsSync(path.join(folder, name)));
  if (foreign)
    throw new Stop(`${path.join(folder, foreign)} is in the way, and this command did not write it. Move it.`);

  const write = (/** @type {string} */ name, /** @type {string | Buffer} */ content) => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), content);
  };
  for (const name of namesUnder(folder)) {
    if (recorded.has(name)) rmSync(path.join(folder, name));
  }
  // First, so that an interrupted run can be repeated.
  write(RECORD, `${names.join('\n')}\n`);
  for (const name of copied) write(name, readFileSync(path.join(pkg, name)));
  for (const [name, text] of Object.entries(ADDED)) write(name, text);
  return names;
}

/** @param {import('./main.mjs').Arguments} args */
export async function main({ positionals: [given, ...others] }) {
  if (!given || others.length > 0) throw new Stop('Name one folder for the site: npm run site -- FOLDER');
  // npm runs a script in the checkout's root, wherever the user is.
  const typedIn = process.env['npm_lifecycle_event'] === 'site' ? process.env['INIT_CWD'] : undefined;
  const folder = path.resolve(typedIn ?? '.', given);
  // Refuses a wrong folder before the build, which takes minutes.
  recordedFiles(folder);
  await buildPackage();
  try {
    say(`The site is in ${folder}: ${writeSite(folder).length} files.`);
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new Stop(`The site cannot be written: ${error.message}`);
  }
}
