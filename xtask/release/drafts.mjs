// Records the drafts that the lab page leaves in a browser, by typing one of each kind into its editors.

import { PAGE, inChromium, storageOf } from './page.mjs';
import { load } from './runtime.mjs';

/** @import { Page } from 'puppeteer-core' */
/** @import { Open } from './page.mjs' */

/**
 * @typedef {object} Draft
 * @property {'script' | 'story' | 'protocol'} kind
 * @property {string} name - the title or protocol name in its text, by which the page lists it
 * @property {string} text
 * @property {'link'} [from] - it is an edit of code that came in a link
 */

/** @param {Page} page @param {string} selector @returns {Promise<string>} */
const textIn = (page, selector) => page.$eval(selector, (field) => /** @type {HTMLTextAreaElement} */ (field).value);

/** A script that does not parse yet is kept like any other. @param {Open} open @returns {Promise<Draft>} */
async function typeScript(open) {
  const { openEditor, untilStoredRun, write } = await load('tests/support/browser/lab.mjs');
  const name = 'An hour of work';
  const text = `title ${name}\nprotocol raft\nnodes Aïcha b c  # 😀 "quoted"\nat 2s cra`;
  const page = await open(`${PAGE}#raft/fig-8`);
  await openEditor(page);
  await write(page, text);
  await untilStoredRun(page, () => true);
  await page.close();
  return { kind: 'script', name, text };
}

/** @param {Open} open @returns {Promise<Draft>} */
async function rewordStory(open) {
  const { untilHead } = await load('tests/support/browser/lab.mjs');
  const name = 'In my own words';
  const field = '.embed [name="script"]';
  const page = await open(`${PAGE}#raft/story-failover`);
  await untilHead(page);
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await page.waitForSelector(`${field}:enabled`);
  const text = (await textIn(page, field)).replace(/^title .*/m, `title ${name}`);
  await page.locator(field).fill(text);
  await page.close();
  return { kind: 'story', name, text };
}

/** Renames the protocol in the editor, and waits until it runs. @param {Page} page @param {string} name */
async function renameProtocol(page, name) {
  const { edit, untilProtocol } = await load('tests/support/browser/plugin-editor.mjs');
  const text = (await textIn(page, '#plugin-source')).replace(/name: '\w+'/, `name: '${name}'`);
  await edit(page, text);
  await untilProtocol(page, name);
  return text;
}

/** The user's own protocol, and an edit of it by someone who got its link. @param {Open} open @returns {Promise<Draft[]>} */
async function typeProtocols(open) {
  const { ask, choose } = await load('tests/support/browser/lab.mjs');
  const { untilProtocol } = await load('tests/support/browser/plugin-editor.mjs');
  const author = await open(`${PAGE}#live`);
  await choose(author, 'New protocol');
  await untilProtocol(author, 'mine');
  const link = new URL(await ask(author, (/** @type {any} */ element) => element.toURL()));
  const own = await renameProtocol(author, 'homework');
  await author.close();

  const reader = await open(PAGE + link.hash);
  await untilProtocol(reader, 'mine');
  await reader.waitForSelector('#plugin-source');
  const edited = await renameProtocol(reader, 'borrowed');
  await reader.close();
  return [
    { kind: 'protocol', name: 'homework', text: own },
    { kind: 'protocol', name: 'borrowed', text: edited, from: 'link' },
  ];
}

/** The content of `drafts.json`. */
export function recordDrafts() {
  return inChromium(async (open) => {
    const drafts = [await typeScript(open), await rewordStory(open), ...(await typeProtocols(open))];
    const { localStorage } = await storageOf(open);
    return { localStorage, drafts };
  });
}
