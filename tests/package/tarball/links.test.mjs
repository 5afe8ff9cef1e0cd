// Every link of the lab page and the handbook works, under `npx consensus-lab serve` and on the static site.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { filesUnder } from '../../../xtask/build/files.mjs';
import { addressOf, chapters } from '../../../xtask/docs/chapters.mjs';
import { PLUGIN } from '../../../xtask/docs/runs.mjs';
import { writeSite } from '../../../xtask/site.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, untilHead, leaveLesson, startCourse } from '../../support/browser/lab.mjs';
import { NPX, createFolder, publishedProject, start, withoutRust } from '../install/projects.mjs';
import { crawl, linksOf } from './crawler.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const BLANK = '/tests/data/pages/blank.html';
const SUB_PATH = '/a/b/';
/** Addresses resolve alike in every browser. */
const ONE_BROWSER = { browsers: ['chromium'] };
/** A missing file shows as a part of the page that never appears. */
const PART_MS = 90_000;
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.wasm': 'application/wasm' };

/** The files under a folder, by their relative names. @param {string} folder */
const filesOf = (folder) => new Map(filesUnder(folder).map((file) => [path.relative(folder, file), file]));

/** Writes the site, after `npm pack` has finished with pkg/. */
async function newSite() {
  await publishedProject();
  const folder = createFolder('site');
  writeSite(folder);
  return filesOf(folder);
}

/**
 * A static host that has these files under SUB_PATH, and nothing else.
 * @param {Map<string, string>} files
 */
async function host(files) {
  /** @type {string[]} */
  const missed = [];
  const server = createServer((request, response) => {
    const name = request.url.replace(/\?.*/, '').replace(/\/$/, '/index.html');
    const file = name.startsWith(SUB_PATH) && files.get(name.slice(SUB_PATH.length));
    if (file) {
      response.writeHead(200, { 'Content-Type': TYPES[path.extname(file)] ?? 'text/plain' }).end(readFileSync(file));
    } else {
      missed.push(name);
      response.writeHead(404).end();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  return { base: `http://127.0.0.1:${server.address().port}${SUB_PATH}`, missed, close };
}

/**
 * Opens the panels and dialogs of the lab page that make links of their own.
 * @param {Page} page - shows the lab page
 * @param {string} base
 */
async function linksOfLab(page, base) {
  await poll(() => ask(page, (element) => element.lab?.engine)).equal('workers');
  const links = await linksOf(page);
  await untilHead(page);
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await page.waitForSelector('.embed consensus-lab[ready]');
  links.push(...(await linksOf(page)));

  // A snippet is pasted into other sites, so its addresses must be whole.
  const written = await poll(() => page.$eval('.embed textarea[readonly]', (field) => field.value)).ok();
  const snippet = await linksOf(page, written);
  const addresses = snippet.map(({ address }) => address.replace(/[?#].*/, ''));
  assert.deepEqual(addresses, [`${base}element.js`, `${base}page/`, `${base}page/`]);
  await page.keyboard.press('Escape');

  await page.locator('#set-up').click();
  await page.locator('#new-protocol').click();
  await page.waitForSelector('#plugin-editor a');
  return [...links, ...snippet, ...(await linksOf(page))];
}

/**
 * Follows the page's link to the handbook, plays a figure there, and searches.
 * @param {Page} page - shows the lab page
 */
async function linksOfHandbook(page) {
  await page.goto(await page.$eval('#handbook', (link) => link.href));
  await page.$eval('consensus-lab', (figure) => figure.scrollIntoView());
  const frame = await ask(page, async (figure) => {
    await figure.seek(1);
    return figure.status?.frame;
  });
  assert.equal(frame, 1);
  await page.locator('#open-search').click();
  await page.keyboard.type('joint');
  await page.waitForSelector('#search a[href$="#joint-consensus"]');
  return linksOf(page);
}

/**
 * @param {Page} page - shows the lab page
 * @param {string} base
 */
async function assertLinksWork(page, base) {
  page.setDefaultTimeout(PART_MS);
  const start = [{ address: './', from: base }];
  // First without the live page, which would only time out on a missing file.
  assert.deepEqual((await crawl(page, base, start)).broken, []);
  const live = [...(await linksOfLab(page, base)), ...(await linksOfHandbook(page))];
  const { broken, reached } = await crawl(page, base, live);
  assert.deepEqual(broken, []);
  const book = [...chapters().map(({ file }) => addressOf(file)), PLUGIN, 'handbook.css'];
  const expected = [...book.map((file) => `handbook/${file}`), 'fonts/lab-signs.woff2', 'wasm/raft/core_bg.wasm'];
  assert.deepEqual(
    expected.filter((file) => !reached.includes(file)),
    [],
    'the crawler has reached every kind of file',
  );
}

eachBrowser(
  'every link works under npx consensus-lab serve',
  async ({ open }) => {
    const server = start([...NPX, 'serve', '--port', '0'], { cwd: await publishedProject(), env: withoutRust() });
    try {
      const { value: line } = await createInterface(server.child.stdout)[Symbol.asyncIterator]().next();
      const base = /http:\/\/127\.0\.0\.1:\d+\//.exec(line)?.[0];
      assert.ok(base, `no address in: ${line}`);
      const page = await open(BLANK);
      await page.goto(base);
      await startCourse(page);
      await leaveLesson(page);
      await assertLinksWork(page, base);
      await page.close();
    } finally {
      server.signalAll('SIGINT');
      await server.closed;
    }
  },
  ONE_BROWSER,
);

eachBrowser(
  'every link works on the static site under a sub-path, whose root keeps a link’s query and fragment',
  async ({ open }) => {
    const { base, missed, close } = await host(await newSite());
    try {
      const page = await open(BLANK);
      await page.goto(`${base}?from=slides#raft/fig-8`);
      await page.waitForSelector('consensus-lab[scenario="raft/fig-8"]', { timeout: PART_MS });
      assert.ok(page.url().startsWith(`${base}page/?from=slides#`), page.url());
      await ask(page, (element) => element.pause());
      await assertLinksWork(page, base);
      await page.close();
      assert.deepEqual(missed, []);
    } finally {
      close();
    }
  },
  ONE_BROWSER,
);

test('the site has the tarball’s files for the browser, and neither has compressed copies', async () => {
  const site = await newSite();
  const installed = filesOf(path.join(await publishedProject(), 'node_modules', 'consensus-lab'));
  const onlyIn = (one, other) => [...one.keys()].filter((name) => !other.has(name)).sort();
  assert.deepEqual(onlyIn(site, installed), ['.consensus-lab-site', '.nojekyll', 'index.html']);
  assert.deepEqual(
    onlyIn(installed, site).filter((name) => !/^(bin|adapters)\/|\.d\.ts$/.test(name)),
    ['CHANGELOG.md', 'README.md', 'custom-elements.json', 'package.json'],
  );
});
