// Users' projects in a temporary folder outside the checkout, and the environments that their commands run in.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync } from 'node:fs';
import { realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { manifestOf } from '../../../xtask/build/manifest.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { testedTarball } from '../../../xtask/test/tarball.mjs';
import { README } from '../../support/readme.mjs';

/** @typedef {{cwd: string, env?: NodeJS.ProcessEnv, input?: string}} CallOptions */

const IS_WINDOWS = process.platform === 'win32';
const SCRATCH = realpathSync(mkdtempSync(path.join(tmpdir(), 'consensus-lab-install-')));
process.on('exit', () => rmSync(SCRATCH, { recursive: true, force: true }));

export const MANIFEST = JSON.parse(manifestOf(JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'))));

/** What `npm run` and the test runner add, and a shared target folder. */
const OUR_VARIABLES = [
  /^npm_(?!config_(registry|cache)$)/,
  /^(INIT_CWD|NODE_TEST_CONTEXT|CARGO_TARGET_DIR)$/,
  /^CONSENSUS_LAB_TESTS$/,
];

/** A user's shell, which has none of those. */
const USER_ENV = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !OUR_VARIABLES.some((ours) => ours.test(name))),
);

/**
 * Computes a value on first use.
 * @template T
 * @param {() => T} compute
 * @returns {() => T}
 */
export function lazy(compute) {
  /** @type {T | undefined} */
  let value;
  return () => (value ??= compute());
}

/** A user's shell on a machine that has every program of this one except Rust's. */
export const withoutRust = lazy(() => ({ ...USER_ENV, PATH: pathWithoutRust(), CARGO_HOME: createFolder('no-cargo') }));

/** The same, where `npx` fails instead of asking a registry for a package that is not installed. */
export const offline = () => ({ ...withoutRust(), npm_config_offline: 'true', npm_config_yes: 'false' });

function pathWithoutRust() {
  const isKept = (/** @type {string} */ name) => !/^(cargo|rust|consensus-lab)/.test(name);
  const folders = (process.env['PATH'] ?? '')
    .split(path.delimiter)
    .filter((folder) => existsSync(folder) && !folder.includes('node_modules'));
  // There a link needs a privilege, and Rust has a folder of its own.
  if (IS_WINDOWS) return folders.filter((folder) => readdirSync(folder).every(isKept)).join(path.delimiter);
  const bin = createFolder('bin');
  for (const folder of folders) {
    for (const name of readdirSync(folder).filter(isKept)) {
      const [program, link] = [path.resolve(folder, name), path.join(bin, name)];
      if (existsSync(program) && !existsSync(link)) symlinkSync(program, link);
    }
  }
  return bin;
}

/**
 * @param {string} name  the start of the folder's name
 * @param {Record<string, string>} [files]
 */
export function createFolder(name, files = {}) {
  const folder = mkdtempSync(path.join(SCRATCH, `${name}-`));
  writeFiles(folder, files);
  return folder;
}

/** @param {string} folder @param {Record<string, string>} files */
export function writeFiles(folder, files) {
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), content);
  }
}

/** An empty npm project. */
export function createProject() {
  return createFolder('project', { 'package.json': '{"private": true, "type": "module"}\n' });
}

/**
 * Starts a command in a process group of its own, as a shell does.
 * @param {string[]} command
 * @param {CallOptions} options
 */
export function start([program = '', ...args], { cwd, env = USER_ENV }) {
  // On Windows, npm and the launchers that it installs are batch files, which only a shell can run.
  const isBatchFile = IS_WINDOWS && ['npm', 'npx', 'consensus-lab'].includes(path.basename(program));
  const quoted = (/** @type {string} */ word) => (/^[\w-]+$/.test(word) ? word : `"${word}"`);
  const child = isBatchFile
    ? spawn([program, ...args].map(quoted).join(' '), { cwd, env, shell: true })
    : spawn(program, args, { cwd, env, detached: !IS_WINDOWS });
  const closed = once(child, 'close');
  /**
   * Signals the whole group, as a terminal does on Ctrl-C. Windows has no signals, so there the processes are ended.
   * @param {NodeJS.Signals} signal
   */
  const signalAll = (signal) => {
    if (!child.pid || child.exitCode !== null || child.signalCode !== null) return;
    if (IS_WINDOWS) spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f']);
    else process.kill(-child.pid, signal);
  };
  const killAll = () => signalAll('SIGKILL');
  process.on('exit', killAll);
  child.on('close', () => process.off('exit', killAll));
  return { child, closed, signalAll };
}

/**
 * Runs a command to its end.
 * @param {string[]} command
 * @param {CallOptions} options
 * @returns {Promise<{status: number | null, stdout: string, stderr: string}>}
 */
export async function call(command, options) {
  const { child, closed } = start(command, options);
  // A command may end without reading its input.
  child.stdin.on('error', () => {}).end(options.input);
  const [stdout, stderr, [status]] = await Promise.all([text(child.stdout), text(child.stderr), closed]);
  return { status, stdout, stderr };
}

/**
 * Runs a command that must succeed, and returns its stdout.
 * @param {string[]} command
 * @param {CallOptions} options
 */
export async function succeed(command, options) {
  const { status, stdout, stderr } = await call(command, options);
  assert.equal(status, 0, `${command.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

/**
 * Installs a tarball into a new project, by the README's command and without Rust.
 * @param {string} tarball
 * @returns {Promise<string>} the project
 */
export async function installTarball(tarball) {
  const cwd = createProject();
  cpSync(tarball, path.join(cwd, `consensus-lab-${MANIFEST.version}.tgz`));
  await succeed(README.command('npm install ./'), { cwd, env: offline() });
  return cwd;
}

/** A project with the tested tarball. */
export const publishedProject = lazy(() => testedTarball().then(installTarball));

/** The URL of a new git repository that holds the working tree, uncommitted changes included. */
export const repositoryUrl = lazy(async () => {
  const cwd = createFolder('repository');
  const listed = await succeed(['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: ROOT });
  for (const file of listed.split('\0').filter((file) => file !== '' && existsSync(path.join(ROOT, file)))) {
    cpSync(path.join(ROOT, file), path.join(cwd, file));
  }
  const git = ['git', '-c', 'user.name=Test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false'];
  // pkg/.gitignore is tracked although it ignores itself.
  for (const args of [['init'], ['add', '--all', '--force'], ['commit', '--message', 'Snapshot']]) {
    await succeed([...git, ...args], { cwd });
  }
  return pathToFileURL(cwd).href;
});

/** `npx consensus-lab`, which fails instead of asking a registry if the package is not installed. */
export const NPX = ['npx', '--offline', '--no-install', 'consensus-lab'];

/** The scenario that the language's reference shows first. */
export const SCRIPT =
  /```lab\n(.*?)```/s.exec(readFileSync(path.join(ROOT, 'docs', 'scenarios.md'), 'utf8'))?.[1] ?? '';
