// What the tests of all documentation tools share: a figure of the author's own protocol, and the place of an error.

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import path from 'node:path';

/** It has characters that Markdown, templates and HTML interpret. */
export const PLUGIN = `// {{ Aïcha }} </script> *a*

export default { name: 'mine', init: () => ({ level: 42 }) };
`;
export const PLUGIN_SCRIPT = 'protocol mine\nnodes a b\nrun 1s\nexpect level a is 42\nverdict holds\n';
/** It needs `PLUGIN` in _mine.js. Without the underscore, some generators would take that for a page. */
export const PLUGIN_BLOCK = `~~~consensus-lab plugin=_mine.js at=end\n${PLUGIN_SCRIPT}~~~\n`;

/** Checks that the figure of `PLUGIN` becomes a lab that runs that code. @param {import('puppeteer-core').Page} page */
export async function assertPluginLive(page) {
  const found = await page.$eval('consensus-lab[plugin]', async (element) => {
    await element.seek(1);
    return [element.lab.setup.protocol.key, element.lab.setup.core.js, element.frame];
  });
  assert.deepEqual(found, ['mine', PLUGIN, 1]);
}

/** Checks that embed.css applies to the page's static figure. @param {import('puppeteer-core').Page} page */
export async function assertStyled(page) {
  const weight = await page.$eval('.lab-figure', (figure) => {
    // The live lab hides the original.
    const copy = document.body.appendChild(figure.cloneNode(true));
    return getComputedStyle(copy.querySelector('.lab-title')).fontWeight;
  });
  assert.equal(weight, '600');
}

/**
 * Checks that a build has failed at a document's first figure, with the lines of its start and its expectation.
 * @param {{status: number | null, words: string}} build
 * @param {string} file - the end of the document's path
 * @param {string} text - of the document
 */
export function assertRejected({ status, words }, file, text) {
  const lineOf = (/** @type {string} */ word) => text.split('\n').findIndex((line) => line.includes(word)) + 1;
  const message = `${file}:${lineOf('consensus-lab')}: declared to hold, but broken: line ${lineOf('expect ')}, `;
  assert.ok(words.replaceAll('\\', '/').includes(message), `expected “${message}” in:\n${words}`);
  assert.notEqual(status, 0, words);
}

/** Checks that a built site has just these modules, and no scenario. @param {string} site @param {string[]} keys */
export function assertShips(site, keys) {
  const cores = globSync('**/wasm/*/core_bg.wasm', { cwd: site }).map((file) => path.basename(path.dirname(file)));
  assert.deepEqual(cores.sort(), keys);
  assert.deepEqual(globSync('**/scenarios*', { cwd: site }), []);
}
