// The programs and commands of the real-time chapter, as written, from the installed tarball. Those for a page are
// built with Vite. examples.test.mjs runs the examples that the chapter names.

import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../../xtask/shell.mjs';
import { HANG_MS, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, textOf, until } from '../../support/browser/lab.mjs';
import { REAL_TIME, promisedBy } from '../../support/readme.mjs';
import { PAGE_HEAD, whileServing, withSite } from '../install/pages.mjs';
import { lazy, offline, publishedProject, succeed, writeFiles } from '../install/projects.mjs';
import { poll } from '../../support/poll.mjs';

const PROGRAMS = REAL_TIME.blocks('js');
const PRINTING = PROGRAMS.filter(promisedBy);
const SILENT = PROGRAMS.filter((code) => !promisedBy(code));
const [FIGURE] = REAL_TIME.blocks('html');
const BLANK = '/tests/data/pages/blank.html';
const tool = (file) => ['node', path.join(ROOT, 'node_modules', file)];

test('the programs of the chapter have valid types', async () => {
  const cwd = await publishedProject();
  const files = PROGRAMS.map((code, index) => [`typed-${index}.mjs`, code]);
  writeFiles(cwd, Object.fromEntries(files));
  const flags = '--noEmit --strict --allowJs --checkJs --module nodenext --target es2022'.split(' ');
  await succeed([...tool('typescript/bin/tsc'), ...flags, ...files.map(([name]) => name)], { cwd });
});

test('the chapter’s programs print what they say', { timeout: HANG_MS }, async () => {
  assert.equal(SILENT.length, 1, 'only the program for tabs has its result checked in another way');
  const cwd = await publishedProject();
  for (const code of PRINTING) {
    writeFiles(cwd, { 'program.mjs': code });
    assert.equal(await succeed(['node', 'program.mjs'], { cwd }), promisedBy(code));
  }
});

/** The folder of a site with a page for each program and figure. */
const bundled = lazy(async () => {
  const cwd = path.join(await publishedProject(), 'vite');
  const page = (code, body = '') => `${PAGE_HEAD}<script type="module">${code}</script><body>${body}`;
  const pages = {
    'embed.html': page("import 'consensus-lab';", '<consensus-lab scenario="raft/fig-8"></consensus-lab>'),
    'figure.html': page("import 'consensus-lab';", FIGURE),
    'tabs.html': page(SILENT[0]),
    ...Object.fromEntries(PRINTING.map((code, index) => [`${index}.html`, page(code)])),
  };
  const config = { build: { reportCompressedSize: false, rollupOptions: { input: Object.keys(pages) } } };
  writeFiles(cwd, { ...pages, 'vite.config.js': `export default ${JSON.stringify(config)};` });
  await succeed([...tool('vite/bin/vite.js'), 'build'], { cwd });
  return path.join(cwd, 'dist');
});

/** A test on a blank page, with the URL of that site. */
function withVite(name, body) {
  eachBrowser(`bundled by Vite, ${name}`, async ({ open }) => {
    await withSite(await bundled(), async (url) => body(await open(BLANK), url));
  });
}

withVite('an embed runs in workers', async (page, url) => {
  await page.goto(`${url}/embed.html`);
  const shown = await ask(page, async (element) => {
    await element.seek(1);
    return [element.lab.engine, element.frame];
  });
  assert.deepEqual(shown, ['workers', 1]);
});

withVite('the programs print the same in a page', async (page, url) => {
  let lines = [];
  page.on('console', (message) => message.type() === 'log' && lines.push(`${message.text()}\n`));
  for (const [index, promised] of PRINTING.map(promisedBy).entries()) {
    lines = [];
    await page.goto(`${url}/${index}.html`);
    await poll(() => lines.join('')).equal(promised);
  }
});

withVite('the figure shares its value in real time', async (page, url) => {
  await page.goto(`${url}/figure.html`);
  await until(page, ({ lab }) => {
    const hasValue = ({ cells }) => cells.some(({ text }) => text === 'colour=red');
    return lab?.frame().rows.filter(hasValue).length === 3;
  });
  await poll(() => textOf(page, '.run-mode:is([data-offer=stop], [data-offer=present]) span')).match(/^Real time/);
});

withVite('the program for tabs sets its value once two tabs are open', async (page, url) => {
  const tabs = { a: page, b: await page.browserContext().newPage() };
  for (const [name, tab] of Object.entries(tabs)) await tab.goto(`${url}/tabs.html?name=${name}`);
  for (const tab of Object.values(tabs))
    await poll(() => tab.$eval('body', (body) => body.textContent)).equal('colour=red');
});

const RECORDER = `import { writeFileSync } from 'node:fs';
import { startCluster } from 'consensus-lab/runtime';
const cluster = await startCluster({ protocol: 'raft', members: ['north', 'south'], record: true });
await cluster.stop();
writeFileSync('FILE', cluster.recording());`;

eachBrowser('serve opens a cluster’s recording', async ({ open }) => {
  const cwd = await publishedProject();
  writeFiles(cwd, { 'record.mjs': RECORDER });
  await succeed(['node', 'record.mjs'], { cwd });
  await whileServing(REAL_TIME.command('npx consensus-lab serve'), { cwd, env: offline() }, async ({ url }) => {
    const page = await open(BLANK);
    await page.goto(url);
    const shown = await ask(page, async (element) => {
      await element.pause();
      await element.seek(3);
      return [element.lab.follower.isRecorded(), ...element.lab.frame().rows.map(({ name }) => name)];
    });
    assert.deepEqual(shown, [true, 'north', 'south']);
  });
});
