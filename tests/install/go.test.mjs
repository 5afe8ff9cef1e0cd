// `npx consensus-lab go` from the tarball reports what the native program does.

import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { NO_GO, ensureGo } from '../../xtask/test/go.mjs';
import { ENV, PROGRAM, UNORDERED, student } from '../go/student.mjs';
import { call, publishedProject } from './projects.mjs';

test('go finds the same under npx as natively, on two threads', async (t) => {
  if (!(await ensureGo())) return t.skip(NO_GO);
  const installed = path.join(await publishedProject(), 'node_modules', '.bin', 'consensus-lab');
  const env = { ...ENV, PATH: process.env['PATH'] };
  for (const [status, cwd] of [student(), student(UNORDERED)].entries()) {
    const reports = [];
    for (const program of [PROGRAM, installed]) {
      const result = await call([program, 'go', '--json', '--fresh', '--runs', '16', '--threads', '2'], { cwd, env });
      assert.equal(result.status, status, result.stderr);
      reports.push({ ...JSON.parse(result.stdout.replaceAll(/failure-\d+/g, '')), realMs: null });
    }
    assert.deepEqual(reports[1], reports[0]);
  }
});
