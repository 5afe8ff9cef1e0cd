// A story of the library is embedded with the viewer alone, and has the cards that its lab would show.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { allScenarios } from '../../../xtask/build/scenarios.mjs';
import { storyFileOf } from '../../../xtask/build/story-files.mjs';
import { assertLight } from '../../support/browser/figure.mjs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, press, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const STORY = 'raft/story-failover';
const decksOf = (id) => JSON.parse(readFileSync(storyFileOf(id), 'utf8')).decks;

async function embed(open, attributes) {
  const page = await open('/tests/data/pages/blank.html', { width: 760, height: 900 });
  await page.evaluate(async (html) => {
    document.body.setHTMLUnsafe(html);
    await import('/pkg/element.js');
  }, `<consensus-lab view="over-time" ${attributes}></consensus-lab>`);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment table'));
  return page;
}

const selected = (page) => page.$eval('consensus-lab >>> .moment[aria-current] h3', (title) => title.textContent);

eachBrowser.main('a story needs no engine until Try it, which opens the lab at the same card', async ({ open }) => {
  const page = await embed(open, `scenario="${STORY}"`);
  const { cards } = decksOf(STORY)[''];
  await press(page, '.forward');
  await press(page, '.forward');
  await poll(() => selected(page)).equal(cards[2].headline);
  await assertAccessible(page, 'consensus-lab');
  await assertLight(page);
  await press(page, '.try-it');
  await until(page, (element) => element.hasAttribute('ready'));
  await poll(async () => (await textsOf(page, '.head-offers button')).length).ok();
  await poll(() => selected(page)).equal(cards[2].headline);
});

eachBrowser('a broken story needs no engine either, and any other run gets it', async ({ open }) => {
  const [, rules] = Object.keys(decksOf(STORY));
  const broken = await embed(open, `scenario="${STORY}" rules="${rules}" controls="none"`);
  await poll(() => broken.$$eval('consensus-lab >>> [data-number]', (pins) => pins.length)).equal(
    decksOf(STORY)[rules].total,
  );
  await poll(() => broken.$('consensus-lab >>> .try-it')).equal(null);
  await assertLight(broken);
  for (const attributes of [`scenario="${STORY}" columns="role"`, 'scenario="raft/r-vote-once"'])
    await until(await embed(open, attributes), (element) => element.hasAttribute('ready'));
});

eachBrowser('a script that waits for a story’s lab gets it', async ({ open }) => {
  const page = await embed(open, `scenario="${STORY}"`);
  const frames = await page.$eval('consensus-lab', async (element) => (await element.ready).status().frames);
  assert.ok(frames > 0);
  await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.querySelectorAll('.lab').length)).equal(1);
});

/** Runs in the page: the markup of all cards, as the viewer paints them for print. */
async function painted(deck) {
  const { showCards } = await import('/pkg/viewer.js');
  const host = document.createElement('div');
  document.body.replaceChildren(host);
  const viewer = await showCards(host, deck);
  dispatchEvent(new Event('beforeprint'));
  const cards = [...host.shadowRoot.querySelectorAll('.printout .moment')].map(({ outerHTML }) => outerHTML);
  viewer.close();
  return { title: deck.title, timeline: deck.timeline, cards };
}

/** @param {string[]} ids */
const haveTheLabsCards =
  (ids) =>
  async ({ open }) => {
    const page = await embed(open, `scenario="${STORY}"`);
    for (const id of ids) {
      for (const [rules, deck] of Object.entries(decksOf(id))) {
        const live = await page.evaluate(
          (properties) => {
            const element = Object.assign(document.createElement('consensus-lab'), properties);
            document.body.replaceChildren(element);
            return element.cards();
          },
          { scenario: id, rules, view: 'over-time', engine: 'in-page' },
        );
        const [built, wanted] = [await page.evaluate(painted, deck), await page.evaluate(painted, live)];
        assert.equal(built.cards.length, live.total);
        assert.deepEqual(built, wanted, `${id} ${rules}`);
      }
    }
  };

eachBrowser('a story’s finished cards are its lab’s', haveTheLabsCards([STORY, 'raft/fig-8']));

const stories = allScenarios().filter(({ text }) => /^table /m.test(text));
for (const [protocol, own] of Map.groupBy(stories, (story) => story.protocol))
  eachBrowser.slow(`the finished cards of all stories of ${protocol}`, haveTheLabsCards(own.map(({ id }) => id)), {
    browsers: ['chromium'],
  });
