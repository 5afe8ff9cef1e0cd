// The tests that an installed npm package must pass, however it was installed.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../../xtask/shell.mjs';
import { assertLight } from '../../support/browser/figure.mjs';
import { HANG_MS, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  openChecker,
  openEditor,
  leaveLesson,
  startCourse,
  until,
  untilHead,
  untilInShadow,
  write,
} from '../../support/browser/lab.mjs';
import { README, REAL_TIME, assertPrints, promisedBy, sessionOf } from '../../support/readme.mjs';
import { PAGE_HEAD, whileServing, withSite } from './pages.mjs';
import { MANIFEST, NPX, SCRIPT, offline, succeed, withoutRust, writeFiles } from './projects.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const specifier = (key) =>
  key.replace('.', 'consensus-lab').replace('scenarios/*', 'scenarios/raft/fig-8.txt').replace('*', 'raft');

/** The exports that resolve under a condition. One with only types does not resolve at run time. */
const exportsUnder = (condition) =>
  Object.entries(MANIFEST.exports)
    .filter(([, target]) => typeof target === 'string' || condition in target)
    .map(([key]) => specifier(key));

const resolving = (condition) => `import { readFileSync } from 'node:fs';
for (const name of ${JSON.stringify(exportsUnder(condition))}) readFileSync(new URL(import.meta.resolve(name)));`;

/** A file that the package lacks shows as a part of the page that never appears. */
const SERVED_PAGE_MS = 90_000;

const IMPORTS = `${resolving('default')}
import 'consensus-lab';
import { protocols, version } from 'consensus-lab/protocols';
const modules = [];
for (const { card, transport, glue, module } of protocols) {
  const { initSync, Core } = await glue();
  initSync({ module: readFileSync(module) });
  const over = transport === 'direct' ? '' : ' transport ' + transport;
  modules.push(new Core(['protocol ' + card.key, over, 'nodes a b'].join('\\n'), '1', false).setup().module);
}
console.log(JSON.stringify({ version, modules, keys: protocols.map(({ key }) => key) }));`;

/**
 * @param {() => Promise<string>} installed  installs the package on first use; gives the project's folder
 * @param {string} files  the folder of the package's files within the project, as docs/install.md names it
 */
export function testInstalledPackage(installed, files) {
  // First, and without a time limit: it waits for the install.
  test('every export resolves, and every core starts', async () => {
    const cwd = await installed();
    writeFiles(cwd, { 'imports.js': IMPORTS, 'types.js': resolving('types') });
    await succeed(['node', '--conditions=types', 'types.js'], { cwd });
    const { version, modules, keys } = JSON.parse(await succeed(['node', 'imports.js'], { cwd }));
    assert.equal(version, MANIFEST.version);
    assert.ok(keys.includes('raft'));
    assert.deepEqual(modules, keys);
  });

  test('npx consensus-lab runs a scenario without Rust', async () => {
    const stdout = await succeed([...NPX, 'run', '-'], { cwd: await installed(), env: withoutRust(), input: SCRIPT });
    assert.match(stdout, /\n1 passed, 0 failed\n$/);
  });

  test('the licence notices cover the crates in the modules', async () => {
    const notices = readFileSync(path.join(await installed(), files, 'THIRD-PARTY-NOTICES.txt'), 'utf8');
    for (const crate of ['serde', 'wasm-bindgen', 'curve25519-dalek', 'clap']) {
      assert.match(notices, new RegExp(`^${crate} \\S+: LICENSE`, 'm'));
    }
    assert.match(notices, /Redistribution and use in source and binary forms/);
    assert.doesNotMatch(notices, /^(proptest|syn|signal-hook) /m, 'these are in no module');
  });

  test('the manual’s first cluster prints what it says', { timeout: HANG_MS }, async () => {
    const cwd = path.join(await installed(), 'plain');
    const [code] = REAL_TIME.blocks('js');
    const command = ['node', 'cluster.mjs'];
    // As after `npm init`, the project does not declare ES modules.
    writeFiles(cwd, { 'package.json': '{}', [command[1]]: code });
    assert.notEqual(promisedBy(code), '');
    assert.equal(await succeed(command, { cwd, env: withoutRust() }), promisedBy(code));
  });

  test('the manual’s search prints what it shows', async () => {
    const { command, shown } = sessionOf('find');
    assertPrints(await succeed(command, { cwd: await installed(), env: offline() }), shown);
  });

  eachBrowser('the README’s embed shows tables over time, and opens its lab for a script', async ({ open }) => {
    const root = await installed();
    writeFiles(root, { 'index.html': PAGE_HEAD + README.blocks('html')[0] });
    await withSite(root, async (url) => {
      const page = await open('/tests/data/pages/blank.html');
      await page.goto(url);
      await until(page, ({ shadowRoot }) => shadowRoot?.querySelectorAll('.moment table').length > 1);
      await assertLight(page);
      const shown = await ask(page, async (element) => {
        await element.seek(1);
        return [element.lab?.engine, element.lab?.setup.protocol.key, element.frame];
      });
      assert.deepEqual(shown, ['workers', 'raft', 1]);
    });
  });

  eachBrowser('npx consensus-lab serve has the whole lab page', async ({ open }) => {
    const options = { cwd: await installed(), env: offline() };
    await whileServing(README.command('npx consensus-lab serve'), options, async ({ url }) => {
      const page = await open('/tests/data/pages/blank.html');
      await page.goto(new URL(url).origin);
      page.setDefaultTimeout(SERVED_PAGE_MS);
      await assertWholePage(page);
    });
  });
}

/** Uses each part of the lab page that loads files of its own. @param {Page} page */
async function assertWholePage(page) {
  await untilHead(page);
  await poll(() => ask(page, (element) => element.lab?.realTime?.isRunning)).ok('the home screen runs in real time');
  await startCourse(page);
  await leaveLesson(page);
  await poll(() => ask(page, (element) => element.lab?.engine)).equal('workers');

  // The page's own font faces are optional: Firefox marks one that arrives late as failed.
  const fonts = await page.evaluate(() => {
    const load = (/** @type {string} */ name) => new FontFace(name, `url(../fonts/lab-${name}.woff2)`).load();
    return Promise.all(['sans', 'serif', 'signs'].map(async (name) => (await load(name)).status));
  });
  assert.deepEqual(fonts, ['loaded', 'loaded', 'loaded']);

  await openChecker(page);
  await page.waitForSelector('#checker-rule option[value="vote_once"]');
  await page.select('#checker-rule', 'vote_once');
  await page.locator('#checker .main-button').click();
  await page.waitForSelector('.checker-lines li');

  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
  await write(page, 'protocol raft\nnoeds a b c\n');
  await poll(() => page.$eval('#problems li', (problem) => problem.textContent)).match(/noeds/);

  await page.evaluate(
    (trace) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([trace], 'trace.json'));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    readFileSync(path.join(ROOT, 'tests', 'data', 'traces', 'token-lock.itf.json'), 'utf8'),
  );
  await until(page, (element) => {
    // The two open panels push the lab below the window, and it opens only when it is in view.
    element.scrollIntoView();
    return element.lab?.setup.module === 'trace';
  });

  const missing = await page.evaluate(() =>
    /** @type {PerformanceResourceTiming[]} */ (performance.getEntriesByType('resource'))
      .filter(({ name, responseStatus }) => responseStatus >= 400 && !name.endsWith('favicon.ico'))
      .map(({ name }) => name),
  );
  assert.deepEqual(missing, []);
}
