// The model checker in the page: with a rule turned off, it finds and plays the shortest counterexample.

import assert from 'node:assert/strict';
import { RAFT_RUN, LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  untilHead,
  oneTable,
  openChecker,
  press,
  reload,
  settle,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/**
 * Opens the lab page with the checker panel and turns off a rule there.
 * @param {import('../../support/browser/harness.mjs').Scene['open']} open
 * @param {string} rule - its id, '' for none
 * @param {string} [script] - of the shown run
 */
async function openPanel(open, rule, script) {
  const page = await open(script ? LIVE : RAFT_RUN);
  if (script) {
    await until(page, ({ lab }) => lab);
    await ask(page, (element, text) => Object.assign(element, { script: text }).ready.then(() => {}), script);
  }
  await openChecker(page);
  await page.waitForSelector(`#checker-rule option[value="${rule}"]`);
  await page.select('#checker-rule', rule);
  return page;
}

/** Searches, and returns the final result. A long search shows partial ones before. @param {import('puppeteer-core').Page} page */
async function search(page) {
  await page.click('#find');
  await page.waitForSelector('.checker-result:not([hidden])');
  await page.waitForSelector('.checker-form .main-button:not([disabled])');
  return page.$eval('.checker-result', (result) => result.textContent ?? '');
}

eachBrowser.short(
  'the shortest counterexample without a rule is found, played, and fixed by the rule',
  async ({ open }) => {
    // The search keeps the run's other rules.
    const page = await openPanel(
      open,
      'vote_once',
      'protocol raft\nnodes a b c\nrules ladder paper -vote_once\nrun 1s',
    );
    await page.click('#find');
    await page.waitForSelector('.checker-result li');
    await page.waitForSelector('.checker-form .main-button:not([disabled])');
    const lines = await page.$$eval('.checker-lines li', (items) => items.map((item) => item.textContent ?? ''));
    assert.equal(lines.length, 6, lines.join('\n'));
    await poll(() => page.$eval('.checker-result', (result) => result.textContent ?? '')).match(
      /Shortest counterexample: 6 steps[\s\S]*“.+” is violated after 6 steps\..*Start state: .*Bounds: .*Requests: .*Invariants: /s,
    );
    assert.match(lines[1] ?? '', /b votes for a/);
    assert.doesNotMatch(lines.join('\n'), /no_leader|->/);
    await page.waitForSelector('.checker-chain .is-turn');
    await poll(() => page.$eval('.checker-chain', (chain) => chain.textContent)).match(
      /both led in term.*With the rule on/,
    );
    await page.locator('.checker-lines li:nth-child(2) button').click();
    await page.waitForSelector('.checker-alternatives li:nth-child(5)');
    await poll(() => page.$eval('.checker-alternatives p', (line) => line.textContent ?? '')).match(
      /^Of 5 things .*, 4 still fail/,
    );
    await assertAccessible(page);

    await page.locator('.checker-result .main-button').click();
    await until(page, (element) => element.lab?.setup.verdict?.fixedBy.includes('vote_once'));
    await settle(page);
    // The paper's rule set lacks many more.
    await poll(() => textOf(page, '.rules-off b')).equal('1 rule off');
    const broken = await ask(page, async (element) => {
      const status = await /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab).finish();
      return status.outcome.status;
    });
    assert.equal(broken, 'broken');

    // The knowledge query follows the shown frame: first a has just won, then c.
    await settle(page);
    await view(page, 'relations');
    await page.locator('#lab .knowledge summary').click();
    for (const [frame, words] of /** @type {const} */ ([
      [6, 'a and b know that term 1 has begun; c does not.'],
      [9, 'c knows that c leads; a and b do not.'],
    ])) {
      await ask(page, (element, to) => element.seek(to), frame);
      await poll(() => page.$eval('#lab .knowledge', (part) => part.textContent)).satisfies((text) =>
        assert.ok(text.includes(words), words),
      );
    }
    await assertAccessible(page);
  },
);

eachBrowser.slow('a counterexample can be compared with the fixed run and turned into a goal', async ({ open }) => {
  const page = await openPanel(open, 'vote_once', 'protocol raft\nnodes a b c\nrules ladder paper -vote_once\nrun 1s');
  await search(page);
  await page.locator('.checker-buttons button:nth-child(2)').click();
  await until(page, (element) => (element.lab?.status().branches.length ?? 0) > 1);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.contrasts [aria-current]'));
  await poll(() => textOf(page, '.compare h3')).equal('6 steps violate Election safety');
  await poll(() => textsOf(page, '.compare-place')).deepEqual(Array(2).fill('First difference'));
  await poll(() => textOf(page, '.compare-card')).match(/Step 5/);
  await poll(() => textsOf(page, '.place > span')).deepEqual(['Step 5', 'of 6']);
  await poll(() => textOf(page, '.differences')).match(/Searched[\d,]+ states.*Search limitstimers: \d/);
  await poll(() => textsOf(page, '.compare .caption .sentence')).satisfies(([off, on]) => {
    assert.match(off, /^b votes for c/);
    assert.match(on, /^b refuses/);
  });
  await poll(() => textsOf(page, '.compare .darts .is-labelled')).deepEqual(['✓ yes', '✕ no']);
  await poll(() => textsOf(page, '.compare-later .role')).deepEqual(['leader', 'leader', 'leader', 'candidate']);
  await assertAccessible(page);
  const seen = (/** @type {typeof page} */ one) =>
    textsOf(one, '.compare h3, .compare-place, .place, .differences, .rules-off b');
  const sent = await seen(page);
  const recipient = await open(PAGE + new URL(await ask(page, (element) => element.toURL())).hash);
  for (const visit of ['link', 'reload']) {
    if (visit === 'reload') await reload(recipient);
    await until(recipient, ({ shadowRoot }) => shadowRoot?.querySelector('.contrasts [aria-current]'));
    await settle(recipient);
    await poll(() => seen(recipient)).deepEqual(sent, visit);
  }
  await press(recipient, '.compare-head button');
  await until(recipient, () => /^#v[56]\./.test(location.hash));
  // The cards have no clock.
  await oneTable(recipient);
  const place = await textsOf(recipient, '.place > span');
  assert.deepEqual(place, ['Step 5', 'of 6']);
  await poll(() => textOf(recipient, '.outcome-room .outcome')).match(/fails at step 6/);
  await recipient.close();
  // The player moves both sides.
  await ask(page, (element) => element.step(1));
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.contrasts .is-violated[aria-current]'));
  // The comparison hides the tool panel.
  await page.focus('#lab >>> .play');
  await page.keyboard.press('Escape');
  await openChecker(page);
  await page.locator('.checker-buttons ::-p-text(Find it yourself)').click();
  await poll(() => textOf(page, '.goal-score')).equal('Goal · 0 actions · par 6');
  await press(page, '.choose[title="force no_leader at a"]');
  await poll(() => textOf(page, '.goal-score')).equal('Goal · 1 action · par 6');
});

eachBrowser('a run in which something happens is found from the moment that is shown', async ({ open }) => {
  const page = await openPanel(open, '');
  await page.select('#checker-goal', '?');
  await page.select('#checker-from', 'here');
  await page.type('#checker-reach', 'term everyone is 99');
  await page.select('#checker-scope', 'small');
  const result = await search(page);
  assert.match(result, /None/);
});

eachBrowser('a rule’s card says what breaks without it, and shows it', async ({ open }) => {
  const page = await open(RAFT_RUN);
  await untilHead(page);
  await tool(page, 'rules');
  await unfold(page, '.panel-rules');
  const card = '[data-search^="vote_once "]';
  await poll(() => textOf(page, card)).match(/One vote per term/);
  await poll(() => textOf(page, `${card} .rule-result:not([hidden])`)).match(
    /Without it: “.+” is violated in 6 steps, and no fewer\./,
  );
  await press(page, `${card} .rule-result button`);
  await until(page, (element) => element.lab?.setup.verdict?.fixedBy.includes('vote_once'));
  await settle(page);
  await tool(page, 'rules');
  await unfold(page, '.panel-rules');
  await press(page, '[data-search^="durable_vote "] .taught button');
  await poll(() => textOf(page, '.slides-note')).match(/^Raft, lesson 4 of 9 · part 1 of 3/);
});

eachBrowser('a result is not shown beside another protocol', async ({ open }) => {
  const page = await openPanel(open, 'vote_once');
  await search(page);
  await choose(page, 'watercraft/w-08-take-over');
  await until(page, ({ lab }) => lab?.setup.protocol.key === 'watercraft');
  await openChecker(page);
  await poll(() => page.$eval('.checker-result', ({ hidden, textContent }) => [hidden, textContent])).deepEqual([
    true,
    '',
  ]);
});
