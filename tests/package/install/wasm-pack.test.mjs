// `wasm-pack build --target web` in a clone, which compiles one module with every protocol.

import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { NO_WASM_PACK, ensureOnPath, withOwnBindgen } from '../../../xtask/test/wasm-pack.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { poll } from '../../support/poll.mjs';
import { INSTALL } from '../../support/readme.mjs';
import { PAGE_HEAD, withSite } from './pages.mjs';
import { createFolder, lazy, repositoryUrl, succeed } from './projects.mjs';

/** It compiles for minutes. */
const BUILD_MS = 3_600_000;

const built = lazy(async () => {
  assert.ok(await ensureOnPath('wasm-pack'), NO_WASM_PACK);
  const cwd = createFolder('clone');
  await succeed(['git', 'clone', await repositoryUrl(), '.'], { cwd });
  const command = INSTALL.command('wasm-pack build');
  await withOwnBindgen((env) => succeed(command, { cwd, env: { ...process.env, ...env } }));
  // Any build or test will do, and this one compiles nothing.
  await succeed(['npm', 'test', '--', 'tests/page/node/library.test.mjs'], { cwd });
  return cwd;
});

eachBrowser(
  'a page uses the module of wasm-pack, and the next build leaves the checkout as it was',
  async ({ open }) => {
    const cwd = await built();
    const changed = await succeed(['git', 'status', '--porcelain', '--untracked-files=no'], { cwd });
    assert.equal(changed, '');
    assert.equal(existsSync(path.join(cwd, 'pkg', '.gitignore')), false);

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
