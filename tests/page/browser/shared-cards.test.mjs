// A link, a reload, a saved run, an embed and an export have the cards that their author saw.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { action, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import {
  ask,
  drawn,
  drop,
  openExports,
  reload,
  replayWithRule,
  textsOf,
  tool,
  until,
} from '../../support/browser/lab.mjs';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';
import { poll } from '../../support/poll.mjs';
import { relay } from '../../support/relay.mjs';
import { releases } from '../../support/stored-runs.mjs';

const LAPTOP = { width: 1366, height: 768 };
const CLICKS = 5;
/** The time that a cluster gets after each click, at least. */
const PAUSES_MS = [0, 300, 1500];

/** A generator of whole numbers below a bound. */
function seeded(seed) {
  let state = seed;
  return (bound) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % bound;
  };
}

/** What a reader can tell cards apart by. */
async function cardsOf(page) {
  return marksOf(await ask(page, (element) => element.cards().then(JSON.stringify)));
}

function marksOf(deck) {
  return JSON.parse(deck).cards.map(
    ({ number, when, badge, caption, health, columns, shown, rows, sides, ring, arrows, requests }) => ({
      head: `${number} ${when} ${badge?.text}`,
      headline: `${number}. ${caption.headline}`,
      text: [caption.text, health && `${health.headline}. ${health.text}`].filter(Boolean).join(' '),
      columns: shown.map(({ index }) => columns[index].title).join(),
      rows: rows.map(({ name, status, cells }) => [name, status, ...cells.map(({ text }) => text)].join('|')),
      sides: sides.join('|'),
      ring,
      arrows: arrows.map(({ from, to, label }) => `${from} ${to} ${label}`).sort(),
      requests: requests?.listed.map(({ text }) => text),
    }),
  );
}

/** Waits until a reader's run has opened, and compares as many of its cards as the author has: a cluster may run on. */
async function assertSame(page, authors, way) {
  await until(page, ({ lab, shadowRoot }) => lab && shadowRoot.querySelector('.strip-track table'));
  const readers = await cardsOf(page);
  assert.deepEqual(readers.slice(0, authors.length), authors, way);
}

async function clickAround(page, random) {
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.strip-track table'));
  const enabled = ({ shadowRoot }) =>
    [...shadowRoot.querySelector('.head-offers').children].flatMap((one, index) =>
      one.getAttribute('aria-disabled') === 'false' && !one.hasAttribute('aria-haspopup') ? index : [],
    );
  for (let click = 0; click < CLICKS; click += 1) {
    const offers = await poll(() => ask(page, enabled).then((all) => all.length > 0 && all)).ok();
    await page.click(action(offers[random(offers.length)]));
    await page.keyboard.press('Escape');
    await new Promise((resolve) => setTimeout(resolve, PAUSES_MS[random(PAUSES_MS.length)]));
  }
}

const savedRun = (page) =>
  ask(page, async (element) => {
    const { captureRun } = await import('/www/lab/run/saved/capture.js');
    return captureRun(element.lab, { isFree: true, address: '', ...element.shownView, cards: element.keptCards }).text;
  });

/** The numbers and headlines in the Markdown that *Copy the tables* gives. */
async function exportedHeadlines(page) {
  await page.evaluate(() => {
    const writeText = async (copied) => Object.assign(window, { copied });
    Object.defineProperty(navigator, 'clipboard', { value: { writeText } });
  });
  await openExports(page);
  await page.locator('#share-menu [aria-label="Copy the tables"] button').click();
  const markdown = await poll(() => page.evaluate(() => window.copied)).ok();
  return markdown.match(/(?<=^\*\*)\d+\. .*(?=\*\*$)/gm).map((line) => line.replace(/\\(.)/g, '$1'));
}

/** The cards of the snippet that *Embed* writes, as its preview shows them. */
async function embeddedCards(page) {
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await poll(() => page.$eval('.embed textarea[readonly]', ({ value }) => value)).ok();
  const deck = await page.$eval('.embed consensus-lab', (preview) => preview.cards().then(JSON.stringify));
  await page.keyboard.press('Escape');
  return marksOf(deck);
}

/** An embed is a story, whose labels also say how the cluster stands after a fault. Faults and failures keep theirs. */
const asInStory = (card) => ({ ...card, head: /Fault|violated/.test(card.head) ? card.head : card.head.split(' ', 3) });

for (const [index, key] of ['watercraft', 'raft', 'itchain', 'pocket'].entries())
  eachBrowser(
    `a link, a saved run, a reload, an embed and an export have the cards of clicks in ${key}`,
    async ({ open }) => {
      const page = await open(`${PAGE}#home/${key}`, LAPTOP);
      await clickAround(page, seeded(1_234_567 + index));
      await ask(page, (element) => element.pause());
      await drawn(page);
      const authors = await cardsOf(page);
      assert.ok(authors.length > 2, 'the clicks have made cards');
      const { hash } = new URL(await ask(page, (element) => element.toURL()));
      const text = await savedRun(page);
      const exported = await exportedHeadlines(page);
      assert.deepEqual(
        exported.slice(0, authors.length),
        authors.map(({ headline }) => headline),
      );
      const embedded = await embeddedCards(page);
      assert.deepEqual(embedded.slice(0, authors.length).map(asInStory), authors.map(asInStory), 'in an embed');
      await reload(page);
      await assertSame(page, authors, 'after a reload');
      await ask(page, ({ lab }) => void (window.reloaded = lab));
      await drop(page, text);
      await until(page, ({ lab }) => lab && lab !== window.reloaded);
      await assertSame(page, authors, 'in a saved run');
      await page.close();
      await assertSame(await open(PAGE + hash, LAPTOP), authors, 'in a link');
    },
  );

eachBrowser('a link has its author’s columns, and opens at the cards that were in view', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  for (const offer of [3, 0, 3]) await page.click(await offered(page, offer));
  await untilTable(page, 'Recovered in');
  await ask(page, async (element) => {
    await element.pause();
    const column = element.lab.setup.columns.findIndex(({ title }) => title === 'Voted for');
    for (const command of [
      { do: 'column', column, isOn: true },
      { do: 'add-column', condition: 'role is leader' },
    ])
      element.dispatchEvent(new CustomEvent('lab-command', { detail: { command } }));
  });
  await poll(() => textsOf(page, '.strip-track thead')).satisfies(([head]) => assert.match(head, /Voted for/));
  await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.strip-view').scrollTo(0, 0));
  const inView = (one) => textsOf(one, '.timeline-pin.in-view').then((pins) => pins.join());
  const isAtStart = (one) => ask(one, ({ shadowRoot }) => shadowRoot.querySelector('.back').ariaDisabled);
  await poll(() => isAtStart(page)).equal('true');
  const [authors, pins] = [await cardsOf(page), await inView(page)];
  assert.match(authors[0].columns, /role is leader/);
  const { hash } = new URL(await ask(page, (element) => element.toURL()));
  await page.close();

  const reader = await open(PAGE + hash, LAPTOP);
  await assertSame(reader, authors, 'in a link');
  await poll(() => inView(reader)).equal(pins);
  await poll(() => isAtStart(reader)).equal('true');
});

const timesOf = async (page) => (await cardsOf(page)).map(({ head }) => head.split(' ').slice(0, 2).join(' '));
const hashOf = async (page) => new URL(await ask(page, (element) => element.toURL())).hash;

const CHANGES = {
  'a replay with the rule on': async (page) => {
    await tool(page, 'why');
    await replayWithRule(page);
    await until(page, ({ branch, paused }) => branch === 1 && paused);
  },
  'a story with a further action': (page) =>
    ask(page, (element) => element.seek(Number.MAX_SAFE_INTEGER).then(() => element.act('crash Michel'))),
};

for (const [name, change] of Object.entries(CHANGES))
  eachBrowser(`a link to ${name} has the same moments`, async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.strip-track table'));
    await change(page);
    const authors = await timesOf(page);
    const reader = await open(PAGE + (await hashOf(page)), LAPTOP);
    await until(reader, ({ lab }) => lab);
    await poll(() => timesOf(reader)).deepEqual(authors);
  });

eachBrowser('a link to a failure has the cards of its steps', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
  await until(page, ({ lab }) => lab);
  const { js, script } = relay(3);
  const run = { pluginCode: { js }, script, startAt: 'first-failure' };
  await ask(page, (element, all) => Object.assign(element, all).ready.then(() => {}), run);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step.is-failure'));
  const steps = await cardsOf(page);
  assert.match(steps.at(-1).head, /^4 Step 8 /);
  await assertSame(await open(PAGE + (await hashOf(page)), LAPTOP), steps, 'in a link');
});

eachBrowser('a link cannot give a card other words or columns than the engine’s', async ({ open }) => {
  const page = await open(`${PAGE}#home/raft`, LAPTOP);
  await untilHealth(page, 'working');
  const { kept } = await readLink(await hashOf(page));
  await page.close();
  const [tables] = kept.cards.tables;
  const frame = tables.frames.at(-1) - 1;
  const forged = { frame, since: 0, headline: 'Forged', text: 'Forged', written: {} };
  const computed = ['', 'role is\nleader'];
  const cards = { ...kept.cards, computed, tables: [{ ...tables, frames: [], added: [forged, forged] }] };
  const reader = await open(PAGE + (await writeLink({ ...kept, cards })), LAPTOP);
  await until(reader, ({ lab }) => lab);
  const shown = await poll(() => cardsOf(reader)).ok();
  assert.doesNotMatch(JSON.stringify(shown), /Forged/);
  assert.notDeepEqual(shown[1]?.rows, shown[0].rows);
  assert.match(shown[0].columns, /^role is leader,Role/);
});

eachBrowser('the stored links of every release open with their tables and their author’s column', async ({ open }) => {
  const stored = releases.flatMap(({ links }) => links).filter(({ name, cards }) => cards && !name.endsWith('plugin'));
  assert.notDeepEqual(stored, []);
  for (const { name, fragment, cards: kept } of stored) {
    const page = await open(`${PAGE}#${fragment.replace(/^#/, '')}`, LAPTOP);
    await until(page, ({ lab, shadowRoot }) => lab && shadowRoot.querySelector('.strip-track table'));
    const { cards } = JSON.parse(await ask(page, (element) => element.cards().then(JSON.stringify)));
    const [[{ frames }], [[column]]] = [kept.tables, kept.columns];
    assert.deepEqual(cards.map(({ frame }) => frame).slice(0, frames.length), frames, name);
    for (const { shown, columns } of cards)
      assert.ok(
        shown.some(({ index }) => columns[index].id === column),
        name,
      );
  }
});
