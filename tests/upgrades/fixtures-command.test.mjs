// `npm run release:fixtures` never touches an existing release.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { releases } from '../../xtask/release/releases.mjs';
import { ROOT } from '../../xtask/shell.mjs';

/** @param {string[]} args */
function refusal(...args) {
  const options = { cwd: ROOT, encoding: /** @type {const} */ ('utf8') };
  const { status, stderr } = spawnSync(process.execPath, ['xtask/main.mjs', 'release', ...args], options);
  assert.equal(status, 1, stderr);
  return stderr;
}

test('an existing release is refused', () => {
  assert.ok(releases().length >= 2);
  for (const { name } of releases()) assert.match(refusal(name), /exists\. The fixtures of a release are never/);
});

test('a name that is missing or is a path is refused', () => {
  for (const args of [[], ['..'], ['a/b'], ['1', '2']]) assert.match(refusal(...args), /Give the name of the release/);
});
