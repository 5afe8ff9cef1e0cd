// Needs: raft, watercraft, checker, plugin, plugin-tools
// Tier: long

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test } from 'node:test';
import { describeResult } from '../../../www/element/tools/random-faults.js';
import { loadChecker, openLab } from '../../../www/engine/lab.js';
import { withJournal } from '../../../www/run/saved/journal.js';
import {
  findSeed,
  chaosLine,
  defaultAmounts,
  runWithFaults,
  scriptOf,
  shrinkFaults,
  extractFaults,
} from '../../../www/run/play/random-faults.js';
import { withoutChecker } from '../../../www/run/failure/without-checker.js';

// Node.js cannot fetch `file:` URLs, which is how the core is loaded.
const browserFetch = globalThis.fetch;
globalThis.fetch = async (url) => new Response(await readFile(new URL(String(url))));
after(() => {
  globalThis.fetch = browserFetch;
});

const { signal } = new AbortController();
const nothing = () => {};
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

/** @param {Awaited<ReturnType<typeof played>>['lab']} lab */
const recordOf = (lab) => ({ ...lab.lastSeen(), isFree: false, address: '' });

test('a failing seed is found, and its faults are shrunk', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  /** @type {number[]} */
  const tried = [];
  const run = { record: recordOf(lab), start };
  const { seed, failsWithoutFaults } = await findSeed(open, run, FAULTS, signal, (one) => tried.push(one));
  assert.ok(seed !== null && !failsWithoutFaults && tried.at(-1) === seed && tried[0] === 1);
  await lab.act(chaosLine({ ...FAULTS, seed }), { timeMs: start.timeMs });
  const faulted = await runWithFaults(lab, FAULTS, signal);
  assert.equal(faulted.failure?.property, 'one_host');
  const { kind, title, text } = describeResult(faulted);
  assert.match(
    `${kind} ${title} ${text}`,
    /^fails Violated after 1 min .*\(\d+ faults, \d+ changes of leader\) “.*host/,
  );
  const pieces = extractFaults(lab, { from: faulted.from, failure: faulted.failure });
  assert.ok(pieces.faults.length > 50, `${pieces.faults.length}`);
  const few = await shrinkFaults(open, pieces, signal, nothing);
  assert.ok(few && few.faults.length > 0 && few.faults.length <= 4, few?.faults.join('\n'));
  const stop = new AbortController();
  const some = await shrinkFaults(open, pieces, stop.signal, (left) => left < pieces.faults.length && stop.abort());
  assert.ok(few.faults.length < some.faults.length && some.faults.length < pieces.faults.length, 'the best so far');
  for (const index of few.faults.keys())
    assert.equal(await shrinkFaults(open, { ...few, faults: few.faults.toSpliced(index, 1) }, signal, nothing), null);
  const again = await open(scriptOf(few, 'Few faults'));
  const { outcome } = await again.finish();
  assert.deepEqual([outcome.status, outcome.expectations[0]?.text], ['broken', 'property one_host']);
  for (const one of [lab, again]) one.dispose();
});

test('random faults in the past are searched as they will be shown, regardless of later actions', async () => {
  const { lab, start } = await played(TWO_HOSTS);
  await lab.act('crash b', { timeMs: start.timeMs });
  await lab.advance({ untilMs: 9000, eventsMax: 10_000 });
  lab.seek(start.frame);
  const { seed } = await findSeed(open, { record: recordOf(lab), start }, FAULTS, signal, nothing);
  assert.ok(seed !== null);
  lab.seek(start.frame, start.branch);
  await lab.act(chaosLine({ ...FAULTS, seed }), { timeMs: start.timeMs });
  assert.ok((await runWithFaults(lab, FAULTS, signal)).failure);
  lab.dispose();
});

test('a run that fails without faults is reported, and a superseded search ends', async () => {
  const script = `${TWO_HOSTS}\nat 5.5s rule redial off\nat 6s partition a b | c d e\nat 15s merge`.replace(
    'run 5s',
    'run 90s',
  );
  const { lab, start } = await played(script);
  const found = await findSeed(open, { record: recordOf(lab), start }, { ...FAULTS, forMs: 90_000 }, signal, nothing);
  assert.deepEqual([found.seed, found.failsWithoutFaults], [null, true]);
  const calm = await played('protocol raft\nnodes a b c\nseed 1\nat 6s calm\nrun 90s');
  await calm.lab.act(chaosLine(FAULTS), { timeMs: calm.start.timeMs });
  assert.equal((await runWithFaults(calm.lab, FAULTS, signal)).failure, null);
  calm.lab.seek(calm.lab.status().frames);
  const idle = describeResult(await runWithFaults(calm.lab, { seed: 1, forMs: 100 }, signal));
  assert.match(`${idle.kind} ${idle.title}: ${idle.text}`, /^open .*undecided: No fault happened/);
  for (const one of [lab, calm.lab]) one.dispose();
});

test('a cluster that survives random faults is reported as passing', async () => {
  const { lab } = await played(TWO_HOSTS.replace('-yield_to_ping', 'default'));
  await lab.act(chaosLine(FAULTS));
  const faulted = await runWithFaults(lab, FAULTS, signal);
  const { kind, title } = describeResult(faulted);
  assert.match(`${kind} ${title}`, /^holds No violation for 1 min \(\d+ faults, \d+ changes of leader\)$/);
  lab.dispose();
});

test('a property that has not converged, or could not be checked, leaves the run undecided', async () => {
  const { FaultSession } = await loadChecker();
  for (const [status, why] of Object.entries({ open: /^Not converged yet: It\./, unchecked: /^Not checked: It\./ })) {
    const session = new FaultSession(false);
    const run = { seed: 1, frames: 9, faults: 2, properties: [{ id: 'it', title: 'It', status, violatedAt: null }] };
    assert.deepEqual(
      ['faults', 'ended'].map((phase) => session.observe({ ...run, phase })),
      [false, true],
    );
    assert.equal(session.conclusion().verdict, 'undecided');
    assert.match(session.conclusion().summary, why);
  }
});

const planted = (file) => readFile(new URL(`../../data/planted/progress/${file}`, import.meta.url), 'utf8');
const opener = (core) => (script) => openLab(script, { engine: 'in-page', core });

test('random faults have the verdicts of the command line', async () => {
  for (const { name, edits, verdict } of JSON.parse(await planted('verdicts.json'))) {
    const js = edits.reduce((code, [old, edited]) => code.replace(old, edited), await planted(`${name}.js`));
    const openOwn = opener({ js });
    const { lab, start } = await played(`protocol ${name}\nnodes a b c\nseed 1\nrun 5s`, openOwn);
    const profile = { ...FAULTS, ...defaultAmounts(lab), forMs: 20_000, seeds: verdict === 'violated' ? 6 : 2 };
    const { conclusion } = await findSeed(openOwn, { record: recordOf(lab), start }, profile, signal, nothing);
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
  const few = await shrinkFaults(broken, extractFaults(stuck.lab, stuck), signal, nothing);
  assert.equal(few.faults.length, 1);
  assert.equal(await shrinkFaults(correct, few, signal, nothing), null);
});

test('a plug-in’s liveness is not judged while a fault of the script lasts', async () => {
  const js = await readFile(new URL('../../data/planted/progress/greatest.js', import.meta.url), 'utf8');
  for (const fault of ['at 0s partition a | b c', 'network loss=100%']) {
    const lab = await opener({ js })(`protocol greatest\nnodes a b c\nspacing 0s\nseed 1\n${fault}`);
    const { conclusion } = await runWithFaults(lab, { seed: 1, forMs: 5000 }, signal);
    assert.match(conclusion.summary, /End the remaining faults/, fault);
    lab.dispose();
  }
});

test('without the checker too, a plug-in is blamed only for what outlasts the healing', () => {
  const verdictOf = (...moments) => {
    const session = withoutChecker(true);
    const observe = ([phase, status]) =>
      session.observe({ phase, properties: [{ id: 'agree', title: 'Agree', status, violatedAt: 7 }] });
    assert.equal(moments.findIndex(observe), moments.length - 1);
    return session.conclusion().verdict;
  };
  assert.equal(verdictOf(['faults', 'broken'], ['healed', 'broken'], ['healed', 'holds']), 'undecided');
  assert.equal(verdictOf(['faults', 'broken'], ['healed', 'broken'], ['ended', 'broken']), 'violated');
});

test('an election counts as one leader change, however many nodes learn of it', async () => {
  const script = 'protocol raft\nnodes a b c d e\nspacing 0ms\nat 1s force no_leader at a\nat 5s crash a\n';
  const lab = await openLab(script, { engine: 'in-page', seed: '1' });
  assert.equal((await runWithFaults(lab, { seed: 1, forMs: 30_000 }, signal)).elections, 2);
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
