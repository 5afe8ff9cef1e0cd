// Over time: the strip of tables, and the explanation of a violation.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  untilHead,
  oneTable,
  pageOverflow,
  playbackOption,
  press,
  resize,
  settle,
  textOf,
  textsOf,
  tool,
  until,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** Shows the strip of the open scenario, at its first failure. @param {Page} page */
async function showFailure(page) {
  await untilHead(page);
  await ask(page, (element) => element.pause());
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment[aria-current]'));
  // On a wide screen the explanation opens by itself.
  if (page.viewport().width >= 1100) await press(page, '.explanation button.status');
  else await page.keyboard.press('x');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment.is-failing[aria-current]'));
  await settle(page);
}

/** The numbers of the tables that the time line marks as in view. @param {Page} page */
function numbersInView(page) {
  return ask(page, ({ shadowRoot }) =>
    [...shadowRoot.querySelectorAll('.timeline-pin.in-view')].map(({ dataset }) => Number(dataset.number)).sort(),
  );
}

eachBrowser.short(
  'the first failing table is marked and explained, and its rule can be turned on',
  async ({ open }) => {
    const page = await open(`${PAGE}#watercraft/w-03-crossed-dials`, { width: 1440, height: 900 });
    await showFailure(page);
    await poll(() => textOf(page, '.moment.is-failing .caption')).match(/c and d do not use the same connection/);
    await poll(() => numbersInView(page)).deepEqual([1, 2, 3]);
    await poll(() => textOf(page, '.explanation h3')).equal('Messages between c and d may never arrive');
    await poll(() => textOf(page, '.explanation')).match(
      /“No deaf pair” is violated.*do not use the same connection.*How it happened.*The rule that prevents it/,
    );
    await assertAccessible(page, 'consensus-lab');
    const number = await poll(() => textOf(page, '.moment.is-failing .moment-number')).match(/^\d+$/);
    await poll(() =>
      ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.timeline-pin.now')?.dataset.number),
    ).equal(number);

    await resize(page, { width: 1366, height: 700 });
    await until(page, ({ shadowRoot }) => {
      const box = (selector) => shadowRoot.querySelector(selector).getBoundingClientRect();
      const [caption, explanation, bar] = ['.moment.is-failing .caption', '.explanation', '.bar'].map(box);
      // The captions and their explanation fit a laptop’s window.
      return caption.right <= explanation.left && caption.bottom <= bar.top + 1 && explanation.bottom <= innerHeight;
    });

    await page.keyboard.press('ArrowLeft');
    await settle(page);
    await poll(() => textOf(page, '.moment[aria-current] .sentence')).match(/^c ignores a new connection with d/);
    await page.keyboard.press('ArrowRight');
    await until(page, (element) => element.lab?.frame().mark === 'failure');

    await view(page, 'state');
    await tool(page, 'faults');
    await poll(() => textOf(page, '.story .violation')).match(/^“No deaf pair” is violated\. c and d/);
    await view(page, 'over-time');
    await tool(page, 'why');
    await press(page, '.explanation .button');
    await until(page, ({ lab, shadowRoot }) => lab?.status().branch === 1 && !shadowRoot?.querySelector('.is-failing'));
  },
);

eachBrowser('three tables tell a failure, each line has its own, and a replay keeps them', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-durable-vote`, { width: 1366, height: 768 });
  await showFailure(page);
  const firstThree = async (selector) => (await textsOf(page, `.moment ${selector}`)).slice(0, 3);
  await poll(() => firstThree('.sentence')).deepEqual([
    'Michel starts an election for term 1',
    'Aïcha does not save its “Voted for” (Michel)',
    'Michel and Jean-Pierre both led in term 1',
  ]);
  const times = await firstThree('.moment-head > b');
  await poll(async () => (await textsOf(page, '.causes li')).length).equal(6);
  await press(page, '.whole-chain');
  await press(page, '.causes li:nth-child(7) .chain-go');
  await settle(page);
  await poll(() => textOf(page, '.moment[aria-current] .caption p')).equal('Aïcha votes for Jean-Pierre in term 1.');
  await poll(() => textsOf(page, '.moment[aria-current] tr:has(td.changed.kind-node) th')).deepEqual(['Aïcha']);

  await press(page, '.explanation-remedy .button');
  await until(page, (element) => element.branch === 1 && element.status.outcome.status === 'holds');
  await settle(page);
  await poll(() => firstThree('.moment-head > b')).deepEqual(times);
  await poll(() => textOf(page, '.moment thead')).match(/Term.*Voted for/);
});

const PARTS = `export default {
  name: 'copies',
  parts: { server: {}, client: { count: 1, requests: ['put'] } },
  init: (ctx) => (ctx.part === 'client' ? { sent: 0 } : { value: 'old' }),
  requests: { put(ctx, s) { s.sent += 1; } },
};`;

eachBrowser('each part has its own rows and columns, and a form offers only those that take it', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(async (js) => {
    await import('/pkg/element.js');
    const script = 'protocol copies\nnodes s1 s2 c\nrun 2s';
    const properties = { pluginCode: { js }, script, startAt: 'end' };
    document.body.append(Object.assign(document.createElement('consensus-lab'), properties));
  }, PARTS);
  await poll(() => textsOf(page, '.state th')).deepEqual(['server', 'Value', 's1', 's2', 'client', 'Sent', 'c']);
  await ask(page, (element) => element.setAttribute('controls', 'full'));
  await tool(page, 'clients');
  await poll(() => textsOf(page, '[aria-label="Put: at"] option')).deepEqual(['c']);
  await poll(() => textsOf(page, '.request-kind option')).deepEqual(['Put']);
  await assertAccessible(page, 'consensus-lab');
});

eachBrowser(
  'a link has the columns of earlier frames, and a counterexample opens on one sentence',
  async ({ open }) => {
    const page = await open(`${PAGE}#watercraft/w-03-crossed-dials`, { width: 1900, height: 900 });
    await oneTable(page);
    const link = await ask(page, async (element) => {
      await element.pause();
      await element.lab.finish();
      await element.seek(4);
      return element.toURL();
    });
    const opened = await open(PAGE + link.slice(link.indexOf('#')), { width: 1900, height: 900 });
    await poll(() => textOf(opened, '.pane-state thead')).match(/Deaf to/);

    const script = readFileSync('docs/counterexamples/raft/vote_once.txt', 'utf8');
    await ask(page, (element, text) => Object.assign(element, { script: text }).ready.then(() => {}), script);
    await settle(page);
    await poll(() => textOf(page, '.description')).equal('election_safety is violated after 6 steps.');
    await poll(() => textOf(page, '.claim')).match(/Bounds: /);
  },
);

eachBrowser('a long run builds only the tables in view, and fits a phone', async ({ open }) => {
  const page = await open(`${PAGE}#raft/fig-8`, { width: 360, height: 740 });
  await showFailure(page);
  await playbackOption(page, '.other-tables');
  await settle(page);
  await until(page, ({ shadowRoot }) => {
    const [track, card] = ['.strip-track', '.moment'].map((part) => shadowRoot.querySelector(part).offsetWidth);
    return track > 10 * card && card > innerWidth / 2;
  });
  await drawn(page);
  const cards = await textsOf(page, '.moment');
  assert.ok(cards.length <= 4, `${cards.length} cards are built`);
  const overflow = await pageOverflow(page);
  assert.equal(overflow, 0);
});

eachBrowser('a step between key moments is the current row of all steps while it is shown', async ({ open }) => {
  const page = await open(`${PAGE}#raft/f-snapshot-stuck`, { width: 1440, height: 900 });
  await view(page, 'logs');
  await ask(page, async (element) => {
    await element.pause();
    await element.lab.finish();
    await element.seek((await element.lab.search('c rejects entries'))[0].frame);
  });
  await until(page, ({ shadowRoot }) =>
    /^c rejects entries/.test(shadowRoot.querySelector('.logs tr:has([aria-current]) .sentence')?.textContent),
  );
});

eachBrowser('a failed assertion is said once, in plain words; a late violation names its start', async ({ open }) => {
  const openAtFailure = async (scenario) => {
    const page = await open(`${PAGE}#${scenario}`, { width: 700, height: 900 });
    await oneTable(page);
    await ask(page, async (element) => {
      await element.pause();
      await element.lab.finish();
      await element.seek(element.lab.marks(0).find(({ kind }) => kind === 'failure').frame);
    });
    await drawn(page);
    return page;
  };
  const storyOf = (page) =>
    ask(page, ({ shadowRoot }) => {
      const isHidden = (node) => node.matches?.('.what-failed') && !node.checkVisibility();
      const shownText = (node) =>
        node.nodeValue ??
        [...node.childNodes]
          .filter((child) => !isHidden(child))
          .map(shownText)
          .join('');
      const parts = shadowRoot.querySelectorAll('.story .caption > p, .story .violation > p');
      return [...parts].map((part) => shownText(part).replace(/\s+/g, ' ')).join(' ');
    });
  const takeOver = await openAtFailure('watercraft/w-08-take-over');
  const story = await poll(() => storyOf(takeOver)).match(
    /c and d are both hosts\..*An assertion fails\. “Knows” should be “c e” at d from 8\.5 s on\./,
  );
  assert.doesNotMatch(story, /knows d is|both hosts.*both hosts/);
  const late = await openAtFailure('pocket/p-31a-eight-who');
  await poll(() => storyOf(late)).match(/stopped holding at step 9 and did not recover/);
});

eachBrowser('an embed’s verdict covers no node, and its violation is not clipped', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html', { width: 600 });
  await page.evaluate(async () => {
    await import('/pkg/element.js');
    document.body.append(Object.assign(document.createElement('consensus-lab'), { scenario: 'raft/fig-8' }));
  });
  await ask(page, async (element) => {
    await element.pause();
    await element.lab.finish();
    await element.seek(121);
  });
  await drawn(page);
  const boxes = () =>
    ask(page, ({ shadowRoot }) =>
      ['.outcome.broken', '.cluster', '.violation', '.story'].map((part) =>
        shadowRoot.querySelector(part).getBoundingClientRect().toJSON(),
      ),
    );
  await poll(boxes).satisfies(([verdict, picture, violation, story]) => {
    assert.ok(verdict.top + verdict.height / 2 <= picture.top, 'the verdict is above the picture');
    assert.ok(violation.bottom <= story.bottom);
  });
});

/** The names and vertical positions of the rows in each card that is built. @param {Page} page */
function rowsOfCards(page) {
  return ask(page, ({ shadowRoot }) =>
    [...shadowRoot.querySelectorAll('.moment tbody')].map(({ rows }) =>
      [...rows].map((row) => ({ name: row.querySelector('th')?.textContent, top: row.getBoundingClientRect().top })),
    ),
  );
}

eachBrowser.slow(
  'the tables of 25 nodes show the leader and the failing node, and all on request',
  async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-vote-once`, { width: 1366, height: 700 });
    await untilHead(page);
    const nodes = Array.from({ length: 25 }, (_, node) => `n${node + 1}`).join(' ');
    const script = `protocol raft\nnodes ${nodes}\nspacing 0ms\nat 10ms force no_leader at n24
expect at 1s role n19 is leader\nrun 1s\nverdict broken`;
    await ask(page, (element, text) => Object.assign(element, { script: text }).ready.then(() => {}), script);
    await view(page, 'over-time');
    await page.keyboard.press('x');
    // No rule prevents this failure, so it opens on its steps.
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step.is-failure[aria-current]'));
    await press(page, '.all-tables');
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment.is-failing[aria-current] table'));
    await poll(async () => {
      const names = await textsOf(page, '.moment.is-failing tbody th');
      const roles = await textsOf(page, '.moment.is-failing tbody .role');
      return names.filter((_, row) => roles[row] === 'leader');
    }).deepEqual(['n24']);
    await poll(async () => (await textsOf(page, '.moment.is-failing tbody th')).includes('n19')).ok();
    await poll(() => textOf(page, '.moment.is-failing .more-rows')).match(/^\d+ more nodes$/);
    await press(page, '.moment.is-failing .more-rows');
    await poll(async () => (await textsOf(page, '.moment.is-failing tbody th')).length).equal(25);
  },
);

eachBrowser.slow('the cards of a broadcast draw its tree, and their rows line up', async ({ open }) => {
  const page = await open(`${PAGE}#pocket/p-32d-all-but-clean-up`, { width: 1440, height: 900 });
  await showFailure(page);
  await drawn(page);
  await poll(() => rowsOfCards(page)).satisfies((cards) => {
    const [first, ...others] = cards.slice(-4);
    for (const rows of others) assert.deepEqual(rows, first);
    assert.equal(others.length, 3);
  });
  const reached = await ask(page, ({ lab }) =>
    lab.diagrams().flatMap(({ body }) => (body.kind === 'tree' ? body.nodes.filter((node) => node.parent) : [])),
  );
  assert.ok(reached.length > 8);
  await poll(async () => (await textsOf(page, '.is-failing[aria-current] .connection.is-tree')).length).equal(
    reached.length,
  );
});
