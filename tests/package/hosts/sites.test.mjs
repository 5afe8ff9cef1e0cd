// Builds sites from the tarball as docs/embedding.md describes: the figure is in the HTML, becomes interactive in a
// browser, and a wrong verdict fails the build. The generators need 1,500 packages, so they are in no lock file.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { assertTryIt } from '../../support/browser/figure.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { assertCost, kilobytes } from './costs.mjs';
import { PLUGIN, PLUGIN_BLOCK, assertPluginLive, assertRejected, assertShips, assertStyled } from './figures.mjs';
import { BUILT, assertLive, attempt, installPackage, succeed, writeProject } from './projects.mjs';
import { poll } from '../../support/poll.mjs';

process.env['ASTRO_TELEMETRY_DISABLED'] = '1';

/** These two have different Markdown processors. */
const ASTRO_5 = { astro: '5.18.2', '@astrojs/starlight': '0.37.7' };
const ASTRO_7 = { astro: '7.5.8', '@astrojs/starlight': '0.43.3' };
const IMPORTS = "import 'consensus-lab'; import 'consensus-lab/embed.css';";

/**
 * A script with syntax that templates and Markdown interpret: braces, a tag and an empty line.
 * @param {string} leader
 */
const chapter = (leader) => `---
title: Leaders
---

This run **holds**.

~~~consensus-lab at=end
title    {{ one. }} <leader>
protocol raft
nodes    b c d

at 1s    force no_leader at b
params   no_leader=10min
run      5s
expect   role ${leader} is leader
verdict  holds
~~~

${PLUGIN_BLOCK}`;

/** Handwritten elements, which Vue must leave alone. */
const TAGS = `<consensus-lab real-time>
  <script type="text/consensus-lab">
    title {{ one. }} <leader>
    protocol raft

    nodes x y z
  </script>
</consensus-lab>

<consensus-lab scenario="raft/fig-8"></consensus-lab>
`;

/**
 * @typedef {object} Site
 * @property {Record<string, string>} tools - the generator comes first
 * @property {string} line - builds into dist/
 * @property {string} page - the chapter's file
 * @property {(base: string) => Record<string, string>} files
 */

/** @type {Record<string, Site>} */
const SITES = {
  VitePress: {
    tools: { vitepress: '1.6.4' },
    line: 'vitepress build --outDir dist',
    page: 'guide/start.md',
    files: (base) => ({
      'tags.md': TAGS,
      '.vitepress/config.mjs': `import { vitePressLab } from 'consensus-lab/markdown';
export default vitePressLab({ base: '${base}', rewrites: { 'guide/start.md': 'index.md' } });`,
    }),
  },
  'VitePress-bundled': {
    tools: { vitepress: '1.6.4' },
    line: 'vitepress build --outDir dist',
    page: 'index.md',
    files: (base) => ({
      '.vitepress/theme/index.js': `${IMPORTS} export { default } from 'vitepress/theme';`,
      '.vitepress/config.mjs': `import { markdownItLab } from 'consensus-lab/markdown';
export default { base: '${base}', markdown: { config: (md) => md.use(markdownItLab) } };`,
    }),
  },
  Astro: {
    tools: ASTRO_5,
    line: 'astro build',
    page: 'src/pages/index.md',
    files: (base) => ({
      'astro.config.mjs': `import { astroLab } from 'consensus-lab/markdown';
export default { base: '${base}', integrations: [astroLab()] };`,
    }),
  },
  Starlight: {
    tools: ASTRO_7,
    line: 'astro build',
    page: 'src/content/docs/index.md',
    files: (base) => ({
      'public/favicon.svg': '<svg xmlns="http://www.w3.org/2000/svg"/>',
      'src/content/docs/mdx.mdx': chapter('b').replace(PLUGIN_BLOCK, ''),
      'src/content.config.js': `import { defineCollection } from 'astro:content';
import { docsLoader } from '@astrojs/starlight/loaders';
import { docsSchema } from '@astrojs/starlight/schema';
export const collections = { docs: defineCollection({ loader: docsLoader(), schema: docsSchema() }) };`,
      'astro.config.mjs': `import starlight from '@astrojs/starlight';
import { astroLab } from 'consensus-lab/markdown';
const docs = starlight({ title: 'Leaders', pagefind: false, customCss: ['consensus-lab/embed.css'] });
export default { base: '${base}', integrations: [docs, astroLab()] };`,
    }),
  },
  Docusaurus: {
    tools: {
      '@docusaurus/core': '3.10.2',
      '@docusaurus/preset-classic': '3.10.2',
      react: '19.3.1',
      'react-dom': '19.3.1',
    },
    line: 'docusaurus build --out-dir dist',
    page: 'src/pages/index.md',
    files: (base) => ({
      'docusaurus.config.mjs': `import { docusaurusLab, remarkLab } from 'consensus-lab/markdown';
export default {
  title: 'Leaders', url: 'http://localhost', baseUrl: '${base}', plugins: [docusaurusLab],
  presets: [['classic', { docs: false, blog: false, pages: { remarkPlugins: [[remarkLab, { jsx: true }]] } }]],
};`,
    }),
  },
};

/** The folders in which tools have been installed. @type {Set<string>} */
const installed = new Set();

/**
 * Builds a site with a wrong figure, and then with the right one.
 * @param {Site} site
 * @param {string} folder
 * @param {string} base
 */
function build({ tools, line, page, files }, folder, base) {
  const parent = path.dirname(folder);
  if (!installed.has(parent)) installPackage(parent, tools);
  installed.add(parent);
  const manifest = JSON.stringify({ private: true, dependencies: tools, scripts: { build: line } });
  const plugin = path.join(page, '..', '_mine.js');
  writeProject(folder, { ...files(base), 'package.json': manifest, [plugin]: PLUGIN, [page]: chapter('c') });
  assertRejected(attempt('npm run build', folder), page, chapter('c'));
  writeFileSync(path.join(folder, page), chapter('b'));
  succeed('npm run build', folder);
}

for (const [name, site] of Object.entries(SITES)) {
  const [version] = Object.values(site.tools);
  const base = `/tests/package/hosts/built/sites/${version}/${name}/dist/`;
  const folder = path.join(BUILT, 'sites', version, name);
  let isBuilt = false;
  const ensureBuilt = () => {
    if (!isBuilt) build(site, folder, base);
    isBuilt = true;
  };
  // The build blocks this process, so a browser that started meanwhile could time out.
  test(`${name} builds, and rejects a false claim`, ensureBuilt);
  eachBrowser(`${name} renders figures that become live`, async ({ open }) => {
    ensureBuilt();
    const html = readFileSync(path.join(folder, 'dist', 'index.html'), 'utf8');
    const [figure = ''] = /<consensus-lab[\s\S]*?<\/consensus-lab>/.exec(html) ?? [];
    assert.match(figure, /<th scope="?row"?>b</);
    // VitePress's site also has a handwritten element, which names a scenario.
    if (!name.startsWith('VitePress')) assertShips(path.join(folder, 'dist'), ['lab', 'raft']);
    const page = await open(base);
    await assertTryIt(page);
    await assertLive(page);
    await assertPluginLive(page);
    await assertStyled(page);
    if (name === 'Starlight') await assertLive(await open(`${base}mdx/`));
    assertCost('one in Astro, Starlight, VitePress or Docusaurus', kilobytes(figure));
  });
  if (name === 'VitePress')
    eachBrowser(`${name} keeps the script of a handwritten element`, async ({ open }) => {
      ensureBuilt();
      const element = await (await open(`${base}tags.html`)).waitForSelector('consensus-lab[real-time][ready]');
      await poll(() => element.evaluate(({ lab }) => lab.setup.cast)).deepEqual(['x', 'y', 'z']);
    });
  if (name !== 'Starlight') continue;
  test(`${name} checks a cached page again when its plug-in has changed`, () => {
    ensureBuilt();
    writeFileSync(path.join(folder, site.page, '..', '_mine.js'), PLUGIN.replace('42', '41'));
    const { status, words } = attempt('npm run build', folder);
    assert.notEqual(status, 0, words);
    assert.match(words, /declared to hold, but broken: .*level a is 42/);
  });
}
