// `wasm-pack build --target web` in a clone, which compiles one module with every protocol.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { NO_WASM_PACK, ensureOnPath, withOwnBindgen } from '../../../xtask/test/wasm-pack.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { poll } from '../../support/poll.mjs';
import { INSTALL } from '../../support/readme.mjs';
import { PAGE_HEAD, withSite } from './pages.mjs';
import { createFolder, installTarball, lazy, repositoryUrl, succeed } from './projects.mjs';

/** It compiles for minutes. */
const BUILD_MS = 3_600_000;

const built = lazy(async () => {
  assert.ok(await ensureOnPath('wasm-pack'), NO_WASM_PACK);
  const cwd = createFolder('clone');
  await succeed(['git', 'clone', await repositoryUrl(), '.'], { cwd });
  const command = INSTALL.command('wasm-pack build');
  await withOwnBindgen((env) => succeed(command, { cwd, env: { ...process.env, ...env } }));
  return cwd;
});

/** Once for both browsers, which share the clone. Any test will do, and this one compiles nothing. */
const tested = lazy(async () => {
  await succeed(['npm', 'test', '--', 'tests/page/node/library.test.mjs'], { cwd: await built() });
});

test('npm pack ./pkg then makes a tarball whose module can be imported', { timeout: BUILD_MS }, async () => {
  const cwd = await built();
  const name = await succeed(['npm', 'pack', './pkg', '--silent'], { cwd });
  const project = await installTarball(path.join(cwd, name.trim()));
  const program = `import { readFileSync } from 'node:fs';
    import { Core, initSync } from 'consensus-lab';
    initSync({ module: readFileSync('node_modules/consensus-lab/consensus_lab_bg.wasm') });
    console.log(new Core('protocol raft\\nnodes a b c\\n', '1', false).setup().module);`;
  writeFileSync(path.join(project, 'main.mjs'), program);
  assert.equal(await succeed(['node', 'main.mjs'], { cwd: project }), 'raft\n');
});

eachBrowser(
  'a page uses the module of wasm-pack, which leaves the checkout as it was, and so does the next build',
  async ({ open }) => {
    const cwd = await built();
    const changed = () => succeed(['git', 'status', '--porcelain'], { cwd });
    assert.equal(await changed(), '');
    await tested();
    assert.equal(await changed(), '');

    const program = INSTALL.blocks('js').find((code) => code.includes('consensus_lab.js'));
    const shown = program.replace(/console\.log\((.*)\);/, 'document.title = $1;');
    writeFileSync(path.join(cwd, 'index.html'), `${PAGE_HEAD}<script type="module">${shown}</script>`);
    await withSite(cwd, async (url) => {
      const page = await open('/tests/data/pages/blank.html');
      await page.goto(url);
      await poll(() => page.title()).match(/\b[abc]\b.*\./);
    });
  },
  { takesMs: BUILD_MS },
);
