// Hands the failures that tests have found to tests/explanations, which checks their chains and captions against the run.

import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { run } from '../../xtask/shell.mjs';
import { auditProgram } from '../../xtask/test/native.mjs';
import { scratch } from './student.mjs';

const FOLDER = path.join(scratch, 'audit');
let kept = 0;

/** Copies the script and the module that `go` has saved for a failure. */
export function keepForAudit(name, { scriptFile, moduleFile }) {
  const stem = path.join(FOLDER, name.replaceAll(/\W+/g, '-'));
  mkdirSync(FOLDER, { recursive: true });
  copyFileSync(scriptFile, `${stem}.txt`);
  copyFileSync(moduleFile, `${stem}.wasm`);
  kept += 1;
}

export async function auditKept() {
  assert.ok(kept > 0, 'no failure was kept');
  const args = ['--exact', 'inputs::files::folder', '--nocapture'];
  const env = { CONSENSUS_LAB_AUDIT_FOLDER: FOLDER };
  const { status, output } = await run(await auditProgram(), args, { mode: 'capture', env });
  assert.equal(status, 0, output);
  assert.ok(output.includes(`Audited ${kept} scripts.`), output);
}
