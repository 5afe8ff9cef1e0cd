// The layouts that `go` accepts, half-finished work, and its messages for bad input.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readFileSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import {
  ENV,
  PRINT,
  PROGRAM,
  check,
  files,
  importing,
  inHandler,
  lab,
  placeOf,
  student,
  toy,
  write,
} from './student.mjs';

const HANDLER = placeOf(PRINT);
const TESTER = `package raft
import ("testing"; "example.org/absent")
const Interval = 10
type config struct{ t *testing.T }
func draw(*config) { absent.Draw() }
`;

const LAYOUTS = {
  'no module, with relative imports': {
    'src/labrpc/labrpc.go': toy('labrpc/labrpc.go'),
    'src/raft/persister.go': toy('raft/persister.go', ['Save(', 'SaveStateAndSnapshot(']),
    'src/raft/config.go': TESTER,
    'src/raft/raft.go': toy('raft/raft.go', ['toy/', '../'], ['.Save(', '.SaveStateAndSnapshot(']),
  },
  'a quoted module, other signatures, uses of the tester, and Windows line ends': {
    ...files(
      ['ApplyMsg) *Raft', 'ApplyMsg, name string) *Raft'],
      ['command interface{}', 'command Order'],
      ['\n', '\r\n'],
    ),
    'src/go.mod': 'module "toy"\r\n\r\ngo 1.15\r\n',
    'src/raft/config.go': TESTER,
    'src/raft/own.go': '\ufeffpackage raft\ntype Order interface{}\nfunc dump(*config) int { return Interval }\n',
  },
  'raft1 with tester1': {
    'src/go.mod': 'module toy\n\ngo 1.22\n\nrequire example.org/absent v1.0.0\n',
    'src/labrpc/labrpc.go': toy('labrpc/labrpc.go'),
    'src/tester1/persister.go': toy('raft/persister.go', ['package raft', 'package tester']),
    'src/tester1/draw.go': 'package tester\nimport "example.org/absent"\nfunc Annotate(tag string) { absent.Draw() }\n',
    'src/tester1/clnts.go':
      'package tester\ntype Clnt int\nfunc (Clnt) Call(a, b string, c, d any) bool { return true }\n',
    'src/raft1/test.go': TESTER,
    'src/raft1/raft.go': toy(
      'raft/raft.go',
      importing('toy/tester1'),
      inHandler('tester.Annotate("x")'),
      ['*Persister', '*tester.Persister'],
      ['ApplyMsg) *Raft', 'ApplyMsg) interface{ GetState() (int, bool) }'],
    ),
  },
};

for (const [name, layout] of Object.entries(LAYOUTS)) {
  test(`layout: ${name}`, () => {
    const folder = write({ ...layout, 'notes/week/1.txt': '' });
    const contents = () => [
      readdirSync(folder, { recursive: true }).sort(),
      Object.keys(layout).map((file) => readFileSync(path.join(folder, file), 'utf8')),
    ];
    const before = contents();
    const { status, stderr, part } = check(path.join(folder, 'notes', 'week'));
    assert.deepEqual([status, part], [0, 'snapshots'], stderr);
    assert.doesNotMatch(stderr, /could not instrument/);
    assert.deepEqual(contents(), before);
  });
}

for (const [part, next, ...edits] of [
  ['elections', 'log', ['Entry{1, command}', 'Entry{}']],
  ['log', 'persistence', ['rf.persister.Save(state.Bytes(), snapshot)', '']],
  ['persistence', 'snapshots', ['rf.covered = index', ''], ['rf.save(data)', '']],
]) {
  test(`work without ${next} is checked up to ${part}`, () => {
    const report = check(student(...edits), '--runs', '3');
    assert.deepEqual([report.status, report.part], [0, part]);
    assert.match(report.stderr, new RegExp(`“${next}” seems unimplemented`));
    assert.equal(report.skipped[0].what, next);
  });
}

for (const [name, pattern, ...edits] of [
  ['a syntax error', `does not compile:\nsrc.raft.${HANDLER}:\\d+: `, inHandler(')')],
  ['a type error', `does not compile:\nsrc.raft.${HANDLER}:52: undefined: nothing`, inHandler('nothing.Lock()')],
  ['a missing module', 'package is missing[^]*example.org/absent[^]*go mod tidy', importing('_ "example.org/absent"')],
  ['a missing folder', '"toy/util" is missing', importing('_ "toy/util"')],
  ['an unknown layout', 'No Raft lab was found', ['func Make(', 'func New(']],
  [
    'a skeleton',
    'untouched skeleton',
    ['rf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.currentTerm, rf.me == 0', 'return 0, false'],
  ],
  ['reading a file', `${HANDLER} calls os.ReadFile, but`, importing('os'), inHandler('os.ReadFile("state")')],
  ['a socket', `${HANDLER} calls net.Listen, but`, importing('net'), inHandler('net.Listen("unix", "own")')],
  ['an endless loop', `loop at ${HANDLER} does not end`, inHandler('for i := 0; i < 1; i *= 2 {}')],
  ['endless recursion', 'stack overflow[^]*calls itself', inHandler('var f func(); f = func() { f() }; f()')],
  [
    'runaway memory',
    'out of memory[^]*no verdict',
    inHandler('for { rf.log = append(rf.log, make([]Entry, 1<<20)...) }'),
  ],
  [
    'a panic in init',
    'cannot start[^]*too early[^]*raft.go:',
    ['type Entry', 'func init() { panic("too early") }; type Entry'],
  ],
]) {
  test(`${name} is an error, and no violation`, () => {
    const { status, error } = check(student(...edits));
    assert.equal(status, 2);
    assert.match(error.message, new RegExp(pattern));
  });
}

test('--field maps a field, --env reaches the code, and a log file becomes debug output', () => {
  const logs = inHandler('f, _ := os.Create("log"); fmt.Fprintln(f, os.Getenv("WORD")); panic(1)');
  const folder = student(['commitIndex', 'firm'], importing('os'), logs);
  assert.match(check(folder, '--field', 'commitIndex=frim').error.message, /names no field.*firm/);
  const { failure } = check(folder, '--field', 'commitIndex=firm', '--env', 'WORD=a"b');
  const { stdout } = lab(['run', '--notes', '--plugin', failure.moduleFile, failure.scriptFile]);
  assert.match(stdout, /s0 commits up to index 1[\s\S]*logs “a"b”/);
});

test('a long map shows its highest keys', () => {
  const fills = inHandler(
    'rf.seen = map[int]int{}; for i := 0; i < 20; i++ { rf.seen[i] = 1 }; args.Entries[0].Command = 7',
  );
  const { failure } = check(student(['type Raft struct {', 'type Raft struct { seen map[int]int;'], fills));
  const { stdout } = lab(['run', '--tables', '--plugin', failure.moduleFile, failure.scriptFile]);
  assert.match(stdout, /\[17 more, then 17:1 18:1 19:1\]/);
});

test('a folder without a solution is refused before anything is built', () => {
  const env = { ...ENV, CONSENSUS_LAB_CACHE: write({}) };
  const { status, stderr } = lab(['go', '--runs', '1'], {
    cwd: write({ '.git/HEAD': '', 'main.go': 'package main' }),
    env,
  });
  assert.equal(status, 2);
  assert.match(stderr, /^No Raft lab was found in this folder/);
});

test('the module is built again only after a change', () => {
  const folder = student(importing('os'), inHandler('panic(os.Getenv("WORD"))'));
  const failureWith = (word) => check(folder, '--env', `WORD=${word}`, '--shrink-limit', '0s').failure;
  const module = path.join(failureWith('one').moduleFile, '..', '..', 'node.wasm');
  const { mtimeMs } = statSync(module);
  failureWith('one');
  assert.equal(statSync(module).mtimeMs, mtimeMs);
  assert.match(failureWith('two').message, /: two/);
});

test('no Go, and an old one', () => {
  const folder = write({ go: '#!/bin/sh\necho go version go1.21.5 linux/amd64\n' });
  const message = (PATH) => lab(['go', student(), '--runs', '1'], { env: { ...ENV, PATH } }).stderr;
  assert.match(message(path.join(folder, 'none')), /Go cannot be run: it was not found. Install Go 1.24/);
  chmodSync(path.join(folder, 'go'), 0o755);
  assert.match(message(folder), /Go 1.21 is too old/);
});

test('without Wasmtime, a search with a time limit is refused before anything is built', () => {
  const options = { cwd: student(), env: { ...ENV, CONSENSUS_LAB_CACHE: write({}) } };
  for (const limits of [[], ['--time-limit', '1s'], ['--runs', '1', '--time-limit', '1h']]) {
    const { status, stdout, stderr } = lab(['go', ...limits], options);
    assert.deepEqual([status, stdout], [2, '']);
    assert.match(stderr, /^Nothing was checked.*npx consensus-lab go.*cargo install --features jit.*--runs N/s);
  }
  const { passed, error } = JSON.parse(lab(['go', '--json'], options).stdout);
  assert.equal(passed, false);
  assert.match(error.message, /--features jit/);
  assert.deepEqual(readdirSync(options.env.CONSENSUS_LAB_CACHE), []);
});

test('Ctrl-C ends a search with a message, and is no pass', async () => {
  const child = spawn(PROGRAM, ['go', student(), '--runs', '1000000000'], { env: ENV });
  let output = '';
  child.stdout.on('data', (text) => (output += text));
  child.stderr.on('data', (text) => {
    output += text;
    if (!child.killed && output.includes('Searching')) child.kill('SIGINT');
  });
  const [status] = await once(child, 'close');
  assert.equal(status, 2);
  assert.match(output, /\nInterrupted, so this is no pass\.\n$/);
  assert.doesNotMatch(output, /No failure/);
});
