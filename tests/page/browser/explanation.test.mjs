// How a failure happened: the Why tab beside One table and the cards, Space-time, an embed, a slide and a phone.

import assert from 'node:assert/strict';
import { sampled } from '../../../xtask/test/tier.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  untilHead,
  press,
  settle,
  textOf,
  textsOf,
  tool,
  until,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const untilChain = (page) => until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.causes'));

const LAPTOP = { width: 1366, height: 768 };

const boxesOf = (page, selectors) =>
  ask(
    page,
    ({ shadowRoot }, all) => all.map((one) => shadowRoot.querySelector(one).getBoundingClientRect().toJSON()),
    selectors,
  );

/** The first class of each part that scrolls vertically by itself. */
async function scrollersOf(page) {
  await drawn(page);
  return ask(page, ({ shadowRoot }) =>
    [...shadowRoot.querySelectorAll('*')]
      .filter((part) => getComputedStyle(part).overflowY === 'auto' && part.scrollHeight > part.clientHeight + 4)
      .map((part) => part.classList[0]),
  );
}

/** Opens a scenario in a view, and presses `x`. */
async function atFailure(open, scenario, tab, size = { width: 1440, height: 900 }) {
  const page = await open(`${PAGE}#${scenario}`, size);
  await untilHead(page);
  await ask(page, (element) => element.pause());
  await view(page, tab);
  await page.keyboard.press('x');
  await until(page, (element) => element.lab?.frame().mark === 'failure');
  await settle(page);
  return page;
}

eachBrowser.short('x goes to the red table, and each line of the chain leads to its table', async ({ open }) => {
  const page = await atFailure(open, 'watercraft/w-09-old-host-asks', 'over-time');
  await untilChain(page);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment.is-failing[aria-current]'));
  await poll(() => textOf(page, '.explanation h3')).equal('a and b are both hosts');
  await poll(() => textOf(page, '.causes .is-turn')).match(/d ignores a ping from b\..* With the rule on, d answers/);
  const table = await poll(() => textOf(page, '.is-turn .chain-pin')).match(/^Table \d+$/);
  await press(page, '.is-turn .chain-go');
  await settle(page);
  await poll(async () => `Table ${await textOf(page, '.moment[aria-current] .moment-number')}`).equal(table);
  await poll(() => textOf(page, '.moment[aria-current] .status')).equal('The mistake');
  const headline = await textOf(page, '.explanation h3');
  assert.equal(headline, 'a and b are both hosts');
});

eachBrowser('beside the current table the chain stays while it is followed, and dims Space-time', async ({ open }) => {
  const page = await atFailure(open, 'raft/r-vote-once', 'state');
  await untilChain(page);
  await assertAccessible(page, 'consensus-lab');
  await poll(() => boxesOf(page, ['.chain-go'])).satisfies(([link]) =>
    assert.ok(link.width >= 24 && link.height >= 24, 'the minimum target size of WCAG 2.2'),
  );
  await press(page, '.is-turn .chain-go');
  await until(page, (element) => element.lab.frame().sentence.startsWith('Aïcha votes for Jean-Pierre'));
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.is-turn .chain-go[aria-current]'));

  await press(page, '.explanation-details summary');
  await press(page, '.explanation-details .link');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.space-time-frames .is-dim'));
  await poll(async () => (await textsOf(page, '.space-time-frames li:not(.is-dim)')).join()).match(
    /Aïcha votes for Jean-Pierre/,
  );
  await poll(async () => (await textsOf(page, 'li.is-dim')).join()).match(/receives a refusal/);
  await press(page, '.dim-toggle');
  await until(page, ({ shadowRoot }) => !shadowRoot.querySelector('.is-dim'));
});

eachBrowser('an embed shows the chain on request, and keeps its table and caption in view', async ({ open }) => {
  const embed = await open('/tests/data/pages/blank.html', { width: 600, height: 700 });
  await embed.evaluate(async () => {
    await import('/pkg/element.js');
    document.body.innerHTML = '<consensus-lab scenario="raft/r-vote-once" start-at="first-failure"></consensus-lab>';
  });
  await until(embed, ({ shadowRoot }) => shadowRoot?.querySelector('.violation .link:nth-of-type(2)'));
  await drawn(embed);
  const unasked = await textsOf(embed, '.causes');
  assert.deepEqual(unasked, []);
  await press(embed, '.violation .link:nth-of-type(2)');
  await untilChain(embed);
  const parts = ['.pane-state tbody', '.caption p', '.chain-go', '.bar'];
  await poll(() => boxesOf(embed, parts)).satisfies(([table, caption, line, bar]) =>
    assert.ok(table.top >= 0 && caption.height > 0 && caption.bottom <= line.top && line.bottom <= bar.top),
  );
  await poll(() => scrollersOf(embed)).deepEqual(['main']);
  await press(embed, '.explanation-close');
  await until(embed, ({ shadowRoot }) => shadowRoot.querySelector('.violation:not([hidden])'));
  await view(embed, 'over-time');
  await until(embed, ({ shadowRoot }) => shadowRoot.querySelector('.explanation').checkVisibility());
});

eachBrowser(
  'on a phone the page scrolls as one, and a sheet has the chain, which leads back to the table',
  async ({ open }) => {
    const page = await atFailure(open, 'itchain/i-29d-tables-shrink', 'state', { width: 360, height: 740 });
    const scrollers = await scrollersOf(page);
    assert.deepEqual(scrollers, []);
    await press(page, '.violation .link:nth-of-type(2)');
    await until(page, ({ shadowRoot }) => {
      const [line, sheet] = ['.chain-go', '.explanation-body'].map((part) =>
        shadowRoot.querySelector(part)?.getBoundingClientRect(),
      );
      return line && sheet.top > 0 && line.bottom <= sheet.bottom && sheet.bottom <= innerHeight;
    });
    await press(page, '.chain-go');
    await until(page, ({ shadowRoot }) => Math.abs(shadowRoot.querySelector('.main').getBoundingClientRect().top) < 2);
  },
);

eachBrowser('with many nodes the page scrolls as one, and the title and description are whole', async ({ open }) => {
  const page = await atFailure(open, 'itchain/i-29d-tables-shrink', 'state', LAPTOP);
  await untilChain(page);
  const cut = (await scrollersOf(page)).filter((name) => name !== 'explanation-body');
  assert.deepEqual(cut, []);
  const about = await ask(page, ({ shadowRoot, lab }) => {
    const description = shadowRoot.querySelector('.description');
    const title = shadowRoot.querySelector('.title');
    const hasTitle = title.textContent === lab.setup.title && title.scrollWidth <= title.clientWidth + 2;
    return { hasTitle, isWhole: description.scrollHeight <= description.clientHeight + 2 };
  });
  assert.deepEqual(about, { hasTitle: true, isWhole: true });
  await page.evaluate(() => scrollTo(0, 300));
  await drawn(page);
  const [headline, bar] = await boxesOf(page, ['.explanation h3', '.bar']);
  assert.ok(headline.top > 0 && bar.bottom <= LAPTOP.height + 1, 'the panel and the player stay in view');
});

eachBrowser.slow('x scrolls a long table to its red cell', async ({ open }) => {
  const page = await atFailure(open, 'pocket/p-32d-all-but-clean-up', 'state', { width: 1366, height: 500 });
  await untilChain(page);
  await page.evaluate(() => scrollTo(0, 1e5));
  await page.keyboard.press('x');
  await until(page, ({ shadowRoot }) => {
    const [cell, bar] = ['td.failed', '.bar'].map((part) => shadowRoot.querySelector(part).getBoundingClientRect());
    return cell.top >= 0 && cell.bottom <= bar.top;
  });
});

eachBrowser('Why gives way to another tab until x is pressed, and has the only replay button', async ({ open }) => {
  const page = await atFailure(open, 'raft/b-11b-two-leaders', 'state', LAPTOP);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.show-steps'));
  const buttons = () =>
    ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('button')].filter((one) => one.checkVisibility()).map((one) => one.textContent),
    );
  const replays = async () => (await buttons()).filter((words) => /replay (with |$)|and replay/i.test(words));
  await poll(async () => (await replays()).length).equal(1);
  // On a ladder the panel keeps to the script's rule, and does not claim that it prevents this earlier violation.
  await poll(() => textOf(page, '.explanation-remedy .label')).equal('The rule that the script names');
  await poll(() => textOf(page, '.explanation-remedy p')).equal('A leader steps down on a higher term.');
  const unfolded = await textsOf(page, '.explanation details[open], .causes');
  assert.deepEqual(unfolded, []);

  await tool(page, 'faults');
  await ask(page, (element) => element.step(1));
  const selected = await textOf(page, '.tool-tabs [aria-pressed="true"]');
  assert.equal(selected, 'Faults');
  await page.keyboard.press('x');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('[data-tool="why"][aria-pressed="true"]'));
});

eachBrowser('the slides of a failure are the cards that explain it', async ({ open }) => {
  const page = await atFailure(open, 'raft/b-11b-two-leaders', 'state', LAPTOP);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.show-steps'));
  await page.keyboard.press('p');
  await poll(() => textsOf(page, '.slides .moment:not([data-cover]) .moment-head > .status')).satisfies((badges) =>
    assert.deepEqual(badges.slice(-2), ['Split', 'Property violated']),
  );
});

/** Two small clusters, and those that need wider cards, fewer rows, and a tree. */
const MEASURED = [
  'paxos/r-adopt-highest',
  'raft/fig-8',
  'watercraft/c-30-host-in-a-sleeping-tab',
  'itchain/i-29b-some-stored',
  'pocket/p-32d-all-but-clean-up',
];

for (const scenario of sampled(MEASURED, (_, index) => index > 0 && index < 4))
  eachBrowser(`at 1366 × 768 Over time shows the pictures and whole captions of ${scenario}`, async ({ open }) => {
    const page = await atFailure(open, scenario, 'over-time', LAPTOP);
    // A story tells its failure itself, so its explanation does not open unasked.
    await tool(page, 'why');
    await untilChain(page);
    await until(page, ({ shadowRoot, lab }) => {
      const box = (part) => part.getBoundingClientRect();
      const [strip, bar] = ['.strip-view', '.bar'].map((part) => box(shadowRoot.querySelector(part)));
      const cards = [...shadowRoot.querySelectorAll('.moment')].filter(
        (card) => box(card).left >= strip.left && box(card).right <= strip.right,
      );
      const isWhole = (card) => box(card.querySelector('.caption p')).bottom <= Math.min(strip.bottom, bar.top);
      const isPictured = (card) =>
        box(card.querySelector('.moment-picture')).height > 90 || lab.frame().rows.length > 5;
      return (
        cards.some((card) => card.matches('.is-failing')) &&
        cards.length > 1 &&
        cards.every(isWhole) &&
        cards.every(isPictured)
      );
    });
  });

eachBrowser(
  'the real cuts are told apart from a proposed partition, and a one-way cut has an arrow',
  async ({ open }) => {
    const page = await atFailure(open, 'raft/fig-8', 'state', LAPTOP);
    await untilChain(page);
    await tool(page, 'faults');
    await ask(page, (element) => element.seek(element.lab.frameAt(6350, 'all')));
    await poll(() => textOf(page, '.real-cuts')).match(
      /^s5 is cut off from s1, s2, s3 and s4; s1 is cut off from s4\.$/,
    );
    await poll(async () => (await textsOf(page, '.side.is-proposed, .proposal:not([hidden])')).length).equal(3);
    const arrows = await textsOf(page, '.cut-arrow');
    assert.deepEqual(arrows, []);
    await ask(page, (element) => element.act('cut s2 -> s3'));
    await poll(async () => (await textsOf(page, '.cut-arrow')).length).equal(1);
  },
);

const STALE = `export default {
  name: 'toy',
  init: () => ({ n: 0 }),
  requests: { poke(ctx, s) { s.n += 1; } },
  invariants: { fresh: (states) => Object.values(states).every((s) => s.n === 0) || 'a stale read' },
};`;

eachBrowser('a violation that names no cell marks its node, and its value once it is explained', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(async (js) => {
    await import('/pkg/element.js');
    const element = Object.assign(document.createElement('consensus-lab'), {
      pluginCode: { js },
      startAt: 'first-failure',
    });
    element.script = 'protocol toy\nnodes a b\nat 1s poke at b\nrun 2s';
    document.body.append(element);
  }, STALE);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.violation:not([hidden])'));
  await poll(() => textsOf(page, '.state .failed')).deepEqual(['b (violation)']);
  await poll(async () => (await textsOf(page, '.cluster-node.failed')).length).equal(1);
  await press(page, '.violation .link:nth-of-type(2)');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('td.failed'));
  await poll(() => textsOf(page, 'tr:has(td.failed) th')).deepEqual(['b']);
});

eachBrowser(
  'without the module “lab” an embed of Raft says what is wrong, and can try again',
  async ({ open, intercept }) => {
    intercept((file) => (file.startsWith('/pkg/wasm/lab/') ? { status: 503, body: '' } : undefined));
    const page = await open('/tests/data/pages/blank.html');
    await page.evaluate(async (script) => {
      await import('/pkg/element.js');
      document.body.innerHTML = '<consensus-lab start-at="first-failure" view="over-time"></consensus-lab>';
      document.body.firstChild.script = script;
    }, 'protocol raft\nnodes a b\nat 1s crash a\nrun 2s\nexpect role a is follower else "a is down"');
    await until(page, ({ shadowRoot }) => /not explained/.test(shadowRoot?.querySelector('.explanation')?.textContent));
    await poll(() => textOf(page, '.explanation h3')).equal('a is down');
    intercept(() => undefined);
    await press(page, '.explanation-how .link');
    // The tables that were shown meanwhile stay, until the steps are asked for.
    await press(page, '.show-steps');
    await until(page, ({ shadowRoot }) => /a crashes/.test(shadowRoot.querySelector('.steps-rows')?.textContent));
  },
  { allowed: [/503|Loading/] },
);
