// How the tests find their browsers. Small scripts stand in for the programs, and are never run.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { ensureBrowsers, temporaryFolderFor } from '../../xtask/test/browsers.mjs';

const home = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
const chromium = path.join(home, 'chromium-browser');
Object.assign(process.env, {
  HOME: home,
  USERPROFILE: home,
  CHROME_BIN: chromium,
  FIREFOX_BIN: path.join(home, 'none'),
});
after(() => rmSync(home, { recursive: true }));

/** @param {string} program */
const wrap = (program) => writeFileSync(chromium, `#!/bin/sh\nexec ${program} "$@"\n`, { mode: 0o755 });

test('a missing browser fails only the call that asks for it', async () => {
  wrap('/usr/lib/chromium/chromium');
  const [both, one] = await Promise.allSettled([ensureBrowsers(), ensureBrowsers(['chromium'])]);
  assert.match(both.reason.message, /FIREFOX_BIN/);
  assert.deepEqual(one.value, { chromium });
  assert.deepEqual(await ensureBrowsers(['chromium']), { chromium });
});

test('a snap gets a temporary folder that it can see', () => {
  for (const [program, parent] of [
    ['/usr/lib/chromium/chromium', os.tmpdir()],
    ['/snap/bin/chromium', path.join(home, 'snap', 'chromium', 'common')],
  ]) {
    wrap(program);
    const folder = temporaryFolderFor('chromium');
    rmSync(folder, { recursive: true });
    assert.equal(path.dirname(folder), parent);
  }
});
