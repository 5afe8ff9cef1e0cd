// Builds the handbook: one page in pkg/handbook for each chapter in docs/SUMMARY.md, and a search index. The command
// line plays and renders every figure. A figure that contradicts its run, or a link to a missing heading, fails the build.
//
// mdBook would do the same, but a fresh clone would have to compile it for minutes.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { INDEX_FILE, INDEX_OPTIONS } from '../../www/handbook/index-format.js';
import { TO_PKG, bundle } from '../build/bundler.mjs';
import { commandLine } from '../build/index.mjs';
import { ensureNodeModules } from '../setup.mjs';
import { ROOT, Stop, announced, run, say } from '../shell.mjs';
import { DOCS, addressOf, brokenAnchors, chapters, renderChapter } from './chapters.mjs';
import { figureErrors } from './figures.mjs';
import { documentOf } from './layout.mjs';
import { PLUGIN } from './runs.mjs';

const BOOK = path.join(ROOT, 'pkg', 'handbook');
/** How much of a section's text a search result shows. */
const EXCERPT_CHARS = 140;

/**
 * A chapter's Markdown with its figures rendered, and what is wrong with them.
 * @param {string} file - within docs/
 * @param {string} program
 */
async function withFigures(file, program) {
  const source = readFileSync(path.join(DOCS, file), 'utf8');
  if (!/(```|~~~)\s*consensus-lab/.test(source)) return { text: source, errors: [] };
  const { status, output } = await run(program, ['render', '--blocks', path.join('docs', file)], { mode: 'capture' });
  if (status !== 0) return { text: source, errors: [output.trim()] };
  return { text: output, errors: [] };
}

/**
 * Builds the book.
 * @param {string} [program] - the command line; by default, a debug build
 * @returns {Promise<number>} how many chapters it has
 */
export async function buildHandbook(program) {
  await ensureNodeModules();
  const renderer =
    program ?? (await announced('Compiling the command line, which draws the handbook’s figures', commandLine));
  const all = chapters();
  let done = 0;
  const render = async (/** @type {(typeof all)[number]} */ chapter) => {
    const { text, errors } = await withFigures(chapter.file, renderer);
    const page = await renderChapter(chapter, text, all);
    done += 1;
    return { page, errors: [...errors, ...figureErrors(page.html).map((words) => `docs/${chapter.file}: ${words}`)] };
  };
  const progress = () => `${done} of ${all.length} chapters`;
  const results = await announced('Building the handbook', () => Promise.all(all.map(render)), progress);
  const pages = results.map(({ page }) => page);
  const errors = [...results.flatMap(({ errors }) => errors), ...brokenAnchors(pages)];
  if (errors.length > 0) throw new Stop(`The handbook has invalid figures or links.\n${errors.join('\n')}`);

  rmSync(BOOK, { recursive: true, force: true });
  for (const page of pages) write(addressOf(page.file), documentOf(page, all));
  write(PLUGIN, readFileSync(path.join(DOCS, PLUGIN), 'utf8'));
  write('index.html', redirectTo(addressOf(all[0]?.file ?? '')));
  write(INDEX_FILE, await searchIndex(pages));
  await bundleAssets();
  return all.length;
}

/** A page that leads to another on any static host. @param {string} address */
function redirectTo(address) {
  const head = `<meta charset="utf-8"><title>Handbook</title><meta http-equiv="refresh" content="0; url=${address}">`;
  return `<!doctype html>\n<html lang="en">${head}<a href="${address}">Handbook</a></html>\n`;
}

/** @param {string} file - within the book @param {string} text */
function write(file, text) {
  const place = path.join(BOOK, file);
  mkdirSync(path.dirname(place), { recursive: true });
  writeFileSync(place, text);
}

/** The serialized index, with one document per section. @param {import('./chapters.mjs').Page[]} pages */
async function searchIndex(pages) {
  const { default: MiniSearch } = await import('minisearch');
  const index = new MiniSearch(INDEX_OPTIONS);
  for (const { file, sections } of pages) {
    for (const { id, heading, text } of sections) {
      const excerpt = text.length > EXCERPT_CHARS ? `${text.slice(0, text.lastIndexOf(' ', EXCERPT_CHARS))} …` : text;
      index.add({ id: `${addressOf(file)}#${id}`, chapter: sections[0]?.heading, heading, text, excerpt });
    }
  }
  return JSON.stringify(index);
}

/** Bundles the style sheet and the script. The search and its library become a chunk that is loaded on demand. */
async function bundleAssets() {
  const entryPoints = ['www/handbook/handbook.js', 'www/handbook/handbook.css'];
  await bundle({ entryPoints, outdir: BOOK, splitting: true, external: ['*.woff2'] });
  write('handbook.css', readFileSync(path.join(BOOK, 'handbook.css'), 'utf8').replace(TO_PKG, '../'));
  write('LICENCE-minisearch', readFileSync(path.join(ROOT, 'node_modules', 'minisearch', 'LICENSE.txt'), 'utf8'));
}

/** The URL path of the first chapter on the development server; empty if the handbook is not built. */
export function handbookAddress() {
  const [first] = chapters();
  const place = first ? addressOf(first.file) : '';
  return first && existsSync(path.join(BOOK, place)) ? `/pkg/handbook/${place}` : '';
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values }) {
  say(`${await buildHandbook(values['program'])} chapters are in ${path.relative(ROOT, BOOK)}.`);
}
