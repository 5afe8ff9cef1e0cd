// A student's repository, made from the toy with some edits, and the command `go` on it.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { commandLine } from '../../xtask/build/cargo.mjs';

export const PROGRAM = await commandLine();
export const scratch = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-go-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
export const ENV = { ...process.env, CONSENSUS_LAB_CACHE: path.join(scratch, 'cache') };

/** One of the toy's files. Each edit is a text and its replacement. */
export function toy(name, ...edits) {
  let text = readFileSync(new URL(`../data/go-toy/${name}`, import.meta.url), 'utf8');
  for (const [from, to] of edits) {
    assert.ok(text.includes(from), `${name} lacks ${from}`);
    text = text.replaceAll(from, to);
  }
  return text;
}

/** The place of a text in one of the toy's files. */
export const placeOf = (text, name = 'raft/raft.go') =>
  `${path.basename(name)}:${toy(name, [text, text]).split(text)[0].split('\n').length}`;

/** The place that a failure is traced to or shows at, if any. */
export const lineOf = ({ place }) => (place ? `${place.file}:${place.line}` : undefined);

/** A report without its times, which depend on the version of Go. */
export const untimed = (text) => text.replaceAll(/\d+\.\d\d s/g, '');

export function write(files, folder = mkdtempSync(path.join(scratch, 'my lab é'))) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  return folder;
}

export const files = (...edits) => ({
  'src/go.mod': toy('go.mod'),
  'src/labrpc/labrpc.go': toy('labrpc/labrpc.go'),
  'src/raft/persister.go': toy('raft/persister.go'),
  'src/raft/raft.go': toy('raft/raft.go', ...edits),
});

export const student = (...edits) => write(files(...edits));

/** The same with the key/value service. Each file has its own list of edits. */
export const serviceFiles = ({ raft = [], server = [], client = [] } = {}) => ({
  ...files(...raft),
  'src/kvraft/server.go': toy('kvraft/server.go', ...server),
  'src/kvraft/client.go': toy('kvraft/client.go', ...client),
});

export const PRINT = 'fmt.Println("got", len(args.Entries), "entries")';
/** Edits that keep the line numbers. */
export const inHandler = (code) => [PRINT, `${PRINT}; ${code}`];
export const importing = (name) => ['"time"\n', `"time"; ${name.includes('"') ? name : `"${name}"`}\n`];
export const UNORDERED = ['applyCh <- message', 'go func() { applyCh <- message }()'];

/** Lets shrinking finish, so that its result does not depend on the machine's speed. */
export const UNHURRIED = ['--shrink-limit', '1h'];

export function lab(args, options) {
  const limit = args[0] === 'go' && !args.includes('--shrink-limit') ? UNHURRIED : [];
  return spawnSync(PROGRAM, [...args, ...limit], { encoding: 'utf8', env: ENV, ...options });
}

/** The report of `go --json`, with the exit status, the standard error and the first of its failures. */
export function check(folder, ...args) {
  const { status, stdout, stderr } = lab(['go', '--json', '--threads', '1', '--runs', '1', ...args], { cwd: folder });
  assert.ok(stdout, stderr);
  const report = JSON.parse(stdout);
  return { status, stderr, ...report, failure: report.failures?.[0] ?? null };
}
