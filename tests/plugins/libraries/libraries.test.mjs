// The plug-ins that wrap real libraries show their known faults, and the crate of `new --rust` builds on its own.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { commandLine, targetFolder } from '../../../xtask/build/cargo.mjs';
import { LIBRARIES, buildLibraries } from '../../../xtask/build/libraries.mjs';
import { WASM_TARGET } from '../../../xtask/setup.mjs';

const program = await commandLine();
const examples = await buildLibraries();
const lab = (args, options) => spawnSync(program, args, { encoding: 'utf8', cwd: LIBRARIES, ...options });

/** The exit status of each scenario, and what it prints. */
const EXPECTED = {
  'omnipaxos-0.2.0-lost-entry': [0, /At index 0, a has decided y and c has decided x.*broken, as declared/s],
  'omnipaxos-0.2.1-lost-entry': [0, /a decides x y.*✅ holds/s],
  'omnipaxos-0.2.0-unchosen-entry': [0, /At index 0, .* has decided .*broken, as declared/s],
  'omnipaxos-0.2.1-unchosen-entry': [0, /At index 1, .* has decided .*broken, as declared/s],
  'raft-rs-0.7.0-stale-read': [0, /a answers “read” with “”, which fits no order.*broken, as declared/s],
  'raft-rs-0.7.0-pre-vote-panic': [2, /panicked at raft-0\.7\.0\/src\/raft\.rs:\d+: term should be set/],
};

for (const { plugin, scenario } of examples) {
  test(scenario, () => {
    const { status, stdout, stderr } = lab(['run', '--tables', '--plugin', `${plugin}.wasm`, `${scenario}.txt`]);
    assert.equal(status, EXPECTED[scenario][0], stdout + stderr);
    assert.match(stdout + stderr, EXPECTED[scenario][1]);
  });
}

test('raft-rs answers the read correctly if the duplicate never arrives', () => {
  const script = readFileSync(path.join(LIBRARIES, 'raft-rs-0.7.0-stale-read.txt'), 'utf8');
  const actions = script.replace(/^(at 220ms|expect|verdict).*\n/gm, '');
  const input = `${actions}expect answer read at a is pending\nexpect property fresh_reads\nverdict holds\n`;
  const { status, stdout, stderr } = lab(['run', '--plugin', 'raft-rs-0.7.0.wasm', '-'], { input });
  assert.equal(status, 0, stdout + stderr);
});

/** The counterexample that `find` prints, given only the plug-in. Its limit is on events, and not on time. */
function find(plugin, protocol, ...more) {
  const limits = ['--states', '100', '--moves', '100', '--events', '100000', '--threads', '1'];
  const found = lab(['find', '--plugin', `${plugin}.wasm`, '--protocol', protocol, ...limits, ...more]);
  assert.equal(found.status, 0, found.stdout + found.stderr);
  assert.equal(lab(['run', '--plugin', `${plugin}.wasm`, '-'], { input: found.stdout }).status, 0);
  return found.stdout;
}

/** Whether a counterexample's steps violate nothing. */
function holds(plugin, script) {
  const input = script.replace(/^expect +broken/m, 'expect from 0s').replace(/^verdict.*/m, 'verdict holds');
  return lab(['run', '--plugin', `${plugin}.wasm`, '-'], { input }).status === 0;
}

test('the search finds the stale read of raft-rs, which needs its duplicate', () => {
  const scripts = ['1', '4'].map((seed) => find('raft-rs-0.7.0', 'raft-rs', '--seed', seed));
  assert.notEqual(scripts[0], scripts[1]);
  for (const script of scripts) {
    assert.match(script, /^# fresh_reads is violated/);
    assert.match(script, /duplicate MsgReadIndex /);
    assert.ok(holds('raft-rs-0.7.0', script.replace(/^at .*(duplicate|delay) MsgReadIndex .*\n/gm, '')), script);
  }
});

test('the search finds the fault that omnipaxos 0.2.1 corrects, and another in that version', () => {
  const script = find('omnipaxos-0.2.0', 'omnipaxos', '--property', 'agreement');
  assert.match(script, /^# agreement is violated/);
  assert.ok(holds('omnipaxos-0.2.1', script), script);
  assert.match(find('omnipaxos-0.2.1', 'omnipaxos', '--property', 'agreement'), /^# agreement is violated/);
  assert.match(find('omnipaxos-0.2.1', 'omnipaxos', '--property', 'integrity'), /^# integrity is violated/);
});

for (const crate of ['omnipaxos', 'raft-rs']) {
  test(`each invariant of ${crate} notices a violation of its definition`, async () => {
    const args = ['test', '--quiet', '--lib', '--target-dir', path.join(await targetFolder(), 'libraries')];
    const { status, stdout, stderr } = spawnSync('cargo', args, {
      encoding: 'utf8',
      cwd: path.join('examples', crate),
    });
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /ok\. [1-9]\d* passed/);
  });
}

test('the Rust starter builds, has a counterexample, and is not overwritten', async (t) => {
  const cwd = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  assert.equal(lab(['new', '--rust', 'ballot'], { cwd }).status, 0);
  assert.equal(lab(['new', '--rust', 'ballot'], { cwd }).status, 2);

  const target = path.join(await targetFolder(), 'libraries');
  const build = ['build', '--quiet', '--target', WASM_TARGET, '--target-dir', target];
  const built = spawnSync('cargo', build, { encoding: 'utf8', cwd: path.join(cwd, 'ballot') });
  assert.deepEqual([built.status, built.stderr], [0, '']);

  const plugin = path.join(target, WASM_TARGET, 'debug', 'plugin.wasm');
  const found = lab(['find', '--plugin', plugin, '--protocol', 'ballot', '--off', 'vote_once', '--timers', '2']);
  assert.match(found.stdout, /one_leader is violated after 6 steps/, found.stderr);
});
