// A short check of a packed tarball on any system. It needs only Node.js and npm, and uses Go if that is installed.
//
//   node tests/package/tarball/smoke.mjs TARBALL

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { REAL_TIME, promisedBy } from '../../support/readme.mjs';
import { CHECKS } from './windows/checks.mjs';

const TESTS = fileURLToPath(new URL('../..', import.meta.url));
const GO_MINOR_MIN = 24;
/** Only a command that hangs takes this long. */
const HANG_MS = 600_000;

const [tarball, ...others] = process.argv.slice(2);
if (!tarball || others.length > 0 || !existsSync(tarball)) {
  console.error(
    'Usage: node tests/package/tarball/smoke.mjs TARBALL\nAfter `npm run build`, `npm pack ./pkg` makes the tarball.',
  );
  process.exit(2);
}

// Users' folders have spaces and accents.
const project = mkdtempSync(path.join(tmpdir(), 'consensus lab é-'));
const options = { cwd: project, env: { ...process.env, CONSENSUS_LAB_CACHE: path.join(project, 'new', 'cache') } };
const launcher = path.join(project, 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');

/**
 * Runs a command that must succeed, and returns its output. It needs a shell, because npm is a batch file on Windows.
 * @param {string} command
 */
function succeed(command) {
  console.log(`> ${command}`);
  const result = spawnSync(command, { ...options, shell: true, encoding: 'utf8', timeout: HANG_MS });
  assert.equal(result.status, 0, `${command}\n${result.error ?? ''}${result.stdout}${result.stderr}`);
  return result.stdout;
}

/** @param {string} args */
const lab = (args) => succeed(`npx --offline --no-install consensus-lab ${args}`);

function install() {
  writeFileSync(path.join(project, 'package.json'), '{"private": true}\n');
  copyFileSync(tarball, path.join(project, 'lab.tgz'));
  succeed('npm install --offline --no-audit --no-fund ./lab.tgz');
}

/** One scenario of a built-in protocol and one of a plug-in, by a relative and an absolute path. */
function checkRun() {
  mkdirSync(path.join(project, 'runs'));
  copyFileSync(path.join(TESTS, 'scenarios', 'raft', 'fig-8.txt'), path.join(project, 'runs', 'raft.txt'));
  const ofPlugin = path.join(TESTS, 'scenarios', '2pc', 'a-commit.txt');
  assert.match(lab(`run ${path.join('runs', 'raft.txt')} "${ofPlugin}"`), /^2 passed, 0 failed$/m);
}

function checkFind() {
  assert.match(lab('find --protocol raft --off vote_once'), /election.safety/i);
}

/** The manual's first cluster: three workers keep a write through a crash. */
function checkCluster() {
  const [code] = REAL_TIME.blocks('js');
  writeFileSync(path.join(project, 'cluster.mjs'), code);
  assert.equal(succeed('node cluster.mjs'), promisedBy(code));
}

function checkFilesAndConsole() {
  for (const [name, check] of Object.entries(CHECKS)) {
    console.log(`> ${name}`);
    check({ launch: [launcher], cwd: mkdtempSync(path.join(project, 'check-')), sep: path.sep });
  }
}

/** What docs/install.md recommends for PowerShell's default policy. */
function checkPowerShell() {
  const command = 'npx.cmd --offline --no-install consensus-lab --version';
  assert.match(succeed(`powershell -NoProfile -ExecutionPolicy Restricted -Command ${command}`), /^consensus-lab \d/);
}

async function checkServe() {
  console.log('> consensus-lab serve');
  // Without npx, so that there is only one process to stop.
  const stdio = ['ignore', 'pipe', 'inherit'];
  const server = spawn(process.execPath, [launcher, 'serve', '--port', '0'], { ...options, stdio });
  const closed = once(server, 'close');
  try {
    const { value: line } = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
    const home = /http:\/\/127\.0\.0\.1:\S+/.exec(line)?.[0];
    assert.ok(home, `no address in: ${line}`);
    const get = async (/** @type {string} */ address) => {
      const response = await fetch(new URL(address, home));
      assert.equal(response.status, 200, response.url);
      return response;
    };
    const page = await (await get('')).text();
    const handbook = /id="handbook" href="(.+?)"/.exec(page)?.[1];
    assert.ok(handbook, 'the page links to the handbook');
    assert.match(await (await get(handbook)).text(), /<consensus-lab /);
    assert.match((await get('lab-page.js')).headers.get('content-type'), /^text\/javascript/);
    await WebAssembly.compileStreaming(get('../wasm/raft/core_bg.wasm'));
  } finally {
    server.kill();
    await closed;
  }
}

function checkGo() {
  const { stdout } = spawnSync('go', ['version'], { encoding: 'utf8' });
  const hasGo = Number(/go1\.(\d+)/.exec(stdout)?.[1]) >= GO_MINOR_MIN;
  if (!hasGo) {
    const reason = `Go 1.${GO_MINOR_MIN} or newer is missing`;
    assert.ok(!process.env['CONSENSUS_LAB_REQUIRE_GO'], reason);
    console.log(`Not run: go. ${reason}.`);
    return;
  }
  cpSync(path.join(TESTS, 'data', 'go-toy'), path.join(project, 'toy'), { recursive: true });
  // The toy's service is too slow for the course.
  lab('go toy --runs 4 --threads 2 --skip speed');
}

try {
  install();
  checkRun();
  checkFind();
  checkCluster();
  checkFilesAndConsole();
  if (process.platform === 'win32') checkPowerShell();
  await checkServe();
  checkGo();
  console.log(`The tarball works on ${process.platform} ${process.arch} with Node.js ${process.versions.node}.`);
} finally {
  // Windows keeps a file locked for a moment after its process has ended.
  rmSync(project, { recursive: true, force: true, maxRetries: 5 });
}
