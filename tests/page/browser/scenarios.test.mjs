// Finding, opening and playing scenarios, and their descriptions in the page.

import assert from 'node:assert/strict';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  oneTable,
  openEditor,
  pauseLed,
  playbackOption,
  press,
  replayWithRule,
  runOn,
  settle,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  untilInShadow,
  write,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const FIRST_ACTION = '.head-offers > button';

eachBrowser('an invalid script is reported with line and column, and the run is kept', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await ask(page, ({ lab }) => void (window.before = lab));
  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
  await write(page, 'protocol watercraft\nnodes a b c\nat 1s crsh a\n');
  await page.locator('#run').click();
  await poll(() => page.$eval('#diagnostic', (element) => element.textContent)).satisfies((diagnostic) => {
    assert.match(diagnostic, /Line 3, column \d+/);
    assert.match(diagnostic, /crash/);
  });
  const isSameRun = await ask(page, ({ lab }) => lab === window.before);
  assert.ok(isSameRun);
  await write(page, 'title Three\nprotocol watercraft\nnodes a b c\nat 1s crash a\n');
  await page.locator('#run').click();
  await until(page, (element) => element.lab?.setup.title === 'Three');
});

eachBrowser.short('a scenario that breaks is marked where it breaks, and one press repairs it', async ({ open }) => {
  const page = await open();
  await choose(page, 'watercraft/w-03-crossed-dials');
  // Each scenario starts at the default speed.
  await until(page, (element) => element.lab?.setup.endMs);
  await oneTable(page);
  await ask(page, async (element) => {
    element.setAttribute('speed', 'top');
    await element.play();
  });
  await until(page, (element) => element.shadowRoot?.querySelector('.outcome.broken'));
  await until(page, (element) => element.paused);
  await settle(page);
  const outcome = await poll(() => textOf(page, '.outcome-room .outcome')).match(
    /^a property fails at step \d+, as intended/,
  );
  await poll(() => textsOf(page, '.marks .mark-failure')).notDeepEqual([]);
  const first = Number(/\d+/.exec(outcome)?.[0]);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.causes'));
  await tool(page, 'faults');
  await press(page, '.outcome-room .outcome');
  await poll(() => ask(page, (element) => element.frame)).equal(first);
  const sought = await ask(page, (element) => element.seek({ marker: 'failure' }).then(() => element.frame));
  assert.equal(sought, first, 'heading and key lead to the same frame');
  await tool(page, 'faults');
  await unfold(page, '.properties');
  await until(page, (element) => element.shadowRoot?.querySelector('.checks .broken .link'));
  const linked = await ask(page, async (element) => {
    const frames = [];
    for (const link of element.shadowRoot.querySelectorAll('.checks .broken .link')) {
      link.click();
      frames.push(await element.pause().then(() => element.frame));
    }
    return frames;
  });
  assert.ok(linked.includes(first), 'the list of expectations leads to the same frame');
  await replayWithRule(page);
  await until(page, (element) => element.branch === 1 && element.outcome?.status === 'holds' && element.paused);
  await ask(page, (element) => element.seek('100%'));
  await poll(() => textOf(page, '.outcome-room .outcome')).equal('works now; the original script fails');
  await poll(() => textOf(page, FIRST_ACTION)).match(/^Crash /, 'after the end the user controls the cluster');
  await ask(page, (element) => element.seek(5));
  await poll(() => textOf(page, FIRST_ACTION)).match(/^Crash /, 'and before it');
  await poll(() => textsOf(page, '.head-offers > .primary')).deepEqual([], 'no action competes with the scenario');
});

eachBrowser.slow(
  'a scenario is found by words of its title, its id or its rule, with the keyboard alone',
  async ({ open }) => {
    const page = await open();
    await pauseLed(page);
    await page.waitForSelector('#scenario:not([disabled])');
    await page.focus('#scenario');
    await page.keyboard.press('ArrowDown');
    // Lessons load later, and the list is then rebuilt.
    await page.waitForSelector('#scenarios [data-id^="lesson "]');
    const look = () =>
      page.evaluate(() => {
        const field = /** @type {HTMLInputElement} */ (document.querySelector('#scenario'));
        const options = [...document.querySelectorAll('#scenarios [role="option"]')];
        return {
          isOpen: field.getAttribute('aria-expanded'),
          value: field.value,
          options: options.map((option) => option.textContent ?? ''),
          count: document.querySelector('.picker-count')?.textContent ?? '',
          groups: [...document.querySelectorAll('#scenarios .picker-group')].map((group) => group.textContent),
          active: document.getElementById(field.getAttribute('aria-activedescendant') ?? '')?.textContent ?? '',
        };
      });
    await poll(async () => (await look()).options.includes('The Raft talk')).ok();
    await page.keyboard.press('ArrowRight');
    await poll(async () => (await look()).groups.at(-1)).equal('Cause the failure yourself');
    await page.keyboard.press('ArrowRight');
    await poll(look).satisfies((all) => {
      assert.deepEqual([all.isOpen, all.active, all.value], ['true', 'Free play', '']);
      assert.deepEqual(all.groups, ['Simulated', 'Real time']);
    });
    await assertAccessible(page);
    // No tab lists all scenarios. The search has them, and the titles of their groups.
    await page.keyboard.type('raft');
    await poll(async () => (await look()).options.length > 150).ok();
    await page.keyboard.type(': the scenes of the talk');
    await poll(async () => (await look()).options.join()).match(/a-s12/);
    await page.$eval('#scenario', (field) => /** @type {HTMLInputElement} */ (field).select());
    await page.keyboard.type('leader zebra');
    await poll(async () => (await look()).options.length).equal(0, 'no title has these words');
    await page.$eval('#scenario', (field) => /** @type {HTMLInputElement} */ (field).select());
    await page.keyboard.type('log_term_vote long stale');
    await poll(look).satisfies((few) => {
      assert.deepEqual(few.options, [few.active, '6. Logs that disagree · 9 min'], 'the hit, and its lesson');
      assert.equal(few.active, '✗ fig-2 · A long log of stale entries wins the election');
      assert.match(few.count, /^2 found/);
    });
    // Previewing an entry does not select it.
    await page.keyboard.press('Escape');
    const closed = await poll(look).satisfies(({ isOpen }) => assert.equal(isOpen, 'false'));
    assert.equal(closed.value, '');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await poll(look).satisfies(({ active, options }) => assert.equal(active, options[0]));
    await page.keyboard.type('scenes of the talk');
    await poll(async () => (await look()).count).match(/^\d+ found/);
    do await page.keyboard.press('ArrowDown');
    while (!/^[✗✓]/.test((await look()).active));
    const second = await look();
    await page.keyboard.press('Enter');
    await until(page, (element) => element.lab?.setup.endMs);
    await poll(look).satisfies(({ isOpen, value }) => assert.deepEqual([isOpen, value], ['false', '']));
    await poll(() => textOf(page, '.title')).satisfies((title) => {
      assert.match(title, /^[^✗✓]/);
      assert.ok(second.active.endsWith(title), second.active);
    });
    await poll(() => page.evaluate(() => document.activeElement?.localName)).equal('body', 'keys go to the run');
    // A protocol's rule descriptions are searchable once it has been loaded.
    await choose(page, 'raft/a-s13-late-node-refused');
    await until(page, (element) => element.lab?.setup.protocol.key === 'raft');
    await poll(() => page.title()).match(/^A candidate with a shorter log gets no votes/);
    await page.$eval('#scenario', (field) => /** @type {HTMLInputElement} */ (field).select());
    await page.keyboard.type('no vote for a candidate with a shorter log');
    await poll(async () => (await look()).options.join()).match(/a-s12/);
  },
);

eachBrowser(
  'a scenario shows its description, is run to its end at once, and reports the outcome with and without the rule',
  async ({ open }) => {
    const page = await open();
    await choose(page, 'raft/a-s12-late-node-wins');
    await until(page, (element) => element.lab?.setup.endMs);
    await settle(page);
    await poll(() => textOf(page, '.about .description')).match(/Entries 2 and 3 are lost/);
    await poll(() => textOf(page, '.about .claim')).match(
      /^Fails without “No vote for a candidate with a shorter log”, works with it\. Rule set A5 \(“Candidates ask for votes”\)\. Result: fails/,
    );
    await poll(() =>
      page.evaluate(() =>
        document.querySelector('consensus-lab')?.shadowRoot?.querySelector('.about .unfold')?.checkVisibility(),
      ),
    ).equal(true, 'long text is collapsed');
    await press(page, '.about .unfold');
    await until(page, (element) => element.shadowRoot?.querySelector('.about .outcome')?.checkVisibility());
    await poll(() => textOf(page, '.about .measured')).match(/^Result: fails$/);
    await oneTable(page);
    await playbackOption(page, '.finish');
    await poll(() => textOf(page, '.place .clock')).equal('20.00 s');
    await replayWithRule(page);
    await poll(async () =>
      (await textsOf(page, '.about .outcome')).map((words) => words.replace('Result: ', '').split(' ')[0]),
    ).deepEqual(['fails', 'passes']);
    // The comparison with the run without the rule is based on the nodes' behaviour.
    await press(page, '.lane-actions [aria-label^="Compare"]');
    await until(page, (element) => element.shadowRoot?.querySelector('.compare .differences'));
    const summary = await poll(() => textOf(page, '.compare p')).match(
      /^Different settings from the start; the nodes first act differently at step \d+ of “main” and step \d+ of /,
    );
    await poll(() => textOf(page, '.compare-place')).equal('First difference');
    const [, frame = ''] = /at step (\d+) of “main”/.exec(summary) ?? [];
    await poll(async () => (await textsOf(page, '.compare .differs')).length).equal(
      2,
      'one cell differs, on each side',
    );
    await press(page, '.compare-place');
    await until(page, (element) => element.branch === 0);
    await poll(async () => String(await ask(page, (element) => element.frame))).equal(frame);
    await press(page, '[aria-label="next difference"]');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.contrasts li:nth-child(2)[aria-current]'));
    await poll(async () => (await textsOf(page, '.compare tbody tr:last-child .differs')).join()).match(
      /leader.*candidate/,
    );
    await poll(() => ask(page, (element) => element.status?.timeMs)).equal(10_020, 'the shown run follows');
    await assertAccessible(page);
    await press(page, '.compare-head button');
    await ask(page, (element) => element.show(1));
    // A link includes the description.
    const link = await ask(page, (element) => element.toURL());
    await page.goto('about:blank');
    await page.goto(link);
    await poll(() => textOf(page, '.about .description')).match(/Entries 2 and 3 are lost/);
  },
);

eachBrowser('opening another run keeps the previous one, which Back and the list restore', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await runOn(page, 3000);
  await ask(page, (element) => element.seek('50%'));
  const left = await ask(page, (element) => element.frame);
  await press(page, FIRST_ACTION);
  await until(page, (element) => element.branch === 1);
  await runOn(page, 1000);
  await openEditor(page);
  await untilInShadow(page, '#code >>> .cm-content');
  await write(page, 'title A draft\nprotocol watercraft\nnodes a b\n');
  const state = () =>
    ask(page, async (element) => ({
      branches: element.status?.branches.map(({ name, frames }) => `${name}: ${frames}`),
      branch: element.branch,
      frame: element.frame,
      seed: element.lab?.setup.seed,
      chain: await element.lab?.chain(),
    }));
  const before = await state();
  await page.locator('#run').click();
  await until(page, (element) => element.lab?.setup.title === 'A draft');
  await choose(page, 'raft/a-s12-late-node-wins');
  await until(page, (element) => element.lab?.setup.endMs);
  // Going back twice restores the first run at its frame; going forward undoes that.
  await page.evaluate(() => history.back());
  await until(page, (element) => element.lab?.setup.title === 'A draft');
  await page.evaluate(() => history.back());
  await until(page, (element) => (element.status?.branches.length ?? 0) === 2);
  await poll(state).deepEqual(before);
  // The previous entry is the parent branch.
  await page.evaluate(() => history.back());
  await until(page, (element) => element.branch === 0);
  await poll(() => ask(page, (element) => element.frame)).equal(left);
  await page.evaluate(() => history.forward());
  await until(page, (element) => element.branch === 1);
  await poll(state).deepEqual(before);
  await page.evaluate(() => history.forward());
  await until(page, (element) => element.lab?.setup.title === 'A draft');
  // The list also shows them, with their contents, and lets the user discard them.
  await page.locator('#scenario').click();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.locator('[data-section="runs"]').click();
  const listedRuns = () =>
    page.$$eval('#scenarios [data-id^="run "]', (all) => all.map((one) => one.textContent ?? ''));
  await poll(listedRuns).satisfies((listed) => {
    assert.equal(listed.length, 2);
    assert.match(listed[1], /^Five nodes.* · paused at .*, 2 branches.*Discard$/);
  });
  await page.locator('#scenarios [data-id^="run "] .discard').click();
  await poll(() => page.$$eval('consensus-lab', (all) => all.length)).equal(2);
  await poll(async () => (await listedRuns()).length).equal(1);
  await page.locator('#scenarios [data-id^="run "]').click();
  await until(page, (element) => (element.status?.branches.length ?? 0) === 2);
  await poll(state).deepEqual(before);
});

eachBrowser.slow('a scenario without a seed runs the same for every user, and can be reseeded', async ({ open }) => {
  const id = 'watercraft/w-01-remove-silent';
  const seeds = [];
  for (const reader of ['one', 'other']) {
    const page = await open();
    await choose(page, id);
    await until(page, (element) => element.lab?.setup.endMs);
    const shownSeed = () => page.$eval('#seed', (seed) => seed.textContent);
    await poll(shownSeed).equal('1');
    seeds.push(
      await ask(page, async (element) => {
        await element.pause();
        const end = await element.lab?.finish();
        return [element.lab?.setup.seed, end?.frames, await element.lab?.chain()];
      }),
    );
    if (reader === 'one') {
      await page.close();
      continue;
    }
    await poll(() => page.$eval('#seed', (element) => /** @type {HTMLElement} */ (element).title)).match(
      /same for everyone/,
    );
    await page.locator('#set-up').click();
    await page.locator('#reroll').click();
    const seed = await poll(shownSeed).notEqual('1');
    await poll(() => ask(page, ({ lab }) => lab.setup.script)).match(new RegExp(`^seed +${seed}$`, 'm'));
    const chosen = await page.$eval('#scenario', (menu) => /** @type {HTMLElement} */ (menu).dataset['id']);
    assert.equal(chosen, id);
  }
  assert.equal(seeds[0]?.[0], '1');
  assert.deepEqual(seeds[0], seeds[1]);
});

eachBrowser.slow('rules are grouped and searchable, with non-default ones first', async ({ open }) => {
  const page = await open();
  await choose(page, 'raft/b-15b-committed-and-lost');
  await until(page, (element) => element.lab?.setup.endMs);
  await ask(page, (element) => element.pause());
  await tool(page, 'rules');
  await unfold(page, '.panel-rules');
  await until(page, (element) => element.shadowRoot?.querySelector('.rules li'));
  const seen = (/** @type {string} */ selector) =>
    ask(
      page,
      (element, selector) =>
        [...(element.shadowRoot?.querySelectorAll(selector) ?? [])]
          .filter((one) => one.checkVisibility())
          .map((one) => one.textContent?.trim() ?? ''),
      selector,
    );
  await poll(() => textOf(page, '.rules-words')).equal('Rule set B15 (“Commit entries stored on a majority”).');
  await poll(async () => (await seen('.rule-groups h4')).includes('Snapshots')).ok();
  const all = (await seen('.rules li')).length;
  await untilInShadow(page, 'consensus-lab >>> .rules-filter input');
  await page.locator('consensus-lab >>> .rules-filter input').fill('log vote shorter');
  await poll(() => seen('.rule-groups h4')).deepEqual(['Election restriction']);
  await poll(() => seen('.rule-title')).deepEqual(['No vote for a candidate with a shorter log']);
  await page.locator('consensus-lab >>> .rules-filter input').fill('zebra');
  await poll(async () => (await seen('.rules li')).length).equal(0);
  await poll(async () => (await seen('.panel-rules [role="status"]')).join()).match(/No rule/);
  await page.focus('consensus-lab >>> .rules-filter input');
  for (const _ of 'zebra') await page.keyboard.press('Backspace');
  await poll(async () => (await seen('.rules li')).length).equal(all);
  await assertAccessible(page);
  // A few non-default rules are listed individually, with a way to reset them.
  await choose(page, 'watercraft/w-03-crossed-dials');
  await until(page, (element) => element.lab?.setup.protocol.key === 'watercraft' && element.lab.setup.endMs);
  await ask(page, (element) => element.pause());
  await tool(page, 'rules');
  await unfold(page, '.panel-rules');
  const before = await poll(() => seen('.unusual li')).satisfies((rules) => assert.equal(rules.length, 2));
  await press(page, '.unusual li button');
  await poll(() => seen('.unusual li')).deepEqual(before.slice(1));
});
