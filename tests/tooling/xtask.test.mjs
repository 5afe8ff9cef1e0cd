// The queue of the tests, and the summary of a test run.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { PARTS } from '../../xtask/test/parts.mjs';
import { runQueue } from '../../xtask/test/queue.mjs';
import { JOBS } from '../../xtask/test/release-jobs.mjs';
import { countLibtest, slowest, sum, summary } from '../../xtask/test/results.mjs';

test('a part that did not run is not reported as passed', () => {
  const of = (count) => summary([{ name: 'fuzz', count }], ['hosts']);
  assert.equal(of({ passed: 3, failed: 0 }).status, 0);
  assert.match(of({ passed: 3, failed: 0 }).text, /^not run: hosts$/m);
  for (const count of [
    { passed: 0, failed: 0, notRun: 'no tool' },
    { passed: 0, failed: 0 },
  ]) {
    assert.match(of(count).text, /^fuzz +not run: /);
    assert.equal(of(count).status, 2);
  }
  assert.match(of({ passed: 1, failed: 0, notRun: 'no data' }).text, /partly not run: no data/);
  assert.equal(of({ passed: 0, failed: 1, notRun: 'no data' }).status, 1);
});

test('a free slot takes the first job that is ready and whose lock is free', async () => {
  const ends = new Map();
  let build;
  const job = (name, lock, ready) => ({ lock, ready, run: () => new Promise((end) => ends.set(name, end)) });
  const late = job('late', undefined, new Promise((_, fail) => (build = fail)));
  const done = runQueue([late, job('a', 'cargo'), job('b', 'cargo'), job('c'), job('d')], 2);
  const startedAfter = async (action) => {
    action();
    await setImmediate().then(() => setImmediate());
    return [...ends.keys()].join(' ');
  };
  assert.equal(await startedAfter(() => {}), 'a c');
  assert.equal(await startedAfter(build), 'a c');
  assert.equal(await startedAfter(ends.get('c')), 'a c late');
  assert.equal(await startedAfter(ends.get('late')), 'a c late d');
  assert.equal(await startedAfter(ends.get('a')), 'a c late d b');
  for (const end of ends.values()) end();
  await done;
});

test('the slowest tests are listed across parts', () => {
  const libtest = 'test a::quick ... ok <0.100s>\ntest a::slow ... ok <2.000s>\n';
  const text = slowest([
    { name: 'e2e', count: { timings: [{ name: 'links: firefox', ms: 1500.2 }] } },
    { name: 'rust', count: countLibtest(libtest, 0) },
  ]);
  assert.equal(text.replace(/ +/g, ' '), ' 2.0 s rust a::slow\n 1.5 s e2e links: firefox\n 0.1 s rust a::quick\n');
});

test('a failed test’s report is kept for the end of the run', () => {
  const libtest = 'failures:\n\n---- a stdout ----\nleft: 1\n---- b stdout ----\nleft: 2\nfailures:\n    a\n    b\n';
  const { reports } = sum([{ passed: 0, failed: 1, reports: ['keys'] }, countLibtest(libtest, 1)]);
  assert.deepEqual(reports, ['keys', '---- a stdout ----\nleft: 1\n', '---- b stdout ----\nleft: 2\n']);
});

test('an ignored test fails a run unless another run has it', () => {
  const output = 'test result: ok. 3 passed; 0 failed; 2 ignored';
  assert.deepEqual([countLibtest(output, 0).failed, countLibtest(output, 0, { mayIgnore: true }).failed], [2, 0]);
});

const workflow = (name) => readFileSync(new URL(`../../.github/workflows/${name}.yml`, import.meta.url), 'utf8');

test('every part runs in CI or in a release job, and a tag waits for each job', () => {
  const inJobs = Object.values(JOBS).flat();
  const run = new Set([...inJobs, ...Object.keys(PARTS).filter((name) => PARTS[name].tiers.length > 0)]);
  assert.deepEqual([...run].sort(), Object.keys(PARTS).sort());
  assert.deepEqual(/job: \[(.*)\]/.exec(workflow('release-tests'))[1].split(', '), Object.keys(JOBS));
  assert.match(workflow('release'), /tests:\s+uses: \S+release-tests\.yml.*release:\s+needs: tests/s);
});

test('the workflow’s jobs have each part of CI once', () => {
  const lists = workflow('ci').matchAll(/(?:parts:|npm test --) ([\w -]+)$/gm);
  const listed = [...lists].flatMap(([, names]) => names.split(' '));
  const inCi = Object.keys(PARTS).filter((name) => PARTS[name].tiers.length > 0);
  assert.deepEqual(listed.sort(), inCi.sort());
});
