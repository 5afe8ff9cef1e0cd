// The steps of a failure that no rule prevents, in Over time.

import assert from 'node:assert/strict';
import { relay } from '../../support/relay.mjs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  focused,
  pageOverflow,
  press,
  resize,
  settle,
  textOf,
  textsOf,
  until,
} from '../../support/browser/lab.mjs';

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

/** Waits until the selected row and the whole state can be seen together. */
const untilBothInView = (page) =>
  until(page, ({ shadowRoot }) => {
    const box = (part) => shadowRoot.querySelector(part).getBoundingClientRect();
    const [row, list, state, bar] = ['.step[aria-current]', '.steps-list', '.steps-state', '.bar'].map(box);
    return (
      row.top >= list.top && row.top + 24 <= list.bottom && list.bottom <= state.top && state.bottom <= bar.top + 1
    );
  });

eachBrowser('the rows of a failure replace its chain, and follow the run in both directions', async ({ open }) => {
  const page = await openRelay(open, 3, { controls: 'full' });
  await press(page, '.show-steps');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step.is-failure[aria-current]'));
  assert.equal(await textOf(page, '.steps h3'), '“Fresh” is violated at step 8');
  assert.match(await textOf(page, '.steps-summary'), /^The property reads /);
  assert.deepEqual(await textsOf(page, '.step-go'), ['4', '6', '7', '8']);
  assert.deepEqual(await textsOf(page, '.causes, .moment, .explanation:not([hidden])'), []);
  assert.match(await textOf(page, '.steps-state tr:has(td.failed)'), /^a.*30 \(violation\)/);
  await assertAccessible(page, 'consensus-lab');

  // biome-ignore lint/performance/useDomNodeTextContent: a closed row hides some of its text
  const visibleText = () => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.step[data-frame="6"]').innerText);
  assert.match(await visibleText(), /wear 0 → 10.*\+\d/s);
  await press(page, '.step[data-frame="6"] .step-go');
  await settle(page);
  assert.match(await visibleText(), /<entry-1>.*name-is-a1.*Sends Token \(hop: 2\) to c/s);
  assert.match(await textOf(page, '.steps-caption'), /^b handles the Token that a sent in step 4\. Lines .*11–15/);
  assert.match(await textOf(page, '.place'), /step 6/);
  await page.keyboard.press('ArrowUp');
  await settle(page);
  assert.equal(await focused(page), 'button: Step 4: a handles the request “go”.');
  await ask(page, (element) => element.seek(5));
  assert.deepEqual(await textsOf(page, '.step[aria-current]'), []);
  assert.equal(await textOf(page, '.steps-state th'), 'After step 5');
  await press(page, '.table-forward');
  await until(page, (element) => element.frame === 6);
  await press(page, '.play');
  await until(page, (element) => element.paused && element.frame === 8);

  await press(page, '.all-tables');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment table'));
  await press(page, '.all-tables');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.step[aria-current]'));
});

eachBrowser('forty rows scroll above the state in an embed, whose author can override both', async ({ open }) => {
  const page = await openRelay(open, 39, { view: 'over-time' });
  await untilBothInView(page);
  assert.equal((await textsOf(page, '.step')).length, 40);
  assert.deepEqual(await textsOf(page, '[aria-busy]'), []);
  await resize(page, { width: 360, height: 740 });
  await ask(page, (element) => element.seek(6));
  await untilBothInView(page);
  assert.equal(await pageOverflow(page), 0);

  await ask(page, (element) => element.setAttribute('columns', 'pokes'));
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.steps thead').textContent === 'After step 6Pokes');
  await ask(page, (element) => element.setAttribute('frames', '5,7'));
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment') && shadowRoot.querySelector('.causes'));
});
