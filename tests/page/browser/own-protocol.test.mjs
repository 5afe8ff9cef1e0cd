// A protocol from another crate, examples/own-protocol, loaded by URL into the element and the lab page.
//
// Needs: example

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  openChecker,
  openEditor,
  settle,
  textsOf,
  until,
  untilHead,
  untilLed,
  write,
} from '../../support/browser/lab.mjs';
import { untilText } from '../../support/browser/plugin-editor.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const CORE = '/pkg/own-protocol/core.js';
/** Any file that exists: its content is replaced. */
const BLANK = '/www/index.html';
const SCRIPT = 'protocol election\nnodes a b c\nspacing 0ms\nseed 1\nrun 1s\n';

/**
 * An empty page with the packaged element.
 * @param {Pick<import('../../support/browser/harness.mjs').Scene, 'open' | 'intercept'>} scene
 * @param {Record<string, string>} [scripts] - further files, by path
 */
function openBlank({ open, intercept }, scripts = {}) {
  const body = '<!doctype html><title>Embed</title><script type="module" src="/pkg/element.js"></script>';
  intercept((path) => {
    if (path === BLANK) return { status: 200, contentType: 'text/html', body };
    return path in scripts ? { status: 200, contentType: 'text/javascript', body: scripts[path] } : undefined;
  });
  return open(BLANK);
}

/**
 * Replaces the page's element.
 * @param {Page} page
 * @param {Record<string, string>} properties
 * @returns {Promise<string>} the error that it shows, or '' once it is ready
 */
function embed(page, properties) {
  return page.evaluate(async (given) => {
    await customElements.whenDefined('consensus-lab');
    const element = Object.assign(/** @type {any} */ (document.createElement('consensus-lab')), given);
    document.body.replaceChildren(element);
    const shownError = () => element.shadowRoot.querySelector('[role=alert]').textContent;
    return element.ready.then(() => '', shownError);
  }, properties);
}

/** Plays the run to its end. @param {Page} page */
function finish(page) {
  return ask(page, async (element) => {
    const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
    const { outcome } = await lab.finish();
    const roles = lab.frame().rows.map((row) => row.cells[0]?.text);
    return { engine: lab.engine, status: outcome.status, roles: roles.sort(), chain: await lab.chain() };
  });
}

eachBrowser.both('a custom core plays the same run in workers and in the page', async (scene) => {
  const page = await openBlank(scene);
  const errorInWorkers = await embed(page, { core: `..${CORE}`, script: SCRIPT });
  assert.equal(errorInWorkers, '');
  const inWorkers = await finish(page);
  assert.deepEqual([inWorkers.engine, inWorkers.roles], ['workers', ['follower', 'follower', 'leader']]);
  await ask(page, (element) => element.act('crash a'));
  await ask(page, (element) => element.act('restart a'));
  await poll(() => ask(page, (element) => element.lab?.frame().rows.map((row) => row.status))).deepEqual([
    'running',
    'running',
    'running',
  ]);

  const errorInPage = await embed(page, { core: CORE, script: SCRIPT, engine: 'in-page' });
  assert.equal(errorInPage, '');
  const inPage = await finish(page);
  assert.deepEqual(inPage, { ...inWorkers, engine: 'in-page' });
  const builtIn = scene.asked.filter((path) => /^\/pkg\/wasm\/.*\.wasm$/.test(path));
  assert.deepEqual(builtIn, []);

  // A module loaded by one element is not visible to the next.
  const errorWithoutCore = await embed(page, { script: SCRIPT });
  assert.match(errorWithoutCore, /election/);
});

eachBrowser('an element without a custom core does not load the code for one', async (scene) => {
  const page = await openBlank(scene);
  const loaders = () => scene.asked.filter((path) => path.includes('custom-core'));
  const errorWithoutCore = await embed(page, { scenario: 'raft/fig-8' });
  assert.equal(errorWithoutCore, '');
  assert.deepEqual(loaders(), []);
  const errorWithCore = await embed(page, { scenario: 'raft/fig-8', core: CORE });
  assert.equal(errorWithCore, '');
  assert.equal(loaders().length, 1);
  await poll(() => ask(page, (element) => element.lab?.setup.protocol.key)).equal('raft');
});

eachBrowser('the lab page finds and plays a counterexample of a custom core', async ({ open }) => {
  const page = await open(`${PAGE}?core=${CORE}`);
  await untilHead(page);
  await poll(() => ask(page, ({ lab }) => [lab?.setup.protocol.key, lab?.engine])).deepEqual(['election', 'workers']);
  await openChecker(page);
  await page.waitForSelector('#checker-rule option[value="vote_once"]');
  await page.select('#checker-rule', 'vote_once');
  await page.locator('#find').click();
  await page.waitForSelector('.checker-result li');
  await page.waitForSelector('.checker-form .main-button:not([disabled])');
  await poll(() => page.$eval('.checker-result', (result) => result.textContent ?? '')).match(/One leader/);

  await page.locator('.checker-result .main-button').click();
  await until(page, (element) => element.lab?.setup.verdict?.fixedBy.includes('vote_once'));
  await settle(page);
  const { engine, status, roles } = await finish(page);
  assert.deepEqual([engine, status, roles], ['workers', 'broken', ['follower', 'leader', 'leader']]);

  // The query names the module. The fragment alone does not load it.
  const link = new URL(await ask(page, (element) => element.toURL()));
  const reopened = await open(link.pathname + link.search + link.hash);
  await poll(() => textsOf(reopened, '.moment[aria-current] .role')).satisfies((roles) =>
    assert.deepEqual(roles.toSorted(), ['follower', 'leader', 'leader']),
  );
  const bare = await open(link.pathname + link.hash);
  await until(bare, ({ shadowRoot }) => /election/.test(shadowRoot?.querySelector('[role=alert]')?.textContent ?? ''));
});

eachBrowser('the editor checks and runs scripts of a custom core', async ({ open }) => {
  const page = await open(`${PAGE}?core=${CORE}`);
  await untilHead(page);
  await openEditor(page);
  await write(page, `${SCRIPT}rules -vote_onse\n`);
  await untilText(page, '#problems', /vote_once/);
  await write(page, `title Typed\n${SCRIPT}`);
  await page.locator('#run').click();
  await until(page, (element) => element.lab?.setup.title === 'Typed');
  await untilLed(page);
});

eachBrowser('the lab page refuses a core from another origin', async ({ open, url, asked }) => {
  const elsewhere = url.replace('127.0.0.1', 'localhost') + CORE;
  const page = await open(`${PAGE}?core=${elsewhere}`);
  await page.waitForSelector('#diagnostic:not([hidden])');
  const message = await page.$eval('#diagnostic', (line) => line.textContent ?? '');
  assert.ok(message.includes(elsewhere) && message.includes(`only URLs on ${url}`), message);
  assert.ok(!asked.includes(CORE));
});

eachBrowser('the lab page does not follow a redirect to a core on another origin', async ({ browser, url, asked }) => {
  const proxy = createServer(async (request, response) => {
    if (request.url === '/moved.js') return void response.writeHead(302, { Location: url + CORE }).end();
    try {
      const answer = await fetch(url + request.url);
      const body = Buffer.from(await answer.arrayBuffer());
      response.writeHead(answer.status, { 'Content-Type': answer.headers.get('Content-Type') ?? '' }).end(body);
    } catch {
      // The test may end, and close the server, while the page is still downloading.
      response.destroy();
    }
  });
  await new Promise((listening) => proxy.listen(0, '127.0.0.1', () => listening(null)));
  const page = await browser.newPage();
  try {
    const { port } = /** @type {import('node:net').AddressInfo} */ (proxy.address());
    await page.goto(`http://127.0.0.1:${port}${PAGE}?core=/moved.js`);
    await untilText(page, '#diagnostic', /moved\.js/);
    assert.ok(!asked.includes(CORE));
  } finally {
    await page.close();
    proxy.close();
    proxy.closeAllConnections();
  }
});

eachBrowser('a core of another version, or without one, is refused with both versions', async (scene) => {
  const glue = readFileSync(new URL(`../../..${CORE}`, import.meta.url), 'utf8');
  const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
  for (const [replacement, origin] of [
    ['$& return "0.2.1";', 'version 0.2.1'],
    ['$& return "0.10.0";', 'version 0.10.0'],
    ['function unexported() {', 'an unknown version'],
  ]) {
    const changed = glue.replace('export function version() {', replacement);
    const message = await embed(await openBlank(scene, { [CORE]: changed }), { core: CORE });
    const refusal = `It was built with ${origin} of the lab, and this is version ${version}.`;
    assert.ok(message.includes(`${refusal} Rebuild it with consensus-lab ${version}.`), message);
  }
});

eachBrowser(
  'a core that cannot be used is reported with its URL',
  async (scene) => {
    const glue = readFileSync(new URL(`../../..${CORE}`, import.meta.url), 'utf8');
    const page = await openBlank(scene, {
      [CORE]: glue.replace('export function version() {', '$& return "0.0.1";'),
      '/pkg/other.js': 'window.hasRun = true;',
      '/pkg/no-wasm.js': glue,
    });
    for (const [core, reason] of /** @type {const} */ ([
      ['/pkg/missing.js', /answered 404/],
      ['/pkg/other.js', /not a Consensus Lab module/],
      ['/pkg/wasm/glue.js', /not a Consensus Lab module/],
      ['/pkg/no-wasm.js', /no-wasm_bg\.wasm answered 404/],
      [CORE, /built with version 0\.0\.1 of the lab, and this is version \d/],
      ['http://', /not a URL/],
    ])) {
      const message = await embed(page, { core });
      assert.ok(message.startsWith(`The module ${core} could not be loaded.`), message);
      assert.match(message, reason);
    }
    const hasRun = await page.evaluate(() => 'hasRun' in window);
    assert.equal(hasRun, false);
  },
  { allowed: [/404/] },
);
