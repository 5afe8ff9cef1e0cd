// Builds the package with real bundlers, configured as docs/element.md says, and checks that the lab runs in workers.

import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { before } from 'node:test';
import { copiedBytes } from '../../../xtask/bench/sizes.mjs';
import { filesUnder } from '../../../xtask/build/files.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { textOf, untilLed } from '../../support/browser/lab.mjs';
import { assertCost } from './costs.mjs';
import { BUILT, assertLive, fetched, installPackage, succeed, writeProject } from './projects.mjs';
import { poll } from '../../support/poll.mjs';

const FOLDER = path.join(BUILT, 'bundlers');
const PAGE = `<!doctype html><meta charset="utf-8"><title>A chapter</title>
<script type="module" src="./main.js"></script><consensus-lab scenario="raft/fig-8"></consensus-lab>`;

/** @param {string} name - a package with webpack’s API */
const packing = (name) => `import pack from '${name}';
pack({ mode: 'production', entry: './main.js' }, (error, stats) => {
  if (error || stats.hasErrors()) throw error ?? new Error(stats.toString());
});`;

/** Each writes to dist/. @type {{name: string, build: string, imported?: string}[]} */
const BUNDLERS = [
  { name: 'webpack', build: packing('webpack') },
  { name: 'Rspack', build: packing('@rspack/core') },
  { name: 'Vite', build: "import { build } from 'vite'; await build({ base: './' });" },
  {
    name: 'Rollup',
    build: `import { rollup } from 'rollup';
import { nodeResolve } from '@rollup/plugin-node-resolve';
import { importMetaAssets } from '@web/rollup-plugin-import-meta-assets';
await (await rollup({ input: 'main.js', plugins: [nodeResolve(), importMetaAssets()] })).write({ dir: 'dist' });`,
  },
  {
    name: 'esbuild',
    imported: 'consensus-lab/consensus-lab.js',
    build: "import { build } from 'esbuild'; await build({ entryPoints: ['main.js'], bundle: true, outdir: 'dist' });",
  },
  {
    name: 'Parcel',
    imported: 'consensus-lab/consensus-lab.js',
    build: `import { Parcel } from '@parcel/core';
await new Parcel({
  entries: 'index.html', defaultConfig: '@parcel/config-default', mode: 'production', cacheDir: 'cache',
  defaultTargetOptions: { publicUrl: './', distDir: 'dist' },
}).run();`,
  },
];

before(() => installPackage(FOLDER));

for (const { name, build, imported = 'consensus-lab' } of BUNDLERS) {
  const files = {
    'package.json': '{"private": true}',
    'main.js': `import '${imported}';`,
    'build.mjs': build,
    'index.html': PAGE,
    'dist/index.html': PAGE,
  };
  let isBuilt = false;
  eachBrowser(`${name} builds a page with a live lab`, async ({ open }) => {
    if (!isBuilt) succeed('node build.mjs', writeProject(path.join(FOLDER, name), files));
    isBuilt = true;
    const page = await open(`/tests/package/hosts/built/bundlers/${name}/dist/`);
    await assertLive(page);
    if (imported === 'consensus-lab') {
      const texts = await page.evaluate(() => {
        const names = new Set(performance.getEntriesByType('resource').map(({ name }) => name));
        return Promise.all([...names].map(async (name) => (await fetch(name)).text()));
      });
      // A story's file has a `script`, and an entry of the list a `text` after its verdict.
      assert.equal(
        texts.join().match(/\{"script":"|"verdict":"[^"]*","text":"/g)?.length,
        1,
        'one scenario is fetched',
      );
      // source-map.js has a template for such a URL, which holds no data.
      assert.ok(!/data:application\/json(?!;base64,\$\{)/.test(texts.join()), 'no other stands in the code');
    }
    assertCost(imported === 'consensus-lab' ? 'the same through' : 'everything', await fetched(page, '/tests/'));
  });
}

const REAL_TIME_PAGE = PAGE.replace(
  'scenario="raft/fig-8">',
  'real-time controls="full"><script type="text/consensus-lab">protocol watercraft\nnodes a b</script>',
);

/** Runs in the page: asks a built-in protocol and a plug-in, which need different files, until each has answered. */
async function askClusters() {
  const js =
    "export default { name: 'echo', init: () => ({}), requests: { hi: (ctx, s, a, to) => ctx.reply(to, 'ho') } }";
  const insist = async (cluster, request) => {
    for (;;) {
      const { status, text } = await cluster.request('a', request);
      if (status === 'done') return text;
      await new Promise((again) => setTimeout(again, 100));
    }
  };
  const params = { heartbeat: '100ms', no_leader: '500ms', spread: '500ms' };
  const raft = await window.startCluster({ protocol: 'raft', members: ['a', 'b'], params });
  await insist(raft, 'write x=7');
  const echo = await window.startCluster({ protocol: { js }, members: ['a'] });
  return [await insist(raft, 'read x'), await insist(echo, 'hi')];
}

// The other bundlers copy no workers or modules, and the single file does not contain the runtime's.
for (const { name, build } of BUNDLERS.filter(({ imported }) => !imported)) {
  const files = {
    'package.json': '{"private": true}',
    'main.js': `import 'consensus-lab';
import { startCluster } from 'consensus-lab/runtime';
window.startCluster = startCluster;`,
    'build.mjs': build,
    'index.html': REAL_TIME_PAGE,
    'dist/index.html': REAL_TIME_PAGE,
  };
  let isBuilt = false;
  eachBrowser(`${name} bundles a real-time lab and the runtime`, async ({ open }) => {
    if (!isBuilt) succeed('node build.mjs', writeProject(path.join(FOLDER, `${name}-real-time`), files));
    isBuilt = true;
    const page = await open(`/tests/package/hosts/built/bundlers/${name}-real-time/dist/`);
    assert.deepEqual(await page.evaluate(askClusters), ['7', 'ho']);
    await page.$eval('consensus-lab', (element) => element.ready.then(() => {}));
    await untilLed(page);
    await poll(() => textOf(page, '.run-mode:is([data-offer=stop], [data-offer=present]) span')).match(/^Real time/);
  });
}

eachBrowser('an entry point for one protocol leaves out the others, and says so', async ({ open, browserName }) => {
  const folder = writeProject(path.join(FOLDER, `only-${browserName}`), {
    'package.json': '{"private": true}',
    'main.js': "import 'consensus-lab/only/raft';",
    'build.mjs': BUNDLERS.find(({ name }) => name === 'Vite').build,
    'index.html': PAGE,
  });
  succeed('node build.mjs', folder);
  const bytes = filesUnder(path.join(folder, 'dist')).reduce((sum, file) => sum + statSync(file).size, 0);
  // The benchmark `sizes` reports this estimate.
  assert.ok(bytes <= 1.02 * copiedBytes('only-raft.js'), `${bytes} bytes`);
  const modulesUnder = (root) => filesUnder(root).filter((file) => file.endsWith('.wasm'));
  const copies = modulesUnder(path.join(folder, 'dist')).map((file) => readFileSync(file));
  const copied = modulesUnder(path.join(FOLDER, 'node_modules', 'consensus-lab', 'wasm'))
    .filter((file) => copies.some((copy) => copy.equals(readFileSync(file))))
    .map((file) => path.basename(path.dirname(file)));
  assert.deepEqual(copied.sort(), ['lab', 'raft', 'trace']);
  const page = await open(`/tests/package/hosts/built/bundlers/only-${browserName}/dist/`);
  await assertLive(page);
  const message = await page.$eval('consensus-lab', (element) => {
    element.script = 'protocol itchain';
    return new Promise((done) => element.addEventListener('lab-error', ({ detail }) => done(detail.message)));
  });
  assert.match(message, /import 'consensus-lab\/only\/itchain'/);
});
