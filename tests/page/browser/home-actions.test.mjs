// Where an action on the home screen lands, and how the keyboard gets to it.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { chooseTab, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import { ask, drawn, openTools, press, textOf, textsOf, unfold, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 768 };

const scriptOf = (page) => ask(page, ({ lab }) => lab.script());
const branchOf = (page) => ask(page, ({ status }) => [status.branch, status.branches.length]);

/** Raft's home screen, on a branch that begins with a crash at its first table. */
async function openBranch(open) {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 3));
  await untilTable(page, 'stored');
  await press(page, '.strip-track .moment-head');
  await until(page, ({ status }) => status.frame < status.frames);
  await page.click(await offered(page, 0));
  await poll(() => branchOf(page)).deepEqual([1, 2]);
  return page;
}

eachBrowser('after a click on the main branch, or End, an action goes to its present', async ({ open }) => {
  const page = await openBranch(open);
  await press(page, '.lane:not(.is-shown) .lane-name');
  await poll(() => branchOf(page)).deepEqual([0, 2]);
  await until(page, ({ paused }) => !paused);
  await press(page, '.strip-track .moment-head');
  await until(page, ({ paused }) => paused);
  await page.keyboard.press('End');
  const frames = await ask(page, ({ status }) => status.frames);
  await poll(() => ask(page, ({ status }) => status.frames)).satisfies((now) => assert.ok(now > frames));
  await page.click(await offered(page, 0));
  await poll(() => textsOf(page, '.live-card tr.crashed')).satisfies((rows) => assert.equal(rows.length, 1));
  const branch = await branchOf(page);
  assert.deepEqual(branch, [0, 2]);
});

eachBrowser('a tab comes back on the branch that was shown', async ({ open }) => {
  const page = await openBranch(open);
  await chooseTab(page, 'itchain');
  await until(page, ({ lab }) => lab?.setup.protocol.key === 'itchain');
  await chooseTab(page, 'raft');
  await until(page, ({ lab, paused }) => lab?.setup.protocol.key === 'raft' && !paused);
  await drawn(page);
  const branch = await branchOf(page);
  assert.deepEqual(branch, [1, 2]);
});

eachBrowser('a double click injects one fault and nothing else, but sends two requests', async ({ open }) => {
  const page = await open(`${PAGE}#home/itchain`, LAPTOP);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 2), { count: 2 });
  await page.click(await offered(page, 4), { count: 2 });
  const script = await poll(() => scriptOf(page)).match(/tx mint ann 2/);
  assert.deepEqual(script.match(/\b(partition|merge|tx mint ann \d)/g), [
    'partition',
    'tx mint ann 1',
    'tx mint ann 2',
  ]);
  await openTools(page);
  await page.click('#lab >>> .panel-node .tool-row button', { count: 2, delay: 100 });
  await page.click(await offered(page, 4));
  const later = await poll(() => scriptOf(page)).match(/tx mint ann 3/);
  assert.deepEqual(later.match(/\b(crash|restart)\b/g), ['crash']);
});

eachBrowser('Tab enters only one of the tables', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  await untilTable(page, 'Recovered in');
  await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.live-card .cluster-node').focus());
  const places = [];
  while (places.at(-1) !== 'actions') {
    await page.keyboard.down('Shift');
    await page.keyboard.press('Tab');
    await page.keyboard.up('Shift');
    places.push(
      await ask(page, ({ shadowRoot: { activeElement } }) =>
        activeElement?.closest('.head-offers') ? 'actions' : activeElement?.closest('[data-table]')?.dataset.table,
      ),
    );
    assert.ok(places.length <= 12, `${places}`);
  }
  assert.equal(new Set(places.slice(0, -1).filter(Boolean)).size, 1, `${places}`);
});

const boxOf = (page, selector) =>
  ask(page, ({ shadowRoot }, one) => shadowRoot.querySelector(one).getBoundingClientRect().toJSON(), selector);

eachBrowser('a phone shows the result of a write, and says where an action after Back has gone', async ({ open }) => {
  const page = await open(PAGE, { width: 360, height: 740 });
  await untilHealth(page, 'working');
  await page.click(await offered(page, 3));
  await poll(() => textOf(page, '.live-card .request-line')).match(/stored/);
  const boxes = () => Promise.all(['.live-card .request-line', '.bar'].map((one) => boxOf(page, one)));
  await poll(boxes).satisfies(([line, bar]) => assert.ok(line.top > 0 && line.bottom <= bar.top));
  await poll(() => textsOf(page, '.timeline-pin.in-view, .notice')).deepEqual([]);
  await press(page, '.back');
  await poll(() => textsOf(page, '.timeline-pin.in-view')).satisfies((pins) => assert.equal(pins.length, 1));
  await page.click(await offered(page, 0));
  await poll(() => textOf(page, '.notice')).match(/That happened now/);
});

eachBrowser('the matrix of links stays in place when a link is cut', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await openTools(page);
  for (const panel of ['.panel-delays', '.panel-links']) await unfold(page, panel);
  await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.links').scrollIntoView({ block: 'center' }));
  await drawn(page);
  const { top } = await boxOf(page, '.links');
  await page.click('#lab >>> .links td input');
  await poll(() => textOf(page, '.panel-partition')).match(/cannot send to/);
  await poll(() => boxOf(page, '.links')).satisfies((box) =>
    assert.ok(Math.abs(box.top - top) < 2, `${box.top - top}`),
  );
});
