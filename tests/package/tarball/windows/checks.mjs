// What the command line has to do for users of Windows. smoke.mjs checks it on the system that it runs on, and
// windows.test.mjs with imitated Windows paths. This needs only Node.js.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * @typedef {object} Setup
 * @property {string[]} launch  the arguments with which Node.js starts the command line
 * @property {string} cwd  an empty folder
 * @property {string} sep  the separator that the user types
 */

const SCRIPT = 'protocol watercraft\nnodes Aïcha c\nrun 3s\nexpect host everyone is Aïcha\n';
const CONSOLE = fileURLToPath(new URL('console.cjs', import.meta.url));

/**
 * Runs the command line without a shell, and checks its exit status.
 * @param {Setup} setup
 * @param {string} args  separated by spaces; each `/` becomes the user's separator
 * @param {{status?: number, stdin?: number}} [options]
 */
function lab({ launch, cwd, sep }, args, { status = 0, stdin } = {}) {
  const command = [...launch, ...args.replaceAll('/', sep).split(' ')];
  const result = spawnSync(process.execPath, command, { cwd, encoding: 'utf8', stdio: [stdin ?? 'ignore'] });
  assert.equal(result.status, status, `${args}\n${result.error ?? ''}${result.stdout}${result.stderr}`);
  return result;
}

/** @type {Record<string, (setup: Setup) => void>} */
export const CHECKS = {
  'a console shows the output before input is read'(setup) {
    writeFileSync(path.join(setup.cwd, 'answer.txt'), SCRIPT);
    const stdin = openSync(path.join(setup.cwd, 'typed.txt'), 'w+');
    try {
      const launch = ['--require', CONSOLE, ...setup.launch];
      assert.match(lab({ ...setup, launch }, 'run answer.txt -', { stdin }).stdout, /^2 passed, 0 failed$/m);
    } finally {
      closeSync(stdin);
    }
  },

  'folders and wildcards give paths with one kind of separator'(setup) {
    mkdirSync(path.join(setup.cwd, 'runs', 'deep'), { recursive: true });
    writeFileSync(path.join(setup.cwd, 'runs', 'deep', 'é.txt'), SCRIPT);
    const paths = ['runs/', 'runs/deep', 'r*/*/?.txt', ...(setup.sep === '\\' ? ['runs/deep/*.TXT'] : [])];
    const lines = lab(setup, `run --json ${paths.join(' ')}`)
      .stdout.trim()
      .split('\n');
    const files = lines.slice(0, -1).map((line) => JSON.parse(line).file);
    assert.deepEqual(files, Array(paths.length).fill(['runs', 'deep', 'é.txt'].join(setup.sep)));
  },

  'swarm --save creates its folders'(setup) {
    const swarm = 'swarm --protocol raft --transport direct --rules=-candidate --seed 0 --no-shrink';
    lab(setup, `${swarm} --save out/new`, { status: 1 });
    assert.deepEqual(readdirSync(path.join(setup.cwd, 'out', 'new')), ['raft-mixed-0.txt']);
  },

  '--output writes shards that --merge reads, and does not overwrite them'(setup) {
    mkdirSync(path.join(setup.cwd, 'shards'));
    const sweep = 'swarm --json --protocol watercraft --transport direct --faults latency --seeds 2 --every-run';
    lab(setup, `${sweep} --output shards/1.json`);
    const { stderr } = lab(setup, 'swarm --merge shards/*.json --output ./shards/1.json', { status: 2 });
    assert.match(stderr, /is also an input/);
    writeFileSync(path.join(setup.cwd, 'total.txt'), '# 1 passed, 0 failed\n');
    assert.equal(lab(setup, 'swarm --merge shards/*.json --output total.txt').stdout, '');
    assert.match(readFileSync(path.join(setup.cwd, 'total.txt'), 'utf8'), /^# 2 passed, 0 failed/m);
  },

  '--output writes UTF-8 that is not wrapped for the console'(setup) {
    const find = 'find --protocol raft --off vote_once';
    lab({ ...setup, launch: ['--require', CONSOLE, ...setup.launch] }, `${find} --output found.txt`);
    const written = readFileSync(path.join(setup.cwd, 'found.txt'), 'utf8');
    assert.match(written, /✗/);
    assert.equal(written, lab(setup, find).stdout);
  },
};
