// The npm program runs TypeScript and files with imports through the project's esbuild.
//
// Needs: program
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { commandLine } from '../../xtask/build/index.mjs';
import { LAUNCHER } from '../../xtask/build/program.mjs';
import { ROOT } from '../../xtask/shell.mjs';

const PROTOCOL = `import { first } from './log.ts';

// A bundle has neither this line nor the empty one.
export default {
  name: 'mine',
  init: () => ({ log: [] }),
  requests: { peek: (ctx, s, _, request) => ctx.reply(request, first(s.log)) },
  invariants: { fine: () => true },
};`;
const FILES = {
  'log.ts': 'type Entry = { term: number };\nexport const first = (log: Entry[]) => log[0].term;',
  'mine.ts': PROTOCOL.replace('(ctx,', '(ctx: any,'),
  'mine.js': PROTOCOL,
  'node.js': `import 'node:fs';\n${PROTOCOL}`,
  'start.txt': 'protocol mine\nnodes a\nrun 1s\n',
};
const program = await commandLine();

/** Returns a function that runs a command in a new project. @param {import('node:test').TestContext} context */
function project(context, { hasEsbuild = true } = {}) {
  const cwd = mkdtempSync(path.join(tmpdir(), 'bundling-'));
  context.after(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(cwd, name), text);
  mkdirSync(path.join(cwd, 'node_modules'));
  if (hasEsbuild)
    symlinkSync(path.join(ROOT, 'node_modules/esbuild'), path.join(cwd, 'node_modules/esbuild'), 'junction');
  // The launcher gives its own program the same two variables.
  const env = { ...process.env, CONSENSUS_LAB_NODE: process.execPath, CONSENSUS_LAB_LAUNCHER: LAUNCHER };
  return (/** @type {string} */ line) => spawnSync(program, line.split(' '), { cwd, env, encoding: 'utf8' });
}

for (const file of ['mine.ts', 'mine.js']) {
  test(`a failure of ${file} has the author’s files, lines and code`, (context) => {
    const { stdout, stderr } = project(context)(`test ${file} --threads 1`);
    assert.match(stderr, new RegExp(`log.ts:2: TypeError.*called from ${file}:7`));
    assert.match(stdout, /2 \| export const first = \(log: Entry\[\]\)/);
  });
}

test('a figure carries the bundle', (context) => {
  const { stdout } = project(context)('render --plugin mine.ts --as html start.txt');
  assert.match(atob(/base64,([^"]*)/.exec(stdout)?.[1] ?? ''), /first = \(log\) =>/);
});

test('a missing esbuild and an impossible import each get one message', (context) => {
  const missing = project(context, { hasEsbuild: false })('test mine.ts');
  assert.equal(missing.status, 2);
  assert.match(missing.stderr, /^mine.ts: .*npm install --save-dev esbuild\n$/);
  assert.match(project(context)('test node.js').stderr, /^node.js:1: Could not resolve "node:fs".*\n$/);
});
