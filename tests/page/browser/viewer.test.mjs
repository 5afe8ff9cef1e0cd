// `consensus-lab/viewer` shows an element's cards as the element does, without the engine.

import assert from 'node:assert/strict';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { poll } from '../../support/poll.mjs';

const BLANK = '/tests/data/pages/blank.html';
const WIDE = { width: 1100, height: 700 };
const SPLIT = `protocol raft\ntitle A <b>split</b>\nnodes a b c\nat 1s force no_leader at a\nat 2s partition a | b c
at 2100ms write x=1 to a\nat 20s merge\nat 25s crash b\nrun 30s`;

/** The cards in a shadow root as a reader gets them, by their numbers. */
const paintedIn = (page) =>
  page.$eval('#cards', ({ shadowRoot }) =>
    Object.fromEntries(
      [...shadowRoot.querySelectorAll('.strip-track > .moment:not([aria-busy])')].map((card) => [
        card.querySelector('.moment-number').textContent,
        [
          card.className,
          card.textContent,
          [...card.querySelectorAll('td')].map(({ className }) => className).join(),
          [...card.querySelectorAll('.connection')].map((line) => line.getAttribute('class')).join(),
        ],
      ]),
    ),
  );

/** An element's page, and its cards as JSON. */
async function authored(open, properties) {
  const page = await open(BLANK, WIDE);
  const json = await page.evaluate(async (given) => {
    await import('/pkg/element.js');
    const element = document.createElement('consensus-lab');
    Object.assign(element, { id: 'cards', view: 'over-time', controls: 'none', engine: 'in-page', ...given });
    document.body.append(element);
    await element.ready;
    return JSON.stringify(await element.cards());
  }, properties);
  return { page, json };
}

async function viewed(open, json) {
  const page = await open(BLANK, WIDE);
  await page.evaluate(async (text) => {
    const { showCards } = await import('/pkg/viewer.js');
    const host = Object.assign(document.body.appendChild(document.createElement('div')), { id: 'cards' });
    window.heard = [];
    host.addEventListener('lab-cardchange', ({ detail }) => window.heard.push(detail.number));
    window.viewer = await showCards(host, JSON.parse(text));
  }, json);
  return page;
}

const SOURCES = {
  'a script': { script: SPLIT },
  'a story': { scenario: 'raft/fig-8' },
  'a broadcast': { script: 'protocol pocket\nnodes a b c d e f g\nat 3s broadcast hello at a\nrun 6s' },
};

for (const [name, properties] of Object.entries(SOURCES))
  eachBrowser(`the viewer paints the cards of ${name} as the element does`, async ({ open }) => {
    const author = await authored(open, properties);
    const reader = await viewed(open, author.json);
    const both = () => Promise.all([author.page, reader].map(paintedIn));
    await poll(both).satisfies(([authors, readers]) => {
      const numbers = Object.keys(readers).filter((number) => number in authors);
      assert.ok(numbers.length >= 2, `${numbers}`);
      for (const number of numbers) assert.deepEqual(readers[number], authors[number]);
    });
  });

eachBrowser('the viewer loads one file, and its buttons, keys and time line select cards', async ({ open, asked }) => {
  const { json, page: author } = await authored(open, { script: SPLIT });
  await author.close();
  const { total } = JSON.parse(json);
  assert.ok(total > 5 && !json.includes('force no_leader at a\\nat'), 'there are cards, and no script');
  asked.length = 0;
  const page = await viewed(open, json);
  const selected = () =>
    page.$eval('#cards >>> .moment[aria-current] .moment-number', (one) => Number(one.textContent));
  await poll(selected).equal(1);
  await poll(() => page.$eval('#cards >>> .title', (title) => title.textContent)).equal('A <b>split</b>');
  await page.locator('#cards >>> .forward').click();
  await poll(selected).equal(2);
  await page.keyboard.press('ArrowRight');
  await poll(selected).equal(3);
  await page.locator('#cards >>> .back').click();
  await poll(selected).equal(2);
  await page.focus('#cards >>> .rail input');
  await page.keyboard.press('End');
  await poll(selected).equal(total);
  await poll(() => page.$eval('#cards >>> .forward', ({ ariaDisabled }) => ariaDisabled)).equal('true');
  await page.evaluate(() => window.viewer.select(4));
  await poll(() => page.evaluate(() => [window.heard, window.viewer.selected])).deepEqual([[2, 3, 2, total, 4], 4]);
  await assertAccessible(page, '#cards');
  assert.deepEqual(
    asked.filter((file) => file.startsWith('/pkg/')),
    ['/pkg/viewer.js'],
  );
  assert.deepEqual(page.workers(), []);
  await page.evaluate(() => window.viewer.close());
  await poll(() => page.$eval('#cards', ({ shadowRoot }) => shadowRoot.childElementCount)).equal(0);
});

eachBrowser('the viewer refuses what is no cards of its version', async ({ open }) => {
  const { page, json } = await authored(open, { script: SPLIT });
  const errors = await page.evaluate(async (text) => {
    const { showCards } = await import('/pkg/viewer.js');
    const given = [null, text, { cards: [] }, { ...JSON.parse(text), version: '0.0.1' }];
    return Promise.all(given.map((cards) => showCards(document.createElement('div'), cards).catch(String)));
  }, json);
  for (const error of errors.slice(0, 3)) assert.match(error, /These are no tables/);
  assert.match(errors[3], /of version 0\.0\.1, and the viewer is \d.*Make them again/);
});

eachBrowser('cards() waits for a failure’s own cards, whichever view is shown', async ({ open }) => {
  const script = `protocol raft\nnodes a b c\nspacing 0ms\nrules -vote_once
at 100ms force no_leader at a\nat 100ms force no_leader at b\nrun 2s\nexpect by 2s not property election_safety`;
  const decks = [];
  for (const view of ['over-time', 'table']) decks.push(JSON.parse((await authored(open, { script, view })).json));
  const [shown, hidden] = decks.map(({ cards }) =>
    cards.map(({ badge, caption }) => `${badge?.kind} ${caption.headline}`),
  );
  assert.deepEqual(hidden, shown);
  const kinds = decks[0].cards.slice(0, decks[0].strip.mainCount).map(({ badge }) => badge?.kind);
  assert.deepEqual([kinds.includes('turn'), kinds.at(-1)], [true, 'violation']);
});
