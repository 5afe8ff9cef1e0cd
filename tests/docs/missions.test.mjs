// Plays every mission with its own hint, and verifies its par with the model checker.
//
// Needs: raft, watercraft, itchain, pocket, checker
// Tier: long

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allMissions, readMission } from '../../xtask/build/missions.mjs';
import { followMission, missionOf, missionScript, starsFor } from '../../www/lab/run/guides/mission.js';
import { rulesOff } from '../../www/lab/text/enabled-rules.js';
import { doneWords, foundWords, hintsOf } from '../../www/lab/text/missions.js';
import { startChecker } from '../support/checker.mjs';
import { loadParser, openLab } from '../support/core.mjs';

const parser = await loadParser();

/** @typedef {import('../../www/lab/engine/messages.js').Mission} Mission */

/** The default seed, as in the page. */
const SEED = '1';
/** Client requests, as opposed to faults. */
const REQUESTS = /^(tx|equivocate|broadcast)\b/;
/** The number of events within which the checker injects faults. */
const EVENTS_MAX = 20_000_000;
/** The time window within which it injects them. */
const WINDOW_MS = 500;
/** The checker's names for the actions that a mission allows. */
const STEPS = { force: 'timers', crash: 'crashes', restart: 'restarts' };
const missions = allMissions();

/**
 * Plays a mission and returns its final status.
 * @param {Mission} mission
 * @param {boolean} isShown - whether to include the steps that reach the goal
 */
async function played(mission, isShown) {
  const lab = await openLab(missionScript(mission, isShown), { seed: SEED });
  const untilMs = lab.setup.endMs ?? 20_000;
  const { frames } = await lab.advance({ untilMs, eventsMax: 100_000 });
  if (lab.setup.endMs !== null) await lab.finish();
  lab.seek(frames);
  const progress = followMission(lab, mission)();
  const { notices } = lab.status();
  lab.dispose();
  assert.deepEqual(notices, [], mission.id);
  return progress;
}

/**
 * Asks the checker how many actions it takes to violate a property, and whether that minimum is proved.
 * @param {Mission} mission
 */
function asked({ script, from, goal, proof, allowed, show }) {
  const isShortest = proof === 'shortest';
  const words = show.map((line) => line.replace(/^at \S+ /, '').replace(/ (at|to) \S+$/, ''));
  const checker = startChecker('search', {
    script: `${script.replace(/^run .*$/m, '')}run ${from}\n`,
    properties: [goal.replace('broken ', '')],
    steps: Object.entries(STEPS).map(([verb, word]) => [word, allowed[verb] ?? 0]),
    requests: words.filter((line) => REQUESTS.test(line)),
    ...(isShortest ? { events: 0 } : { states: 0, moves: 0, events: EVENTS_MAX, windowMs: WINDOW_MS }),
  });
  while (!checker.advance());
  const { ending, found } = checker.known();
  return { ending, actions: found?.lines.length };
}

for (const mission of missions) {
  const { title, par, proof, because } = mission;
  test(`“${title}” is won with its hint, and not without actions`, async () => {
    assert.deepEqual(await played(mission, true), { actions: par, spoiled: '', isDone: true });
    const { actions, isDone } = await played(mission, false);
    assert.deepEqual({ actions, isDone }, { actions: 0, isDone: false });
  });

  test(`“${title}” shows no red verdict but its goal, and names the rules that are off`, async () => {
    const lab = await openLab(missionScript(mission, true), { seed: SEED });
    await (lab.setup.endMs === null ? lab.advance({ untilMs: 20_000, eventsMax: 100_000 }) : lab.finish());
    const progress = followMission(lab, mission);
    const violated = new Set();
    for (const { frame, kind } of lab.marks(0)) {
      lab.seek(frame);
      if (kind === 'failure')
        for (const one of lab.frame().properties) if (one.status === 'broken') violated.add(one.id);
      if (progress().isDone) break;
    }
    const texts = [mission.text, ...mission.hints].join(' ');
    const unexplained = lab.setup.properties.filter(
      ({ id, title }) => violated.has(id) && mission.goal !== `broken ${id}` && !texts.includes(title),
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

  test(`the par of “${title}” matches the checker’s, or is marked as unproved`, () => {
    if (proof === 'short') assert.notEqual(because, '', 'why is no shorter way known?');
    else if (mission.goal.startsWith('broken ')) assert.deepEqual(asked(mission), { ending: proof, actions: par });
    // The previous test shows that the goal needs at least one action.
    else assert.deepEqual([proof, par], ['fewest', 1]);
  });
}

test('a forbidden action fails a mission, and each extra action costs a star', async () => {
  const [mission] = missions;
  assert.ok(mission);
  const progressAfter = async (/** @type {string[]} */ ...lines) => {
    const lab = await openLab(missionScript(mission), { seed: SEED });
    await lab.advance({ untilMs: 0, eventsMax: 100 });
    for (const line of lines) await lab.act(line);
    const progress = followMission(lab, mission)();
    lab.dispose();
    return progress;
  };
  assert.deepEqual(await progressAfter(), { actions: 0, spoiled: '', isDone: false });
  const [one, two] = ['force no_leader at Michel', 'deliver RequestVote Michel -> Jean-Pierre'];
  assert.deepEqual(await progressAfter(one, two), { actions: 2, spoiled: '', isDone: false });
  assert.equal((await progressAfter(one, 'crash Jean-Pierre')).spoiled, '“crash Jean-Pierre” is not allowed here.');
  const thrice = await progressAfter(one, 'force no_leader at Jean-Pierre', 'force no_leader at Aïcha');
  assert.match(thrice.spoiled, /^“force no_leader at Aïcha” is one too many: only 2 /);
  assert.deepEqual(
    [5, 6, 7, 9, 10].map((actions) => starsFor(mission, actions)),
    [3, 3, 2, 2, 1],
  );
});

test('the final message claims no more than the checker has proved', () => {
  const words = (/** @type {string} */ id, /** @type {number} */ actions) => {
    const mission = missions.find((one) => one.id === id);
    assert.ok(mission);
    return doneWords(mission, actions);
  };
  assert.match(
    words('raft/1-two-leaders', 6),
    /^Done with 6 actions\. The checker has proved that no solution is shorter/,
  );
  assert.equal(words('raft/1-two-leaders', 8), 'Done with 8 actions. It can be done with 6.');
  assert.match(words('raft/4-stop-raft', 3), /^Done with 3 actions\. Two cuts leave three nodes/);
  const [mission] = missions;
  assert.equal(mission && hintsOf(mission, parser).at(-1), 'Begin with a timeout at Michel.');
});

test('a mission from the checker names its means in plain words', () => {
  const { text } = foundWords({ allowed: { force: 2, crash: 1, write: 1 } }, 'Election safety', []);
  assert.match(text, /Allowed: 2 timeouts, 1 crash, 1\s×\s“write” and any deliveries\.$/);
});

test('each mission has two hints, and a file without a goal is refused', () => {
  assert.equal(missions.length, 8);
  for (const { id, hints } of missions) assert.equal(hints.length, 2, id);
  assert.throws(() => readMission('a/b', 'mission x\ntext y\nallow cut 1\n'), /a\/b has no line “goal”/);
  const whole = 'mission x\ntext y\nallow cut 1\ngoal broken z\npar 1 sure\nshow at 1s cut b\n';
  assert.throws(() => readMission('a/b', whole), /needs one of these after its par: shortest, fewest, short/);
});

test('a counterexample becomes a mission, which its steps win at par', async () => {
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
    const mission = { ...missionOf(found, ending, parser), title: 'Found', text: '', hints: [], because: '' };
    assert.deepEqual(await played(mission, true), { actions: found.lines.length, spoiled: '', isDone: true });
    assert.deepEqual(await played(mission, false), { actions: 0, spoiled: '', isDone: false });
    if (mission.after) {
      const lab = await openLab(missionScript(mission, false), { seed: SEED });
      await lab.advance({ untilMs: 60_000, eventsMax: mission.after });
      lab.seek(1);
      await lab.act('network latency=1ms');
      assert.match(followMission(lab, mission)().spoiled, /before the start of this lesson/);
      lab.dispose();
    }
    kinds.push(mission.from.replace(/[\d.]+m?s$/, 'time').replace(/\d\d+/, 'later'));
  }
  assert.deepEqual(kinds, ['frame 3', 'frame later', 'time']);
});
