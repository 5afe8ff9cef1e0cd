// Concurrent tasks are each charged the CPU time of their own processes.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { measured, timeTable } from '../../xtask/test/times.mjs';
import { poll } from '../support/poll.mjs';

const node = (code) => promisify(execFile)(process.execPath, ['--eval', code]);

/** Code that computes until its process has used this much CPU time, however busy the machine is. */
const burn = (ms) => `while (process.cpuUsage().user + process.cpuUsage().system < ${ms * 1000});`;

const spawn = (code) => `child_process.spawn(process.execPath, ['--eval', ${JSON.stringify(code)}]);`;
const EXIT_WITH_STDIN = `process.stdin.on('end', process.exit).resume();`;

const cpuSeconds = (name) => Number(new RegExp(`([\\d.]+) s CPU .* ${name}$`, 'm').exec(timeTable())?.[1]);

test('a task is charged for its descendants, also for one that nobody waits for', async () => {
  const parent = measured('parent', () => node(spawn(burn(200))));
  if (process.platform !== 'linux') {
    await parent;
    return assert.match(timeTable(), /^ +[\d.]+ s wall {2}parent\n$/);
  }
  await measured('browser', async () => {
    const browser = node(spawn(burn(600) + EXIT_WITH_STDIN) + EXIT_WITH_STDIN);
    try {
      await parent;
      await poll(() => cpuSeconds('browser') >= 0.6).equal(true);
      // Each exit takes a sample, which must not count the same time again.
      await measured('other', () => Promise.all([node(''), node('')]));
    } finally {
      browser.child.stdin.end();
      await browser;
    }
  });
  assert.ok(cpuSeconds('parent') >= 0.2, timeTable());
  assert.ok(cpuSeconds('browser') >= 0.6 && cpuSeconds('browser') < 1.2, timeTable());
  assert.match(timeTable(), /browser.*parent/s);
});
