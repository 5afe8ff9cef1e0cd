// A link, a reload, a saved run, an embed and an export have the cards that their author saw.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { action, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import {
  ask,
  drawn,
  drop,
  openExports,
  reload,
  replayWithRule,
  textOf,
  textsOf,
  until,
} from '../../support/browser/lab.mjs';
import { dropFile, edit, untilProtocol, untilText } from '../../support/browser/plugin-editor.mjs';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';
import { GENEROUS, LOCK, TWO_HOLDERS } from '../../support/lock.mjs';
import { poll } from '../../support/poll.mjs';
import { releases } from '../../support/stored-runs.mjs';

const LAPTOP = { width: 1366, height: 768 };
const BLANK = '/tests/data/pages/blank.html';
const SNIPPET = '.embed textarea[readonly]';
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
    ({ number, when, badge, caption, instead, health, columns, shown, rows, sides, ring, arrows, requests }) => ({
      head: `${number} ${when} ${badge?.text}`,
      headline: `${number}. ${caption.headline}`,
      text: [caption.text, instead, health && `${health.headline}. ${health.text}`].filter(Boolean).join(' '),
      columns: shown.map(({ index }) => columns[index].title).join(),
      rows: rows.map(({ name, status, cells }) => [name, status, ...cells.map(({ text }) => text)].join('|')),
      red: rows.flatMap(({ name, cells }) =>
        shown.flatMap(({ index }) => (cells[index]?.isFailed ? `${name} ${columns[index].id}` : [])),
      ),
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
  ask(page, async ({ lab, isFree, shownView, keptCards }) => {
    const { captureRun } = await import('/www/lab/run/saved/capture.js');
    return captureRun(lab, { isFree, address: '', ...shownView, cards: keptCards }).text;
  });

const hashOf = async (page) => new URL(await ask(page, (element) => element.toURL())).hash;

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

/** Opens the dialog of *Embed*, and returns its snippet. */
async function snippetOf(page) {
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  return poll(() => page.$eval(SNIPPET, ({ value }) => value)).ok();
}

/** Shares the author's run in every way, and closes that page. */
async function assertShared({ open, url }, page) {
  await ask(page, (element) => element.pause());
  await drawn(page);
  const authors = await cardsOf(page);
  assert.ok(authors.length > 2, 'the run has cards');
  const headsOf = async (one) => [await textOf(one, '.title'), ...(await textsOf(one, '.steps-head'))];
  const heads = await headsOf(page);
  const assertSeen = async (reader, way) => {
    await assertSame(reader, authors, way);
    await poll(() => headsOf(reader)).deepEqual(heads, way);
    await poll(() => textsOf(reader, '.notice')).deepEqual([], way);
  };
  const hash = await hashOf(page);
  const text = await savedRun(page);
  const exported = await exportedHeadlines(page);
  assert.deepEqual(
    exported.slice(0, authors.length),
    authors.map(({ headline }) => headline),
  );
  const snippet = await snippetOf(page);
  await reload(page);
  await assertSeen(page, 'after a reload');
  await ask(page, ({ lab }) => void (window.reloaded = lab));
  await drop(page, text);
  await until(page, ({ lab }) => lab && lab !== window.reloaded);
  await assertSeen(page, 'in a saved run');
  await page.close();

  const reader = await open(PAGE + hash, LAPTOP);
  await assertSeen(reader, 'in a link');
  await reader.goto(url + BLANK);
  await reader.evaluate(async (html) => {
    document.body.innerHTML = html;
    await import(document.querySelector('body > script').src);
  }, snippet);
  await assertSeen(reader, 'in an embed');
}

for (const [index, key] of ['watercraft', 'raft', 'itchain', 'pocket'].entries())
  eachBrowser(`every way of sharing has the cards of clicks in ${key}`, async (scene) => {
    const page = await scene.open(`${PAGE}#home/${key}`, LAPTOP);
    await clickAround(page, seeded(1_234_567 + index));
    await assertShared(scene, page);
  });

/** Turns a column on or off, and selects a card. */
async function lookAround(page, random) {
  const { cards } = JSON.parse(await ask(page, (element) => element.cards().then(JSON.stringify)));
  const { frame, shown } = cards[random(cards.length)];
  const column = random(await ask(page, ({ lab }) => lab.setup.columns.length));
  const command = { do: 'column', column, isOn: shown.every(({ index }) => index !== column) };
  await ask(page, (element, detail) => element.dispatchEvent(new CustomEvent('lab-command', { detail })), { command });
  await ask(page, (element, to) => element.seek(to), frame);
}

/** Frames that bring new nodes and columns, of which the last one fails. */
function framesOf(random) {
  const frames = Array.from({ length: 6 }, (_, at) => ({
    time: 1000 * at + random(1000),
    nodes: { [`n${random(3)}`]: { [`c${random(3)}`]: at } },
  }));
  frames.push({ time: 6000, nodes: { n0: { c0: 9 } }, failed: { n0: ['c0'] } });
  return frames.map((frame) => `${JSON.stringify(frame)}\n`).join('');
}

const COUNTEREXAMPLE = readFileSync(
  new URL('../../../docs/counterexamples/raft/vote_once.txt', import.meta.url),
  'utf8',
);

async function dropCounterexample(page) {
  await drop(page, COUNTEREXAMPLE);
  await untilTable(page, 'The mistake');
}

async function dropOwnFailure(page) {
  await dropFile(page, 'lock.js', GENEROUS);
  await untilProtocol(page, 'lock');
  await drop(page, TWO_HOLDERS);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step.is-failure'));
}

/** What an author does before sharing. */
const AUTHORS = {
  frames: async (page, random) => {
    await drop(page, framesOf(random));
    await untilTable(page, 'Property violated');
  },
  'a counterexample': dropCounterexample,
  'a counterexample’s replay with its rule': async (page) => {
    await dropCounterexample(page);
    await replayWithRule(page);
  },
  'an action in a counterexample': async (page) => {
    await dropCounterexample(page);
    await ask(page, (element) => element.seek(element.lab.mainFailure() - 1).then(() => element.act('crash a')));
  },
  'a protocol’s failure': dropOwnFailure,
  'a protocol that has just been fixed': async (page) => {
    await dropOwnFailure(page);
    await edit(page, LOCK);
    await untilText(page, '#plugin-verdict', /This run now holds/);
    await poll(() => textOf(page, '.steps-head')).match(/with your edit/);
  },
};

for (const [index, [name, prepare]] of Object.entries(AUTHORS).entries())
  eachBrowser(`every way of sharing has the cards of ${name}`, async (scene) => {
    const page = await scene.open(`${PAGE}#raft/r-vote-once`, LAPTOP);
    const random = seeded(7_654_321 + index);
    await prepare(page, random);
    await lookAround(page, random);
    await assertShared(scene, page);
  });

eachBrowser('a counterexample’s story has its words, columns and red cells', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
  await dropCounterexample(page);
  const authors = await cardsOf(page);
  await snippetOf(page);
  await page.type('.embed [name="script"]', '\n# Mine');
  await poll(() => page.$eval(SNIPPET, ({ value }) => value)).match(/# Mine/);
  const story = marksOf(await page.$eval('.embed consensus-lab', (preview) => preview.cards().then(JSON.stringify)));
  const told = ({ head, headline, text, columns, rows, red }) => {
    const isMistake = /The mistake/.test(head + headline);
    return { headline: headline.replace('The mistake: ', ''), isMistake, text, columns, rows, red };
  };
  assert.deepEqual(story.map(told), authors.map(told));
});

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

eachBrowser('a link to a story with a further action has the same moments', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.strip-track table'));
  await ask(page, (element) => element.seek(Number.MAX_SAFE_INTEGER).then(() => element.act('crash Michel')));
  const authors = await timesOf(page);
  const reader = await open(PAGE + (await hashOf(page)), LAPTOP);
  await until(reader, ({ lab }) => lab);
  await poll(() => timesOf(reader)).deepEqual(authors);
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
  const cards = {
    ...kept.cards,
    computed,
    tables: [{ ...tables, frames: [1], own: [{ ...forged, frame: 1 }], added: [forged, forged] }],
  };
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
    const [[{ frames: usual, steps: frames = usual, own = [] }], [[column]]] = [kept.tables, kept.columns];
    assert.deepEqual(cards.map(({ frame }) => frame).slice(0, frames.length), frames, name);
    for (const card of cards) {
      const { timeMs, shared = [] } = own.find(({ frame }) => frame === card.frame) ?? {};
      const ids = card.shown.map(({ index }) => card.columns[index].id);
      for (const id of [column, ...shared]) assert.ok(ids.includes(id), `${name}: ${id}`);
      if (timeMs) assert.equal(Number.parseFloat(card.when), timeMs / 1000, name);
    }
  }
});
