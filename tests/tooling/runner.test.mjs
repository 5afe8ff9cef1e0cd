// The runner builds what a file declares, prints a failure before other tests end, and lets none go unnoticed.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { inScratch } from '../../xtask/scratch.mjs';
import { ROOT, must } from '../../xtask/shell.mjs';
import { headerOf, testFilesIn } from '../../xtask/test/files.mjs';
import { withBases } from '../../xtask/test/needs.mjs';
import { PARTS, partsAt } from '../../xtask/test/parts.mjs';
import { poll } from '../support/poll.mjs';

const filesOf = (parts) => testFilesIn(parts.flatMap(({ folders }) => folders ?? []));

test('every test file belongs to one part, and declares only needs that exist', async () => {
  const { output } = await must('Listing the tests', 'git', ['ls-files', 'tests/*.test.mjs'], { mode: 'capture' });
  const inParts = filesOf(Object.values(PARTS));
  const forgotten = output.split('\n').filter((file) => file && !inParts.includes(file));
  assert.deepEqual(forgotten, []);
  assert.equal(new Set(inParts).size, inParts.length);
  for (const file of inParts) assert.doesNotThrow(() => withBases(headerOf(file).needs), file);
  assert.throws(() => withBases(['rafd']), /Unknown need "rafd": expected one of .*program/);
});

test('only the files of the part node choose their tier in a header', () => {
  const others = filesOf(Object.values(PARTS).filter((part) => part !== PARTS.node));
  assert.deepEqual(
    others.filter((file) => headerOf(file).isLong),
    [],
  );
});

test('a named file gets only what it declares', () => {
  // In a release job it would get all.
  delete process.env.CONSENSUS_LAB_TESTS;
  const needsOf = (file) => {
    const needs = Object.values(partsAt([path.join(ROOT, file)])).flatMap((part) => part.needs);
    return needs;
  };
  assert.deepEqual(needsOf('tests/tooling/poll.test.mjs'), ['build']);
  assert.deepEqual(needsOf('tests/docs/readme.test.mjs'), ['build', 'program']);
  assert.throws(() => needsOf('tests/engine/main.rs'), /has no JavaScript tests/);
  assert.throws(() => needsOf('tests/nothing.test.mjs'), /does not exist/);
});

/**
 * Runs test files as a part does, with their output held back.
 * @param {string} scratch
 * @param {Record<string, string>} sources - the code of each file, by its name
 * @param {import('../../xtask/test/node-tests.mjs').Options} [options]
 */
function startRun(scratch, sources, options = {}) {
  const write = (name, code) => {
    writeFileSync(path.join(scratch, name), code);
    return path.join(scratch, name);
  };
  const files = Object.entries(sources).map(([name, code]) =>
    write(`${name}.mjs`, `import { after, describe, it } from 'node:test';\n${code}`),
  );
  const runner = `import { collected } from '${import.meta.resolve('../../xtask/shell.mjs')}';
    import { nodeTests } from '${import.meta.resolve('../../xtask/test/node-tests.mjs')}';
    const count = await collected(() => nodeTests(...${JSON.stringify([files, options])}));
    console.log('\\n' + JSON.stringify(count));`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const child = spawn(process.execPath, [write('runner.mjs', runner)], { env });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => (output += text));
  const run = { errors: '', count: once(child, 'close').then(() => JSON.parse(output.trimEnd().split('\n').at(-1))) };
  child.stderr.setEncoding('utf8').on('data', (text) => (run.errors += text));
  return run;
}

const WAITS = `import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
it('waits', async () => { while (!existsSync(new URL('go', import.meta.url))) await sleep(10); });`;

const FAILS = `describe('keys', () => { it('fails', () => { throw new Error('the cause'); }); });`;

test('a failure is printed once, while an earlier test still runs, and is kept for the end', () =>
  inScratch(async (scratch) => {
    const run = startRun(scratch, { waits: WAITS, fails: FAILS }, { together: 2 });
    const report = /keys: fails \(.*fails\.mjs:2\)\nError: the cause/;
    try {
      await poll(() => run.errors).match(report);
    } finally {
      writeFileSync(path.join(scratch, 'go'), '');
      await run.count;
    }
    const { passed, failed, reports, timings } = await run.count;
    assert.deepEqual([passed, failed, run.errors.match(/✖/g).length], [1, 1, 1]);
    assert.match(reports[0], report);
    assert.deepEqual(
      timings.map(({ name }) => name),
      ['in one process: waits', 'keys: fails'],
    );
  }));

/** Files in which no assertion fails, each with what its report must say. */
const UNSOUND = {
  skipped: [`it.skip('a', () => {});`, /was skipped/],
  suite: [`it('a', () => {}); describe.skip('b', () => {});`, /was skipped/],
  todo: [`it.todo('a');`, /was skipped/],
  empty: ['', /ran no test/],
  hollow: [`describe('a', () => {});`, /ran no test/],
  exits: [`it('a', () => {}); it('b', () => new Promise(() => setTimeout(process.exit, 20, 0)));`, /ended early/],
  crashes: [`throw new Error('while loading');`, /Error: while loading/],
  late: [`it('a', () => { setTimeout(() => { throw new Error('too late'); }, 20); });`, /too late/],
  hook: [`it('a', () => {}); after(() => { throw new Error('in the hook'); });`, /in the hook/],
};

test('a skipped test fails, and so does a file that crashes, exits early or has no test', () =>
  inScratch(async (scratch) => {
    const sources = Object.fromEntries(Object.entries(UNSOUND).map(([name, [code]]) => [name, code]));
    const { failed, reports } = await startRun(scratch, { ...sources, sound: `it('a', () => {});` }).count;
    for (const [name, [, expected]] of Object.entries(UNSOUND))
      assert.match(reports.find((report) => report.includes(`${name}.mjs`)) ?? `${name} has passed`, expected);
    assert.equal(failed, Object.keys(UNSOUND).length);
  }));
