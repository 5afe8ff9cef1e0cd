// The steps of a failure that no rule prevents, in Over time.

import assert from 'node:assert/strict';
import { relay } from '../../support/relay.mjs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  focused,
  pageOverflow,
  playbackOption,
  press,
  resize,
  settle,
  textOf,
  textsOf,
  tool,
  until,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** Opens the relay at its failure. */
async function openRelay(open, hops, properties) {
  const page = await open('/tests/data/pages/blank.html', { width: 900, height: 768 });
  const { js, script } = relay(hops);
  await page.evaluate(
    async (all) => {
      await import('/pkg/element.js');
      document.body.append(Object.assign(document.createElement('consensus-lab'), all));
    },
    { pluginCode: { js }, script, startAt: 'first-failure', engine: 'in-page', ...properties },
  );
  return page;
}

/** Waits until the selected row and its card can be seen together. */
const untilBothInView = (page) =>
  until(page, ({ shadowRoot }) => {
    const box = (part) => shadowRoot.querySelector(part).getBoundingClientRect();
    const [row, list, bar] = ['.step[aria-current]', '.steps-list', '.bar'].map(box);
    const [card, strip] = ['.moment[aria-current] table', '.pane-over-time'].map(box);
    const isCardWhole = card.left >= strip.left && card.right <= strip.right && card.bottom <= bar.top + 1;
    return row.top >= list.top && row.top + 24 <= list.bottom && isCardWhole;
  });

eachBrowser('a failure has a card for each step, and rows beside them that follow the run', async ({ open }) => {
  const page = await openRelay(open, 3, { controls: 'full', view: 'table' });
  await tool(page, 'why');
  await press(page, '.show-steps');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step.is-failure[aria-current]'));
  await poll(() => textOf(page, '.steps h3')).equal('“Fresh” is violated at step 8');
  await poll(() => textOf(page, '.steps-summary')).match(/^The property reads /);
  await poll(() => textsOf(page, '.step-go')).deepEqual(['4', '6', '7', '8']);
  await poll(() => textsOf(page, '.causes, .explanation:not([hidden])')).deepEqual([]);
  await poll(() => textOf(page, '.moment[aria-current] tr:has(td.failed)')).match(/^a.*30 \(violation\)/);
  await untilBothInView(page);
  await assertAccessible(page, 'consensus-lab');

  // biome-ignore lint/performance/useDomNodeTextContent: a closed row hides some of its text
  const visibleText = () => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.step[data-frame="6"]').innerText);
  await poll(visibleText).match(/wear 0 → 10.*\+\d/s);
  await press(page, '.step[data-frame="6"] .step-go');
  await settle(page);
  await poll(visibleText).match(/<entry-1>.*name-is-a1.*Sends Token \(hop: 2\) to c/s);
  await poll(() => textOf(page, '.steps-caption')).match(/^b handles the Token that a sent in step 4\. Lines .*11–15/);
  await poll(() => textOf(page, '.place')).match(/step 6/);
  await page.keyboard.press('ArrowUp');
  await settle(page);
  await poll(() => focused(page)).equal('button: Step 4: a handles the request “go”.');
  await ask(page, (element) => element.seek(5));
  await poll(() => textsOf(page, '.step[aria-current]')).deepEqual([]);
  await poll(() => textOf(page, '.steps-caption')).match(/This step has no row/);
  await press(page, '.forward');
  await until(page, (element) => element.frame === 6);
  await press(page, '.play');
  await until(page, (element) => element.paused && element.frame === 8);

  await press(page, '.all-tables');
  await until(
    page,
    ({ shadowRoot }) =>
      shadowRoot.querySelector('.moment table') && !shadowRoot.querySelector('.step')?.checkVisibility(),
  );
  await playbackOption(page, '.other-tables');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step[aria-current]'));
});

eachBrowser('forty rows scroll beside their cards in an embed, whose author can override both', async ({ open }) => {
  const page = await openRelay(open, 39, { view: 'over-time' });
  await untilBothInView(page);
  await poll(async () => (await textsOf(page, '.step')).length).equal(40);
  const pending = await textsOf(page, '[aria-busy]');
  assert.deepEqual(pending, []);
  await resize(page, { width: 360, height: 740 });
  await ask(page, (element) => element.seek(6));
  await untilBothInView(page);
  const overflow = await pageOverflow(page);
  assert.equal(overflow, 0);

  await ask(page, (element) => element.setAttribute('columns', 'pokes'));
  await poll(() => textOf(page, '.moment[aria-current] thead')).equal('NodePokes');
  await ask(page, (element) => element.setAttribute('frames', '5,7'));
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment') && shadowRoot.querySelector('.causes'));
});
