// Reads the handbook's table of contents, and turns a chapter's Markdown into HTML, its links and its searchable text.

import path from 'node:path';
import { readText, withLf } from '../build/files.mjs';
import { ROOT } from '../shell.mjs';
import { withFiguresAsWords } from './figures.mjs';
import { placeInLab } from './runs.mjs';

export const DOCS = path.join(ROOT, 'docs');

/**
 * @typedef {object} Chapter
 * @property {string} title
 * @property {string} file - within docs/
 * @property {string} part - the heading that it is listed under
 * @property {string} group - the subheading within that part; may be empty
 * @property {boolean} isNested - whether it is indented in the list
 */
/** @typedef {{id: string, heading: string, text: string}} Section - a heading and the prose up to the next one */
/** @typedef {{file: string, anchor: string}} Link - to a chapter; `anchor` may be empty */
/** @typedef {Chapter & {html: string, sections: Section[], links: Link[], images: string[]}} Page */

/** The chapters of docs/SUMMARY.md, in order. @returns {Chapter[]} */
export function chapters() {
  const summary = readText(path.join(DOCS, 'SUMMARY.md'));
  /** @type {Chapter[]} */
  const all = [];
  let headings = { part: '', group: '' };
  for (const line of summary.split('\n')) {
    const [, indent, title, file] = /^( *)- \[(.+)\]\((.+)\)$/.exec(line) ?? [];
    if (title && file) all.push({ title, file, ...headings, isNested: indent !== '' });
    else if (line.startsWith('# ')) headings = { part: line.slice('# '.length), group: '' };
    else if (line.startsWith('## ')) headings = { ...headings, group: line.slice('## '.length) };
  }
  return all;
}

/** The URL of a file of the handbook, relative to a chapter. @param {string} file @param {string} [from] */
export function addressOf(file, from = '') {
  return path.posix.relative(path.posix.dirname(from), file).replace(/\.md$/, '.html');
}

/** @type {Record<string, string>} */
const ENTITIES = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#39;': "'" };

/** @param {string} html */
function textOf(html) {
  const text = html.replace(/<[^>]*>/g, '').replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity);
  return text.replace(/\s+/g, ' ').trim();
}

/** The anchor that GitHub gives a heading, so that a link works in both places. @param {string} heading */
function slugOf(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** An address with a scheme. */
const EXTERNAL = /^\w+:/;

/**
 * @param {Chapter} chapter
 * @param {string} markdown - with its figures rendered
 * @param {Chapter[]} all
 * @returns {Promise<Page>}
 */
export async function renderChapter(chapter, markdown, all) {
  const { Marked, Renderer } = await import('marked');
  /** @type {Link[]} */
  const links = [];
  /** The files within docs/ that it shows. @type {string[]} */
  const images = [];
  /** @type {Map<string, number>} */
  const slugs = new Map();
  /** The file within docs/ that a link names. @param {string} target */
  const fileOf = (target) => (target ? path.posix.join(path.posix.dirname(chapter.file), target) : chapter.file);
  /** The links that open in the lab page, and what follows that page's URL. @type {Map<string, string>} */
  const runs = new Map();
  const marked = new Marked({
    async: true,
    async walkTokens(token) {
      if (token.type === 'link') runs.set(token.href, await placeInLab(fileOf(token.href)));
      if (token.type === 'image' && !EXTERNAL.test(token.href)) images.push(fileOf(token.href));
      // Typographic apostrophes, as in the figures' captions.
      if (token.type === 'text') token.text = token.text.replace(/(?<=\p{L})'/gu, '’');
    },
    renderer: {
      heading({ tokens, depth }) {
        const words = this.parser.parseInline(tokens);
        const slug = slugOf(textOf(words));
        const earlier = slugs.get(slug) ?? 0;
        slugs.set(slug, earlier + 1);
        return `<h${depth} id="${earlier ? `${slug}-${earlier}` : slug}">${words}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const words = this.parser.parseInline(tokens);
        if (EXTERNAL.test(href)) return `<a href="${href}">${words}</a>`;
        if (runs.get(href))
          return `<a href="${addressOf('.', chapter.file) || '.'}/../page/${runs.get(href)}">${words}</a>`;
        // The package has this example beside the handbook, as the checkout has it beside docs/.
        if (href.endsWith('/examples/tabs/index.html')) return `<a href="${href}">${words}</a>`;
        const [target = '', anchor = ''] = href.split('#');
        const file = fileOf(target);
        // Files other than chapters and runs are not part of the built handbook, so the link becomes plain text.
        if (!all.some((one) => one.file === file)) return words;
        links.push({ file, anchor });
        return `<a href="${addressOf(file, chapter.file)}${anchor && `#${anchor}`}">${words}</a>`;
      },
      // Wide tables and code scroll on their own, also with the keyboard.
      table(token) {
        return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`;
      },
      code(token) {
        return Renderer.prototype.code.call(this, token).replace('<pre>', '<pre tabindex="0">');
      },
    },
  });
  const html = await marked.parse(withLf(markdown));
  const parts = withFiguresAsWords(html).matchAll(/<h\d id="(.*?)">(.*?)<\/h\d>(.*?)(?=<h\d id=|$)/gs);
  const sections = [...parts].map(([, id = '', heading = '', text = '']) => ({
    id,
    heading: textOf(heading),
    text: textOf(text),
  }));
  return { ...chapter, html, sections, links, images };
}

/**
 * @param {Page[]} pages
 * @returns {string[]} an error message for each link to a heading that does not exist
 */
export function brokenAnchors(pages) {
  const exists = (/** @type {Link} */ { file, anchor }) =>
    anchor === '' || pages.some((page) => page.file === file && page.sections.some(({ id }) => id === anchor));
  return pages.flatMap((page) =>
    page.links
      .filter((link) => !exists(link))
      .map(({ file, anchor }) => `docs/${page.file}: docs/${file} has no heading #${anchor}`),
  );
}
