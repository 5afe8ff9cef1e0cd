// How a failure happened: below the table, below Over time, in Space-time, in an embed and on a phone.

import assert from 'node:assert/strict';
import { PAGE, assertAccessible, eachBrowser } from './harness.mjs';
import { ask, explore, press, settle, textOf, textsOf, until, view } from './lab.mjs';

const untilChain = (page) => until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.causes'));

/** Opens a scenario in a view, and presses `x`. */
async function atFailure(open, scenario, tab, size = { width: 1440, height: 900 }) {
  const page = await open(`${PAGE}#${scenario}`, size);
  await explore(page);
  await ask(page, (element) => element.pause());
  await view(page, tab);
  await page.keyboard.press('x');
  await until(page, (element) => element.lab?.frame().mark === 'failure');
  return page;
}

eachBrowser.short('x goes to the red table, and each line of the chain leads to its table', async ({ open }) => {
  const page = await atFailure(open, 'watercraft/w-09-old-host-asks', 'over-time');
  await untilChain(page);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment.is-failing[aria-current]'));
  assert.equal(await textOf(page, '.explanation h3'), 'a and b are both hosts');
  assert.match(await textOf(page, '.causes .is-turn'), /c and d ignore a ping from b\. With the rule on, c answers/);
  const table = await textOf(page, '.is-turn .chain-go');
  await press(page, '.is-turn .chain-go');
  await settle(page);
  assert.equal(`table ${await textOf(page, '.moment[aria-current] .moment-number')}`, table);
  assert.equal(await textOf(page, '.moment[aria-current] .status'), 'Turning point');
  assert.equal(await textOf(page, '.explanation h3'), 'a and b are both hosts');
});

eachBrowser('below the current table the chain stays while it is followed, and dims Space-time', async ({ open }) => {
  const page = await atFailure(open, 'raft/r-vote-once', 'state');
  await untilChain(page);
  await assertAccessible(page, 'consensus-lab');
  const link = await ask(page, ({ shadowRoot }) =>
    shadowRoot.querySelector('.chain-go').getBoundingClientRect().toJSON(),
  );
  assert.ok(link.width >= 24 && link.height >= 24, 'the minimum target size of WCAG 2.2');
  await press(page, '.is-turn .chain-go');
  await until(page, (element) => element.lab.frame().sentence.startsWith('Aïcha votes for Jean-Pierre'));
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.is-turn .chain-go[aria-current]'));

  await press(page, '.explanation-remedy > .link');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.space-time-frames .is-dim'));
  const [bright, dim] = [await textsOf(page, '.space-time-frames li:not(.is-dim)'), await textsOf(page, 'li.is-dim')];
  assert.match(bright.join(), /Aïcha votes for Jean-Pierre/);
  assert.match(dim.join(), /receives a refusal/);
  await press(page, '.dim-toggle');
  await until(page, ({ shadowRoot }) => !shadowRoot.querySelector('.is-dim'));
});

eachBrowser('an embed and a phone show the chain on request, and keep the table in view', async ({ open }) => {
  const embed = await open('/tests/fixture/blank.html', { width: 600, height: 700 });
  await embed.evaluate(async () => {
    await import('/pkg/element.js');
    document.body.innerHTML = '<consensus-lab scenario="raft/r-vote-once" start-at="first-failure"></consensus-lab>';
  });
  const phone = await atFailure(open, 'raft/r-vote-once', 'state', { width: 390, height: 800 });
  for (const page of [embed, phone]) {
    await page.bringToFront();
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.violation .link:nth-of-type(2)'));
    assert.deepEqual(await textsOf(page, '.causes'), []);
    await press(page, '.violation .link:nth-of-type(2)');
    await untilChain(page);
    const [table, explanation] = await ask(page, ({ shadowRoot }) => {
      scrollTo(0, 0);
      return ['.pane-state tbody', '.explanation'].map((it) =>
        shadowRoot.querySelector(it).getBoundingClientRect().toJSON(),
      );
    });
    assert.ok(table.top >= 0 && table.bottom <= explanation.top && explanation.top < 600, JSON.stringify(explanation));
  }
});

for (const [head, condition, folder] of [
  ['protocol raft', 'role a is follower', 'checker'],
  ['protocol raft\ntransport sockets', 'role a is follower', 'checker'],
  ['protocol paxos', 'chosen a is x', 'plugin-tools'],
])
  eachBrowser(
    `without the module “${folder}” an embed of ${head.replace('\n', ', ')} says what is wrong, and can try again`,
    async ({ open, intercept }) => {
      intercept((file) => (file.startsWith(`/pkg/${folder}/`) ? { status: 503, body: '' } : undefined));
      const page = await open('/tests/fixture/blank.html');
      await page.evaluate(async (script) => {
        await import('/pkg/element.js');
        document.body.innerHTML = '<consensus-lab start-at="first-failure" view="over-time"></consensus-lab>';
        document.body.firstChild.script = script;
      }, `${head}\nnodes a b\nat 1s crash a\nrun 2s\nexpect ${condition} else "a is down"`);
      await until(page, ({ shadowRoot }) =>
        /not explained/.test(shadowRoot?.querySelector('.explanation')?.textContent),
      );
      assert.equal(await textOf(page, '.explanation h3'), 'a is down');
      intercept(() => undefined);
      await press(page, '.explanation-how .link');
      await untilChain(page);
      assert.match(await textOf(page, '.causes'), /a crashes/);
    },
    { allowed: [/503|Loading/] },
  );
