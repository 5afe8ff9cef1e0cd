// The HTML around a chapter of the handbook: header, table of contents, and links to the neighbouring chapters. All of
// it works without JavaScript, except for the search, which its script reveals.

import { addressOf } from './chapters.mjs';

/** @typedef {import('./chapters.mjs').Chapter} Chapter */

const LOGO =
  '<svg viewBox="0 0 22 22" aria-hidden="true"><circle cx="11" cy="3.8" r="3"/><circle cx="18.6" cy="9.3" r="3"/><circle cx="3.4" cy="9.3" r="3"/><g><circle cx="15.7" cy="18.3" r="2.3"/><circle cx="6.3" cy="18.3" r="2.3"/></g></svg>';

/** Applies the theme that was chosen in the lab page, before the first paint. */
const THEME = "try{document.documentElement.dataset.theme=localStorage.getItem('consensus-lab.theme')??''}catch{}";

/** @param {string} text */
const escaped = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

/**
 * Lets each figure be opened in the lab page.
 * @param {string} body - of a chapter
 * @param {string} address - of that page
 */
export function withLabPage(body, address) {
  return body.replace(/^<div class="lab-embed">\n<consensus-lab /gm, (start) => `${start}lab-page="${address}" `);
}

/** @param {string} file - of the current chapter @param {Chapter[]} all */
function contents(file, all) {
  const item = (/** @type {Chapter} */ one) => {
    const link = `<a href="${addressOf(one.file, file)}"${one.file === file ? ' aria-current="page"' : ''}>`;
    return `<li${one.isNested ? ' class="nested"' : ''}>${link}${escaped(one.title)}</a></li>`;
  };
  const parts = [...new Set(all.map(({ part }) => part))].map((part) => {
    const inPart = all.filter((one) => one.part === part);
    const lists = [...new Set(inPart.map(({ group }) => group))].map((group) => {
      const items = inPart.filter((one) => one.group === group).map(item);
      return `${group && `<h3>${escaped(group)}</h3>`}<ul>${items.join('')}</ul>`;
    });
    return `<h2>${escaped(part)}</h2>\n${lists.join('\n')}`;
  });
  return parts.join('\n');
}

/** @param {string} file - of the current chapter @param {Chapter[]} all */
function neighbours(file, all) {
  const index = all.findIndex((one) => one.file === file);
  const link = (/** @type {Chapter | undefined} */ one, /** @type {string} */ rel, /** @type {string} */ label) =>
    one ? `<a rel="${rel}" href="${addressOf(one.file, file)}"><small>${label}</small> ${escaped(one.title)}</a>` : '';
  return link(all[index - 1], 'prev', 'Previous') + link(all[index + 1], 'next', 'Next');
}

/** @param {import('./chapters.mjs').Page} page @param {Chapter[]} all */
export function documentOf({ title, file, part, group, html }, all) {
  const top = addressOf('.', file) || '.';
  const element = `<link rel="stylesheet" href="${top}/../embed.css">
<script type="module" src="${top}/../element.js"></script>\n`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>${escaped(title)} – Consensus Lab handbook</title>
<link rel="preload" href="${top}/../fonts/lab-sans.woff2" as="font" type="font/woff2" crossorigin>
<link rel="preload" href="${top}/../fonts/lab-serif.woff2" as="font" type="font/woff2" crossorigin>
<script>${THEME}</script>
${html.includes('<consensus-lab ') ? element : ''}<link rel="stylesheet" href="${top}/handbook.css">
<script type="module" src="${top}/handbook.js"></script>
</head>
<body>
<header>
<a class="skip" href="#chapter">Skip to the text</a>
<a class="brand" href="${addressOf(all[0]?.file ?? file, file)}">${LOGO}<span><b>Consensus Lab</b> Handbook</span></a>
<button type="button" id="open-contents" popovertarget="contents">Contents</button>
<button type="button" id="open-search" aria-haspopup="dialog" hidden>Search</button>
<a class="to-lab" href="${top}/../page/">Open the lab</a>
</header>
<nav id="contents" popover aria-label="Chapters">
${contents(file, all)}
</nav>
<main id="chapter">
<p class="part">${escaped(group ? `${part} › ${group}` : part)}</p>
${withLabPage(html, `${top}/../page/`)}<nav class="neighbours" aria-label="Previous and next chapter">${neighbours(file, all)}</nav>
</main>
<dialog id="search" aria-label="Search the handbook">
<form><input type="search" aria-label="Search the handbook" placeholder="Search the handbook" autocomplete="off"><button type="button">Close</button></form>
<p role="status"></p>
<ol></ol>
</dialog>
</body>
</html>
`;
}
