// The runner builds what a file declares, prints a failure before later tests end, and resumes a stopped run.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { workspace } from '../../xtask/build/cargo.mjs';
import { buildOrder } from '../../xtask/build/modules.mjs';
import { inScratch } from '../../xtask/scratch.mjs';
import { ROOT, must } from '../../xtask/shell.mjs';
import { headerOf, testFilesIn } from '../../xtask/test/files.mjs';
import { withBases } from '../../xtask/test/needs.mjs';
import { PARTS, partsAt } from '../../xtask/test/parts.mjs';
import { openProgress, resumable } from '../../xtask/test/progress.mjs';
import { poll } from '../support/poll.mjs';

const MODULES = buildOrder(await workspace());
const filesOf = (parts) => testFilesIn(parts.flatMap(({ folders }) => folders ?? []));

test('every test file belongs to one part, and declares only needs that exist', async () => {
  const { output } = await must('Listing the tests', 'git', ['ls-files', 'tests/*.test.mjs'], { mode: 'capture' });
  const inParts = filesOf(Object.values(PARTS));
  const forgotten = output.split('\n').filter((file) => file && !inParts.includes(file));
  assert.deepEqual(forgotten, []);
  assert.equal(new Set(inParts).size, inParts.length);
  for (const file of inParts) assert.doesNotThrow(() => withBases(headerOf(file).needs, MODULES), file);
  assert.throws(() => withBases(['rafd'], MODULES), /Unknown need "rafd": expected one of .*raft/);
});

test('only the files of the part node choose their tier in a header', () => {
  const others = filesOf(Object.values(PARTS).filter((part) => part !== PARTS.node));
  assert.deepEqual(
    others.filter((file) => headerOf(file).isLong),
    [],
  );
});

test('a named file gets only its own modules', () => {
  // In a release job it would get all.
  delete process.env.CONSENSUS_LAB_TESTS;
  const modulesFor = (file) => {
    const needs = Object.values(partsAt([path.join(ROOT, file)])).flatMap((part) => part.needs);
    return [...withBases(needs, MODULES)].filter((need) => [...MODULES, 'modules', 'program'].includes(need));
  };
  assert.deepEqual(modulesFor('tests/tooling/poll.test.mjs'), []);
  assert.deepEqual(modulesFor('tests/page/node/navigation.test.mjs'), ['raft']);
  assert.throws(() => modulesFor('tests/engine/main.rs'), /has no JavaScript tests/);
  assert.throws(() => modulesFor('tests/nothing.test.mjs'), /does not exist/);
});

test('a resumed run keeps its results and its seed, and refuses changed files', () =>
  inScratch(async (scratch) => {
    const folder = path.join(scratch, 'progress');
    const result = async (count) => (await resumable('a', async () => ({ count }))).count;
    assert.equal(openProgress(folder, { source: 'one', isResumed: false, seed: '7' }), '7');
    await assert.rejects(resumable('a', () => Promise.reject(new Error('stopped'))));
    assert.equal(await result(1), 1);
    assert.equal(openProgress(folder, { source: 'one', isResumed: true, seed: '8' }), '7');
    assert.equal(await result(2), 1);
    assert.throws(() => openProgress(folder, { source: 'two', isResumed: true }), /have changed/);
    assert.equal(openProgress(folder, { source: 'one', isResumed: false, seed: '9' }), '9');
    assert.equal(await result(3), 3);
  }));

/** A test file whose second test fails while its first waits for the file `go`. */
const WAITING = `import { existsSync } from 'node:fs';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
describe('both', { concurrency: 2 }, () => {
  it('waits', async () => { while (!existsSync(new URL('go', import.meta.url))) await sleep(10); });
  it('fails early', () => { throw new Error('the cause'); });
});`;

/** A test file that fails the first time, and counts its runs. */
const FLAKY = `import { appendFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
const runs = new URL('runs', import.meta.url);
appendFileSync(runs, 'x');
test('flaky', () => { if (readFileSync(runs, 'utf8') === 'x') throw new Error('first try'); });`;

/** Runs two test files as a part does, with their output held back. */
function startRun(scratch) {
  const files = ['flaky.mjs', 'waiting.mjs'].map((name) => path.join(scratch, name));
  const runner = `import { collected } from './xtask/shell.mjs';
    import { nodeTests } from './xtask/test/node-tests.mjs';
    const { passed, failed } = await collected(() => nodeTests(${JSON.stringify(files)}));
    console.log(passed, 'passed,', failed, 'failed');`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, CONSENSUS_LAB_PROGRESS: path.join(scratch, 'progress') };
  const child = spawn(process.execPath, ['--input-type=module', '--eval', runner], { cwd: ROOT, env });
  const run = { child, closed: once(child, 'close'), output: '' };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (run.output += text));
  return run;
}

test('a failure is printed while other tests run, and stays a failure after the run is stopped and resumed', () =>
  inScratch(async (scratch) => {
    writeFileSync(path.join(scratch, 'flaky.mjs'), FLAKY);
    writeFileSync(path.join(scratch, 'waiting.mjs'), WAITING);
    const stopped = startRun(scratch);
    try {
      await poll(() => stopped.output).match(/✖ fails early \(.*waiting\.mjs:\d+\)\nError: the cause/);
      // Only the result of flaky.mjs can be saved by now.
      await poll(() => readdirSync(path.join(scratch, 'progress')).join()).match(/\.json$/);
    } finally {
      stopped.child.kill();
      writeFileSync(path.join(scratch, 'go'), '');
      await stopped.closed;
    }
    const resumed = startRun(scratch);
    await resumed.closed;
    assert.match(resumed.output, /^1 passed, 2 failed$/m);
    assert.equal(resumed.output.match(/✖ fails early \(.*waiting\.mjs/g).length, 1);
    assert.equal(readFileSync(path.join(scratch, 'runs'), 'utf8'), 'x');
  }));
