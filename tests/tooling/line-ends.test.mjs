// Git never gives a checkout CRLF line ends, and the build reads the same from one that has them anyway.
//
// Tier: long

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { allLessons } from '../../xtask/build/lessons.mjs';
import { allRuleResults } from '../../xtask/build/rule-results.mjs';
import { allScenarios } from '../../xtask/build/scenarios.mjs';
import { DOCS, chapters, renderChapter } from '../../xtask/docs/chapters.mjs';
import { ROOT } from '../../xtask/shell.mjs';

const READERS = {
  lessons: allLessons,
  scenarios: allScenarios,
  'tables of counterexamples': allRuleResults,
  chapters() {
    const all = chapters();
    return Promise.all(all.map((one) => renderChapter(one, fs.readFileSync(path.join(DOCS, one.file), 'utf8'), all)));
  },
};

for (const [name, read] of Object.entries(READERS)) {
  test(`the ${name} are the same with CRLF`, async (t) => {
    const expected = await read();
    const { readFileSync } = fs;
    const { mock } = t.mock.method(fs, 'readFileSync', (file) => readFileSync(file, 'utf8').replace(/\r?\n/g, '\r\n'));
    syncBuiltinESMExports();
    try {
      assert.deepEqual(await read(), expected);
      assert.ok(mock.callCount() > 0, 'the reader was given CRLF');
    } finally {
      mock.restore();
      syncBuiltinESMExports();
    }
  });
}

test('a checkout with core.autocrlf, as on Windows, has the repository’s bytes', (t) => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-crlf-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const git = (...args) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 64 << 20 });
  // This writes the files as a clone does, but includes what is staged.
  git('-c', 'core.autocrlf=true', '-c', 'core.symlinks=false', 'checkout-index', '--all', `--prefix=${folder}/`);
  const entries = [...git('ls-files', '--stage', '-z').matchAll(/\d+ (\w+) 0\t([^\0]+)\0/g)];
  assert.ok(entries.length > 0);
  const converted = [];
  for (const [, id, file] of entries) {
    const bytes = fs.readFileSync(path.join(folder, file));
    if (createHash('sha1').update(`blob ${bytes.length}\0`).update(bytes).digest('hex') !== id) converted.push(file);
  }
  assert.deepEqual(converted, []);
});
