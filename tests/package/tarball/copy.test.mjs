// `consensus-lab copy` gives a site the files that its labs load, and no others.

import assert from 'node:assert/strict';
import { readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { filesUnder } from '../../../xtask/build/files.mjs';
import { assertLight, assertTryIt, pressInFigure } from '../../support/browser/figure.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, press, tool, unfold, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';
import { withSite } from '../install/pages.mjs';
import { NPX, call, publishedProject, succeed, writeFiles } from '../install/projects.mjs';

const HEAD = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
<link rel="stylesheet" href="lab/embed.css"><script type="module" src="lab/element.js"></script>`;
const RAFT = `protocol raft\nnodes a b c\nat 1s force no_leader at a\nat 3s crash a\nrun 20s
table One\nwhen at 2s\ntable Two\nwhen crash a\ntable Three\nwhen at 9s\ntable Four\nwhen at end\n`;
const PLUGIN = "export default { name: 'mine', init: () => ({ level: 42 }) };";

let sites = 0;

/** Builds a site of one page from Markdown with blocks. */
async function build(markdown, others = {}) {
  const cwd = path.join(await publishedProject(), `site-${++sites}`);
  writeFiles(cwd, { ...others, 'page.md': `${HEAD}\n\n${markdown}` });
  writeFiles(cwd, { 'index.html': await succeed([...NPX, 'render', '--blocks', 'page.md'], { cwd }) });
  await succeed([...NPX, 'copy', '.', 'lab'], { cwd });
  const files = filesUnder(path.join(cwd, 'lab'));
  const names = files.map((file) => path.relative(path.join(cwd, 'lab'), file).replaceAll('\\', '/'));
  const modules = new Set(names.filter((name) => name.endsWith('.wasm')).map((name) => path.posix.dirname(name)));
  const megabytes = files.reduce((sum, file) => sum + statSync(file).size, 0) / 1e6;
  return { cwd, names, modules: [...modules].sort(), megabytes };
}

/** The harness fails a test whose page asks for a file that is missing. */
const visit = (open, { cwd }, use) =>
  withSite(cwd, async (url) => {
    const page = await open('/tests/data/pages/blank.html', { width: 900, height: 900 });
    await page.goto(url);
    await use(page);
  });

eachBrowser('a site with figures of Raft has no library, and all that Try it offers', async ({ open }) => {
  const site = await build(`~~~consensus-lab\n${RAFT}~~~\n`);
  assert.deepEqual(site.modules, ['runtime/raft', 'wasm/lab', 'wasm/raft']);
  assert.deepEqual(
    site.names.filter((name) => /^(scenarios|stories)/.test(name)),
    [],
  );
  await visit(open, site, async (page) => {
    await assertTryIt(page);
    await tool(page, 'rules');
    await unfold(page, '.panel-rules');
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.rule-result:not([hidden])'));
    await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.run-mode button').click());
    await until(page, ({ lab }) => lab?.realTime?.isRunning && lab.status().frames > 3);
  });
});

eachBrowser('a site whose figures have no Try it has no engine', async ({ open }) => {
  const site = await build(`~~~consensus-lab controls=none\n${RAFT}~~~\n`);
  assert.deepEqual(site.modules, []);
  assert.ok(site.megabytes <= 0.1, `${site.megabytes} MB`);
  await visit(open, site, async (page) => {
    await pressInFigure(page, '.forward');
    await poll(() => page.$eval('.lab-cards', ({ scrollLeft }) => scrollLeft)).ok();
    await assertLight(page);
  });
});

eachBrowser('a figure of a plug-in gets the host for plug-ins', async ({ open }) => {
  const site = await build('~~~consensus-lab plugin=mine.js at=end\nprotocol mine\nnodes a b\nrun 1s\n~~~\n', {
    'mine.js': PLUGIN,
  });
  assert.deepEqual(site.modules, ['plugin', 'wasm/lab']);
  await visit(open, site, assertTryIt);
});

eachBrowser('a story of the library gets its own files', async ({ open }) => {
  const site = await build('<consensus-lab scenario=raft/fig-8 view=over-time></consensus-lab>');
  assert.deepEqual(site.names.filter((name) => /^(scenarios|stories)/.test(name)).sort(), [
    'scenarios/raft/fig-8.txt',
    'stories/raft/fig-8.json',
  ]);
  await visit(open, site, async (page) => {
    await press(page, '.try-it');
    await until(page, (element) => element.hasAttribute('ready'));
  });
});

test('a handwritten element gets the module that its script names, and otherwise all', async () => {
  const inline = '<consensus-lab><script type="text/consensus-lab">\n  protocol itchain\n</script></consensus-lab>';
  const beside = '<consensus-lab src="/docs/v2/run.txt"></consensus-lab>';
  const named = await build(inline + beside, { 'run.txt': 'protocol watercraft\r\ntransport sockets\r\n' });
  assert.deepEqual(named.modules, ['wasm/lab']);
  for (const attributes of ['', 'tour="1-first-steps"', 'src="missing.txt"', "label=Bob's"]) {
    const { cwd, names, modules } = await build(`<consensus-lab ${attributes}></consensus-lab>`);
    assert.ok(
      ['wasm/raft', 'wasm/lab', 'wasm/trace', 'plugin'].every((one) => modules.includes(one)),
      attributes,
    );
    assert.ok(names.includes('scenarios.json'));
    assert.notEqual(readFileSync(path.join(cwd, 'lab', 'lessons.json'), 'utf8'), '[]');
  }
});

test('it refuses a folder with other files, and a site that is missing', async () => {
  const cwd = path.join(await publishedProject(), 'site-refused');
  writeFiles(cwd, {
    'index.html': '<consensus-lab></consensus-lab>',
    'js/worker.js': 'mine',
    'js/embed.css': 'consensus-lab { margin: 1em }',
  });
  const taken = await call([...NPX, 'copy', '.', 'js'], { cwd });
  assert.deepEqual([taken.status, readFileSync(path.join(cwd, 'js', 'worker.js'), 'utf8')], [2, 'mine']);
  assert.match(taken.stderr, /embed\.css exists, and is not the lab’s file/);
  const missing = await call([...NPX, 'copy', 'dist', 'dist/lab'], { cwd });
  assert.equal(missing.status, 2);
  assert.match(missing.stderr, /^Cannot copy .*dist/);
});

test('it finds every element, also in a linked folder, and leaves a whole library whole', async () => {
  const cwd = path.join(await publishedProject(), 'site-linked');
  const story = '<consensus-lab scenario="raft/fig-8">';
  writeFiles(cwd, {
    'build/page.html': `<!-- ${story} --><CONSENSUS-LAB tour=1-first-steps />`,
    'site/index.html': story,
  });
  symlinkSync(path.join(cwd, 'build'), path.join(cwd, 'site', 'v1'), 'junction');
  const lessons = () => JSON.parse(readFileSync(path.join(cwd, 'lab', 'lessons.json'), 'utf8')).length;
  await succeed([...NPX, 'copy', 'site', 'lab'], { cwd });
  const all = lessons();
  assert.ok(all > 0);
  writeFiles(cwd, { 'build/page.html': '' });
  await succeed([...NPX, 'copy', 'site', 'lab'], { cwd });
  assert.equal(lessons(), all);
});
