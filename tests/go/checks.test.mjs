// Each check of `go` fails for a planted bug, and none for the toy as it is.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { auditKept, keepForAudit } from './audit.mjs';
import {
  PRINT,
  UNORDERED,
  check,
  files,
  importing,
  inHandler,
  lab,
  lineOf,
  placeOf,
  student,
  untimed,
  write,
} from './student.mjs';

const HANDLER = placeOf(PRINT);
const SEARCH = ['--runs', '80'];

const BUGS = [
  ['two leaders', 'one_leader', 's0 and s1 both led in term 1', ['rf.me == 0', 'rf.me <= 1']],
  ['another command', 'same_commands', 'applied 7 at index 1', inHandler('args.Entries[0].Command = 7')],
  ['a gap', 'applied_in_order', `index 2 (${placeOf(UNORDERED[0])}), when index 1`, ['first + i', 'first + i + 1']],
  ['a repeat', 'applied_in_order', 'applied index 1 again', [UNORDERED[0], 'applyCh <- message; applyCh <- message']],
  ['a log that is not read back', 'nothing_lost', 'where it had applied 101', ['saved.Decode(&rf.log)', '']],
  [
    'a restart below the snapshot',
    'snapshots_agree',
    'after restarting from its saved',
    ['rf.commitIndex = rf.covered', ''],
  ],
  ['a panic', 'no_panic', `${HANDLER} in Copy: runtime error: index out of range [5]`, inHandler('_ = rf.log[5]')],
  ['log.Fatal', 'no_panic', `exited at ${HANDLER} in Copy: `, importing('log'), inHandler('log.Fatal("oh")')],
  ['a lock taken twice', 'no_deadlock', `in GetState, called from ${HANDLER} in Copy`, inHandler('rf.GetState()')],
  ['an endless loop under the lock', 'no_deadlock', `one loops at ${HANDLER}`, inHandler('for rf.me == 1 {}')],
  ['no leader', 'progress', 'No leader is elected', ['rf.me == 0', 'false']],
  ['a forgotten follower', 'progress', 's1 does not apply index 1', ['peer := 1', 'peer := 2']],
];

/** The line that each is traced to, or shows at. The others lack code, so no line has written anything wrong. */
const LINES = {
  'another command': placeOf('rf.log = args.Entries'),
  'a gap': placeOf(UNORDERED[0]),
  'a repeat': placeOf(UNORDERED[0]),
  'a panic': HANDLER,
  'log.Fatal': HANDLER,
  'a lock taken twice': placeOf('rf.mu.Lock()'),
  'an endless loop under the lock': HANDLER,
};

for (const [name, property, phrase, ...edits] of BUGS) {
  test(`${name} violates ${property}`, () => {
    const part = property === 'nothing_lost' ? ['--part', '3C'] : [];
    const { status, stderr, failure } = check(student(...edits), ...SEARCH, ...part);
    assert.equal(status, 1, stderr);
    keepForAudit(name, failure);
    assert.equal(failure.property, property, failure.message);
    assert.ok(failure.message.includes(phrase), failure.message);
    assert.equal(lineOf(failure), LINES[name], JSON.stringify(failure.trace));
    // Only a goroutine that blocks with the lock has demonstrably broken a rule here.
    assert.equal(failure.isEstablished, property === 'no_deadlock');
    assert.ok(failure.script.split('\n').length <= 25, failure.script);
    // The search and the lab's ordinary player take the same course.
    assert.equal(failure.explanation.frame, failure.frame);
    if (property === 'no_panic') assert.match(failure.explanation.chain.at(-1).text, / exits/);
  });
}

test('the toy passes under all faults, with the same runs on any number of threads', () => {
  const folder = student();
  const [one, two] = ['1', '2'].map((threads) => check(folder, '--harsh', '--runs', '16', '--threads', threads));
  assert.deepEqual([one.status, one.part, one.runs, one.undecidedRuns, one.hints], [0, 'snapshots', 16, 0, []]);
  assert.deepEqual([two.frames, two.simulatedMs], [one.frames, one.simulatedMs]);
});

test('a race needs an interleaving, and says so', () => {
  const race = inHandler(
    'done := make(chan int, 2); go func() { done <- 1 }(); time.Sleep(time.Millisecond); done <- 2; _ = []int{0, 0}[<-done]',
  );
  const { failure } = check(student(race), ...SEARCH);
  keepForAudit('a race', failure);
  assert.deepEqual([failure.faults, failure.needsHarsh], [['goroutine interleavings'], false]);
});

test('shrinking says when its time is up, and the failure is reported as it is', () => {
  const [hurried, whole] = ['0s', '1h'].map((limit) => check(student(UNORDERED), ...SEARCH, '--shrink-limit', limit));
  assert.match(hurried.stderr, /A step of shrinking has used up its share of --shrink-limit/);
  assert.doesNotMatch(whole.stderr, /--shrink-limit/);
  assert.deepEqual([hurried.status, hurried.failure.property], [1, whole.failure.property]);
  assert.equal(hurried.failure.explanation.frame, hurried.failure.frame);
  assert.ok(hurried.failure.script.length > whole.failure.script.length, hurried.failure.script);
});

test('only --harsh delays a request', () => {
  const folder = student(
    ['type CopyArgs struct {', 'type CopyArgs struct { Sent time.Time;'],
    ['CopyArgs{Term', 'CopyArgs{Sent: time.Now(), Term'],
    inHandler('if time.Since(args.Sent) > 150*time.Millisecond { panic("late") }'),
  );
  // The second run of this seed fails, so there is little to shrink.
  const search = ['--part', 'log', '--seed', '4', '--runs', '8'];
  const { failure } = check(folder, '--harsh', ...search);
  keepForAudit('a slow request', failure);
  assert.deepEqual([failure.faults, failure.needsHarsh], [['slow requests'], true]);
  const fair = check(folder, ...search);
  assert.deepEqual([fair.status, fair.saved[0].status], [0, 'skipped']);
});

test('a reply before the save and a busy loop are reported, and fail nothing', () => {
  const unsaved = ['rf.log = args.Entries\n\t\trf.save(rf.persister.ReadSnapshot())', 'rf.log = args.Entries\n'];
  const { status, hints, warnings } = check(student(unsaved, ['time.Sleep(80 * time.Millisecond)', '']));
  assert.equal(status, 0);
  assert.match(
    hints[0],
    new RegExp(`answers Copy before it has saved a change of its log \\(${placeOf('rf.log = args.Entries')}`),
  );
  assert.match(warnings[0], new RegExp(`^the loop at ${placeOf('for {')} is busy`));
});

test('a hint gets a line in the chain of a later failure', () => {
  const lowers = [
    '\treturn len(rf.log), 1, true',
    '\tgo func() { time.Sleep(time.Millisecond); rf.currentTerm-- }(); return len(rf.log), 1, true',
  ];
  const { failure } = check(student(lowers));
  keepForAudit('a hint', failure);
  assert.match(failure.hints[0].text, /s0 goes back from term 1 to term 0/);
  assert.ok(failure.explanation.chain.some(({ text }) => text.includes('apparently against the paper')));
});

test('a failure is saved, tried first, and honest about a fix', () => {
  const folder = student(UNORDERED);
  const { stdout } = lab(['go', folder, ...SEARCH]);
  const chapter = readFileSync(new URL('../../docs/handbook/go.md', import.meta.url), 'utf8');
  // The steps depend on the version of Go.
  assert.ok(
    untimed(chapter).includes(untimed(stdout).split('How it happened')[0].trim()),
    `The handbook should show:\n${stdout}`,
  );
  assert.match(stdout, /How it happened[\s\S]*serve --open --plugin/);
  assert.doesNotMatch(stdout, /protocol +go-raft/);
  const { saved, runs, failure } = check(folder);
  assert.deepEqual([saved[0].status, runs], ['fails', 0]);
  assert.equal(lab(['run', '--plugin', failure.moduleFile, failure.scriptFile]).status, 1);
  const after = (...edits) => check(write(files(...edits), folder)).saved[0];
  assert.equal(after().status, 'passes');
  assert.equal(after(['me == 0', 'me == 1'], ['me != 0', 'me != 1'], ['peer := 1', 'peer := 0']).status, 'differs');
  writeFileSync(failure.scriptFile, 'nonsense');
  assert.match(after().message, /was not tried/);
});

test('a saved failure is kept as it is when another check or a limit ends its run', () => {
  const folder = student(inHandler('args.Entries[0].Command = 7'));
  const { failure } = check(folder);
  const module = readFileSync(failure.moduleFile);
  const stopped = check(write(files(importing('os'), inHandler('os.ReadFile("x")')), folder));
  assert.equal(stopped.status, 2);
  assert.match(stopped.stderr, /Saved failure 1 was not played to its end/);
  const other = check(write(files(inHandler('panic("new")')), folder));
  assert.equal(other.saved[0].message, 'Saved failure 1 now fails another check.');
  assert.match(other.failure.script, /property no_panic\n$/);
  assert.ok(readFileSync(failure.moduleFile).equals(module));
});

test('a lack of progress that begins later does not pass', () => {
  const folder = student(['rf.me == 0', 'false']);
  const { scriptFile, script } = check(folder).failure;
  writeFileSync(scriptFile, script.replace(/^run .*/m, 'run 10s'));
  assert.match(check(folder).saved[0].message, /ends before the servers have recovered/);
});

// This comes last, as the tests above find the failures.
test('the chains and captions of these failures pass the audit', auditKept);
