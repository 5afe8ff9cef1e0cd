// Builds the handbook: one page in pkg/handbook for each chapter in docs/SUMMARY.md, and a search index. The command
// line plays and renders every figure. A figure that contradicts its run, or a link to a missing heading, fails the build.
// The handbook is part of the package and of the site, so it links to nothing else in the checkout.
//
// mdBook would do the same, but a fresh clone would have to compile it for minutes.

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { INDEX_FILE, INDEX_OPTIONS, packIndex } from '../../www/handbook/index-format.js';
import { TO_PKG, bundle, bundleInputs } from '../build/bundler.mjs';
import { commandLine } from '../build/cargo.mjs';
import { PKG, filesUnder, fingerprintOf, readText } from '../build/files.mjs';
import { SCENARIOS } from '../build/scenario-folders.mjs';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT, Stop, announced, inParallel, say } from '../shell.mjs';
import { DOCS, addressOf, brokenAnchors, chapters, renderChapter } from './chapters.mjs';
import { figureErrors } from './figures.mjs';
import { documentOf } from './layout.mjs';
import { PLUGIN } from './runs.mjs';

/** @typedef {import('./chapters.mjs').Page} Page */

const HANDBOOK = path.join(PKG, 'handbook');
/** The fingerprints of the last build's inputs and of what it wrote. It is outside the handbook, so it is not packed. */
const STAMP = path.join(PKG, '.handbook');
/** How much of a section's text a search result shows. */
const EXCERPT_CHARS = 140;
/** Each process of the WASI program has its own copy of the compiled module. */
const PROCESSES_MAX = 4;
const CHAPTER_BYTES_MAX = 64 << 20;

/** Whether a command line is the npm package's launcher, and not a native program. @param {string} program */
const isLauncher = (program) => program.endsWith('.js');

/**
 * A chapter's Markdown with its figures rendered, and what is wrong with them.
 * @param {string} file - within docs/
 * @param {string} program
 * @returns {Promise<{text: string, errors: string[]}>}
 */
async function withFigures(file, program) {
  const source = readText(path.join(DOCS, file));
  if (!/(```|~~~)\s*consensus-lab/.test(source)) return { text: source, errors: [] };
  const [name, ...launcher] = isLauncher(program) ? [process.execPath, program] : [program];
  const args = [...launcher, 'render', '--blocks', `docs/${file}`];
  return new Promise((resolve) => {
    execFile(name, args, { cwd: ROOT, maxBuffer: CHAPTER_BYTES_MAX }, (error, stdout, stderr) => {
      if (error) return resolve({ text: source, errors: [stderr.trim() || error.message] });
      // Warnings are for the author, and must not end up in the chapter.
      process.stderr.write(stderr);
      resolve({ text: stdout, errors: [] });
    });
  });
}

/**
 * The fingerprint of everything that the handbook is built from. Modification times would not do, because every build of
 * the package writes the program again.
 * @param {string} program
 * @returns {string | undefined} nothing if the program is not given by its path
 */
function fingerprintOfInputs(program) {
  const file = path.resolve(ROOT, program);
  if (!existsSync(file)) return undefined;
  const programFiles = isLauncher(program) ? filesUnder(path.dirname(file)) : [file];
  return fingerprintOf([...programFiles, ...filesUnder(DOCS), ...filesUnder(SCENARIOS), ...bundleInputs()]);
}

/** The stamp of the handbook as it is now. Compressed copies are added later. @param {string | undefined} inputs */
function stampOf(inputs) {
  return `${inputs} ${fingerprintOf(filesUnder(HANDBOOK).filter((file) => !/\.(br|gz)$/.test(file)))}\n`;
}

/**
 * Builds the handbook, unless it is up to date.
 * @param {string} [program] - the command line, native or the package's consensus-lab.js; by default, a debug build
 * @returns {Promise<number>} how many chapters it has
 */
export async function buildHandbook(program) {
  await ensureNodeModules();
  const renderer =
    program ?? (await announced('Compiling the command line, which draws the handbook’s figures', commandLine));
  const all = chapters();
  const inputs = fingerprintOfInputs(renderer);
  if (inputs && existsSync(STAMP) && readText(STAMP) === stampOf(inputs)) return all.length;
  const pages = await renderPages(all, renderer);

  rmSync(HANDBOOK, { recursive: true, force: true });
  for (const page of pages) write(addressOf(page.file), documentOf(page, all));
  for (const image of pages.flatMap(({ images }) => images)) write(image, readFileSync(path.join(DOCS, image)));
  write(PLUGIN, readText(path.join(DOCS, PLUGIN)));
  write('index.html', redirectTo(addressOf(all[0]?.file ?? '')));
  write(INDEX_FILE, await searchIndex(pages));
  await bundleAssets();
  writeFileSync(STAMP, stampOf(inputs));
  return all.length;
}

/**
 * Renders and checks all chapters.
 * @param {import('./chapters.mjs').Chapter[]} all
 * @param {string} program
 */
async function renderPages(all, program) {
  /** @type {{page: Page, errors: string[]}[]} */
  const results = [];
  let done = 0;
  const render = () =>
    inParallel([...all.entries()], Math.min(availableParallelism(), PROCESSES_MAX), async ([index, chapter]) => {
      const { text, errors } = await withFigures(chapter.file, program);
      const page = await renderChapter(chapter, text, all);
      const inPage = [...figureErrors(page.html), ...imageErrors(page)];
      results[index] = { page, errors: [...errors, ...inPage.map((words) => `docs/${chapter.file}: ${words}`)] };
      done += 1;
    });
  await announced('Building the handbook', render, () => `${done} of ${all.length} chapters`);
  const pages = results.map(({ page }) => page);
  const errors = [...results.flatMap(({ errors }) => errors), ...brokenAnchors(pages)];
  if (errors.length > 0) throw new Stop(`The handbook has invalid figures or links.\n${errors.join('\n')}`);
  return pages;
}

/** @param {Page} page */
function imageErrors({ images }) {
  const missing = images.filter((image) => image.startsWith('../') || !existsSync(path.join(DOCS, image)));
  return missing.map((image) => `the image ${image} is not a file in docs/`);
}

/** A page that leads to another on any static host. @param {string} address */
function redirectTo(address) {
  const head = `<meta charset="utf-8"><title>Handbook</title><meta http-equiv="refresh" content="0; url=${address}">`;
  return `<!doctype html>\n<html lang="en">${head}<a href="${address}">Handbook</a></html>\n`;
}

/** @param {string} file - within the handbook @param {string | Buffer} content */
function write(file, content) {
  const place = path.join(HANDBOOK, file);
  mkdirSync(path.dirname(place), { recursive: true });
  writeFileSync(place, content);
}

/** The serialized index, with one document per section. @param {Page[]} pages */
export async function searchIndex(pages) {
  const { default: MiniSearch } = await import('minisearch');
  const index = new MiniSearch(INDEX_OPTIONS);
  for (const { file, sections } of pages) {
    for (const { id, heading, text } of sections) {
      const excerpt = text.length > EXCERPT_CHARS ? `${text.slice(0, text.lastIndexOf(' ', EXCERPT_CHARS))} …` : text;
      index.add({ id: `${addressOf(file)}#${id}`, chapter: sections[0]?.heading, heading, text, excerpt });
    }
  }
  return packIndex(index.toJSON());
}

/** Bundles the style sheet and the script. The search and its library become a chunk that is loaded on demand. */
async function bundleAssets() {
  const entryPoints = ['www/handbook/handbook.js', 'www/handbook/handbook.css'];
  await bundle({ entryPoints, outdir: HANDBOOK, splitting: true, external: ['*.woff2'] });
  write('handbook.css', readFileSync(path.join(HANDBOOK, 'handbook.css'), 'utf8').replace(TO_PKG, '../'));
  write('LICENCE-minisearch', readFileSync(path.join(ROOT, 'node_modules', 'minisearch', 'LICENSE.txt'), 'utf8'));
}

/** The URL path of the first chapter on the development server; empty if the handbook is not built. */
export function handbookAddress() {
  const [first] = chapters();
  const place = first ? addressOf(first.file) : '';
  return first && existsSync(path.join(HANDBOOK, place)) ? `/pkg/handbook/${place}` : '';
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values }) {
  say(`${await buildHandbook(values['program'])} chapters are in ${path.relative(ROOT, HANDBOOK)}.`);
}
