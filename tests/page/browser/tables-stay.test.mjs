// Over time: tables stay put, the time line is at the selected one, and the reader and the author have their way.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, choose, press, textOf, textsOf, until, view } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const untilSelected = (page) => until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment[aria-current]'));

/** Cards are filled over several animation frames. */
const untilFilled = (page) => poll(() => textsOf(page, '.strip-track > [aria-busy]')).deepEqual([]);

/** Opens an element in Over time. Its `versions` lists every number of tables and every card that it has shown. */
async function embed(open, width, properties) {
  const page = await open('/tests/data/pages/blank.html', { width, height: 900 });
  await page.evaluate(async (given) => {
    await import('/pkg/element.js');
    const versions = { totals: [], cards: {} };
    const element = Object.assign(document.createElement('consensus-lab'), { view: 'over-time', versions }, given);
    const root = element.shadowRoot;
    new MutationObserver(() => {
      // The track's width is a multiple of the number of tables.
      const total = root.querySelector('.strip-track:has(.moment)')?.style.width;
      if (total && versions.totals.at(-1) !== total) versions.totals.push(total);
      for (const card of root.querySelectorAll('.strip-track .moment')) {
        const [number, ...texts] = [
          ...card.querySelectorAll('.moment-number, .moment-head b, thead th > span, h3'),
        ].map(({ textContent }) => textContent);
        versions.cards[number] = [...new Set([...(versions.cards[number] ?? []), texts.join()])];
      }
    }).observe(root, { subtree: true, childList: true, characterData: true });
    document.body.append(element);
  }, properties);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment[aria-current], .is-current > .live-card'));
  return page;
}

async function assertNoneChanged(page) {
  await untilFilled(page);
  const cards = Object.values(await ask(page, ({ versions }) => versions.cards));
  assert.ok(cards.length > 1);
  for (const versions of cards) assert.deepEqual(versions, versions.slice(0, 1));
}

eachBrowser.short(
  'an embed’s first tables are final, and the selected one is whole and marked on the time line',
  async ({ open }) => {
    const page = await embed(open, 656, { scenario: 'raft/fig-8' });
    for (const number of ['1', '2', '3']) {
      await poll(() => textOf(page, '.moment[aria-current] .moment-number')).equal(number);
      await poll(() =>
        ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.timeline-pin.now')?.dataset.number),
      ).equal(number);
      await until(page, ({ shadowRoot }) => {
        const box = (part) => shadowRoot.querySelector(part).getBoundingClientRect();
        const [caption, strip, bar] = ['.moment[aria-current] .caption', '.strip-view', '.bar'].map(box);
        const bottom = Math.min(strip.bottom, bar.top) + 1;
        return caption.left >= strip.left && caption.right <= strip.right && caption.bottom <= bottom;
      });
      await ask(page, (element) => element.step(1));
    }
    await assertNoneChanged(page);
    const totals = await ask(page, ({ versions }) => versions.totals);
    assert.equal(totals.length, 1, totals.join());
  },
);

eachBrowser('an embed that is too short for its caption grows', async ({ open }) => {
  const page = await embed(open, 656, { scenario: 'raft/fig-8', controls: 'none', style: 'font-size: 12px' });
  await until(page, (element) => {
    const caption = element.shadowRoot.querySelector('.moment[aria-current] .caption');
    return element.clientHeight > 28 * 12 && caption.getBoundingClientRect().bottom <= element.clientHeight;
  });
});

eachBrowser('the author’s frames are the tables, and a column that the reader ticks is in all', async ({ open }) => {
  const page = await embed(open, 1200, { scenario: 'raft/r-vote-once', frames: '4,7,11' });
  await untilFilled(page);
  const frames = await ask(page, ({ shadowRoot }) =>
    [...shadowRoot.querySelectorAll('.moment')].map(({ dataset }) => dataset.table),
  );
  assert.deepEqual(frames, ['4', '7', '11']);
  await press(page, '.view-button');
  await press(page, '.to-columns');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.column-choices input'));
  await ask(page, ({ shadowRoot, lab }) =>
    shadowRoot
      .querySelectorAll('.column-choices input')
      [lab.setup.columns.findIndex(({ id }) => id === 'store')].click(),
  );
  await until(page, ({ shadowRoot }) => {
    const heads = [...shadowRoot.querySelectorAll('.moment thead')];
    return heads.length > 1 && heads.every(({ textContent }) => textContent.includes('Store'));
  });
});

const STORY = `protocol watercraft\nnodes a b c\nat 5s crash a
table Pings\nwhen count WC_PING a -> any is 2\ncolumns knows role\nshow WC_PING\ntext <i>#1</i>
table Successor\nwhen host everyone is b`;

eachBrowser('a script’s own tables are shown until the reader acts or switches a rule', async ({ open }) => {
  const page = await embed(open, 1400, { script: STORY, view: '' });
  const untilHeadlines = (pattern) => poll(async () => (await textsOf(page, '.moment h3')).join()).match(pattern);
  await untilHeadlines(/^Pings,Successor$/);
  await poll(() => textOf(page, '.moment[aria-current] .caption p')).equal('<i>#1</i>');
  await poll(() => textOf(page, '.moment thead')).match(/Knows\s*Role$/);
  await poll(() => textOf(page, '.moment-picture')).match(/ping/i);
  await ask(page, (element) => element.act('crash b'));
  await untilHeadlines(/^Pings,(?!.*Successor).*b crashes/);
  await ask(page, (element) => element.setAttribute('view', 'over-time'));
  await ask(page, (element) => element.setAttribute('rules', 'take_over:off'));
  await untilHeadlines(/^(?!.*(Pings|Successor))./);

  await page.evaluate(
    (script) => {
      Object.assign(document.querySelector('consensus-lab'), { rules: '', script });
    },
    STORY.replace('everyone is b', 'everyone is c'),
  );
  await poll(() => page.$eval('consensus-lab', ({ shadowRoot }) => shadowRoot.textContent)).match(
    /Line 10.*never comes/,
  );
});

eachBrowser('the README’s story has its pictures, its fault and its recovery within 700 px', async ({ open }) => {
  const page = await embed(open, 700, { scenario: 'raft/story-crash', controls: 'none' });
  await poll(async () => (await textsOf(page, '.moment-head .status')).join()).match(/^Fault: crash,Recovered/);
  await until(page, (element) => {
    const { right, bottom } = element.getBoundingClientRect();
    const parts = [...element.shadowRoot.querySelectorAll('.moment-picture, .moment table, .moment .caption')];
    const boxes = parts.map((part) => part.getBoundingClientRect());
    return boxes.length === 9 && boxes.every((box) => box.height > 60 && box.right <= right && box.bottom <= bottom);
  });
});

eachBrowser('a fault from a card, a violation and its explanation only append tables', async ({ open }) => {
  const script = 'protocol raft\nnodes a b c\nspacing 0ms\nrules -vote_once\nparams no_leader=10min';
  const page = await embed(open, 1366, { script, controls: 'full', engine: 'in-page', seed: '1', startAt: '1s' });
  await untilFilled(page);
  const labels = await textsOf(page, '.strip-track .moment-head .status');
  assert.deepEqual(labels, []);
  await press(page, '.live-card .node-name');
  await press(page, '.menu .offers button:nth-child(2)');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment.is-fault'));
  await poll(() => textOf(page, '.is-fault .status')).equal('Fault: crash');
  await press(page, '.head-offers > :nth-child(2)');
  await ask(page, async (element) => {
    for (const node of 'ab') await element.act(`force no_leader at ${node}`);
    await element.lab.advance({ untilMs: 2000, eventsMax: 200 });
    await element.seek({ marker: 'failure' });
  });
  await press(page, '.is-failing .to-why');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.causes') && shadowRoot.querySelector('.is-failing'));
  await ask(page, (element) => element.seek(0));
  await assertNoneChanged(page);
  await press(page, '.view-button');
  await poll(() => textOf(page, '.other-tables')).equal('Main tables');
});

eachBrowser(
  'the library and an address open a scenario at its first card, whichever view was shown',
  async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`);
    await untilSelected(page);
    await view(page, 'state');
    await choose(page, 'watercraft/w-08-take-over');
    await until(page, ({ lab }) => lab?.setup.protocol.key === 'watercraft');
    await untilSelected(page);
    await poll(() => textOf(page, '.moment[aria-current] .moment-number')).equal('1');
    await view(page, 'state');
    await page.evaluate(() => location.assign('#w-02'));
    await until(page, ({ scenario, shownView }) => scenario === 'w-02' && shownView?.tab === 'over-time');
  },
);
