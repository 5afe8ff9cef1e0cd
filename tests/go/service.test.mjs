// The key/value lab: each of its checks fails for a planted bug, and none for the toy as it is.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { auditKept, keepForAudit } from './audit.mjs';
import { check, inHandler, lab, lineOf, placeOf, serviceFiles, toy, untimed, write } from './student.mjs';

const SEARCH = ['--part', 'kv', '--runs', '60'];
const inServer = (text) => placeOf(text, 'kvraft/server.go');
const APPEND = 'kv.data[op.Key] += op.Value';
const ANSWER = 'reply.Err, reply.Value = "OK"';
const APPLIED = 'kv.applied = message.CommandIndex';
const SLEEP = 'time.Sleep(20 * time.Millisecond)';

/** The toy applies only every 80 ms. */
const SLOW = ['--skip', 'speed'];

test('the command finds the service by itself, and the toy passes all checks but that of speed', () => {
  const report = check(write(serviceFiles()), '--runs', '6', ...SLOW);
  assert.deepEqual([report.status, report.undecidedRuns, report.warnings], [0, 0, []], report.stderr);
  assert.deepEqual(
    report.searches.map(({ part }) => part),
    ['snapshots', 'kv'],
  );
  assert.deepEqual(
    report.skipped.map(({ what }) => what),
    ['speed', 'kv-snapshots'],
  );
});

test('a service that is too slow for TestSpeed fails, unless its course has no such test', () => {
  const { status, stdout } = lab(['go', write(serviceFiles()), '--runs', '1']);
  assert.equal(status, 1);
  assert.match(stdout, /^FAILED: a clerk gets its answer \d+ ms .*TestSpeed allows 33 ms.*--skip speed/m);
  assert.doesNotMatch(stdout, /No failure/);
  const statusWith = (name, edits) => {
    const tests = { 'src/kvraft/test_test.go': `package kvraft\nfunc ${name}() {}\n` };
    return check(write({ ...serviceFiles(edits), ...tests }), '--part', 'kv').status;
  };
  const quick = { raft: [['80 * time', '5 * time']] };
  assert.deepEqual([statusWith('TestSpeed4B'), statusWith('TestBasic3A'), statusWith('TestSpeed4B', quick)], [1, 0, 0]);
});

test('a service that is too slow to be measured does not pass', () => {
  const { status, error } = check(write(serviceFiles({ raft: [['80 * time', '1100 * time']] })), '--part', 'kv');
  assert.equal(status, 2);
  assert.match(error.message, /“speed” could not finish/);
});

for (const [name, property, atFault, place, edits] of [
  [
    'no table of duplicates',
    'linearizable',
    'service',
    inServer(APPEND),
    { server: [['kv.written[op.Value] = true', '']] },
  ],
  [
    'an answer before the apply',
    'linearizable',
    'service',
    undefined,
    { server: [['applied < index', 'applied < index*0']] },
  ],
  [
    'a handler that waits too long',
    'answered',
    'service',
    inServer(SLEEP),
    { server: [['applied < index', 'applied <= index']] },
  ],
  ['a send to nobody', 'service_runs', 'service', inServer(APPLIED), { server: [[APPLIED, 'make(chan int) <- 1']] }],
  [
    'an index out of range',
    'no_service_panic',
    'service',
    inServer(APPLIED),
    { server: [[APPLIED, '_ = op.Verb[9]']] },
  ],
  [
    'a gap in Raft',
    'applied_in_order',
    'raft',
    placeOf('applyCh <- message'),
    { raft: [['first + i', 'first + i + 1']] },
  ],
  [
    'another command in Raft',
    'same_commands',
    'raft',
    undefined,
    { raft: [inHandler('args.Entries[0] = args.Entries[1]')] },
  ],
  [
    'a call into Raft while that sends under its lock',
    'no_mutual_wait',
    'unknown',
    placeOf('applyCh <- message'),
    {
      raft: [['applyCh <- message', 'rf.mu.Lock(); $&; rf.mu.Unlock()']],
      server: [[APPLIED, 'time.Sleep(time.Millisecond); kv.rf.GetState(); $&']],
    },
  ],
]) {
  test(`${name} violates ${property}`, () => {
    const { status, stderr, failure } = check(write(serviceFiles(edits)), ...SEARCH);
    assert.equal(status, 1, stderr);
    keepForAudit(name, failure);
    assert.deepEqual([failure.property, failure.atFault], [property, atFault], failure.message);
    assert.equal(failure.explanation.frame, failure.frame);
    if (place) assert.equal(lineOf(failure), place, JSON.stringify(failure.trace));
  });
}

test('the last line names the way past a bug of Raft, here with a variadic Make', () => {
  const raft = [
    ['applyCh <- message', '$&; $&'],
    ['ApplyMsg) *Raft', 'ApplyMsg, options ...int) *Raft'],
  ];
  const folder = write(serviceFiles({ raft, server: [[APPLIED, '$&; _ = []int{0, 0, 0, 0}[kv.applied]']] }));
  const lastLine = (...args) =>
    lab(['go', folder, '--runs', '1', ...args])
      .stdout.trim()
      .split('\n')
      .at(-1);
  assert.match(lastLine(), /kv \(the search stops at the first failure; --part kv or --keep-going checks it/);
  assert.match(
    lastLine('--part', 'kv', '--keep-going'),
    /the service \(.* ended 1 of its 1 run; --part kv --skip applied_in_order/,
  );
  const { failure, skipped, saved } = check(folder, '--part', 'kv', '--skip', 'applied_in_order');
  assert.deepEqual(
    [failure.property, failure.atFault, skipped[0].what, saved[0].status],
    ['no_service_panic', 'unknown', 'applied_in_order', 'skipped'],
  );
  assert.match(lab(['go', folder, '--skip', 'no_panic']).stderr, /possible values: one_leader/);
});

test('a service counts as checked in the runs that Raft has not ended', () => {
  const raft = [['rf.commitIndex = rf.covered', '$&; if len(peers) == 5 { panic("five") }']];
  const search = ['--part', 'kv', '--keep-going', '--seed', '3', '--runs', '2', '--shrink-limit', '0s'];
  const { skipped, failure, runs } = check(write(serviceFiles({ raft })), ...search);
  assert.ok(failure.runs < runs);
  assert.equal(skipped.at(-1).what, 'the end of some runs of the service');
});

test('a command that overtakes its handler shows at the stall, also without shrinking', () => {
  const server = [
    ['applied int', '$&; waiters [999]chan bool'],
    ['for kv.applied < index {', 'if kv.waiters[index] = make(chan bool, 1); time.Second > 0 {'],
    [SLEEP, '<-kv.waiters[index]'],
    [APPLIED, '$&; if done := kv.waiters[kv.applied]; done != nil { done <- true }'],
  ];
  const raft = [
    ['type Entry', 'var wake = make(chan int, 999); $&'],
    ['rf.save(rf.persister.ReadSnapshot())', '$&; wake <- 1'],
    ['time.Sleep(80 * time.Millisecond)', '<-wake'],
  ];
  const { failure } = check(write(serviceFiles({ raft, server })), ...SEARCH, '--shrink-limit', '0s');
  assert.equal(lineOf(failure), inServer('kv.mu.Lock()'), JSON.stringify(failure.trace));
  assert.ok(failure.explanation.chain.some(({ text }) => text.includes('is stalled after its Start')));
});

test('the handbook shows what go prints for the service', () => {
  const folder = write(serviceFiles({ server: [['kv.written[op.Value] = true', '']] }));
  const chapter = readFileSync(new URL('../../docs/handbook/go.md', import.meta.url), 'utf8');
  const { stdout } = lab(['go', folder, ...SEARCH]);
  // The steps depend on the version of Go.
  for (const part of [stdout.split('How it happened')[0], /^server.go:.*\n(.+\n){10}/m.exec(stdout)[0]]) {
    assert.ok(untimed(chapter).includes(untimed(part).trim()), `The handbook should show:\n${stdout}`);
  }
});

test('a log that is not compacted fails once maxraftstate is set', () => {
  const { failure } = check(
    write(serviceFiles({ raft: [['80 * time', '5 * time']] })),
    '--part',
    'kv-snapshots',
    '--runs',
    '2',
  );
  assert.equal(failure.property, 'compacted');
  assert.match(
    failure.message,
    /more than 8000 bytes, although maxraftstate is 1000; the lab has seen no call of Snapshot/,
  );
});

/** The layout of 2025 and 2026, with versions. The server takes a Put only if it has the key's version. */
function versioned(lateError) {
  const server = toy(
    'kvraft/server.go',
    ['Verb, Key, Value string', '$&; Version int'],
    ['Err, Value string }', 'Err, Value string; Version int }'],
    ['applied int', '$&; versions map[string]int; replies map[int]Reply'],
    ['"toy/raft"', 'raft "toy/raft1"; tester "toy/tester1"'],
    [
      'me int, persister *raft.Persister, maxraftstate int) *KVServer',
      'gid tester.Tgid, me int, persister *tester.Persister, maxraftstate int) []any',
    ],
    ['map[string]bool{}}', 'map[string]bool{}, versions: map[string]int{}, replies: map[int]Reply{}}'],
    ['return kv\n', 'return []any{kv, kv.rf}\n'],
    [`${ANSWER}, kv.data[op.Key]`, '*reply = kv.replies[index]'],
    [
      'op.Verb == "put" && !kv.written[op.Value] {',
      'op.Verb == "put" && op.Version == kv.versions[op.Key] { kv.versions[op.Key]++; op.Verb = "done"',
    ],
    [
      APPLIED,
      '$&; kv.replies[kv.applied] = Reply{map[bool]string{true: "ErrVersion", false: "OK"}[op.Verb == "put"], kv.data[op.Key], kv.versions[op.Key]}',
    ],
  );
  const client = `package kvraft
import ("toy/kvtest1"; "toy/tester1")
type Clerk struct { clnt *tester.Clnt; servers []string }
func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk { return &Clerk{clnt, servers} }
func (ck *Clerk) do(op Op) (reply Reply, calls int) {
	for calls = 1; !ck.clnt.Call(ck.servers[0], "KVServer.Do", &op, &reply); calls++ {}
	return reply, calls
}
func (ck *Clerk) Get(key string) (string, int, string) { reply, _ := ck.do(Op{"get", key, "", 0}); return reply.Value, reply.Version, "OK" }
func (ck *Clerk) Put(key, value string, version int) string {
	reply, calls := ck.do(Op{"put", key, value, version})
	if calls > 1 && reply.Err == "ErrVersion" {
		return "${lateError}"
	}
	return reply.Err
}`;
  return write({
    'src/go.mod': toy('go.mod'),
    'src/labrpc/labrpc.go': toy('labrpc/labrpc.go'),
    'src/tester1/persister.go': toy('raft/persister.go', ['package raft', 'package tester']),
    'src/tester1/clnts.go': `package tester
import "example.org/absent"
type Tgid int
type TesterClnt struct{ socket absent.Socket }
type Clnt struct{}
func (c *Clnt) Call(server, method string, args, reply any) bool { return absent.Call() }`,
    'src/kvtest1/kvtest.go': `package kvtest
import ("testing"; "example.org/absent")
type IKVClerk interface { Put(string, string, int) string }
func Check(t *testing.T) { absent.Check() }`,
    'src/raft1/raft.go': toy(
      'raft/raft.go',
      ['"time"\n', '"time"; "toy/tester1"\n'],
      ['*Persister', '*tester.Persister'],
    ),
    'src/kvraft1/server.go': `${server}func NewServer(tc *tester.TesterClnt) []any { return nil }\n`,
    'src/kvraft1/client.go': client,
  });
}

test('with versions, a Put that may have taken effect has to return ErrMaybe', () => {
  const { failure } = check(versioned('ErrVersion'), ...SEARCH);
  keepForAudit('ErrVersion', failure);
  assert.match(failure.message, /answers “put x=\w+ version \d+” with “ErrVersion”/);
  assert.equal(`${failure.code[0].file}:${failure.code[0].line}`, 'client.go:13');
  const fixed = check(versioned('ErrMaybe'), '--part', 'kv', '--runs', '12', ...SLOW);
  assert.deepEqual([fixed.status, fixed.undecidedRuns], [0, 0], fixed.stderr);
});

test('unformatted code, a hidden channel and a server with its own Get and Put are followed', () => {
  const more = `func (kv *KVServer) Get(key string) {}; func (kv *KVServer) Put(key, value string) {}
type link struct{ next chan link }
func (kv *KVServer) unused(l link) { go func(){kv.rf.Snapshot(0, nil)}(); select {case l := <-l.next:<-l.next} }
$&`;
  const report = check(write(serviceFiles({ server: [['func (kv *KVServer) Do', more]] })), '--part', 'kv', ...SLOW);
  assert.equal(report.status, 0, report.stderr);
});

test('a command that gob does not know is the service’s fault', () => {
  const { failure } = check(
    write(serviceFiles({ server: [['gob.Register(Op{})', 'gob.Register(Reply{})']] })),
    ...SEARCH,
  );
  assert.deepEqual([failure.property, failure.atFault], ['no_service_panic', 'service']);
});

test('a snapshot without the table of duplicates gets a hint, and a late apply meets a handler that has gone', () => {
  const server = [
    ['"encoding/gob"', '"bytes"; $&'],
    ['kv.rf = raft.Make', 'gob.NewDecoder(bytes.NewReader(persister.ReadSnapshot())).Decode(&kv.data); $&'],
    [
      APPLIED,
      '$&; var data bytes.Buffer; gob.NewEncoder(&data).Encode(kv.data); kv.rf.Snapshot(kv.applied, data.Bytes())',
    ],
    [SLEEP, '<-time.After(100 * time.Millisecond)'],
  ];
  const folder = write(serviceFiles({ server, client: [['return reply.Value', '$& + "?"']] }));
  const { moduleFile } = check(folder, '--part', 'kv').failure;
  const file = path.join(folder, 'restart.txt');
  const lines = 'at 20ms append x+=a1 at c0\nat 1s crash s0\nat 1.1s restart s0\nat 1.2s append x+=a2 at c0\nrun 2s';
  writeFileSync(
    file,
    `protocol go-kv\nnodes s0 c0\nnetwork latency=1ms\nspacing 3ms\nparams maxraftstate=1 late_applies=100\n${lines}\n`,
  );
  const { stdout } = lab(['run', '--notes', '--plugin', moduleFile, file]);
  assert.match(stdout, /s0 has written = \[\] after a snapshot that was made when it was \[a1:true\]/);
  assert.match(stdout, /s0 gets index 1 late by \d+ ms, just as the handler of c0’s Do wakes/);
  const tables = lab(['run', '--tables', '--plugin', moduleFile, file]).stdout;
  assert.match(tables, /c0 call(s|ed) Append\(x, a1\)/);
  assert.doesNotMatch(tables, /client sen/i);
});

test('a counter that the course’s clerks would share keeps a failure from being blamed on the service', () => {
  const client = [['func (ck *Clerk) do(op Op) string {', 'var serial int; $& serial++']];
  const { failure } = check(write(serviceFiles({ client, server: [[APPEND, 'kv.data[op.Key] += "?"']] })), ...SEARCH);
  assert.equal(failure.atFault, 'unknown');
  assert.match(failure.blame, /package variable serial \(client.go:\d+\)/);
});

for (const [name, pattern, edits] of [
  [
    'an unfinished clerk',
    'seems unfinished: the clerk.s Get does not use its key',
    { client: [['Op{"get", key, ""}', 'Op{}']] },
  ],
  ['a clerk without Append', 'neither Append', { client: [['Append(', 'Add(']] }],
  ['a type error', `does not compile:\nsrc.kvraft.${inServer(APPEND)}`, { server: [[APPEND, 'nothing++']] }],
  ['no StartKVServer', 'No key/value lab was found', { server: [['func StartKVServer', 'func Begin']] }],
  [
    'a read of the apply channel that the lab cannot see',
    'cannot follow how your service reads the apply channel[^]*no verdict',
    { server: [['message := range applyCh', 'message := range []chan raft.ApplyMsg{applyCh}[0]']] },
  ],
]) {
  test(`${name} is an error, and no violation`, () => {
    const { status, error } = check(write(serviceFiles(edits)), '--part', 'kv');
    assert.equal(status, 2);
    assert.match(error.message, new RegExp(pattern));
  });
}

test('a service that does not compile is an error, which says how to check Raft alone', () => {
  const folder = write(serviceFiles({ server: [[APPEND, 'nothing++']] }));
  const { status, error } = check(folder);
  assert.equal(status, 2);
  assert.match(
    error.message,
    new RegExp(`does not compile:\nsrc.kvraft.${inServer(APPEND)}[^]*--part snapshots checks`),
  );
  assert.equal(check(folder, '--part', 'snapshots').status, 0);
});

test('a service that is not written yet is skipped, and the last line says so', () => {
  const folder = write(serviceFiles({ client: [['Op{"get", key, ""}', 'Op{}']] }));
  const { status, stdout } = lab(['go', folder, '--runs', '1']);
  assert.equal(status, 0);
  assert.match(stdout, /\nNot checked: kv \(the clerk.s Get does not use its key\)\.\n$/);
});

test('a service that reaches a limit of the lab does not pass, although nobody has selected it', () => {
  const greedy = 'hoard := [][]byte{}; for { hoard = append(hoard, make([]byte, 1<<20)) }';
  const { status, error } = check(write(serviceFiles({ server: [[APPEND, greedy]] })), '--runs', '6');
  assert.equal(status, 2);
  assert.match(error.message, /MiB/);
});

// This comes last, as the tests above find the failures.
test('the chains and captions of these failures pass the audit', auditKept);
