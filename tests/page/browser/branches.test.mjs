// Going back, acting again, and comparing the branches that result.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  oneTable,
  pauseLed,
  press,
  replayWithRule,
  runOn,
  settle,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** The first action above the cards. */
const CRASH = '.head-offers > [aria-disabled="false"]:first-child';

eachBrowser.main('going back and acting makes a branch, and both can be compared', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await runOn(page, 3000);
  const before = await ask(page, (element) => ({
    frames: element.status?.frames ?? 0,
    fingerprint: element.lab?.frame().fingerprint,
  }));
  await ask(page, (element) => element.seek('50%'));
  await press(page, CRASH);
  await until(page, (element) => element.branch === 1);
  await settle(page);
  await poll(() => textOf(page, '.branched')).match(
    /You changed the past, so this is a new branch.*“main” is unchanged/,
  );
  await poll(async () => (await textsOf(page, '.lane')).length).equal(2);
  await runOn(page, 3000);
  const found = await ask(page, (element) => element.compare(0, 1));
  assert.ok(found?.frame !== null && found !== null && found.frame > 0, JSON.stringify(found));
  await poll(() => textOf(page, '.compare')).match(/main/);
  for (const place of [1, 2]) {
    const time = await poll(() => textOf(page, `.contrasts li:nth-child(${place})[aria-current] i`)).match(/ s$/);
    await poll(() => textsOf(page, '.compare .moment-head > b, .place .clock')).deepEqual([time, time, time]);
    if (place === 1) await press(page, '.forward');
  }
  // Selecting main's lane shows main unchanged.
  await press(page, '.lane .lane-name');
  await until(page, (element) => element.branch === 0);
  await settle(page);
  const after = await ask(page, (element) => ({
    frames: element.status?.frames ?? 0,
    fingerprint: element.lab?.frame().fingerprint,
  }));
  assert.deepEqual(after, before);
});

eachBrowser(
  'a comparison lists differences in links, rules and parameters right after the branch point',
  async ({ open }) => {
    const page = await open();
    await pauseLed(page);
    await runOn(page, 1000);
    await ask(page, async (element) => {
      await element.seek('70%');
      const [one, two] = element.lab?.frame().rows.map((row) => row.name) ?? [];
      await element.act(`cut ${one} -> ${two}`);
      await element.act(`rule ${element.lab?.setup.rules[0]?.id} off`);
      await element.act('network loss=5%');
      await element.compare(0, 1);
    });
    await press(page, '[aria-label="last moment of both runs"]');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.contrasts li:last-child[aria-current]'));
    await poll(() => textsOf(page, '.differences dt')).satisfies((rows) => {
      for (const kind of ['Links', 'Rules', 'Network'])
        assert.ok(
          rows.some((row) => row.startsWith(kind)),
          kind,
        );
    });
    await press(page, '.compare-head button');
    // A slider configures the network and shows the current branch's value.
    const latency = () => textOf(page, '.range:has([name="latency"]) > :last-child');
    await page.keyboard.press('Escape');
    await tool(page, 'faults');
    await unfold(page, '.panel-delays');
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.range input')?.checkVisibility());
    const before = await poll(latency).match(/\d/);
    await page.focus('consensus-lab >>> .range [name="latency"]');
    await page.keyboard.press('End');
    await until(page, (element) => /latency=(2s|2000ms)/.test(element.script));
    await settle(page);
    await poll(latency).equal('2 s');
    await ask(page, (element) => element.show(0));
    await poll(latency).equal(before);
  },
);

eachBrowser('replaying without an action creates a new branch', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await press(page, CRASH);
  await until(page, (element) => element.shadowRoot?.querySelector('.state tr.crashed'));
  await settle(page);
  const struck = await ask(page, (element) => ({ frame: element.frame, timeMs: element.status?.timeMs ?? 0 }));
  await runOn(page, 4000);
  await ask(page, (element, frame) => element.seek(frame), struck.frame);
  await press(page, '.story .strike button');
  await until(page, (element) => element.branch === 1 && !element.shadowRoot?.querySelector('.state tr.crashed'));
  await settle(page);
  // The view stays at that moment, although the replay without the action continues.
  const here = await ask(page, (element) => ({
    timeMs: element.status?.timeMs ?? 0,
    endMs: element.status?.endMs ?? 0,
    name: element.status?.branches[1]?.name ?? '',
  }));
  assert.ok(
    here.timeMs <= struck.timeMs && here.timeMs > struck.timeMs - 1000 && here.endMs > struck.timeMs + 1000,
    JSON.stringify({ here, struck }),
  );
  assert.match(here.name, /^without crash \S+, \d+\.\d\d s$/);
  // After returning to that branch the action can still be undone, because the run that contains it is kept.
  await ask(page, (element) => element.show(0));
  await ask(page, (element) => element.show(1));
  await poll(() => textOf(page, '.story .struck')).match(/^Left out in this branch: “crash \S+”\. Put it back$/);
  await press(page, '.story .struck button');
  await until(page, (element) => element.branch === 0 && element.shadowRoot?.querySelector('.state tr.crashed'));
  await poll(() => ask(page, (element) => element.frame)).equal(struck.frame);
});

eachBrowser('stepping back and forward shows identical frames', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await runOn(page, 5000);
  const isSame = await ask(page, async (element) => {
    const picture = () =>
      `${element.frame}: ${element.lab?.frame().fingerprint} ${element.shadowRoot?.querySelector('.state tbody')?.textContent}`;
    const there = [];
    const back = [];
    for (let at = 0; at < 15; at += 1) {
      there.push(picture());
      await element.step(-1, { key: false });
    }
    for (let at = 0; at < 15; at += 1) {
      await element.step(1, { key: false });
      back.unshift(picture());
    }
    return (
      JSON.stringify(there.map((text) => text.replace(/\d+\.\d+ s/g, ''))) ===
      JSON.stringify(back.map((text) => text.replace(/\d+\.\d+ s/g, '')))
    );
  });
  assert.ok(isSame);
});

eachBrowser('the scenario’s verdict follows the shown branch', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await ask(page, (element) => element.seek('100%'));
  const said = async () => (await textsOf(page, '.about :is(.description, .ruled)')).join(' | ');
  const before = await poll(said).match(/^Aïcha votes .*\| .* without “[^”]*” and “[^”]*”\.$/);
  // It opens by itself, and Tools would close it again.
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab[data-explained]'));
  await replayWithRule(page);
  await until(page, (element) => element.branch === 1 && element.outcome?.status === 'holds' && element.paused);
  await ask(page, (element) => element.seek('100%'));
  await poll(said).match(/^In the original run: Aïcha votes .*\| .* without “[^”]*”\.$/);
  await poll(() => textOf(page, '.title')).match(/^This run holds with “[^”]+” on$/);
  await poll(() => textOf(page, '.branched')).match(/First difference: step \d+, at /);
  const { hash } = new URL(await ask(page, (element) => element.toURL()));
  await ask(page, (element) => element.show(0));
  await poll(said).equal(before);
  await poll(() => textOf(page, '.title')).equal(await ask(page, ({ lab }) => lab.setup.title));
  const linked = await open(PAGE + hash);
  await poll(() => textOf(linked, '.about .description')).match(/^In the original run: Aïcha votes/);
});
