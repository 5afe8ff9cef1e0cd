// The courses in the browser: addresses, questions, the contents page, sharing and presenting.
//
// Needs: page, raft, watercraft, itchain, pocket, checker, editor

import assert from 'node:assert/strict';
import { findTour, guideAddress, splitAddress } from '../../../www/lab/run/address.js';
import { allMissions } from '../../../xtask/build/missions.mjs';
import { allTours } from '../../../xtask/build/tours.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { publishedAddresses } from '../../support/addresses.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drop,
  openEditor,
  press,
  reload,
  settle,
  until,
  untilHead,
  untilInShadow,
  untilStoredRun,
  untilToast,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const [tours, missions] = [allTours(), allMissions()];
const LESSON = '#raft/4-one-vote-each';
const CONTENTS = `${PAGE}course.html`;

/** Runs in the page: a card then jumps where it would play. Only Chromium can emulate the preference itself. */
function reduceMotion() {
  const match = window.matchMedia.bind(window);
  window.matchMedia = (query) => match(query.includes('reduced-motion') ? 'all' : query);
}
const STILL = { before: (page) => page.evaluateOnNewDocument(reduceMotion) };

/** Waits until the card is idle with this title, and the address bar has this address. */
function untilCard(page, title, address) {
  return page.waitForFunction(
    (wanted, hash) =>
      location.hash === hash &&
      document.querySelector('#lab[ready] > .guide:not(:has([data-playing])) .guide-title')?.textContent === wanted,
    { polling: 50 },
    title,
    address,
  );
}

const verdict = (page) => page.$eval('#lab .guide-verdict', (line) => line.textContent);
const focused = (page) => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent);

async function tabTo(page, name) {
  for (let presses = 0; (await focused(page)) !== name; presses += 1) {
    assert.ok(presses < 60, `Tab does not reach “${name}”`);
    await page.keyboard.press('Tab');
  }
}

/** Presses *Copy link*, and returns the fragment of what it copied. */
async function copiedAddress(page) {
  await page.evaluate(() => {
    window.copied = '';
    const writeText = async (copied) => Object.assign(window, { copied });
    Object.defineProperty(navigator, 'clipboard', { value: { writeText }, configurable: true });
  });
  await page.locator('#share-more').click();
  await page.locator('#share-menu:popover-open #share').click();
  const copied = await poll(() => page.evaluate(() => window.copied)).ok();
  return new URL(copied).hash;
}

for (const key of sampled([...new Set(tours.map(({ id }) => id.split('/')[0]))], (one) => one === 'raft')) {
  eachBrowser(`the addresses of ${key} open their cards`, async ({ open }) => {
    const all = publishedAddresses().filter(({ address }) => address.startsWith(`#${key}/`));
    // The unit tests resolve every address and play every chapter, without a browser.
    const addresses = sampled(all, (_, index) => index % 5 === 0);
    const page = await open(PAGE + addresses[0].address, STILL);
    for (const [index, { address }] of addresses.entries()) {
      const { id, chapter } = splitAddress(address.slice(1));
      const [tour, at] = [findTour(tours, id), Number(chapter || 1) - 1];
      const { title } = tour?.chapters[at] ?? missions.find((mission) => mission.id === id);
      if (index > 0) await page.evaluate((hash) => location.assign(hash), address);
      await untilCard(page, title, guideAddress(tour?.id ?? id, at));
    }
  });
}

eachBrowser.main('a lesson is completed by keyboard, and the contents page remembers it', async ({ open, asked }) => {
  const page = await open(`${CONTENTS}#raft`, STILL);
  await assertAccessible(page);
  await tabTo(page, 'One vote each');
  await Promise.all([page.waitForNavigation(), page.keyboard.press('Enter')]);
  await untilCard(page, 'Two candidates at once', LESSON);
  await assertAccessible(page);
  const answer = async (label, key = 'Enter') => {
    await tabTo(page, label);
    await page.keyboard.press(key);
  };
  const goOn = async (title, chapter) => {
    await page.keyboard.press('Enter');
    await untilCard(page, title, `${LESSON}/${chapter}`);
  };
  await answer('Neither', ' ');
  await untilCard(page, 'Two leaders in one term', `${LESSON}/2`);
  await poll(() => verdict(page)).match(/^Not quite\. You chose “Neither”\. Its own vote and Aïcha’s/);
  await assertAccessible(page);
  await goOn('One vote, one winner', 2);
  await goOn('A voter is about to crash', 3);
  await goOn('Aïcha is back', 4);
  await poll(() => focused(page)).equal('What will Aïcha do?', 'a new question gets the focus');
  // The first save comes after a pause, and loads code.
  await untilStoredRun(page, () => true);
  asked.length = 0;
  await answer('Vote again');
  await untilCard(page, 'Two leaders again', `${LESSON}/5`);
  await poll(() => verdict(page)).equal('Right: Vote again.');
  assert.deepEqual(
    asked.filter((path) => !path.endsWith('/worker.js')),
    [],
    'an answer is sent nowhere',
  );
  await answer('Just show me');
  await untilCard(page, 'The vote is saved before it is sent', `${LESSON}/5`);
  await poll(() => verdict(page)).equal('The answer: Its term and vote.');
  await goOn('Three equal timeouts', 6);
  await answer('Nobody');
  await untilCard(page, 'A tie in every term', `${LESSON}/7`);
  await goOn('Chance breaks the tie', 7);
  await page.keyboard.down('Shift');
  await tabTo(page, 'Contents');
  await page.keyboard.up('Shift');
  await Promise.all([page.waitForNavigation(), page.keyboard.press('Enter')]);
  await poll(() => page.$$eval('.is-done .name', (all) => all.map((one) => one.textContent))).deepEqual([
    'One vote each',
  ]);
  await poll(() => page.$eval('.start', (link) => `${link.textContent} ${link.hash}`)).equal(
    'Continue #raft/1-first-steps',
  );
});

eachBrowser('Back, Forward and a reload keep to the chapters, and a wrong address is explained', async ({ open }) => {
  const page = await open(PAGE + LESSON, STILL);
  const cards = [
    ['Two candidates at once', LESSON],
    ['Two leaders in one term', `${LESSON}/2`],
    ['A voter is about to crash', `${LESSON}/3`],
  ];
  await untilCard(page, ...cards[0]);
  await press(page, '.cluster-node');
  await untilCard(page, ...cards[1]);
  await poll(() => verdict(page)).match(/You chose “Michel”/, 'a node in the picture is an answer');
  await page.locator('#lab .guide-go').click();
  await untilCard(page, 'One vote, one winner', `${LESSON}/2`);
  await page.locator('#lab .guide-go').click();
  await untilCard(page, ...cards[2]);
  for (const [by, at] of [
    [-1, 1],
    [-1, 0],
    [1, 1],
    [1, 2],
  ]) {
    await page.evaluate((steps) => history.go(steps), by);
    await untilCard(page, ...cards[at]);
  }
  await reload(page);
  await untilCard(page, ...cards[2]);

  const warning = (one) => one.$eval('#warning:not([hidden])', (line) => line.textContent);
  await page.evaluate(() => location.assign('#raft/4-one-vote-eahc'));
  await poll(() => warning(page)).match(
    /There is no tour “raft\/4-one-vote-eahc”\. Did you mean “raft\/4-one-vote-each”/,
  );
  const beyond = await open(`${PAGE}${LESSON}/99`);
  await poll(() => warning(beyond)).match(/has no chapter “99”: expected 1 to 7/);
  await untilCard(beyond, ...cards[0]);
});

eachBrowser('a link and an embed keep the card, until the reader changes the run', async ({ open }) => {
  const address = '#raft/3-why-more-than-half/6';
  const page = await open(PAGE + address, STILL);
  await untilCard(page, 'A leader on each side', address);
  const ofCard = await copiedAddress(page);
  assert.equal(ofCard, address);
  await page.locator('#share-more').click();
  await poll(() =>
    page.$$eval('#share-menu:popover-open :is(button, summary)', (all) =>
      all.filter((one) => one.checkVisibility()).map((one) => one.textContent),
    ),
  ).deepEqual(['Copy link', 'Embed …', 'Present (p)', 'Export']);
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await untilInShadow(page, '.embed consensus-lab >>> .guide-choice');
  await poll(() => page.$eval('.embed textarea', ({ value }) => value)).match(
    /<consensus-lab tour="raft\/3-[\w-]+\/6" /,
  );
  await page.keyboard.press('Escape');
  await page.waitForSelector('.embed', { hidden: true });
  await press(page, '.state tr:has([data-node="2"]) > .kind-sequence');
  await untilCard(page, 'Only the majority commits', '#raft/3-why-more-than-half/7');
  await poll(() => verdict(page)).equal('Right: Aïcha’s x=3.', 'a cell is an answer');
  await ask(page, (element) => element.act('crash Tom'));
  const ofChangedRun = await copiedAddress(page);
  assert.match(ofChangedRun, /^#v2\./);
  await poll(() => verdict(page)).equal('', 'the answer was about another run');
  await page.locator('#lab .guide-go::-p-text(Back to the lesson)').click();
  await untilCard(page, 'Only the majority commits', '#raft/3-why-more-than-half/7');
  const hasActions = await ask(page, (element) => element.hasActions);
  assert.equal(hasActions, false);
  await page.waitForSelector('#lab .guide-clients ::-p-text(nothing yet)');

  const mission = await open(`${PAGE}#raft/1-two-leaders`);
  await untilCard(mission, 'Elect two leaders in one term', '#raft/1-two-leaders');
  const ofMission = await copiedAddress(mission);
  assert.equal(ofMission, '#raft/1-two-leaders');
  await mission.locator('#share-more').click();
  await mission.locator('#share-menu ::-p-text(Embed)').click();
  await mission.waitForSelector('.embed[open]');
  await poll(() => mission.$eval('.embed textarea', ({ value }) => value)).match(
    /^<iframe src=".*#raft\/1-two-leaders"/,
  );
});

eachBrowser('on a slide a question waits for the class, and the arrow keys move text and table', async ({ open }) => {
  const page = await open(PAGE + LESSON);
  await untilCard(page, 'Two candidates at once', LESSON);
  await page.keyboard.press('p');
  await untilToast(page, /Page Down/);
  await page.keyboard.press('3');
  await page.waitForSelector('#lab .guide-choice[aria-pressed="true"]');
  await untilCard(page, 'Two candidates at once', LESSON);
  await settle(page);
  const timeMs = await ask(page, ({ status }) => status.timeMs);
  assert.equal(timeMs, 100);
  await page.keyboard.press('ArrowRight');
  await untilCard(page, 'Two leaders in one term', `${LESSON}/2`);
  await poll(() => verdict(page)).equal('Right: Both.');
  await page.keyboard.press('ArrowLeft');
  await untilCard(page, 'Two candidates at once', LESSON);
});

eachBrowser('a page without a tour fetches none, and its keys work after the Share menu', async ({ open, asked }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, STILL);
  await untilHead(page);
  await page.locator('#share-more').click();
  await page.waitForSelector('#share-menu:popover-open');
  await page.keyboard.press('Escape');
  await page.keyboard.press('x');
  await until(page, (element) => element.hasAttribute('failed') && element.frame === element.lab.mainFailure());
  assert.deepEqual(
    asked.filter((path) => /(tours|missions)\.json/.test(path)),
    [],
  );
});

eachBrowser('a dropped script stops at its failure, and takes the keys from an open editor', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
  await page.focus('#code >>> .cm-content');
  const script = `title Dropped\nprotocol raft\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper -vote_once
at 100ms force no_leader at a\nat 100ms force no_leader at b\nrun 1h`;
  await drop(page, script);
  await until(
    page,
    (element) => element.lab?.setup.title === 'Dropped' && element.paused && element.hasAttribute('failed'),
  );
  await settle(page);
  const timeMs = await ask(page, ({ status }) => status.timeMs);
  assert.equal(timeMs, 120);
  await poll(() => page.evaluate(() => document.activeElement.localName)).equal('body');
});

/** What the lab says by itself beside a card: captions, verdicts and the time line's labels. */
const GENERATED = '.caption, .violation > p, .outcome, .why-button, .explanation, .mark-failure';

/** The visible texts of some parts of the lab. */
const visible = (page, selector) =>
  ask(
    page,
    ({ shadowRoot }, parts) =>
      // biome-ignore lint/performance/useDomNodeTextContent: hidden text must not count
      [...shadowRoot.querySelectorAll(parts)].filter((one) => one.checkVisibility()).map((one) => one.innerText),
    selector,
  );

/** Opens a chapter on the page, and presses its button. */
async function playChapter(page, address) {
  const { id, chapter } = splitAddress(address.slice(1));
  const { title, result } = findTour(tours, id).chapters[Number(chapter || 1) - 1];
  await page.evaluate((hash) => location.assign(hash), address);
  await untilCard(page, title, address);
  await page.locator('#lab .guide-go').click();
  await untilCard(page, result, address);
  await settle(page);
}

eachBrowser('beside a card there is no caption and no assertion, until the reader changes the run', async (scene) => {
  const page = await scene.open(PAGE + LESSON, STILL);
  await untilCard(page, 'Two candidates at once', LESSON);
  await playChapter(page, '#raft/2-build-raft-card-by-card/2');
  await poll(() => visible(page, GENERATED)).deepEqual([]);
  await playChapter(page, '#raft/10-the-talk/17');
  await poll(async () => (await visible(page, 'td.failed')).length).equal(2);
  await poll(() => visible(page, GENERATED)).deepEqual([]);
  const slide = await visible(page, '.lab');
  assert.doesNotMatch(slide.join(), /assertion|should/i);

  const changed = await scene.open(PAGE + LESSON, STILL);
  await untilCard(changed, 'Two candidates at once', LESSON);
  await ask(changed, (element) => element.act('crash Aïcha'));
  await poll(async () => (await visible(changed, '.caption')).join()).match(/Aïcha crashes/);
});

eachBrowser('a violation is red while the table shows it, and afterwards is said to be past', async ({ open }) => {
  const page = await open(PAGE + LESSON, STILL);
  await untilCard(page, 'Two candidates at once', LESSON);
  const shown = async () => [await visible(page, '.violation > p'), (await visible(page, '.failed')).length > 0];
  await playChapter(page, '#raft/10-the-talk/26');
  await poll(shown).deepEqual([['“Log matching” is violated.'], true]);
  for (const slide of [28, 30]) {
    await playChapter(page, `#raft/10-the-talk/${slide}`);
    await poll(shown).deepEqual([['“Log matching” was violated earlier.'], false]);
  }
  const cards = await open(`${PAGE}#raft/a-s16-stale`, STILL);
  await untilHead(cards);
  await press(cards, '.all-tables');
  await ask(cards, (element) => element.seek('100%'));
  await poll(async () => (await visible(cards, '.moment[aria-current] .moment-head')).join()).match(
    /Violated earlier/i,
  );
  await poll(() => visible(cards, '.moment[aria-current] .failed')).deepEqual([]);
});

eachBrowser('a mission in which every event waits for the reader shows no waiting times', async ({ open }) => {
  const page = await open(`${PAGE}#raft/1-two-leaders`);
  await untilCard(page, 'Elect two leaders in one term', '#raft/1-two-leaders');
  await press(page, '.choose');
  await poll(async () => (await visible(page, '.choose')).join()).match(/RequestVote/);
  await poll(() => visible(page, GENERATED)).deepEqual([]);
  const mission = await visible(page, '.lab');
  assert.doesNotMatch(mission.join(), /\d{3} s|\d min/);
});

eachBrowser('each tab of the home screen leads to its own protocol’s lessons', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  const tabs = await poll(() => page.$$eval('#home-tabs a', (all) => all.map(({ hash }) => hash))).satisfies((all) =>
    assert.equal(all.length, 4),
  );
  for (const hash of tabs) {
    const first = tours.find(({ id }) => id.startsWith(`${hash.replace('#home/', '')}/1-`));
    await page.locator(`#home-tabs a[href="${hash}"]`).click();
    await page.waitForSelector(`#home-tabs a[href="${hash}"][aria-current="page"]`);
    await page.locator('#lessons').click();
    await untilCard(page, first.chapters[0].title, `#${first.id}`);
  }
});
