// The one screen of a run: a write followed through a partition, its link, the drawer, and the time line.

import assert from 'node:assert/strict';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { clickTargets, offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import { ask, drop, openTools, press, textOf, textsOf, tool, until, view } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const LAPTOP = { width: 1366, height: 768 };

const numbersInView = (page) =>
  ask(page, ({ shadowRoot }) =>
    [...shadowRoot.querySelectorAll('.timeline-pin.in-view')].map((pin) => Number(pin.dataset.number)),
  );

const leadersOf = (page) =>
  ask(page, ({ lab }) =>
    lab
      .frame({ frame: lab.status().frames })
      .rows.filter(({ cells }) => cells[0].tone === 'leader')
      .map(({ node }) => node),
  );

/** Sends the request of a node's menu in the live card. */
async function writeTo(page, node, value) {
  await press(page, `.live-card .cluster-node[data-node="${node}"]`);
  await poll(() => textOf(page, '.menu:popover-open .offer')).match(new RegExp(`^Write a value ?write x=${value} to`));
  await press(page, '.menu:popover-open .offer');
}

/** What a visitor has around the cards. */
const frameOf = (page) =>
  ask(page, ({ shadowRoot }) => ({
    title: shadowRoot.querySelector('.title').textContent,
    actions: shadowRoot.querySelectorAll('.head-offers > button').length,
    columns: shadowRoot.querySelector('.live-card thead')?.textContent,
    badge: shadowRoot.querySelector('.rules-off').hidden,
    isDrawerOpen: shadowRoot.querySelector('.lab').hasAttribute('data-tools'),
  }));

eachBrowser.main('a write to each of two leaders is followed, and its link has the same screen', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  const [old] = await leadersOf(page);
  await page.click(await offered(page, 2));
  await untilTable(page, 'Recovered in');
  const leaders = await poll(() => leadersOf(page)).satisfies((all) => assert.equal(all.length, 2));
  const elected = leaders.find((node) => node !== old);
  await writeTo(page, old, 1);
  await writeTo(page, elected, 2);
  const requests = () => textOf(page, '.live-card .request-line');
  await poll(requests).match(/x=1 … at .*x=2 ✓ stored/);
  await page.click(await offered(page, 2));
  await poll(requests).match(/x=1 ✗ lost/);

  const own = await frameOf(page);
  assert.deepEqual([own.badge, own.isDrawerOpen], [true, false]);
  const shared = await open((await ask(page, (element) => element.toURL())).replace(/^http:..[^/]*/, ''), LAPTOP);
  await poll(() => frameOf(shared)).deepEqual(own);
  await poll(() => textOf(shared, '.live-card .request-line')).match(/x=1 ✗ lost/);
});

eachBrowser('the drawer is beside the same cards, and finds the failure of a rule', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  const closed = await clickTargets(page);
  for (const name of ['faults', 'clients', 'script', 'rules']) {
    await tool(page, name);
    const box = () =>
      ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.live-card').getBoundingClientRect().toJSON());
    await poll(box).satisfies(({ width, right }) => assert.ok(width > 280 && right < LAPTOP.width - 340, name));
    const added = (await clickTargets(page)).length - closed.length;
    assert.ok(added <= 18, `${name} adds ${added} controls`);
  }
  await assertAccessible(page);

  await press(page, '.strip-track .moment:last-child .moment-head');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment[aria-current]'));
  await press(page, '.common-rule [name="log_term_vote"]');
  await poll(() => textOf(page, '.rules-off b')).equal('1 rule off');
  await poll(() => page.$eval('.checker-without', (part) => part.textContent)).match(
    /without “Vote only for an up-to-date log”\./,
  );
  await press(page, '.common-rule [name="log_term_vote"]');
  await press(page, '.common-rule [name="vote_once"]');
  await poll(() => page.$eval('.checker-without', (part) => part.textContent)).match(/without “One vote per term”\./);
  await page.locator('#find').click();
  await page.locator('.checker-buttons .main-button').click();
  await poll(() => textOf(page, '.explanation:not([hidden]) .status')).match(/Election safety.*violated/i);
  await poll(() => ask(page, ({ shownView }) => shownView.tab)).equal('over-time');
});

eachBrowser('Pause stops the home screen’s cluster, and Play continues it', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  await press(page, '.play');
  await until(page, ({ lab, paused }) => paused && !lab.realTime.isRunning);
  const frames = await ask(page, ({ lab, status }) => {
    window.paused = lab;
    return status.frames;
  });
  await poll(() => page.$eval('#home-lead', (part) => part.textContent)).match(/continues in the simulator/);
  await press(page, '.play');
  await poll(() => ask(page, ({ lab, status }) => lab === window.paused && status.frames)).satisfies((now) =>
    assert.ok(now > frames + 10),
  );
});

eachBrowser.short('every press of Back or Forward scrolls a story by one card', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-majority`, LAPTOP);
  const isDisabled = (name) => ask(page, ({ shadowRoot }, part) => shadowRoot.querySelector(part).ariaDisabled, name);
  await poll(() => numbersInView(page)).deepEqual([1, 2, 3, 4]);
  await poll(() => isDisabled('.back')).equal('true');
  for (const first of [2, 3, 4]) {
    await press(page, '.forward');
    await poll(async () => (await numbersInView(page))[0]).equal(first);
    await poll(() => textOf(page, '.moment[aria-current] .moment-number')).equal(String(first));
  }
  await poll(() => isDisabled('.forward')).equal('true');
  await press(page, '.back');
  await poll(() => numbersInView(page)).deepEqual([3, 4, 5, 6]);
  await poll(async () => (await textsOf(page, '.outage-span')).length).equal(1);
});

eachBrowser('among 500 tables, each fault has a mark, and a violation is one click away', async ({ open }) => {
  const faults = Array.from({ length: 60 }, (_, at) => [
    `at ${10 + at * 10}s crash c`,
    `at ${15 + at * 10}s restart c`,
  ]);
  const script = ['protocol raft', 'nodes a b c', 'every 1500ms write x=1 to leader', ...faults.flat()];
  const violation = ['at 407s rule candidate off', 'at 407s partition a | b | c', 'at 419s merge', 'run 620s'];
  const page = await open(`${PAGE}#raft/story-majority`, LAPTOP);
  await drop(page, [...script, ...violation].join('\n'));
  await until(page, ({ lab, shadowRoot }) => lab?.setup.cast.length === 3 && shadowRoot.querySelector('.moment table'));
  await press(page, '.view-button');
  await press(page, '.other-tables');
  await page.keyboard.press('End');
  await poll(() => textOf(page, '.moment[aria-current] .moment-number')).satisfies((last) =>
    assert.ok(last >= 500, last),
  );
  await poll(async () => (await textsOf(page, '.marks > .mark-fault')).length).satisfies((marks) =>
    assert.ok(marks >= 60, String(marks)),
  );

  await page.keyboard.press('Home');
  await poll(() => textsOf(page, '.strip-track .moment-number')).satisfies((numbers) =>
    assert.ok(numbers.includes('1')),
  );
  const { x, y } = await ask(page, ({ shadowRoot }) => {
    const { left, top, width, height } = shadowRoot.querySelector('.marks > .mark-failure').getBoundingClientRect();
    return { x: left + width / 2, y: top + height / 2 };
  });
  await page.mouse.click(x + 3, y);
  await poll(() => textOf(page, '.moment.is-failing[aria-current] .status')).equal('Property violated');
});

eachBrowser('an embed with all controls has the same screen, and one without keeps its table', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html', LAPTOP);
  await page.evaluate(async () => {
    await import('/pkg/element.js');
    document.body.innerHTML = '<consensus-lab scenario="raft/story-majority"></consensus-lab>';
  });
  await poll(() => ask(page, ({ shownView }) => shownView.tab)).equal('state');
  await page.evaluate(() => {
    document.body.innerHTML = '<consensus-lab controls="full" scenario="raft/story-majority"></consensus-lab>';
  });
  await poll(() => textOf(page, '.moment h3')).equal('Michel leads five nodes');
  await poll(() => textsOf(page, '.head-offers > button')).satisfies((titles) =>
    assert.equal(titles[0], 'Crash the leader'),
  );
  await openTools(page);
  await poll(() => textsOf(page, '.tool-tabs > :not([hidden])')).deepEqual(['Faults', 'Requests', 'Rules']);
  await view(page, 'notable');
  await poll(() => textOf(page, '.logs caption')).match(/^Notable steps 1 to/);
});

eachBrowser('a program reaches the same frames in the cards of an embed as in its table', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html', LAPTOP);
  const framesIn = (view) =>
    page.evaluate(async (attribute) => {
      await import('/pkg/element.js');
      document.body.innerHTML = `<consensus-lab controls="full" scenario="raft/story-majority" ${attribute}></consensus-lab>`;
      const element = document.body.firstChild;
      const frames = [];
      for (const move of [() => element.ready, () => element.step(1), () => element.step(1), () => element.seek(0)]) {
        await move();
        await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
        frames.push(element.frame);
      }
      return frames;
    }, view);
  const [inTable, inCards] = [await framesIn('view="table"'), await framesIn('')];
  assert.deepEqual(inCards, inTable);
  assert.equal(new Set(inTable).size, 4);
});

eachBrowser.main('a host’s script is not disturbed by the cards’ recording', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await untilHealth(page, 'working');
  const found = await page.evaluate(async () => {
    const element = document.createElement('consensus-lab');
    for (const [name, value] of Object.entries({ scenario: 'raft/fig-8', controls: 'full', paused: '', frame: '3' }))
      element.setAttribute(name, value);
    document.body.prepend(element);
    const lab = await element.ready;
    const atReady = lab.status();
    const recording = lab.advance({ untilMs: 600_000, eventsMax: Infinity, returns: true });
    await new Promise((resolve) => setTimeout(resolve));
    const { branch, frame } = await lab.act('crash s1');
    return { atReady, branch, frame, isCancelled: (await recording).isCancelled };
  });
  assert.equal(found.atReady.frame, 3);
  assert.ok(found.atReady.frames > 100, 'the scenario has been recorded');
  assert.deepEqual([found.isCancelled, found.branch, found.frame], [true, 1, 4]);
});
