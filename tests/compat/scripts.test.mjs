// Every released scenario script is read, and ends as it declares unless a listed correction explains it.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { commandLine } from '../../xtask/build/index.mjs';
import { Cli } from '../../xtask/release/cli.mjs';
import { releases } from '../../xtask/release/releases.mjs';
import { jsonLines } from '../../xtask/release/rustc.mjs';
import { inScratch } from '../../xtask/release/scratch.mjs';
import { currentScripts } from '../../xtask/release/scripts.mjs';
import { assertOnlyExceptions } from './exceptions.mjs';

/** A script without its title and its comment lines, which do not affect its run. @param {string} text */
const essence = (text) => text.replace(/^(#|title\s).*\n/gm, '');

const program = await commandLine();
/** tests/engine/scenarios.rs plays these. */
const played = new Set(currentScripts().map(([, text]) => essence(text)));

for (const release of releases()) {
  test(`the scripts of ${release.name} end as they declare`, async () => {
    /** @type {[string, string][]} */
    const scripts = Object.entries(release.json('scripts.json'));
    const changed = scripts.filter(([, text]) => !played.has(essence(text)));
    const reports = changed.length === 0 ? [] : await inScratch((folder) => play(changed, folder));
    assert.equal(reports.length, changed.length);
    const refused = reports.filter(({ error }) => error).map(({ id, words }) => `${id}: ${words}`);
    assert.deepEqual(refused, [], 'a correction may change how a script ends, but the script has to run');
    const failed = reports.filter(({ passed }) => !passed).map(({ id, words }) => ({ id, error: words }));
    assertOnlyExceptions(release, 'scripts', failed);
  });
}

/** @param {[string, string][]} scripts @param {string} folder */
function play(scripts, folder) {
  const files = scripts.map(([, text], at) => {
    writeFileSync(path.join(folder, `${at}.txt`), text);
    return `${at}.txt`;
  });
  return jsonLines(new Cli(program, folder).call(['run', '--json', ...files]).stdout)
    .filter(({ kind }) => kind === 'scenario')
    .map((report) => ({ ...report, id: scripts[files.indexOf(report.file)]?.[0] }));
}
