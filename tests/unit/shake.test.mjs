import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test } from 'node:test';
import { wordsOf } from '../../www/element/shake.js';
import { openLab } from '../../www/engine/lab.js';
import { withJournal } from '../../www/run/journal.js';
import { findSeed, lineOfStorm, ride, scriptOf, shrink, shrinkStorm, spellOut } from '../../www/run/shake.js';

// Node.js fetches nothing from files; the core is asked for as a browser asks for it.
const browserFetch = globalThis.fetch;
globalThis.fetch = async (url) => new Response(await readFile(new URL(String(url))));
after(() => {
  globalThis.fetch = browserFetch;
});

const { signal } = new AbortController();
const nothing = () => {};
const open = (/** @type {string} */ script) => openLab(script, { engine: 'in-page' });
const STORM = /** @type {const} */ ({ seed: 1, crashes: 'some', cuts: 'some', losses: 'none', forMs: 60_000 });
/** Whoever is cut off comes back as host, and no host gives way. */
const TWO_HOSTS = 'protocol watercraft\nnodes a b c d e\nseed 1\nrules -yield_to_ping\nrun 5s';

test('a storm is a line of the script, and something has to happen in it', () => {
  assert.equal(lineOfStorm(STORM), 'chaos seed=1 crash=2 restart=4 cut=2 heal=2 merge=1 for 60000ms');
  assert.equal(
    lineOfStorm({ ...STORM, crashes: 'none', cuts: 'none', losses: 'many' }),
    'chaos seed=1 drop=6 for 60000ms',
  );
  assert.throws(() => lineOfStorm({ ...STORM, crashes: 'none', cuts: 'none' }), /choose crashes/);
});

test('lines are left out until each of those that remain is needed', async () => {
  const lines = Array.from({ length: 40 }, (_, at) => `at ${at}s ${at % 2 ? 'restart' : 'crash'} n${at >> 1}`);
  const needed = [lines[7], lines[8], lines[31]];
  /** @type {number[]} */
  const told = [];
  const breaks = async (/** @type {string[]} */ left) => needed.every((line) => left.includes(line ?? ''));
  assert.deepEqual(await shrink(lines, breaks, signal, (left) => told.push(left)), needed);
  assert.deepEqual(
    told,
    [...told].sort((a, b) => b - a),
  );
  const stopped = AbortSignal.abort();
  assert.deepEqual(await shrink(lines, breaks, stopped, nothing), lines, 'who stops it keeps what there is');
});

test('a crash goes with its restart where neither can go alone', async () => {
  const lines = ['at 1s crash b', 'at 2s cut a - c', 'at 3s restart b'];
  const breaks = async (/** @type {string[]} */ left) =>
    left.includes('at 2s cut a - c') &&
    left.some((line) => /crash/.test(line)) === left.some((line) => /restart/.test(line));
  assert.deepEqual(await shrink(lines, breaks, signal, nothing), ['at 2s cut a - c']);
});

/** A run that stands at its last frame. @param {string} script */
async function played(script) {
  const lab = withJournal(await open(script));
  await lab.advance({ untilMs: 5000, eventsMax: 10_000 });
  const { branch, frame, endMs } = lab.seek(lab.status().frames);
  // Between two frames, as where somebody has paused.
  return { lab, start: { branch, frame, timeMs: Math.floor(endMs) + 30 } };
}

/** @param {Awaited<ReturnType<typeof played>>['lab']} lab */
const recordOf = (lab) => ({ ...lab.lastSeen(), isFree: false, address: '' });

test('a seed that breaks a run is found, and its faults are made few', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  /** @type {number[]} */
  const tried = [];
  const run = { record: recordOf(lab), start };
  const { seed, isAnyway } = await findSeed(open, run, STORM, signal, (one) => tried.push(one));
  assert.ok(seed !== null && !isAnyway && tried.at(-1) === seed && tried[0] === 1);
  await lab.act(lineOfStorm({ ...STORM, seed }), { timeMs: start.timeMs });
  const shaken = await ride(lab, STORM.forMs, signal);
  assert.equal(shaken.failure?.property, 'one_host');
  assert.match(
    wordsOf(shaken, () => 'One host'),
    /^Violated after 1 min .*: One host \(\d+ faults, \d+ changes of leader\)\.$/,
  );
  const pieces = spellOut(lab, { from: shaken.from, failure: shaken.failure });
  assert.ok(pieces.faults.length > 50, `${pieces.faults.length}`);
  const few = await shrinkStorm(open, pieces, signal, nothing);
  assert.ok(few && few.faults.length > 0 && few.faults.length <= 4, few?.faults.join('\n'));
  const again = await open(scriptOf(few, 'Few faults'));
  const { outcome } = await again.finish();
  assert.deepEqual([outcome.standing, outcome.expectations[0]?.text], ['broken', 'property one_host']);
  for (const one of [lab, again]) one.dispose();
});

test('a storm in the past is tried as it will be shown, whatever was done by hand since', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  await lab.act('crash b', { timeMs: start.timeMs });
  await lab.advance({ untilMs: 9000, eventsMax: 10_000 });
  lab.seek(start.frame);
  const { seed } = await findSeed(open, { record: recordOf(lab), start }, STORM, signal, nothing);
  assert.ok(seed !== null);
  lab.seek(start.frame, start.branch);
  await lab.act(lineOfStorm({ ...STORM, seed }), { timeMs: start.timeMs });
  assert.ok((await ride(lab, STORM.forMs, signal)).failure);
  lab.dispose();
});

test('a run that breaks by itself is said to, and a storm that another ends is over', async () => {
  const script = `${TWO_HOSTS}\nat 5.5s rule redial off\nat 6s partition a b | c d e\nat 15s merge`.replace(
    'run 5s',
    'run 90s',
  );
  const { lab, start } = await played(script);
  const found = await findSeed(open, { record: recordOf(lab), start }, { ...STORM, forMs: 90_000 }, signal, nothing);
  assert.deepEqual(found, { seed: null, isAnyway: true });
  const calm = await played('protocol raft\nnodes a b c\nseed 1\nat 6s calm\nrun 90s');
  await calm.lab.act(lineOfStorm(STORM), { timeMs: calm.start.timeMs });
  assert.equal((await ride(calm.lab, STORM.forMs, signal)).failure, null);
  for (const one of [lab, calm.lab]) one.dispose();
});

test('a cluster that bears a storm is said to have held', async () => {
  const { lab } = await played(TWO_HOSTS.replace('-yield_to_ping', 'default'));
  await lab.act(lineOfStorm(STORM));
  const shaken = await ride(lab, STORM.forMs, signal);
  assert.deepEqual([shaken.failure, shaken.open, shaken.passedMs, shaken.isStopped], [null, [], 60_000, false]);
  assert.match(wordsOf(shaken, String), /^No violation for 1 min 00\.0 s: \d+ faults, \d+ changes of leader\.$/);
  const unsettled = wordsOf({ ...shaken, open: ['one_host'] }, () => 'One host');
  assert.match(unsettled, /\. Not converged yet: One host\.$/);
  lab.dispose();
});

test('an election is one change of leader, however many nodes hear of it', async () => {
  const script = 'protocol raft\nnodes a b c d e\nspacing 0ms\nat 1s force no_leader at a\nat 5s crash a\n';
  const lab = await openLab(script, { engine: 'in-page', seed: '1' });
  assert.equal((await ride(lab, 30_000, signal)).elections, 2);
  lab.dispose();
});
