// The main paths of the built page and element in WebKit, the engine of Safari.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { filesUnder } from '../../../xtask/build/files.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { openLab } from '../../support/core.mjs';
import { toy } from '../../support/plugins.mjs';
import { webkitTest } from './harness.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('./harness.mjs').Query} Query */

const PAGE = '/pkg/page/';

/** @type {Query} */
const isReady = (element) => element.hasAttribute('ready') && !document.querySelector('#scenario').disabled;

/** Whether IndexedDB has a run that contains this text. @type {Query} */
async function isStored(_, wanted) {
  const { values } = await import('/tests/support/browser/run-database.js');
  return (await values()).some(({ text }) => text.includes(wanted));
}

/** What a reload has to keep. @type {Query} */
function runOf({ lab }) {
  const { branch, frame, branches } = lab.status();
  return { branch, frame, fingerprint: lab.frame().fingerprint, lengths: branches.map(({ frames }) => frames) };
}

/** Adds an element with these properties to a blank page. @type {Query} */
async function embed(_, properties) {
  await import('/pkg/element.js');
  const element = document.body.appendChild(Object.assign(document.createElement('consensus-lab'), properties));
  // WebDriver passes on only the message, which is for users and does not have the cause.
  await element.ready.catch(({ message, details }) => Promise.reject(new Error(`${message} ${details ?? ''}`)));
}

/** @type {Query} */
async function showEnd(element) {
  await element.pause();
  await element.lab.finish();
  await element.seek(Number.MAX_SAFE_INTEGER);
}

/** The height of a popover, and the height that its content needs. @type {Query} */
function heightsOf(_, selector) {
  const popover = findPart(selector);
  const actual = popover.offsetHeight;
  popover.style.height = 'auto';
  return { actual, needed: popover.offsetHeight };
}

/** Leaves the lesson, and waits for the run that replaces the lesson's. @param {import('./harness.mjs').Page} page */
async function explore(page) {
  await page.click('#tools');
  await page.see('.live-card');
  await page.until(isReady);
  await page.ask((element) => element.pause());
}

webkitTest('the home screen shows a crash on real workers, and the recovery', async (page) => {
  await page.open(PAGE);
  await page.see('.live-card', 'Working');
  await page.click('.head-offers > .primary');
  await page.see('.strip-track', 'Recovered in');
  await page.screenshot('home');
});

webkitTest('links lead from one lesson to the next, and a reload then keeps the branches', async (page) => {
  await page.open(`${PAGE}#raft/1-first-steps/2`);
  await page.until(isStored, '');
  await page.screenshot('lesson-1');
  // A lesson saves its address while it is left, and WebKit then freezes the page for the Back button.
  await page.follow('Contents');
  await page.screenshot('course');
  await page.follow('From one node to three');
  await page.until(isReady);
  await page.see('.slides-note', 'lesson 2 of 9');
  await page.screenshot('lesson-2');
  const warning = await page.ask(() => document.querySelector('#warning-words').textContent);
  assert.equal(warning, '');

  await explore(page);
  await page.ask(async (element) => {
    await element.act('crash Michel');
    await element.seek(1);
    await element.act('pause Michel');
  });
  const before = await page.ask(runOf);
  assert.equal(before.lengths.length, 2);
  await page.until(isStored, '"branch":1');
  await page.reload();
  await page.until(isReady);
  const restored = await page.ask(runOf);
  assert.deepEqual(restored, before);
  await page.screenshot('reloaded');
});

webkitTest('the checker finds a failure, which is played and explained', async (page) => {
  await page.open(`${PAGE}#raft/1-first-steps`);
  await page.until(isReady);
  await explore(page);
  await page.click('.tool-tabs [data-tool="rules"]');
  await page.click('.checker-form summary');
  await page.until(() => {
    const rules = findPart('#checker-rule');
    rules.value = 'vote_once';
    return rules.value !== '' && rules.dispatchEvent(new Event('change', { bubbles: true }));
  });
  const hiddenPx = await page.ask(() => {
    const field = findPart('.checker-steps input');
    const { value } = field;
    field.value = field.max;
    const hidden = field.scrollWidth - field.clientWidth;
    field.value = value;
    return hidden;
  });
  assert.ok(hiddenPx <= 0, `a number field hides ${hiddenPx} px of its largest value`);
  await page.click('#find');
  await page.see('.checker-result', 'Shortest counterexample: 10 steps');
  await page.see('.checker-chain .is-turn');
  await page.screenshot('checker');
  await page.click('.checker-result .main-button');
  await page.until(
    (element) => element.hasAttribute('ready') && element.lab.setup.verdict.fixedBy.includes('vote_once'),
  );
  await page.ask(showEnd);
  await page.click('.tool-tabs [data-tool="why"]');
  await poll(() => page.see('.explanation:has(.causes) h3')).match(/both led in term/);
  await page.screenshot('failure');
});

webkitTest('a plug-in runs in workers, and endless recursion on a small stack is a clear error', async (page) => {
  // The second request recurses without end.
  const js = toy('const down = (n) => n && down(n - 1) + 1; s.n = down(s.n === 0 ? 100 : Infinity)');
  await page.ask(embed, { pluginCode: { js }, script: 'protocol toy\nnodes a\nseed 1\n' });
  /** @type {Query} */
  const poke = async (element) => {
    const { lab } = element;
    await element.pause();
    await lab.advance({ untilMs: 1000, eventsMax: 10 });
    await element.seek(Number.MAX_SAFE_INTEGER);
    await element.act('poke at a');
    return { engine: lab.engine, n: lab.frame().rows[0].cells[0].text, failure: lab.pluginFailure()?.message ?? '' };
  };
  const first = await page.ask(poke);
  assert.deepEqual(first, { engine: 'workers', n: '100', failure: '' });
  const second = await page.ask(poke);
  assert.match(second.failure, /^stack overflow/);
  // The JIT tier decides which limit the worker reaches first: the lab's, or the engine's, which ends the worker.
  const { status, notices } = await page.ask(({ lab }) => ({
    status: lab.frame().rows[0].status,
    notices: lab.status().notices.join(),
  }));
  assert.match(notices, status === 'crashed' ? /calls are nested too deeply for this browser/ : /^$/);
  await page.screenshot('plug-in');
});

webkitTest('an embed plays in workers, with the same result as in Node.js', async (page) => {
  await page.ask(embed, { scenario: 'raft/fig-8', seed: '1' });
  await page.click('.play');
  await page.until((element) => element.frame > 0);
  await page.ask(showEnd);
  const script = await page.ask(({ lab }) => lab.setup.script);
  const result = await page.ask(async ({ lab }) => ({ engine: lab.engine, chain: await lab.chain() }));
  const expected = await openLab(script, { seed: '1' });
  await expected.finish();
  const chain = await expected.chain();
  assert.deepEqual(result, { engine: 'workers', chain });
  await page.screenshot('embed');
});

webkitTest('a real-time cluster elects a leader and commits a write', async (page) => {
  // Timeouts are far apart and writes are repeated, so a slow machine only takes longer.
  const script = `protocol raft
    nodes a b c
    rules -random_timers
    params heartbeat=1s no_leader=1s stagger=6s
    every 3s write x={n} to a
    every 3s write y={n} to b
    every 3s write z={n} to c`;
  await page.ask(embed, { script, realTime: true });
  await page.see('.state .tone-leader');
  await page.until(async ({ lab }) => (await lab.clients()).some(({ status }) => status === 'done'));
  await poll(() => page.see('.run-mode:is([data-offer=stop], [data-offer=present]) span')).equal('Real time');
  await page.screenshot('real-time');
});

webkitTest('a group outlives its host, and its stored values a reload', async (page) => {
  const visit = async () => {
    const { indexedDbStore, joinGroup } = await import('/pkg/runtime/index.js');
    const join = () => joinGroup('list', { store: (name) => indexedDbStore(`list-${name}`) });
    const [host, member] = [await join(), await join()];
    const visits = (host.get('visits') ?? 0) + 1;
    await Promise.all([host.leave(), member.set('visits', visits)]);
    await member.leave();
    return member.get('visits');
  };
  await page.open('/tests/data/pages/blank.html');
  const first = await page.ask(visit);
  assert.equal(first, 1);
  await page.reload();
  const second = await page.ask(visit);
  assert.equal(second, 2);
});

webkitTest('real nodes exchange messages while the page is blocked', async (page) => {
  await page.open('/tests/data/pages/blank.html');
  const recording = await page.ask(async () => {
    const { startCluster } = await import('/pkg/runtime/index.js');
    const options = { protocol: 'watercraft', members: ['a', 'b'], params: { step: '500ms' }, record: true };
    const cluster = await startCluster(options);
    await cluster.request('b', 'set x 1', { waitForLeader: true });
    const fromMs = cluster.recorder.nowMs();
    while (cluster.recorder.nowMs() < fromMs + 4000);
    await cluster.stop();
    return cluster.recorder.lines.filter((line) => Math.abs(line.split(' ')[1] - fromMs - 2300) < 1500).join();
  });
  assert.match(recording, / message /);
});

webkitTest('popovers are as tall as their content', async (page) => {
  await page.open(`${PAGE}#raft/fig-8`);
  await page.until(isReady);
  await page.ask((element) => element.pause());
  const popovers = [
    { name: 'share', selector: '#share-menu', open: () => page.click('#share-more') },
    { name: 'settings', selector: '#more-tools', open: () => page.click('#set-up') },
    { name: 'view', selector: '.view-menu', open: () => page.click('.view-button') },
    { name: 'search', selector: '.menu.find', open: () => page.type('/') },
  ];
  for (const { name, selector, open } of popovers) {
    await open();
    await page.see(selector);
    await page.screenshot(name);
    const { actual, needed } = await page.ask(heightsOf, selector);
    assert.equal(actual, needed, name);
    await page.ask((_, shown) => findPart(shown).hidePopover(), selector);
  }
});

/** These turn off features that WebKitGTK does not have, except for `size`, which is valid only in `@page`. */
const OPTIONAL_CSS = ['-webkit-text-size-adjust', 'forced-color-adjust', 'overflow-anchor', 'size'];

webkitTest('WebKit accepts every declaration of the style sheets', async (page) => {
  const files = filesUnder(path.join(ROOT, 'www'));
  const sheets = files.filter((file) => file.endsWith('.css')).map((file) => readFileSync(file, 'utf8'));
  const css = sheets.join('').replace(/\/\*.*?\*\/|@font-face\s*\{.*?\}|!important/gs, '');
  const declarations = [...css.matchAll(/(?<=[{;]\s*)([a-z-]+):\s[^;{}]+(?=[;}])/g)]
    .filter(([text, property]) => !OPTIONAL_CSS.includes(property) && !css.includes(`-webkit-${text}; ${text}`))
    .map(([text]) => text);
  assert.ok(declarations.length > 1000, 'the style sheets were read');
  const refused = await page.ask((_, all) => all.filter((one) => !CSS.supports(one)), [...new Set(declarations)]);
  assert.deepEqual(refused, []);
});
