// The report leads to the student's line, and keeps several bugs apart.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { UNORDERED, check, files, inHandler, lab, lineOf, placeOf, student, toy, write } from './student.mjs';

const SEARCH = ['--runs', '80'];
/** For a test that does not read the schedule. */
const UNSHRUNK = ['--shrink-limit', '0s'];
const COPY = 'rf.log = args.Entries';
const END = toy('raft/raft.go').split('\n').length;

test('a change in a helper has its caller, and both have their code', () => {
  const truncates = [COPY, 'rf.setLog(args.Entries[:len(args.Entries)*(1-min(len(rf.log), 1))])'];
  const helper = 'func (rf *Raft) setLog(l []Entry) { rf.log = l }\n';
  const source = toy('raft/raft.go', truncates) + helper;
  const folder = write({ ...files(), 'src/raft/raft.go': source });
  const { failure } = check(folder, ...SEARCH, ...UNSHRUNK, '--part', 'log');
  assert.ok(failure.hints[0].text.includes(`(raft.go:${END}, called from ${placeOf(COPY)};`), failure.hints[0].text);
  const [own, caller] = failure.code.slice(failure.code.findIndex(({ line }) => line === END));
  assert.match(own.text, new RegExp(`> +${END}  func \\(rf \\*Raft\\) setLog`));
  assert.deepEqual([caller.reason, `${caller.file}:${caller.line}`], ['a caller', placeOf(COPY)]);
  assert.equal(JSON.parse(readFileSync(failure.sourcesFile, 'utf8')).files['raft.go'], source);
});

test('a commit index that goes back within a step gets a hint with that line', () => {
  const rewinds = ['rf.covered = index', 'rf.covered, rf.commitIndex = index, index'];
  const { failure } = check(student(rewinds), ...SEARCH);
  assert.match(failure.hints[0].text, new RegExp(`lowers commitIndex from \\d+ to \\d+ \\(${placeOf(rewinds[0])}`));
  assert.equal(lineOf(failure), placeOf(rewinds[0]));
});

test('a hint stays out of the line, the code and the chain of an unrelated failure', () => {
  const hinted = ['return len(rf.log), 1, true', 'rf.commitIndex--; rf.commitIndex++; $&'];
  const { failure } = check(student(hinted, inHandler('args.Entries[0].Command = 7')));
  assert.match(failure.hints[0].text, /lowers commitIndex/);
  assert.deepEqual([lineOf(failure), failure.code.length], [placeOf(COPY), 1]);
  const chain = failure.explanation.chain.map(({ text }) => text).join(' ');
  assert.ok(chain.includes(placeOf(COPY)) && !chain.includes('lowers'), chain);
});

test('a handler that stalls keeps its hint, and a send in a helper has its caller', () => {
  const folder = student(
    ['if len(args.Entries) > len', 'if len(rf.log) == 2 { rf.log = rf.log[:1]; rf.save(nil) } else $&'],
    [UNORDERED[0], 'hand(applyCh, message); hand(applyCh, message)'],
    ['type Entry', 'func hand(c chan ApplyMsg, m ApplyMsg) { c <- m }; $&'],
    ['80 * time', '900 * time'],
  );
  const { failure } = check(folder, '--part', 'log');
  assert.ok(
    failure.message.includes(`(${placeOf('type Entry')}, called from ${placeOf(UNORDERED[0])})`),
    failure.message,
  );
  const head =
    'protocol go-raft\nnodes s0 s1 s2\nspacing 3ms\nnetwork latency=1ms jitter=0ms\nparams stalls=100\nseed 2';
  const input = `${head}\nat 20ms submit 101..102 at s0\nat 300ms submit 103 at s0\nrun 700ms\n`;
  const { stdout } = lab(['run', '--notes', '--plugin', failure.moduleFile, '-'], { input });
  assert.equal(stdout.match(/removes 102 at index 2 without a conflict/g)?.length, 2, stdout);
});

test('a refusal that repeats has its fields and its return, and its busy loop is slowed down', () => {
  const folder = student(
    ['Success bool', '$&; RetryAt int'],
    [COPY, 'if rf.me == 1 { reply.RetryAt = 77; return }; $&'],
    [
      'if copied < len(args.Entries) && peer.Call("Raft.Copy", &args, &CopyReply{}) {',
      'for copied < len(args.Entries) { var r CopyReply; if peer.Call("Raft.Copy", &args, &r); !r.Success { continue }',
    ],
  );
  const { failure, warnings } = check(folder, '--part', 'log');
  assert.equal(lineOf(failure), placeOf(COPY));
  assert.equal(failure.traceHeading, `The cause is not established. The failure shows at ${placeOf(COPY)}:`);
  assert.match(failure.trace[0].text, /s0’s Copy “Term: 1, Entries: .*” with “Success: false, RetryAt: 77”/);
  assert.match(warnings[0], /repeats the same Copy without waiting/);
  assert.ok(failure.frame < 2000, String(failure.frame));
});

test('a lock that is not released is traced to where it was taken, whatever else waits', () => {
  const leaks = ['reply.Success = true', 'go func() { rf.mu.Lock() }()'];
  const waits = 'c := sync.NewCond(&sync.Mutex{}); c.L.Lock(); for { time.AfterFunc(time.Second, c.Signal); c.Wait() }';
  const idle = ['go rf.apply(applyCh)', `$&; go func() { ${waits} }()`];
  const { traceHeading, trace } = check(student(leaks, idle)).failure;
  assert.equal(traceHeading, `Traced to ${placeOf(leaks[0])}:`);
  assert.ok(trace.some(({ text }) => text.includes(`waits for a condition (${placeOf(idle[0])})`)));
});

test('a vote that is cleared and given again in one step is traced to the clearing', () => {
  const election = `type Ask struct{ Term, CandidateId int }
type Ballot struct{ VoteGranted bool }
func (rf *Raft) RequestVote(args *Ask, reply *Ballot) {
  rf.votedFor = -1
  rf.votedFor, reply.VoteGranted = args.CandidateId, true
}`;
  const asks = `time.Sleep(time.Duration(1+me) * 20 * time.Millisecond); var b Ballot
    peers[2].Call("Raft.RequestVote", &Ask{1, me}, &b); rf.won = b.VoteGranted && len(peers) == 3`;
  const source = toy(
    'raft/raft.go',
    ['type Raft struct {', '$& votedFor int; won bool;'],
    ['currentTerm: 1}', `currentTerm: 1, votedFor: -1}; if me < 2 { rf.votedFor = me; go func() { ${asks} }() }`],
    ['rf.me == 0', 'rf.won'],
  );
  const folder = write({ ...files(), 'src/raft/raft.go': source, 'src/raft/vote.go': `package raft\n${election}` });
  const { failure } = check(folder, '--part', 'A', ...SEARCH, ...UNSHRUNK);
  assert.equal(failure.traceHeading, 'Traced to vote.go:5:');
});

test('a lock that a wrapper has taken is traced to the wrapper’s caller', () => {
  const leaks = ['reply.Success = true', 'go func() { rf.lock() }()'];
  const wrapper = ['type Entry', 'func (rf *Raft) lock() { rf.mu.Lock() }; $&'];
  const { failure } = check(student(leaks, wrapper), ...UNSHRUNK);
  assert.equal(lineOf(failure), placeOf(leaks[0]));
  // The step is seconds into the run, so its id is large.
  assert.match(failure.script, /cause_step=\d{7}/);
});

test('an entry that is wrong in its request is traced to the call, and not to the follower', () => {
  const folder = student(
    ['type CopyArgs struct {', '$& PrevLogIndex int;'],
    ['Entries: rf.log}', 'Entries: append([]Entry{{1, 7}}, rf.log...)[:len(rf.log)]}'],
  );
  assert.equal(lineOf(check(folder, ...UNSHRUNK).failure), placeOf('peer.Call('));
});

test('a crash between the saves of a snapshot is found, and traced to the first save', () => {
  const twice = ['rf.save(data)', 'rf.save(rf.persister.ReadSnapshot()); $&'];
  const { failure } = check(student(twice, ['covered', 'lastIncludedIndex']), ...SEARCH, ...UNSHRUNK);
  assert.deepEqual(
    failure.code.map(({ file, line }) => `${file}:${line}`),
    [placeOf('rf.persister.Save('), placeOf(twice[0])],
  );
});

test('a saved failure of another adapter does not count as fixed', () => {
  const folder = student(inHandler('panic(1)'));
  const file = path.join(check(folder, ...UNSHRUNK).failure.scriptFile, '..', 'failure.json');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), adapter: 'other' }));
  assert.equal(check(write(files(), folder)).saved[0].status, 'differs');
});

test('a matchIndex that is a map gets its hint', () => {
  const { hints } = check(
    student(
      ['type Raft struct {', '$& matchIndex map[int]int;'],
      ['currentTerm: 1}', 'currentTerm: 1, matchIndex: map[int]int{1: 5}}'],
    ),
  );
  assert.match(hints[0], /starts to lead with matchIndex\[1\] = 5/);
});

test('a log that reuses its slots gets no hint for overwriting a spare one', () => {
  const spare = 'rf.log = append(rf.log, Entry{1, 0}); rf.mu.Unlock(); time.Sleep(time.Millisecond); rf.mu.Lock()';
  const reuses = [
    'rf.log = append(rf.log, Entry{1, command})',
    `${spare}; rf.log[len(rf.log)-1].Command = command; rf.logLen++`,
  ];
  const hintsWith = (name) => check(student(['type Raft struct {', `$& logLen int;`], reuses, ['logLen', name])).hints;
  assert.match(hintsWith('counted')[0], /removes index 1 from its own log as leader/);
  assert.deepEqual(hintsWith('logLen'), []);
});

test('a commit index that is one past the committed entries does not make the next one committed', () => {
  const overwrites = 'rf.log = append(rf.log, Entry{1, 0}); rf.mu.Unlock(); time.Sleep(time.Microsecond); rf.mu.Lock()';
  const folder = student(
    ['type Raft struct {', '$& uncommitted int;'],
    [
      'rf.log = append(rf.log, Entry{1, command})',
      `rf.uncommitted = len(rf.log) + 1; ${overwrites}; rf.log[len(rf.log)-1].Command = command`,
    ],
  );
  const { hints } = check(folder, '--field', 'commitIndex=uncommitted');
  assert.match(hints[0], /removes index 1 from its own log as leader/);
});

test('a log whose entries are saved gets no hint when only their indices seem to move', () => {
  const moves = ['reply.Success = true', '$&; rf.lastIncludedIndex++'];
  const { hints } = check(student(['type Raft struct {', '$& lastIncludedIndex int;'], moves), '--part', 'log');
  assert.deepEqual(hints, []);
});

test('the last stall that a failure needs is in its chain', () => {
  const { failure } = check(student(UNORDERED), ...SEARCH);
  const stall = new RegExp(`(stalls a goroutine|overtake one) at ${placeOf(UNORDERED[0])}`);
  assert.ok(
    failure.explanation.chain.some(({ text }) => stall.test(text)),
    JSON.stringify(failure.explanation.chain),
  );
});

test('--keep-going reports a bug for each line, and says which is gone after a fix', () => {
  const first = ['rf.commitIndex = rf.covered', '$&; if len(peers) == 5 { panic("five") }'];
  const second = ['reply.Success = true', 'if len(args.Entries) > 2 { panic("more") }'];
  const folder = student(first, second);
  const search = ['--keep-going', '--part', 'log', '--runs', '16', ...UNSHRUNK];
  const linesOf = ({ failures }) => failures.map(({ place }) => `${place.file}:${place.line}`);
  const both = check(folder, ...search);
  assert.deepEqual(linesOf(both).sort(), [placeOf(first[0]), placeOf(second[0])]);
  const counts = ({ failures, runs }) => [runs, ...failures.map((failure) => failure.runs)];
  assert.deepEqual(counts(check(folder, ...search, '--fresh', '--threads', '2')), counts(both));

  const { status, stdout } = lab(['go', write(files(second), folder), ...search]);
  assert.equal(status, 1);
  const [, left, gone] = stdout.split(/The failures in \d+ runs?|Gone from/);
  assert.deepEqual(
    [left.match(/raft.go:\d+/g), gone.match(/raft.go:\d+/g)],
    [[placeOf(second[0])], [placeOf(first[0])]],
  );
});
