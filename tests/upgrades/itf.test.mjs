// An ITF file that a release exported still opens as a trace, and its `#meta.lab` plays the same run again.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { commandLine } from '../../xtask/build/index.mjs';
import { Cli } from '../../xtask/cli.mjs';
import { releases } from '../../xtask/release/releases.mjs';
import { inScratch } from '../../xtask/scratch.mjs';
import { openLab } from '../support/core.mjs';

/** Variables that hold prose, which may be reworded. */
const PROSE = ['action', 'messages'];

const program = await commandLine();

for (const release of releases().filter((one) => one.has('run.itf.json'))) {
  const itf = release.json('run.itf.json');

  test(`the ITF file of ${release.name} opens in the command line and in the trace core`, async () => {
    const printed = new Cli(program, release.folder).call(['trace', 'run.itf.json']);
    assert.equal(printed.status, 0, printed.stderr);
    assert.match(printed.stdout, /leader/);
    const trace = await openLab(release.text('run.itf.json'));
    await trace.finish();
    trace.seek(itf.states.length - 1);
    const frame = trace.frame();
    trace.dispose();
    assert.equal(frame.frame, itf.states.length - 1);
    assert.match(JSON.stringify(frame.rows), /"leader"/);
  });

  test(`the script in the ITF file of ${release.name} plays the same states`, () =>
    inScratch((folder) => {
      const { script, seed } = itf['#meta'].lab;
      const { status, stderr } = new Cli(program, folder).call(['run', '--itf', 'OUT', '--seed', seed, '-'], script);
      assert.equal(status, 0, stderr);
      const again = JSON.parse(readFileSync(path.join(folder, 'OUT'), 'utf8'));
      const names = ['#meta', ...itf.vars].filter((name) => !PROSE.includes(name));
      const values = (/** @type {Record<string, unknown>} */ state) => names.map((name) => state[name]);
      assert.deepEqual(again.states.map(values), itf.states.map(values));
    }));
}
