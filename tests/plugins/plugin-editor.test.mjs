// What the editor of plug-ins says after an edit and after a search, and the tests that it saves.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { transformSync } from 'esbuild';
import { withInlineMap } from '../../src/npm/bundle.js';
import { customGlueFor } from '../../www/lab/engine/lab.js';
import { inBundle, withoutMap } from '../../www/page/plugin/bundle.js';
import { qualified, savedTestOf } from '../../www/page/plugin/results.js';
import { resultOfSearch } from '../../www/page/plugin/search.js';
import { comparisonOf, tryOut } from '../../www/page/plugin/trial.js';
import { failureOf, judge } from '../../www/page/plugin/verdict.js';
import { replay, withJournal } from '../../www/lab/run/saved/journal.js';
import { placeWords } from '../../www/lab/text/step-text.js';
import { openLab } from '../support/core.mjs';
import { GENEROUS, LOCK, TWO_HOLDERS } from '../support/lock.mjs';

async function played(js, script = TWO_HOLDERS) {
  const lab = withJournal(await openLab(script, { core: { js }, seed: '1' }));
  await lab.finish();
  return lab;
}

/** The run that the page shows after an edit. */
async function edited(shown, js) {
  const core = { js };
  const { signal } = new AbortController();
  const { record } = await tryOut(core, shown, signal);
  const lab = withJournal(await openLab(record.script, { core, seed: record.seed }));
  await replay(lab, record, signal);
  return lab;
}

function verdictOf(lab) {
  const { title, text } = judge(lab, failureOf(lab), comparisonOf(lab));
  return `${title}. ${text}`;
}

test('each edit is compared with the failing run, and the bug fails again when it is put back', async () => {
  let lab = await played(GENEROUS);
  for (const [js, expected] of [
    [LOCK, /^This run now holds\. It now differs at step 5: “Given” at b is a, not c\. Skipped 1 step that/],
    [GENEROUS, /^This run still fails\. Nothing differs up to step 6/],
    [GENEROUS.replace('given: from', 'given: 1'), /still fails.* step 1, in what the node saves/],
    [GENEROUS.replace("'Grant'", "'Grant', { n: 7 }"), /still fails.* step 2: it sends Grant.*7.* to a/],
    [GENEROUS.replace('reply(request', "$&, 'soon'"), /step 1: it replies “soon” to “lock”, not “ok”/],
    [LOCK.replace('grants: []', '$&, more: 0'), /now holds.* at the start.* At step 5, “Given”/],
    [LOCK.replace('invariants: {', '$& calm: (all) => all.every((s) => !s.given),'), /differently. “Calm” .* step 1/],
  ]) {
    lab = await edited(lab, js);
    assert.match(verdictOf(lab), expected);
  }
});

test('a saved test fails with the bug and holds with the fix, also if the run was made by hand', async () => {
  const byHand = await played(GENEROUS, 'protocol lock\nnodes a b c\nspacing 0s\nat 1s lock at a\nat 9s crash b');
  await byHand.advance({ untilMs: 2000, eventsMax: 100 });
  await byHand.act('lock at c');
  await byHand.advance({ untilMs: 10_000, eventsMax: 100 });
  for (const failing of [byHand, await played(GENEROUS)]) {
    const { name, script } = savedTestOf(await edited(failing, LOCK));
    assert.equal(name, 'one_holder');
    assert.match(script, /one_holder breaks\n.*\nexpect +property one_holder\nverdict +holds\n$/s);
    assert.equal((await played(GENEROUS, script)).status().outcome.status, 'broken');
    assert.equal((await played(LOCK, script)).status().outcome.status, 'holds');
  }
  const renamed = await edited(byHand, GENEROUS.replace(/one_holder.*/, 'other: () => true'));
  assert.match(verdictOf(renamed), /^Cannot tell.*no longer has the property/);
  const silent = await edited(byHand, GENEROUS.replace("ctx.tellAll('Ask');", ''));
  assert.match(verdictOf(silent), /^Cannot tell.*could not be repeated/);
  assert.match(verdictOf(await edited(silent, GENEROUS)), /still fails/);
});

/** A node that was down never hears the news. */
const GOSSIP = `export default {
  name: 'gossip',
  init: () => ({ knows: false }),
  requests: { tell(ctx, s, _blanks, request) { s.knows = true; ctx.broadcast('News'); ctx.reply(request); } },
  timers: { again(ctx) { ctx.broadcast('News'); ctx.setTimer('again', 500); } },
  on: { News(ctx, s) { s.knows = true; } },
  liveness: { agree: { withinMs: 2000, check: (all) => all.every((s) => s.knows === all[0].knows) } },
};`;

/** The last report of the page's search. */
async function searched(protocol, js, limitMs) {
  const session = new (await customGlueFor(`protocol ${protocol}`, { js })).TestSession({ protocol }, limitMs);
  while (!session.advance());
  return session.known();
}

test('the search finds a liveness failure, which holds after its fix', async () => {
  const lab = await played(GOSSIP, resultOfSearch(await searched('gossip', GOSSIP, 600_000)).script);
  assert.equal(savedTestOf(lab).name, 'agree');
  assert.match(verdictOf(await edited(lab, `${GOSSIP}\n`)), /still fails/);
  const fixed = GOSSIP.replaceAll('s.knows = true;', "if (!s.knows) ctx.setTimer('again', 500); $&");
  assert.match(verdictOf(await edited(lab, fixed)), /now holds.* the timer “again” at . is due in 500 ms, not off/);
  const split = 'at 1s partition a | b\nat 1s tell at a\nat 9s heal a - b\nrun 15s\nexpect property agree';
  const head = '# origin: search property=agree\ntitle agree breaks';
  const slow = await played(GOSSIP, `${head}\nprotocol gossip\nnodes a b\nspacing 0s\n${split}`);
  assert.match(verdictOf(await edited(slow, fixed)), /now recovers/);
});

const planted = (file) => readFileSync(new URL(`../data/planted/progress/${file}`, import.meta.url), 'utf8');

test('the search has the verdicts of the command line', async () => {
  for (const { name, edits, verdict } of JSON.parse(planted('verdicts.json'))) {
    const js = edits.reduce((code, [old, edited]) => code.replace(old, edited), planted(`${name}.js`));
    const { conclusion } = await searched(name, js, verdict === 'violated' ? 600_000 : 1);
    assert.equal(conclusion.verdict, verdict, conclusion.summary);
  }
});

test('a search is green only if it has ended, has tested something, and is about the shown code', async () => {
  const clean = await searched('queue', planted('queue.js'), 1);
  const result = resultOfSearch(clean);
  assert.match(result.text, /timed runs?\. This is not a proof/);
  assert.equal(resultOfSearch({ ...clean, isOver: false }).kind, 'open');
  assert.equal(resultOfSearch(clean, 'Out of memory.').kind, 'open');
  const idle = resultOfSearch(await searched('queue', planted('queue.js').replace('invariants:', '//'), 1));
  assert.match(`${idle.kind} ${idle.text}`, /^open There is no property/);
  assert.match(resultOfSearch(await searched('shelf', planted('shelf.js'), 1)).script, /never answers/);
  const kindFor = (text, isFailing) => qualified({ js: 'a', result }, text, isFailing).kind;
  assert.deepEqual([kindFor('a', false), kindFor('b', false), kindFor('a', true)], ['holds', 'open', 'open']);
});

test('a bundle’s steps and errors have the author’s lines, and the editor finds them in the bundle', async () => {
  const bundled = (code) => {
    const options = { loader: 'ts', sourcefile: 'lock.ts', sourcemap: 'inline' };
    const built = transformSync(`${'// A comment.\n'.repeat(100)}${code}`, options).code;
    return withInlineMap('lock.js', Buffer.from(built)).toString();
  };
  const lastSource = async (lab) => (await lab.explain(lab.mainFailure())).steps.at(-1).source;
  const js = bundled(GENEROUS);
  const [plain] = await lastSource(await played(GENEROUS));
  const [mapped] = await lastSource(await played(js));
  assert.equal(placeWords([mapped]), `Line ${plain.line + 100} of lock.ts`);
  assert.match(withoutMap(js).split('\n')[inBundle(mapped).line - 1], /Grant/);
  assert.doesNotMatch(withoutMap(js), /sourceMappingURL/);
  const throwing = await played(bundled(GENEROUS.replace('given: from', 'given: form')));
  assert.match(throwing.pluginFailure().message, /^lock\.ts:1\d\d: /);
});
