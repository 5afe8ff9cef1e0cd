// What figures cost a documentation site: the page of tests/data/site in VitePress, by the manual's recipe. The same page is
// built bare, with Mermaid diagrams and with asciinema-player recordings in their place, and all are measured in one run.
//
// A download is what the page fetches with gzip until it can be used, less what the bare page fetches.

import { cpSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { serveFiles } from '../../src/npm/file-server.js';
import { targetFolder } from '../build/cargo.mjs';
import { filesUnder } from '../build/files.mjs';
import { ROOT, must } from '../shell.mjs';
import { launch } from '../test/browsers.mjs';
import { pack } from '../test/tarball.mjs';

const SOURCES = path.join(ROOT, 'tests', 'data', 'site');
const TOOLS = ['vitepress@1.6.4', 'mermaid@13', 'asciinema-player@3'];
/** Chrome's “Fast 3G”, in bytes per second and milliseconds. */
const LINE = { download: 180_000, upload: 84_375, latency: 562.5 };
const LOADS = 3;
const BLOCK = /```consensus-lab.*\n```/g;
const FIGURES = 100;

const LAB_CONFIG = "import { vitePressLab } from 'consensus-lab/markdown'; export default vitePressLab();";
const CAST = '{"version": 2, "width": 80, "height": 12}\n[0.5, "o", "db-1 is the leader"]\n';

/** @param {string} code - runs once the page is mounted */
const mounted = (code) =>
  `<script setup>\nimport { onMounted } from 'vue';\nonMounted(async () => { ${code} });\n</script>\n`;

/**
 * `isUsable` runs in the page.
 * @type {Record<string, {figure: (block: string) => string, end?: string, config?: string, isUsable: string}>}
 */
const SITES = {
  bare: { figure: () => '', isUsable: "document.querySelector('#app')?.__vue_app__" },
  lab: {
    figure: (block) => block,
    config: LAB_CONFIG,
    isUsable: "document.querySelector('.lab-controls')?.shadowRoot?.querySelector('.forward')",
  },
  'lab-without-try-it': {
    figure: (block) => block.replace('\n', ' controls=none\n'),
    config: LAB_CONFIG,
    isUsable: '',
  },
  mermaid: {
    figure: () => '<pre class="mermaid" v-pre>sequenceDiagram\ndb1->>db2: AppendEntries\ndb2->>db1: ok</pre>',
    end: mounted("(await import('mermaid')).default.run();"),
    isUsable: "document.querySelector('.mermaid svg .messageText')",
  },
  asciinema: {
    figure: () => '<div class="cast"></div>',
    end: mounted(`const [{ create }] = await Promise.all([import('asciinema-player'), import('asciinema-player/dist/bundle/asciinema-player.css')]);
for (const place of document.querySelectorAll('.cast')) create({ data: ${JSON.stringify(CAST)} }, place);`),
    isUsable: "document.querySelector('.cast .ap-player')",
  },
};

/** @param {string} folder @param {string} name @returns {Promise<string>} the built site */
async function build(folder, name) {
  const { figure, end = '', config = 'export default {};' } = SITES[name] ?? { figure: String };
  const site = path.join(folder, name);
  cpSync(SOURCES, site, { recursive: true });
  const page = path.join(site, 'index.md');
  writeFileSync(page, `${readFileSync(page, 'utf8').replace(BLOCK, figure)}\n${end}`);
  mkdirSync(path.join(site, '.vitepress'));
  writeFileSync(path.join(site, '.vitepress', 'config.mjs'), config);
  await must(`Building the site ${name}`, 'npx', ['vitepress', 'build'], { mode: 'quiet', cwd: site });
  return path.join(site, '.vitepress', 'dist');
}

/** @param {import('../test/browsers.mjs').Browser} browser @param {string} root @param {string} isUsable */
async function load(browser, root, isUsable) {
  const server = await serveFiles({ root, home: '/index.html' }, { cache: 'max-age=600' });
  const context = await browser.createBrowserContext();
  try {
    const page = await context.newPage();
    await page.setViewport({ width: 1366, height: 768 });
    await page.emulateNetworkConditions(LINE);
    await page.evaluateOnNewDocument(`window.usable = (async () => {
      while (!(${isUsable})) await new Promise(requestAnimationFrame);
      return performance.now();
    })()`);
    await page.goto(`${server.url}/index.html`, { waitUntil: 'networkidle0', timeout: 120_000 });
    return await page.evaluate(async () => {
      const ms = await /** @type {any} */ (window).usable;
      const files = /** @type {PerformanceResourceTiming[]} */ (performance.getEntries());
      return { ms, kB: files.reduce((sum, { encodedBodySize = 0 }) => sum + encodedBodySize, 0) / 1000 };
    });
  } finally {
    await context.close();
    await server.close();
  }
}

/** One `render --blocks`, and the same figures through markdown-it's adapter. @param {string} folder */
async function adapterRatio(folder) {
  const cwd = path.join(folder, 'lab');
  const blocks = readFileSync(path.join(cwd, 'index.md'), 'utf8').match(BLOCK) ?? [];
  const figures = Array.from({ length: FIGURES }, (_, index) => blocks[index % blocks.length]);
  writeFileSync(path.join(cwd, 'many.md'), figures.join('\n\n'));
  const adapted = `import { readFileSync } from 'node:fs'; import { createMarkdownRenderer } from 'vitepress';
    import { markdownItLab } from 'consensus-lab/markdown';
    const md = await createMarkdownRenderer('.', { config: (it) => it.use(markdownItLab) });
    const began = performance.now();
    md.render(readFileSync('many.md', 'utf8'), { path: 'many.md' });
    console.log(performance.now() - began);`;
  const began = performance.now();
  const launcher = path.join(folder, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
  await must('render', process.execPath, [launcher, 'render', '--blocks', 'many.md'], { mode: 'quiet', cwd });
  const direct_ms = performance.now() - began;
  const { output } = await must('The adapter', process.execPath, ['--input-type=module', '-e', adapted], {
    mode: 'quiet',
    cwd,
  });
  return Number(output) / direct_ms;
}

/** @param {string} what @param {number} value @param {string} unit @param {number} [most] @returns {import('./index.mjs').Row} */
function row(what, value, unit, most) {
  const measured = `${value.toFixed(2)} ${unit}`;
  return most === undefined ? { what, measured } : { what, measured, budget: `${most} ${unit}`, holds: value <= most };
}

export async function siteRows() {
  const folder = path.join(await targetFolder(), 'site-bench');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), '{"private": true}');
  await must('Installing the tools', 'npm', ['install', ...TOOLS, await pack()], { mode: 'quiet', cwd: folder });
  /** @type {Record<string, {MB: number, kB: number, ms: number}>} */
  const found = {};
  const browser = await launch('chromium');
  try {
    for (const [name, { isUsable }] of Object.entries(SITES)) {
      const root = await build(folder, name);
      const files = filesUnder(root);
      const MB = files.reduce((sum, file) => sum + statSync(file).size, 0) / 1e6;
      for (const file of files.filter((one) => /\.(html|js|css)$/.test(one)))
        writeFileSync(`${file}.gz`, gzipSync(readFileSync(file), { level: 9 }));
      const loads = [];
      while (isUsable && loads.length < LOADS) loads.push(await load(browser, root, isUsable));
      found[name] = { MB, kB: 0, ms: 0, ...loads.sort((one, other) => one.ms - other.ms)[LOADS >> 1] };
    }
  } finally {
    await browser.close();
  }
  const of = (/** @type {string} */ name, /** @type {'MB' | 'kB' | 'ms'} */ figure) => found[name]?.[figure] ?? 0;
  const added = (/** @type {string} */ name, /** @type {'MB' | 'kB'} */ figure) =>
    of(name, figure) - of('bare', figure);
  return [
    row('the download until Forward works', added('lab', 'kB'), 'kB', 40),
    row('the time until then on Fast 3G, against asciinema-player', of('lab', 'ms') / of('asciinema', 'ms'), '×', 1),
    row('added to the build', added('lab', 'MB'), 'MB'),
    row('the same without Try it', added('lab-without-try-it', 'MB'), 'MB', 0.5),
    row(`${FIGURES} figures through an adapter, against one render --blocks`, await adapterRatio(folder), '×', 1.5),
    ...['lab', 'mermaid', 'asciinema'].map((name) => ({
      what: `${name}: added to the build, download, time`,
      measured: `${added(name, 'MB').toFixed(1)} MB, ${added(name, 'kB').toFixed(0)} kB, ${of(name, 'ms').toFixed(0)} ms`,
    })),
  ];
}
