// The request form: a role as the target, a request that repeats, and what a link keeps of both.

import assert from 'node:assert/strict';
import { LESSON_ONE, PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  chooseRequest,
  oneTable,
  press,
  runOn,
  settle,
  textOf,
  until,
  untilHead,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** The manually added lines of the shown branch's script. @param {Page} page */
async function actionsOf(page) {
  const script = await ask(page, (element) => element.lab?.script() ?? '');
  return script.match(/(cancel )?every .*|crash follower/g);
}

eachBrowser.short(
  'a form repeats a request to the leader until it is stopped, and a link keeps that',
  async ({ open }) => {
    const page = await open(`${PAGE}#raft/r-client-sessions`);
    await untilHead(page);
    await ask(page, async (element) => {
      await element.pause();
      await element.lab?.finish();
      await element.seek(element.lab?.status().frames ?? 0);
    });
    await chooseRequest(page, 'Read');
    await ask(page, ({ shadowRoot }) => {
      const field = (/** @type {string} */ name) =>
        /** @type {HTMLInputElement} */ (shadowRoot?.querySelector(`[aria-label="Read: ${name}"]`));
      [field('key').value, field('at').value, field('how often').value] = ['x', 'leader', 'every 500ms '];
      field('key').form?.requestSubmit();
    });
    await until(page, (element) => element.shadowRoot?.querySelector('.repeating button'));
    const sent = await ask(page, async (element) => {
      const { lab } = element;
      await element.act('crash follower');
      await lab?.advance({ untilMs: lab.status().timeMs + 1_200, eventsMax: 10_000 });
      await element.seek(lab?.status().frames ?? 0);
      return (await lab?.clients())
        ?.filter((call) => call.words === 'read x')
        .slice(-2)
        .map((call) => call.askedMs);
    });
    assert.equal((sent?.[1] ?? 0) - (sent?.[0] ?? 0), 500);
    await settle(page);
    // The read shows the double write, so the drawer offers Why. The form stays.
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('[data-tool="why"]')?.checkVisibility());
    await press(page, '.repeating button');
    await until(page, (element) => !element.shadowRoot?.querySelector('.repeating button'));
    const expected = ['every 500ms read x at leader', 'crash follower', 'cancel every 500ms read x at leader'];
    await poll(() => actionsOf(page)).deepEqual(expected);

    const fingerprintOf = (/** @type {Page} */ one) => ask(one, (element) => element.lab?.frame().fingerprint);
    const again = await open();
    await again.goto('about:blank');
    await again.goto(await ask(page, (element) => element.toURL()));
    await untilHead(again);
    await settle(again);
    await poll(() => actionsOf(again)).deepEqual(expected);
    const [reopened, original] = [await fingerprintOf(again), await fingerprintOf(page)];
    assert.equal(reopened, original);
  },
);

eachBrowser('a form works as it is, and its answer and its column appear', async ({ open }) => {
  const page = await open(LESSON_ONE, { width: 1366, height: 768 });
  await choose(page, 'protocol watercraft');
  await until(page, ({ lab }) => lab?.setup.protocol.key === 'watercraft');
  await runOn(page, 5000);
  await chooseRequest(page, 'Send to one node');
  await press(page, '[aria-label="Send: Send to one node"]');
  await until(page, ({ script }) => script.includes('send hello'));
  await runOn(page, 1000);
  await poll(() => textOf(page, '.latest-answer')).match(/^send hello to Zoé at Aïcha: done/);
  await settle(page);
  await poll(() => textOf(page, '.live-card .state')).match(/hello/);
  await oneTable(page);
  await poll(() => textOf(page, '.pane-state .state')).match(/hello/);
});
