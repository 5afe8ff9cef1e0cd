// Plays every goal with its own solution, and verifies its par with the model checker.
//
// Tier: long

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { challengeLesson, foundLesson } from '../../www/lab/run/lessons/found-goal.js';
import { attemptAt, panelFor, starsFor } from '../../www/lab/run/lessons/goal.js';
import { runTo } from '../../www/lab/run/saved/journal.js';
import { rulesOff } from '../../www/lab/text/enabled-rules.js';
import { doneWords, foundWords, hintsOf } from '../../www/lab/text/goals.js';
import { allLessons } from '../../xtask/build/lessons.mjs';
import { startChecker } from '../support/checker.mjs';
import { loadParser, openLab } from '../support/core.mjs';
import { partsOf } from '../support/lessons.mjs';

const parser = await loadParser();
const { editScript } = await openLab('protocol raft\nnodes a');

/** Client requests, as opposed to faults. */
const REQUESTS = /^(tx|equivocate|broadcast)\b/;
/** The number of events within which the checker injects faults. */
const EVENTS_MAX = 20_000_000;
/** The time window within which it injects them. */
const WINDOW_MS = 500;
/** The checker's names for the actions that a goal allows. */
const STEPS = { force: 'timers', crash: 'crashes', restart: 'restarts' };

/** The goal of a lesson that has nothing else. */
async function taskOf(text) {
  const [{ runs, cards }] = await partsOf(text);
  const [{ prompt, frame: start, timeMs, text: words }] = cards;
  return { script: runs[0].script, goal: prompt.goal, start, timeMs, words: `${words} ${prompt.question}` };
}

const listed = allLessons().filter(({ level }) => level === 'goal');
const tasks = await Promise.all(listed.map(async (lesson) => ({ ...lesson, ...(await taskOf(lesson.text)) })));

/** Takes actions at the start, as a reader does, and plays the rest of a timed run. The caller disposes of the lab. */
async function play({ script, goal, start }, lines) {
  const lab = await openLab(script);
  await runTo(lab, start, new AbortController().signal);
  lab.seek(start);
  for (const line of lines) {
    const [{ timeMs, action }] = parser.parseScript(line).lines;
    if (!goal.countsEvents && timeMs > lab.status().timeMs) await lab.advance({ untilMs: timeMs - 1, eventsMax: 1e6 });
    await lab.act(action?.text ?? line, goal.countsEvents || !timeMs ? {} : { timeMs });
  }
  if (!goal.countsEvents) await lab.finish();
  return lab;
}

async function attempt(task, lines) {
  const lab = await play(task, lines);
  const { actions, spoiled, metAt } = await attemptAt(lab, task.goal, task.start);
  const timeMs = metAt === null ? null : lab.frame({ frame: metAt }).timeMs;
  lab.dispose();
  return Object.defineProperty({ actions, spoiled, isMet: metAt !== null }, 'timeMs', { value: timeMs });
}

/** Asks the checker how many actions it takes to violate a property, and whether that minimum is proved. */
function asked({ script, timeMs, goal }) {
  const allowed = Object.fromEntries(goal.allowed);
  const words = goal.solution.map((line) => line.replace(/^at \S+ /, '').replace(/ (at|to) \S+$/, ''));
  const head = editScript(script, [{ do: 'without', keywords: ['table', 'run'] }]);
  const checker = startChecker('search', {
    script: `${head}run ${goal.countsEvents ? 0 : Math.ceil(timeMs / 1000)}s\n`,
    properties: [goal.condition.replace('not property ', '')],
    steps: Object.entries(STEPS).map(([verb, word]) => [word, allowed[verb] ?? 0]),
    requests: words.filter((line) => REQUESTS.test(line)),
    ...(goal.countsEvents ? { events: 0 } : { states: 0, moves: 0, events: EVENTS_MAX, windowMs: WINDOW_MS }),
  });
  while (!checker.advance());
  const { ending, found } = checker.known();
  return { ending, actions: found?.lines.length };
}

for (const task of tasks) {
  const { title, goal, words } = task;
  const { length: par } = goal.solution;
  test(`“${title}” is met with its solution, and not without actions`, async () => {
    assert.deepEqual(await attempt(task, goal.solution), { actions: par, spoiled: '', isMet: true });
    assert.deepEqual(await attempt(task, []), { actions: 0, spoiled: '', isMet: false });
  });

  test(`“${title}” shows no red verdict but its goal, and names the rules that are off`, async () => {
    const lab = await play(task, goal.solution);
    const { metAt } = await attemptAt(lab, goal, task.start);
    const violated = lab
      .marks(0)
      .filter(({ kind, frame }) => kind === 'failure' && frame <= metAt)
      .flatMap(({ frame }) => lab.frame({ frame }).properties.filter(({ status }) => status === 'broken'));
    const texts = [words, ...goal.hints].join(' ');
    const unexplained = lab.setup.properties.filter(
      ({ id, title }) =>
        violated.some((one) => one.id === id) && goal.condition !== `not property ${id}` && !texts.includes(title),
    );
    assert.deepEqual(
      unexplained.map(({ title }) => title),
      [],
    );

    const off = rulesOff(lab.setup, lab.frame().rules).map(({ title }) => title);
    const named = [...texts.matchAll(/“([^”]+)” is off/g)].map(([, title]) => title);
    if (/rules are off/.test(texts)) assert.ok(off.length > 1);
    else assert.deepEqual(named, off);
    assert.equal(/No rule is off|All rules are on/.test(texts), off.length === 0);
    lab.dispose();
  });

  test(`the par of “${title}” matches the checker’s, or is not said to be proved`, () => {
    const ending = goal.countsEvents ? 'shortest' : 'fewest';
    if (goal.condition.startsWith('not property ')) assert.deepEqual(asked(task), { ending, actions: par });
    // The first test shows that the goal needs at least one action.
    else if (par > 1) assert.match(goal.solved, /^Two cuts leave/);
    else assert.equal(goal.solved, 'No solution is shorter.');
  });
}

test('a goal is met when its condition becomes true, or has lasted, and not when the run ends', async () => {
  const [twoHosts, forget] = ['watercraft/1-two-hosts', 'watercraft/2-make-d-forget-e'].map((wanted) =>
    tasks.find(({ id }) => id === wanted),
  );
  const { timeMs } = await attempt(twoHosts, twoHosts.goal.solution);
  assert.ok(timeMs > 4000 && timeMs < 15_000, `${timeMs}`);
  const lasting = await attempt(forget, forget.goal.solution);
  assert.ok(lasting.timeMs > 19_000 && lasting.timeMs < 30_000, `${lasting.timeMs}`);
  const healed = await attempt(forget, ['cut e', 'at 14s heal e']);
  assert.equal(healed.isMet, false);
});

test('a forbidden action spoils an attempt, and each extra action costs a star', async () => {
  const [task] = tasks;
  const [one, two] = ['force no_leader at Michel', 'deliver RequestVote Michel -> Jean-Pierre'];
  assert.deepEqual(await attempt(task, [one, two]), { actions: 2, spoiled: '', isMet: false });
  assert.equal((await attempt(task, [one, 'crash Jean-Pierre'])).spoiled, '“crash Jean-Pierre” is not allowed here.');
  const thrice = await attempt(task, [one, 'force no_leader at Jean-Pierre', 'force no_leader at Aïcha']);
  assert.match(thrice.spoiled, /^“force no_leader at Aïcha” is one too many: only 2 /);
  assert.deepEqual(
    [5, 6, 7, 9, 10].map((actions) => starsFor(task.goal, actions)),
    [3, 3, 2, 2, 1],
  );
});

test('the final message claims no more than the checker has proved', () => {
  const words = (wanted, actions) => doneWords(tasks.find(({ id }) => id === wanted).goal, actions);
  assert.match(
    words('raft/1-two-leaders', 6),
    /^Done with 6 actions\. The checker has proved that no solution is shorter/,
  );
  assert.equal(words('raft/1-two-leaders', 8), 'Done with 8 actions. It can be done with 6.');
  assert.match(words('raft/4-stop-raft', 3), /^Done with 3 actions\. Two cuts leave three nodes/);
  assert.equal(hintsOf(tasks[0].goal, parser).at(-1), 'Begin with a timeout at Michel.');
});

test('a goal from the checker names its means in plain words', () => {
  const { text } = foundWords({ allowed: { force: 2, crash: 1, write: 1 } }, 'Election safety', []);
  assert.match(text, /Allowed: 2 timeouts, 1 crash, 1\s×\s“write” and any deliveries\.$/);
});

test('a goal opens the tool that has the actions of its solution', () => {
  const wanted = ['raft/4-stop-raft', 'watercraft/2-make-d-forget-e', 'watercraft/1-two-hosts', 'raft/1-two-leaders'];
  const panels = wanted.map((id) => panelFor(tasks.find((task) => task.id === id).goal, parser));
  assert.deepEqual(panels, ['node', 'node', 'links', 'choices']);
});

test('each goal has two hints', () => {
  assert.equal(tasks.length, 8);
  for (const { id, goal } of tasks) assert.equal(goal.hints.length, 2, id);
});

test('a counterexample becomes a goal, which its steps meet at par', async () => {
  const questions = [
    { protocol: 'raft', off: ['vote_once'] },
    // This one has a start state, and the next one is timed.
    {
      protocol: 'raft',
      off: ['read_index'],
      script:
        'protocol raft\nnodes a b c\nspacing 0s\nrules ladder paper\nseed 1\nat 0s force no_leader at a\nat 100ms write x=1 to a\nrun 200ms',
      requests: ['read x'],
      steps: [
        ['timers', 1],
        ['requests', 1],
      ],
    },
    { protocol: 'watercraft', off: ['leave_silent_host'], states: 0, moves: 0 },
  ];
  const kinds = [];
  for (const question of questions) {
    const ending = question.protocol === 'raft' ? 'shortest' : 'fewest';
    const checker = startChecker('search', question);
    while (!checker.advance() && checker.known().ending !== ending);
    const { found } = checker.known();
    const text = foundLesson({ found, ending, parser, setup: { properties: [], rules: [] }, rules: [] });
    const task = await taskOf(text);
    assert.deepEqual(await attempt(task, task.goal.solution), {
      actions: found.lines.length,
      spoiled: '',
      isMet: true,
    });
    assert.deepEqual(await attempt(task, []), { actions: 0, spoiled: '', isMet: false });
    const lab = await play(task, []);
    lab.seek(1);
    await lab.act('network latency=1ms');
    assert.match((await attemptAt(lab, task.goal, task.start)).spoiled, /before the start of this lesson/);
    lab.dispose();
    const [, from] = /^when at (.+)/m.exec(text);
    kinds.push(from.replace(/[\d.]+m?s$/, 'time').replace(/\d\d+/, 'later'));
  }
  assert.deepEqual(kinds, ['frame 3', 'frame later', 'time']);
});

test('a goal from the checker that was stored before 0.3 becomes a lesson', async () => {
  const stored = {
    id: 'found',
    title: 'Break “Same blocks”',
    text: 'Allowed: 2 requests.',
    from: '1s',
    allowed: { equivocate: 1, tx: 1 },
    goal: 'broken same_blocks',
    par: 2,
    proof: 'fewest',
    because: '',
    hints: [],
    show: ['at 1s equivocate at A', 'at 1s tx mint alice 100 to A'],
    script: 'protocol itchain\nnodes A B C D E F G\nspacing 0ms\nrules -quorum_two_thirds\nrun 20s\n',
  };
  const task = await taskOf(challengeLesson(stored));
  assert.deepEqual(await attempt(task, stored.show), { actions: 2, spoiled: '', isMet: true });
});

test('a goal may be true already, and may have several conditions', async () => {
  const story = 'protocol raft\nnodes a b c\nrun 40s\ntable Start\nwhen at 1s\nquestion Go\n';
  for (const condition of ['role nobody is leader', 'term a > 50 or role nobody is leader and not term b > 50']) {
    const task = await taskOf(`${story}goal ${condition} for 15s`);
    const isMetBy = async (lines) => (await attempt(task, lines)).isMet;
    assert.deepEqual([await isMetBy([]), await isMetBy(['at 2s crash a', 'at 2s crash b'])], [false, true], condition);
  }
});
