// Tier: long

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test } from 'node:test';
import { describeResult } from '../../../www/lab/element/tools/random-faults.js';
import { openLab } from '../../../www/lab/engine/lab.js';
import { withJournal } from '../../../www/lab/run/saved/journal.js';
import {
  findSeed,
  chaosLine,
  defaultAmounts,
  runWithFaults,
  minimiseFaults,
} from '../../../www/lab/run/play/random-faults.js';

// Node.js cannot fetch `file:` URLs, which is how the core is loaded.
const browserFetch = globalThis.fetch;
globalThis.fetch = async (url) => new Response(await readFile(new URL(String(url))));
after(() => {
  globalThis.fetch = browserFetch;
});

const { signal } = new AbortController();
const open = (/** @type {string} */ script) => openLab(script, { engine: 'in-page' });
const FAULTS = /** @type {const} */ ({ seed: 1, crashes: 'some', cuts: 'some', losses: 'none', forMs: 60_000 });
/** A partitioned node comes back as a host, and no host steps down. */
const TWO_HOSTS = 'protocol watercraft\nnodes a b c d e\nseed 1\nrules -yield_to_ping\nrun 5s';

test('random faults are one script line, and need at least one kind of fault', () => {
  assert.equal(chaosLine(FAULTS), 'chaos seed=1 crash=2 restart=4 cut=2 heal=2 merge=1 for 60000ms');
  assert.equal(
    chaosLine({ ...FAULTS, crashes: 'none', cuts: 'none', losses: 'many' }),
    'chaos seed=1 drop=6 for 60000ms',
  );
  assert.throws(() => chaosLine({ ...FAULTS, crashes: 'none', cuts: 'none' }), /choose crashes/);
});

/** Plays a run to its last frame. @param {string} script */
async function played(script, openScript = open) {
  const lab = withJournal(await openScript(script));
  await lab.advance({ untilMs: 5000, eventsMax: 10_000 });
  const { branch, frame, endMs } = lab.seek(lab.status().frames);
  // Between two frames, as after a pause.
  return { lab, start: { branch, frame, timeMs: Math.floor(endMs) + 30 } };
}

test('a failing seed is found, and its faults are shrunk', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  const { seed, run } = await findSeed(lab, start, FAULTS, signal);
  assert.ok(seed !== null && run.failure);
  await lab.act(chaosLine({ ...FAULTS, seed }), { timeMs: start.timeMs });
  const faulted = await runWithFaults(lab, { ...FAULTS, seed }, signal);
  assert.equal(faulted.run.failure?.property, 'one_host');
  assert.deepEqual(faulted.run.failure, run.failure, 'it is shown as it was found');
  const { kind, title, text } = describeResult(faulted);
  assert.match(
    `${kind} ${title} ${text}`,
    /^fails Violated after 1 min .*\(\d+ faults, \d+ changes of leader\) “.*host/,
  );
  const { branch } = lab.status();
  const few = await minimiseFaults(lab, branch, faulted.run, signal);
  assert.ok(few.all > 50 && few.left > 0 && few.left <= 4, JSON.stringify(few));
  const stop = new AbortController();
  const stopOnProgress = ({ minimal }) => minimal?.left < few.all && stop.abort();
  const some = await minimiseFaults(lab, branch, faulted.run, stop.signal, stopOnProgress);
  assert.ok(some.script && few.left <= some.left && some.left < few.all, 'the best so far');
  const outcomeOf = async (lines) => (await (await open(lines.join('\n'))).finish()).outcome;
  const lines = few.script.split('\n');
  const outcome = await outcomeOf(lines);
  assert.deepEqual([outcome.status, outcome.expectations[0]?.text], ['broken', 'property one_host']);
  const faults = [...lines.keys()].filter((index) => /^at \S+ +(crash|cut|partition) /.test(lines[index]));
  assert.notDeepEqual(faults, []);
  for (const index of faults) {
    const fewer = await outcomeOf(lines.toSpliced(index, 1)).catch(() => null);
    assert.notEqual(fewer?.status, 'broken', lines[index]);
  }
  lab.dispose();
});

test('random faults in the past are searched as they will be shown, regardless of later actions', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  await lab.act('crash b', { timeMs: start.timeMs });
  await lab.advance({ untilMs: 9000, eventsMax: 10_000 });
  lab.seek(start.frame);
  const { seed } = await findSeed(lab, start, FAULTS, signal);
  assert.ok(seed !== null);
  lab.seek(start.frame, start.branch);
  await lab.act(chaosLine({ ...FAULTS, seed }), { timeMs: start.timeMs });
  assert.ok((await runWithFaults(lab, FAULTS, signal)).run.failure);
  lab.dispose();
});

test('a run that fails without faults is reported, and a superseded search ends', async () => {
  const script = `${TWO_HOSTS}\nat 5.5s rule redial off\nat 6s partition a b | c d e\nat 15s merge`.replace(
    'run 5s',
    'run 90s',
  );
  const { lab, start } = await played(script);
  const found = await findSeed(lab, start, { ...FAULTS, forMs: 90_000 }, signal);
  assert.deepEqual([found.seed, Boolean(found.run?.failure)], [null, true]);
  const calm = await played('protocol raft\nnodes a b c\nseed 1\nat 6s calm\nrun 90s');
  await calm.lab.act(chaosLine(FAULTS), { timeMs: calm.start.timeMs });
  assert.equal((await runWithFaults(calm.lab, FAULTS, signal)).run.failure, null);
  const { lab: quiet } = await played('protocol raft\nnodes a b c\nseed 1\nrun 90s');
  const idle = describeResult(await runWithFaults(quiet, { seed: 1, forMs: 100 }, signal));
  assert.match(`${idle.kind} ${idle.title}: ${idle.text}`, /^open .*undecided: No fault happened/);
  for (const one of [lab, calm.lab, quiet]) one.dispose();
});

test('a cluster that survives random faults is reported as passing', async () => {
  const { lab } = await played(TWO_HOSTS.replace('-yield_to_ping', 'default'));
  await lab.act(chaosLine(FAULTS));
  const faulted = await runWithFaults(lab, FAULTS, signal);
  const { kind, title } = describeResult(faulted);
  assert.match(`${kind} ${title}`, /^holds No violation for 1 min \(\d+ faults, \d+ changes of leader\)$/);
  lab.dispose();
});

const planted = (file) => readFile(new URL(`../../data/planted/progress/${file}`, import.meta.url), 'utf8');
const opener = (core) => (script) => openLab(script, { engine: 'in-page', core });

test('random faults have the verdicts of the command line', async () => {
  for (const { name, edits, verdict } of JSON.parse(await planted('verdicts.json'))) {
    const js = edits.reduce((code, [old, edited]) => code.replace(old, edited), await planted(`${name}.js`));
    const openOwn = opener({ js });
    const { lab, start } = await played(`protocol ${name}\nnodes a b c\nseed 1\nrun 5s`, openOwn);
    const profile = { ...FAULTS, ...defaultAmounts(lab), forMs: 20_000, seeds: verdict === 'violated' ? 6 : 2 };
    const { conclusion } = await findSeed(lab, start, profile, signal);
    assert.equal(conclusion.verdict, verdict, `${name} ${edits}`);
    lab.dispose();
  }
});

test('a plug-in’s liveness counts only after the healing, which its minimal run keeps', async () => {
  const code = (isAwake, convergenceMs) => `export default { name: 'sleepy', convergenceMs: ${convergenceMs},
    init(ctx, disk) { ctx.save({ isOld: true }); ctx.setTimer('yawn', 300); return { isAwake: ${isAwake} }; },
    timers: { yawn() {} },
    liveness: { awake: (states) => states.filter((s) => s.isAwake).length === 3 } };`;
  const correct = opener({ js: code('true', 100) });
  // This one has taken its last step long before its deadline.
  const broken = opener({ js: code('!disk.isOld', 5000) });
  const inject = async (openOwn) => {
    const { lab } = await played('protocol sleepy\nnodes a b c\nspacing 0s\nseed 1\nrun 5s', openOwn);
    await lab.act(chaosLine(FAULTS));
    return { lab, ...(await runWithFaults(lab, FAULTS, signal)) };
  };
  const recovered = await inject(correct);
  assert.ok(recovered.lab.marks(0).some(({ kind }) => kind === 'failure'));
  assert.equal(recovered.conclusion.verdict, 'held');
  const stuck = await inject(broken);
  const few = await minimiseFaults(stuck.lab, stuck.lab.status().branch, stuck.run, signal);
  assert.equal(few.left, 1);
  const statusWith = async (openOwn) => (await (await openOwn(few.script)).finish()).outcome.status;
  assert.deepEqual([await statusWith(broken), await statusWith(correct)], ['broken', 'holds']);
});

test('a plug-in’s liveness is not judged while a fault of the script lasts', async () => {
  const js = await readFile(new URL('../../data/planted/progress/greatest.js', import.meta.url), 'utf8');
  for (const fault of ['at 0s partition a | b c', 'network loss=100%']) {
    const lab = withJournal(await opener({ js })(`protocol greatest\nnodes a b c\nspacing 0s\nseed 1\n${fault}`));
    const { conclusion } = await runWithFaults(lab, { seed: 1, forMs: 5000 }, signal);
    assert.match(conclusion.summary, /End the remaining faults/, fault);
    lab.dispose();
  }
});

test('an election counts as one leader change, however many nodes learn of it', async () => {
  const script = 'protocol raft\nnodes a b c d e\nspacing 0ms\nat 1s force no_leader at a\nat 5s crash a\n';
  const lab = withJournal(await openLab(script, { engine: 'in-page', seed: '1' }));
  assert.equal((await runWithFaults(lab, { seed: 1, forMs: 30_000 }, signal)).run.elections, 2);
  lab.dispose();
});

test('the default faults keep to every declaration', async () => {
  const source = await readFile(new URL('../../data/planted/outcomes/nocrash.js', import.meta.url), 'utf8');
  const kinds = ['crash', 'restart', 'cut', 'partition', 'drop'];
  for (const bits of [0, 1, 2, 3, 4, 8, 13, 20, 31]) {
    const excluded = kinds.filter((_, index) => (bits >> index) & 1);
    const js = source.replace("['crash', 'restart']", JSON.stringify(excluded));
    const lab = await openLab('protocol nocrash\nnodes a b c\nrun 1s', { engine: 'in-page', core: { js } });
    const amount = (...needed) => (needed.some((kind) => excluded.includes(kind)) ? 'none' : 'some');
    const cuts = amount('cut', 'partition');
    const losses = cuts === 'none' ? amount('drop') : 'none';
    assert.deepEqual(defaultAmounts(lab), { crashes: amount('crash', 'restart'), cuts, losses }, `${excluded}`);
    lab.dispose();
  }
});
