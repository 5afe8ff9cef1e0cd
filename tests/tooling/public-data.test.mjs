// `npm run test:public` fails, and says why, when its data is missing or incomplete.
//
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

const SCRIPT = fileURLToPath(new URL('../../xtask/main.mjs', import.meta.url));
const scratch = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

/** Runs the command, which must fail, and returns its message. @param {string[]} args */
function failure(...args) {
  const { status, stderr } = spawnSync(process.execPath, [SCRIPT, 'public-data', ...args], { encoding: 'utf8' });
  assert.equal(status, 1);
  return stderr;
}

/** A data folder that contains at most a list of verdicts. @param {string[]} [rows] */
function folderWith(rows) {
  const folder = mkdtempSync(path.join(scratch, 'data-'));
  for (const name of ['histories/etcd', 'traces']) mkdirSync(path.join(folder, name), { recursive: true });
  if (rows) writeFileSync(path.join(folder, 'histories/etcd/verdicts.csv'), ['file,linearizable', ...rows].join('\n'));
  return folder;
}

test('wrong arguments print the usage', () => {
  for (const args of [[], [scratch, '--cli'], [scratch, 'other']]) assert.match(failure(...args), /Usage: /);
});

test('a missing folder is named', () => {
  assert.match(failure(path.join(scratch, 'absent')), /There is no folder .*absent\./);
  assert.match(failure(scratch), /There is no folder .*histories\./);
});

test('missing files are listed', () => {
  const message = failure(folderWith());
  for (const file of ['verdicts.csv', 'c10-bad.txt', 'etcd-raft-example.ndjson', 'SumTypes0.itf.json', 'knossos-'])
    assert.ok(message.includes(file), message);
  const rows = Array.from({ length: 102 }, (_, index) => `${index}.log,${index < 23}`);
  assert.match(failure(folderWith(rows)), /Missing in .*histories\/etcd\/101\.log/s);
});

test('an incomplete or malformed list of verdicts is refused', () => {
  assert.match(failure(folderWith(['a.log,true'])), /lists 1 histories, 1 linearizable; expected 102 and 23/);
  assert.match(failure(folderWith(['a.log,maybe'])), /verdicts\.csv:2: expected FILE,true or FILE,false/);
});
