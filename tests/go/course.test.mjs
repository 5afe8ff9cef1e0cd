// Where the course's labrpc, persister and tester decide what is a failure, `go` agrees with them or says how it differs.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { ENV, check, files, inHandler, lab, placeOf, scratch, student, toy, write } from './student.mjs';

const SEARCH = ['--runs', '80'];
const SAVE = 'rf.persister.Save(state.Bytes(), snapshot)';
const CALL = 'peer.Call("Raft.Copy", &args, &CopyReply{})';
const FORGETS = ['saved.Decode(&rf.log)', ''];

const withPersister = (persister, ...edits) =>
  write({ ...files(...edits), 'src/raft/persister.go': toy('raft/persister.go', ...persister) });

for (const [name, persister, save] of [
  [
    'a method of any name',
    [['func (p *Persister) ReadSnapshot', 'func (p *Persister) Keep(a, b []byte) { p.Save(a, b) }\n$&']],
    'rf.persister.Keep(state.Bytes(), snapshot)',
  ],
  ['an assignment', [], 'rf.persister.state, rf.persister.snapshot = state.Bytes(), snapshot'],
]) {
  test(`what ${name} saves in the persister outlasts a crash`, () => {
    const report = check(withPersister(persister, [SAVE, save]), '--runs', '12');
    assert.deepEqual([report.status, report.part, report.skipped], [0, 'snapshots', []], report.stderr);
  });
}

test('a persister that the lab cannot follow is no pass, unless its part is left out', () => {
  const folder = withPersister([['state, snapshot []byte }', 'state, snapshot, votes []byte }']], FORGETS);
  for (const { status, error } of [check(folder), check(folder, '--part', 'C')]) {
    assert.equal(status, 2);
    assert.match(error.message, /cannot check persistence: the Persister has the fields .*--part log/);
  }
  assert.equal(check(folder, '--part', 'log').status, 0);
});

test('a send within Make blocks, unless the year’s tester reads the channel before', () => {
  const sends = ['rf.commitIndex = rf.covered', '$&; applyCh <- ApplyMsg{}'];
  const { failure } = check(student(sends));
  assert.equal(failure.property, 'no_deadlock');
  assert.ok(
    failure.message.includes(`Make does not return. Of its goroutines, one sends on a channel at ${placeOf(sends[0])}`),
  );
  const tester = `package raft
import "testing"
func start(t *testing.T) {
	applyCh := make(chan ApplyMsg)
	go func() {
		for m := range applyCh { t.Log(m) }
	}()
}`;
  assert.equal(check(write({ ...files(sends), 'src/raft/config.go': tester })).status, 0);
});

test('a snapshot interval that the course lacks is named, and the course’s is preferred', () => {
  const failureWith = (condition) =>
    check(student(['rf.covered = index', `if ${condition} { panic("snapshot") }`]), ...SEARCH).failure;
  assert.match(failureWith('(index+1)%10 != 0').differences[0], /a snapshot every 10 commands, not [34]$/);
  const always = failureWith('index > 0');
  assert.deepEqual([always.differences, /snapshot_every=(\d+)/.exec(always.script)[1]], [[], '10']);
});

test('a repeated index is named as something that the course’s tester accepts', () => {
  const { failure } = check(student(['applyCh <- message', '$&; $&']));
  assert.match(failure.differences[0], /only its tests of snapshots fail a server that applies an index again/);
});

test('a lost call fails at once, and a held reply arrives after a cut', () => {
  const timed = `func() bool { t := time.Now(); ok := ${CALL}; fmt.Println(ok, time.Since(t) < 27*time.Millisecond); return ok }()`;
  const { failure } = check(student([CALL, timed], inHandler('if len(args.Entries) == 1 { panic(1) }')));
  const notes = (params, lines) => {
    const script = `protocol go-raft\nnodes s0 s1\nspacing 3ms\nnetwork latency=1ms\nparams ${params}\nat 50ms submit 1..2 at s0\n${lines}`;
    const file = path.join(scratch, 'calls.txt');
    writeFileSync(file, script);
    return lab(['run', '--notes', '--plugin', failure.moduleFile, file]).stdout;
  };
  assert.match(notes('loss=100', 'run 300ms\n'), /logs “false true”/);
  assert.match(notes('slow_replies=100', 'at 150ms cut s0\nrun 3s\n'), /logs “true false”/);
});

for (const [name, phrase, ...edits] of [
  ['a wrong service name', 'no service for Rfat.Copy: expected Raft.Copy', ['"Raft.Copy"', '"Rfat.Copy"']],
  [
    'a command that gob does not know',
    'cannot encode the arguments of Raft.Copy: gob: type not registered',
    ['CopyArgs{Term: 1, Entries: rf.log}', 'CopyArgs{Term: 1, Entries: append([]Entry{{1, Entry{}}}, rf.log...)}'],
  ],
  ['a reply without exported fields', 'cannot decode the reply of Raft.Copy', ['Success', 'success']],
]) {
  test(`${name} ends the server, as in labrpc`, () => {
    const { failure } = check(student(...edits));
    assert.equal(failure.property, 'no_panic');
    assert.ok(
      failure.message.includes(`${placeOf(CALL)} in copyTo`) && failure.message.includes(phrase),
      failure.message,
    );
  });
}

test('too many calls fail from the part on that has TestCount', () => {
  const afterStarts = ['for copied', 'time.Sleep(time.Second / 50); $&'];
  const folder = student(['100 * time', '20 * time'], ['copied < len', 'copied <= len'], afterStarts);
  const calls = /make \d+ calls in an idle second. The course's TestCount allows 60/;
  const { status, passed, exceededLimits } = check(folder);
  assert.deepEqual([status, passed, exceededLimits?.[0].check], [1, false, 'rpc_count']);
  assert.match(exceededLimits.at(-1).message, calls);
  const early = check(folder, '--part', 'elections');
  assert.equal(early.status, 0);
  assert.match(early.warnings.join('\n'), calls);
  assert.equal(check(folder, '--skip', 'rpc_count').status, 0);
});

test('a Raft that would be too slow for the key/value lab passes, with a warning', () => {
  assert.deepEqual(check(student(['80 * time', '10 * time'])).warnings, []);
  const { status, warnings } = check(student());
  assert.equal(status, 0);
  assert.match(warnings[0], /applies a command \d+ ms after its Start.*TestSpeed allows 33 ms/);
});

test('Raft has the course’s ten seconds to recover, and not twenty', () => {
  const leadsAfter = (seconds) => {
    const edits = [
      ['rf.me == 0', '$& && rf.currentTerm == 2'],
      ['go rf.apply(applyCh)', `$&; go func() { time.Sleep(${seconds} * time.Second); rf.currentTerm = 2 }()`],
    ];
    return check(student(...edits), '--part', 'elections', '--shrink-limit', '0s');
  };
  assert.equal(leadsAfter(8).status, 0);
  assert.equal(leadsAfter(16).failure?.property, 'progress');
});

test('a reply that is used again gets labgob’s warning', () => {
  const { warnings } = check(student(['&CopyReply{}', '&CopyReply{Success: true}']));
  assert.match(warnings[0], new RegExp(`${placeOf(CALL)} decodes into a reply whose Success is already set`));
});

test('a system that `go env -w` has set does not reach the lab’s own tool', () => {
  const folder = write({ env: 'GOOS=plan9\nGOARCH=386\n' });
  const env = { ...ENV, GOENV: path.join(folder, 'env'), CONSENSUS_LAB_CACHE: path.join(folder, 'cache') };
  const { status, stderr } = lab(['go', '--runs', '1'], { cwd: path.join(student(), 'src', 'raft'), env });
  assert.equal(status, 0, stderr);
  assert.match(stderr, /^Checking raft: /m);
});
