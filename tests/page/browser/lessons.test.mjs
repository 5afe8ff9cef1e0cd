// Lessons on the page: addresses, questions, goals, progress, sharing and presenting.

import assert from 'node:assert/strict';
import { cardsOf } from '../../../www/lab/run/lessons/address.js';
import { allLessons } from '../../../xtask/build/lessons.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { publishedAddresses } from '../../support/addresses.mjs';
import { LESSON_ONE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  drop,
  focused,
  openEditor,
  pageOverflow,
  press,
  reload,
  settle,
  textOf,
  textsOf,
  until,
  untilHead,
  untilInShadow,
  untilStoredRun,
} from '../../support/browser/lab.mjs';
import { answer, slidesOf, untilCards } from '../../support/browser/slides.mjs';
import { EXAMPLE } from '../../support/example-lesson.mjs';
import { poll } from '../../support/poll.mjs';

const lessons = allLessons();
const LESSON = '#raft/4-one-vote-each';
const CONTENTS = `${PAGE}course.html`;
const PHONE = { width: 390, height: 780 };

const go = (page, address) => page.evaluate((hash) => location.assign(hash), address);
const score = (page) => textOf(page, '.goal-score');
const pressInGoal = (page, words) => page.locator(`#lab >>> .goal button::-p-text(${words})`).click();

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

for (const key of sampled([...new Set(lessons.map(({ id }) => id.split('/')[0]))], (one) => one === 'raft')) {
  eachBrowser(`the addresses of ${key} open their cards`, async ({ open }) => {
    // The unit tests resolve every address and make every card, without a browser.
    const all = publishedAddresses().filter(({ address }) => address.startsWith(`#${key}/`));
    const addresses = sampled(
      all.filter((_, index) => index % 2 === 0),
      (_, index) => index % 10 === 0,
    );
    const page = await open(PAGE + addresses[0].address);
    for (const [index, { address, opens }] of addresses.entries()) {
      if (index > 0) await go(page, address);
      await poll(() => textOf(page, '.moment[aria-current] .caption > h3')).equal(opens, address);
      await page.waitForSelector('#lab[ready]');
    }
  });
}

eachBrowser.short('a question stands where the next card will be, and the answer reveals that card', async (scene) => {
  const page = await scene.open(PAGE + LESSON);
  await untilCards(page, 1, LESSON);
  await page.keyboard.press('ArrowRight');
  const asked = await untilCards(page, 2, `${LESSON}/1.2`);
  assert.deepEqual(asked.prompt, ['Who will win term 1?', 'Michel', 'Jean-Pierre', 'Both', 'Neither', 'Just show me']);
  const boxOf = (part) => page.$eval(`#lab >>> ${part}`, (one) => Math.round(one.getBoundingClientRect().x / 10));
  const place = await boxOf('[data-cover="prompt"]');
  await poll(() => textsOf(page, '.slides .timeline-pin.mark-failure')).deepEqual([], 'no pin gives the answer away');
  await assertAccessible(page);
  // The first save comes after a pause, and loads code.
  await untilStoredRun(page, () => true);
  scene.asked.length = 0;
  await answer(page, 'Neither');
  const answered = await untilCards(page, 3, `${LESSON}/1.3`);
  assert.match(answered.verdict, /^Not quite\. You chose “Neither”\. Its own vote/);
  assert.deepEqual(answered.cards.slice(0, 2), asked.cards, 'the earlier cards stay');
  assert.deepEqual(scene.asked, [], 'an answer is sent nowhere');
  await untilInShadow(page, '#lab >>> .is-failing[aria-current]');
  await assertAccessible(page);

  await reload(page);
  await poll(() => untilCards(page, 3, `${LESSON}/1.3`)).deepEqual(answered);
  await page.keyboard.press('ArrowLeft');
  await untilCards(page, 2, `${LESSON}/1.2`);
  await poll(() => boxOf('[data-cover="prompt"]')).equal(place);
  await answer(page, 'Both');
  await poll(async () => (await slidesOf(page))?.verdict).equal('✓ Right: Both.');
  await poll(() => focused(page)).match(/^div: /, 'the next prompt has the focus');
  await press(page, '.prompt .action');
  await untilCards(page, 4, `${LESSON}/1.4`);
  await poll(() => ask(page, ({ rulesNow }) => rulesNow.vote_once)).equal(true, 'the element has the replay');
});

eachBrowser('a reader continues where they have left off, and a finished lesson is done', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await untilCards(page, 1);
  const [first, second] = lessons;
  const toEnd = async () => {
    await go(page, `#${first.id}/${cardsOf(first).at(-1)}`);
    await poll(async () => (await slidesOf(page))?.prompt[0]).equal('In short');
  };
  await toEnd();
  const stored = await page.evaluate(() => JSON.parse(localStorage.getItem('consensus-lab.lessons')));
  assert.equal(stored[first.id].isDone, false, 'its questions have no answers');
  stored[first.id].answers = Object.fromEntries(cardsOf(first).map((card) => [card, 'Yes']));
  await page.evaluate((all) => localStorage.setItem('consensus-lab.lessons', JSON.stringify(all)), stored);
  await go(page, `#${first.id}`);
  await untilCards(page, 1);
  await toEnd();
  await answer(page, 'Next lesson');
  await untilCards(page, 1, `#${second.id}`);
  await page.keyboard.press('ArrowRight');
  await untilCards(page, 2, `#${second.id}/1.2`);
  await page.locator('#logo').click();
  await page.waitForSelector('#lab[ready][data-home]');
  await page.locator('#lessons').click();
  await untilCards(page, 2, `#${second.id}/1.2`);
  await Promise.all([page.waitForNavigation(), page.locator('#lesson-contents').click()]);
  await poll(() => page.$$eval('.is-done .name', (all) => all.map((one) => one.textContent))).deepEqual([first.title]);
  await poll(() => page.$eval('.start', (link) => `${link.textContent} ${link.hash}`)).equal(
    `Continue #${second.id}/1.2`,
  );
  await assertAccessible(page);
});

eachBrowser('progress that an earlier release has stored leads to its card', async ({ open }) => {
  const stored = { 'raft/1-first-steps 2': [0, 1, 2, 3, 4, 5, 6], 'mission raft/4-stop-raft': 2 };
  const before = (page) =>
    page.evaluateOnNewDocument((text) => localStorage.setItem('consensus-lab.tours', text), JSON.stringify(stored));
  const page = await open(CONTENTS, { before });
  await poll(() => page.$$eval('.progress:not(:empty)', (all) => all.map((one) => one.textContent))).deepEqual([
    'Done',
    '★★☆',
  ]);
  await Promise.all([page.waitForNavigation(), page.locator('.start').click()]);
  await untilCards(page, 1, `#${lessons[1].id}`);
});

eachBrowser('a wrong address is explained', async ({ open }) => {
  const page = await open(`${PAGE}${LESSON}/99`);
  const warning = () => page.$eval('#warning:not([hidden])', (line) => line.textContent);
  await poll(warning).match(/has no table “99”: expected 1\.1 to 3\./);
  await untilCards(page, 1, LESSON);
  await go(page, '#raft/4-one-vote-eahc');
  await poll(warning).match(/There is no lesson “raft\/4-one-vote-eahc”\. Did you mean “raft\/4-one-vote-each”/);
});

eachBrowser('a link and an embed keep the card, and a run that a program changes leaves the lesson', async (scene) => {
  const page = await scene.open(`${PAGE}${LESSON}/1.2`);
  await untilCards(page, 2);
  await poll(() => copiedAddress(page)).equal(`${LESSON}/1.2`);
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await untilInShadow(page, '.embed consensus-lab >>> .answer');
  await poll(() => page.$eval('.embed textarea', ({ value }) => value)).match(
    /<consensus-lab tour="raft\/4-one-vote-each\/1\.2" /,
  );
  await page.keyboard.press('Escape');
  await page.waitForSelector('.embed', { hidden: true });
  await ask(page, (element) => element.act('crash Aïcha'));
  await poll(async () => (await textsOf(page, '.moment .caption')).join()).match(/Aïcha crashes/);
  await poll(() => slidesOf(page)).equal(null);
  await poll(() => copiedAddress(page)).match(/^#v\d\./);
});

eachBrowser('on a slide an answer is only marked, and ← undoes → across parts', async ({ open }) => {
  const page = await open(`${PAGE}${LESSON}/1.2`);
  await untilCards(page, 2);
  await page.locator('#lesson-present').click();
  await untilInShadow(page, '#lab >>> .is-large:not(.is-fitting)');
  await page.keyboard.press('3');
  await untilInShadow(page, '#lab >>> .answer[aria-pressed="true"]');
  await untilCards(page, 2, `${LESSON}/1.2`);
  await page.keyboard.press(' ');
  await poll(async () => (await untilCards(page, 3, `${LESSON}/1.3`)).verdict).equal('✓ Right: Both.');
  const all = cardsOf(lessons.find(({ id }) => `#${id}` === LESSON));
  const presses = all.indexOf('2.2') - all.indexOf('1.3');
  // Without waiting, so that some come while a part is being made.
  for (let count = 0; count < presses; count += 1) await page.keyboard.press('PageDown');
  await untilCards(page, 2, `${LESSON}/2.2`);
  for (let count = 0; count < presses; count += 1) await page.keyboard.press('PageUp');
  await untilCards(page, 3, `${LESSON}/1.3`);
  await page.keyboard.press('Home');
  await untilCards(page, 1, LESSON);
});

eachBrowser('any story is presented card by card, and each card has an address', async ({ open }) => {
  const story = '#raft/story-election';
  const page = await open(PAGE + story);
  await untilInShadow(page, '#lab[ready] >>> .moment[aria-current]');
  await page.keyboard.press('p');
  await untilCards(page, 1);
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowRight');
  const { cards } = await untilCards(page, 3, `${story}/3`);
  assert.equal(cards.at(-1), 'Tom has only one vote');
  await page.keyboard.press('Escape');
  await poll(() => slidesOf(page)).equal(null);
  await poll(() => textOf(page, '.moment[aria-current] h3')).equal(cards.at(-1));
  const other = await open(`${PAGE}${story}/3`);
  await poll(() => textOf(other, '.moment[aria-current] h3')).equal(cards.at(-1));
});

eachBrowser('one key leads through the talk, and every slide fits the screen', async ({ open }) => {
  const talk = lessons.find(({ level }) => level === 'talk');
  const page = await open(`${PAGE}#${talk.id}`, { width: 1366, height: 768 });
  await untilCards(page, 1);
  await page.keyboard.press('p');
  await untilInShadow(page, '#lab >>> .is-large');
  for (const card of sampled(cardsOf(talk).slice(1), (_, at) => at < 6)) {
    await page.keyboard.press('ArrowRight');
    await untilCards(page, Number(card.split('.')[1]), `/${card}`);
    const cut = await ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.slides .moment:not([data-cover]) :is(.caption > p, table)')]
        .map((part) => part.getBoundingClientRect())
        .filter(({ left, right, bottom }) => left < 0 || right > innerWidth || bottom > innerHeight),
    );
    assert.equal(cut.length, 0, card);
  }
  await page.locator('#stop-presenting').click();
  await page.waitForSelector('#logo', { visible: true });
});

eachBrowser('on a phone, Forward stops at a question before it reveals the card', async ({ open }) => {
  const page = await open(`${PAGE}${LESSON}/1.2`, PHONE);
  await untilCards(page, 2);
  const isInView = (part) =>
    page.$eval(`#lab >>> ${part}`, (one) => {
      const { left, right, bottom } = one.getBoundingClientRect();
      return left >= 0 && right <= innerWidth && bottom <= innerHeight;
    });
  await poll(() => isInView('.slides [aria-current] .caption')).ok();
  await press(page, '.slides .forward');
  await poll(() => isInView('.prompt-body')).ok();
  await untilCards(page, 2, `${LESSON}/1.2`);
  await answer(page, 'Both');
  await poll(() => isInView('.slides [aria-current] .verdict')).ok();
  await press(page, '.slides .back');
  await poll(() => isInView('.prompt-body')).ok('Back returns to the question');
  await poll(() => pageOverflow(page)).equal(0);
  await assertAccessible(page);
});

eachBrowser('a teacher’s lesson shows its messages moving, and says at once that its goal is met', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  await drop(page, EXAMPLE);
  await poll(async () => (await slidesOf(page))?.prompt[0]).equal('Who will win?');
  await poll(() => textsOf(page, '.slides .caption p > b')).deepEqual(['candidates']);
  await answer(page, 'Both');
  const places = new Set();
  await poll(async () => {
    const dart = await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.motion .darts li')?.style.translate);
    if (dart) places.add(dart);
    else
      await ask(
        page,
        ({ shadowRoot }) => shadowRoot.querySelector('.motion') || shadowRoot.querySelector('.play-motion').click(),
      );
    return places.size;
  }).satisfies((size) => assert.ok(size > 2));
  await until(page, ({ shadowRoot }) => !shadowRoot.querySelector('.motion'));
  await answer(page, 'Replay with the rule');
  await untilCards(page, 3);
  await page.keyboard.press('ArrowRight');
  await poll(() => score(page)).equal('Goal · 0 actions · par 2');
  await ask(page, (element) => element.act('crash leader'));
  await poll(() => score(page)).equal('Goal · 1 action · par 2');
  const times = () => ask(page, async (element) => (await element.cards()).cards.map(({ when }) => when));
  await poll(async () => (await times()).slice(0, 2)).deepEqual(['10.00 s', '10.00 s']);
  await ask(page, (element) => element.act('crash follower'));
  await poll(() => score(page)).equal('Solved ★★★');
  await poll(() => textOf(page, '.goal-summary:not([hidden])')).match(/^In short: A node votes once/);
  await pressInGoal(page, 'Back');
  await untilCards(page, 3);

  await drop(page, EXAMPLE.replace('at 1.2s', 'at 9s'));
  const line = EXAMPLE.split('\n').findIndex((text) => text.includes('at 1.2s')) + 1;
  await poll(() => page.$eval('#diagnostic', (one) => one.textContent)).match(new RegExp(`Line ${line}: The run ends`));
});

eachBrowser(
  'a reload keeps a teacher’s lesson, and Show me neither loses an attempt nor earns a star',
  async (scene) => {
    const page = await scene.open();
    await untilHead(page);
    await drop(page, EXAMPLE);
    await answer(page, 'Both');
    await untilCards(page, 2);
    await reload(page);
    await untilCards(page, 2);
    await page.keyboard.press('p');
    await untilInShadow(page, '#lab >>> .is-large');
    await page.keyboard.press('End');
    await poll(async () => (await slidesOf(page))?.cards).deepEqual(['The cluster has a leader']);
    await page.keyboard.press('ArrowLeft');
    await untilCards(page, 3);
    await page.keyboard.press('End');
    await untilCards(page, 1);
    await page.keyboard.press('Escape');
    await poll(() => score(page)).equal('Goal · 0 actions · par 2');

    await ask(page, (element) => element.act('crash Tom'));
    await poll(() => score(page)).equal('Goal · 1 action · par 2');
    await pressInGoal(page, 'Show me');
    await poll(() => score(page)).equal('One solution');
    await untilStoredRun(page, (text) => text.includes('crash follower'));
    await reload(page);
    await poll(() => score(page)).equal('One solution');
    await untilStoredRun(page, (text) => text.includes('crash Tom'));
  },
);

eachBrowser('Show me ends where the goal is met, with the lesson’s columns', async ({ open }) => {
  const page = await open(`${PAGE}#watercraft/2-make-d-forget-e`);
  await pressInGoal(page, 'Show me');
  await poll(() => score(page)).equal('One solution');
  // The condition also holds before the nodes have met. This is the last table before d has lacked e for 15 s.
  await poll(() => textOf(page, '.card[aria-current]')).match(/e becomes host/);
  await poll(async () => [...new Set(await textsOf(page, 'thead th'))]).deepEqual(['Node', 'Host', 'Knows']);
});

eachBrowser.slow('a goal counts actions, gives hints, survives a reload, and earns stars', async ({ open }) => {
  const page = await open(LESSON_ONE, { width: 1366, height: 768 });
  await choose(page, 'lesson raft/1-two-leaders');
  await poll(() => score(page)).equal('Goal · 0 actions · par 6');
  for (const words of ['Hint', 'Next hint (2 of 3)', 'Next hint (3 of 3)']) await pressInGoal(page, words);
  await poll(() => textOf(page, '.goal-hint')).equal('Begin with a timeout at Michel.');
  await assertAccessible(page);
  const solution = [...lessons.find(({ id }) => id === 'raft/1-two-leaders').text.matchAll(/^solution at \S+ (.+)/gm)];
  for (const [index, [, line]] of solution.entries()) {
    await press(page, `.choose[title="${line}"]`);
    if (index < 5) await poll(() => score(page)).match(new RegExp(`^Goal · ${index + 1} action`));
    if (index !== 2) continue;
    await reload(page);
    await poll(() => score(page)).equal('Goal · 3 actions · par 6');
  }
  await poll(() => textOf(page, '.goal p')).match(/^Solved ★★★ Done with 6 actions\. The checker/);
  await untilInShadow(page, '#lab >>> .is-failing[aria-current]');
  // “Show me” plays the next goal’s solution, which earns no star.
  await pressInGoal(page, 'Next lesson');
  await poll(() => score(page)).equal('Goal · 0 actions · par 8');
  await pressInGoal(page, 'Show me');
  await poll(() => score(page)).equal('One solution');
  await untilInShadow(page, '#lab >>> .is-failing');
  await page.locator('#scenario').click();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  const options = () => page.$$eval('[role="option"]', (all) => all.map((one) => one.textContent));
  await poll(async () => (await options()).filter((text) => text.startsWith('★'))).deepEqual([
    '★★★ Elect two leaders in one term',
  ]);
});

eachBrowser('a page without a lesson fetches none', async ({ open, asked }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await untilHead(page);
  await page.locator('#share-more').click();
  await page.waitForSelector('#share-menu:popover-open');
  await page.keyboard.press('Escape');
  await page.keyboard.press('x');
  await until(page, (element) => element.hasAttribute('failed') && element.frame === element.lab.mainFailure());
  assert.deepEqual(
    asked.filter((path) => path.endsWith('/lessons.json')),
    [],
  );
});

eachBrowser('each tab of the home screen leads to its own protocol’s lessons', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  const tabs = await poll(() => page.$$eval('#home-tabs a', (all) => all.map(({ hash }) => hash))).satisfies((all) =>
    assert.equal(all.length, 4),
  );
  for (const hash of tabs) {
    const first = lessons.find(({ id }) => id.startsWith(`${hash.replace('#home/', '')}/1-`));
    await page.locator(`#home-tabs a[href="${hash}"]`).click();
    await page.waitForSelector(`#home-tabs a[href="${hash}"][aria-current="page"]`);
    await page.locator('#lessons').click();
    await untilCards(page, 1, `#${first.id}`);
  }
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

eachBrowser('a violation that the table no longer shows is said to be past', async ({ open }) => {
  const page = await open(`${PAGE}#raft/a-s16-stale`);
  await untilHead(page);
  await press(page, '.all-tables');
  await ask(page, (element) => element.seek('100%'));
  await poll(() => textOf(page, '.moment.is-failing[aria-current] .moment-head')).match(/Acknowledged write lost/);
  await ask(page, (element) => element.act('write 300 to Jean-Pierre').then(() => element.seek('100%')));
  await poll(() => textOf(page, '.moment[aria-current] .moment-head')).match(/Violated earlier/i);
  await poll(() => textsOf(page, '.moment[aria-current] .failed')).deepEqual([]);
});
