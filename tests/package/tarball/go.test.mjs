// `npx consensus-lab go` from the tarball reports what the native program does.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { NO_GO, ensureGo } from '../../../xtask/test/go.mjs';
import { INSTALL, assertPrints, sessionOf } from '../../support/readme.mjs';
import { ENV, PROGRAM, UNHURRIED, UNORDERED, student } from '../../go/student.mjs';
import { NPX, call, createFolder, lazy, offline, publishedProject, succeed } from '../install/projects.mjs';

/** Installs as the manual tells a student to. Returns the program. */
const installGlobally = lazy(async () => {
  const prefix = createFolder('global');
  await succeed(INSTALL.command('npm install --global'), {
    cwd: await publishedProject(),
    env: { ...offline(), npm_config_prefix: prefix },
  });
  return path.join(prefix, process.platform === 'win32' ? '' : 'bin', 'consensus-lab');
});

test('after a global install, go prints what the manual shows', async (t) => {
  if (!(await ensureGo())) return t.skip(NO_GO);
  const { command, shown } = sessionOf('go');
  const env = { ...ENV, PATH: path.dirname(await installGlobally()) + path.delimiter + process.env['PATH'] };
  const { status, stdout, stderr } = await call(command, { cwd: student(UNORDERED), env });
  assert.equal(status, 1, stderr);
  assertPrints(stderr + stdout, shown);
});

test('npx consensus-lab go reports a failure, and how to open it', async (t) => {
  if (!(await ensureGo())) return t.skip(NO_GO);
  const options = { cwd: await publishedProject(), env: { ...ENV, PATH: process.env['PATH'] } };
  const { status, stdout, stderr } = await call([...NPX, 'go', student(UNORDERED), '--runs', '16'], options);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /^FAILED: Applied in order[\s\S]*How it happened[\s\S]*serve --open --plugin/m);
});

test('after a global install, go leaves the repository untouched', async (t) => {
  if (!(await ensureGo())) return t.skip(NO_GO);
  const cwd = student();
  const before = readdirSync(cwd, { recursive: true });
  await succeed([await installGlobally(), 'go', '--runs', '1'], { cwd, env: { ...ENV, PATH: process.env['PATH'] } });
  assert.deepEqual(readdirSync(cwd, { recursive: true }), before);
});

test('go finds the same after a global install as natively, on two threads', async (t) => {
  if (!(await ensureGo())) return t.skip(NO_GO);
  const installed = await installGlobally();
  const env = { ...ENV, PATH: process.env['PATH'] };
  for (const [status, cwd] of [student(), student(UNORDERED)].entries()) {
    const reports = [];
    for (const program of [PROGRAM, installed]) {
      const search = ['--fresh', '--runs', '16', '--threads', '2', ...UNHURRIED];
      const result = await call([program, 'go', '--json', ...search], { cwd, env });
      assert.equal(result.status, status, result.stderr);
      reports.push({ ...JSON.parse(result.stdout.replaceAll(/failure-\d+/g, '')), realMs: null });
    }
    assert.deepEqual(reports[1], reports[0]);
  }
});
