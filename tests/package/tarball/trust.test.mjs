// `--trust` of the npm program: the random walks leave the sandbox, and nothing else does.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import { buildSync } from 'esbuild';
import { ROOT } from '../../../xtask/shell.mjs';
import { toy } from '../../support/plugins.mjs';
import { call, publishedProject, writeFiles } from '../install/projects.mjs';

const ONLY_WALKS = ['--states=0', '--events=0'];

async function find(protocol, code, ...args) {
  const project = await publishedProject();
  const cwd = path.join(project, 'trusted');
  writeFiles(cwd, { 'mine.js': code });
  const launcher = path.join(project, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
  const command = ['find', '--plugin=mine.js', `--protocol=${protocol}`, ...ONLY_WALKS, ...args];
  return call([process.execPath, launcher, ...command], { cwd });
}

describe('--trust', () => {
  test('finds a bug with the same kind of script as the sandbox', async () => {
    const raft = readFileSync(path.join(ROOT, 'tests', 'data', 'planted', 'raft.js'), 'utf8');
    const { status, stdout, stderr } = await find('myraft', raft, '--trust', '--threads=2', '--off=compare_last_term');
    assert.deepEqual([status, stderr], [0, '']);
    assert.match(stdout, /^verdict +broken/m);
  });

  test('finds a read that is confirmed by the response to an earlier one', async () => {
    const code = readFileSync(path.join(ROOT, 'tests', 'data', 'planted', 'stale', 'multipaxos.js'), 'utf8');
    const args = ['--trust', '--threads=1', '--off=beat_in_ballot', '--seed=2075965076', '--moves=3000000'];
    const { status, stdout, stderr } = await find('multipaxos', code, ...args);
    assert.deepEqual([status, stderr], [0, '']);
    assert.match(stdout, /^expect +(broken )?property linearizable/m);
  });

  test('is the only way out of the sandbox, and a failure out there is no verdict', async () => {
    const code = toy('if (globalThis.process) s.n = -1');
    const sandboxed = await find('toy', code, '--threads=1', '--moves=1000');
    assert.deepEqual([sandboxed.status, sandboxed.stderr], [1, '']);
    const trusted = await find('toy', code, '--threads=1', '--moves=1000', '--trust');
    assert.equal(trusted.status, 1);
    assert.match(trusted.stderr, /a fast random walk differs from the simulator/);
  });

  test('prints once what Node.js throws and the sandbox does not', async () => {
    const code = toy("if (globalThis.process) throw new Error('this is Node.js')");
    const { status, stderr } = await find('toy', code, '--threads=1', '--moves=20000', '--trust');
    assert.equal(status, 1);
    assert.equal(stderr.match(/Error: this is Node\.js/g)?.length, 1, stderr);
  });

  test('runs common packages, as the sandbox does', async () => {
    const entryPoints = [path.join(ROOT, 'tests', 'data', 'packages', 'greet.js')];
    const [{ text }] = buildSync({ entryPoints, bundle: true, format: 'esm', write: false }).outputFiles;
    for (const flags of [[], ['--trust']]) {
      const { status, stdout, stderr } = await find('greet', text, '--threads=1', ...flags);
      assert.deepEqual([status, stderr], [0, '']);
      assert.match(stdout, /^# few is violated/);
    }
  });

  test('keeps its engine while test plays long runs, which search too', async () => {
    const project = await publishedProject();
    const cwd = path.join(project, 'trusted');
    writeFiles(cwd, {
      'kvraft.js': readFileSync(path.join(ROOT, 'tests', 'data', 'planted', 'deep', 'kvraft.js'), 'utf8'),
    });
    const launcher = path.join(project, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
    const command = ['test', 'kvraft.js', '--trust', '--threads=1', '--time-limit=8s'];
    const { stdout, stderr } = await call([process.execPath, launcher, ...command], { cwd });
    assert.doesNotMatch(stdout, /^FAILED/m);
    assert.doesNotMatch(stderr, /warning/);
  });

  for (const [body, message] of [
    ['for (;;);', /out of fuel/],
    ['for (const all = []; ; ) all.push(new Array(1e5).fill(0.5))', /out of (memory|fuel)/],
  ]) {
    test(`ends “${body}” with an error`, async () => {
      const { status, stderr } = await find('toy', toy(`if (++s.n === 3) { ${body} }`), '--threads=1', '--trust');
      assert.equal(status, 2, stderr);
      assert.match(stderr, message);
    });
  }

  const calm = (poke) => `export default {
    name: 'toy',
    init: () => ({ n: 0 }),
    requests: { poke(ctx, s) { ${poke} } },
    invariants: { calm: (states) => states.every((s) => s.n < 2) },
  };`;
  const starter = readFileSync(path.join(ROOT, 'src', 'plugin', 'starter.js'), 'utf8');
  const finding = ['find', '--plugin=mine.js', '--protocol=toy', ...ONLY_WALKS, '--moves=1000'];
  const testing = ['test', 'mine.js', '--time-limit=1ms'];
  for (const [name, args, code, expected] of [
    ['find with a bug', finding, calm('s.n += 1;'), [0, 'violated']],
    ['find without a bug', finding, calm('s.n = 1 - s.n;'), [1, 'undecided']],
    ['test with a bug', testing, calm('s.n += 2;'), [1, 'violated']],
    ['test without a bug', testing, starter, [0, 'held']],
    ['test with a syntax error', testing, calm('s.n +='), [2, 'undecided']],
  ]) {
    test(`${name} has its status and outcome`, async () => {
      const project = await publishedProject();
      // In a shared folder, `test` would replay the failure that another case has saved.
      const cwd = path.join(project, `trusted ${name}`);
      writeFiles(cwd, { 'mine.js': code });
      const launcher = path.join(project, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
      const ended = await call([process.execPath, launcher, ...args, '--trust', '--json', '--threads=1'], { cwd });
      assert.deepEqual([ended.status, JSON.parse(ended.stdout).outcome], expected);
      assert.doesNotMatch(ended.stderr, /Only the npm program has --trust/);
    });
  }
});
