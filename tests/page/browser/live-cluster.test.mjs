// The live cluster that the page opens with: its nodes, faults and size.

import assert from 'node:assert/strict';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  pauseLed,
  press,
  runOn,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  untilHead,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser.main('the page opens with a live cluster of five named nodes in workers', async ({ open }) => {
  const page = await open();
  await until(page, (element) => (element.status?.frames ?? 0) > 20);
  const cluster = () =>
    ask(page, (element) => ({
      paused: element.paused,
      engine: element.lab?.engine,
      workers: /** @type {any} */ (element.lab).alive(),
    }));
  await poll(cluster).deepEqual({ paused: false, engine: 'workers', workers: 5 });
  // The table updates on the next animation frame.
  await until(
    page,
    (element) => element.shadowRoot?.querySelectorAll('.live-card .state tbody th .node-name').length === 5,
  );
  await poll(() => textOf(page, '.live-card .caption')).match(/\S+ .*\./);
});

eachBrowser.main('the host is removed with one press, and the page tells what follows', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await runOn(page, 3000);
  const hostName = () =>
    ask(page, ({ shadowRoot }) => {
      const rows = [...shadowRoot.querySelectorAll('.live-card tbody tr:not(.crashed)')];
      const row = rows.find((one) => one.querySelector('.role')?.textContent === 'host');
      return row?.querySelector('.node-name').textContent ?? '';
    });
  const host = await poll(hostName).notEqual('');
  await poll(() => textOf(page, '.head-offers > .primary')).equal('Crash the host');
  await press(page, '.head-offers > .primary');
  await poll(() => textsOf(page, '.live-card tr.crashed .node-name')).deepEqual([host]);
  await runOn(page, 8000);
  await poll(hostName).satisfies((next) =>
    assert.ok(next !== '' && next !== host, `another node than ${host} is the host`),
  );
  await poll(() => textsOf(page, '.moment .caption')).satisfies((captions) =>
    assert.ok(
      captions.some((caption) => caption.includes(host)),
      `a caption names ${host}`,
    ),
  );
});

eachBrowser('the live cluster keeps the protocol', async ({ open }) => {
  const page = await open(`${PAGE}#raft/a-s12-late-node-wins`);
  await until(page, (element) => element.lab?.setup.endMs);
  await choose(page, '');
  await until(page, (element) => element.lab?.setup.protocol.key === 'raft' && element.isFree);
});

eachBrowser('the number of nodes can be set, and an invalid one is reported', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  /** @param {string} count */
  const chooseCount = (count) =>
    page.$eval(
      '#nodes',
      (field, value) => {
        /** @type {HTMLInputElement} */ (field).value = value;
        field.dispatchEvent(new Event('change'));
      },
      count,
    );
  for (const senseless of ['0', '10000', '-3', 'many']) {
    await page.$eval('#diagnostic', (element) => {
      element.textContent = '';
    });
    await chooseCount(senseless);
    await poll(() => page.$eval('#diagnostic', (element) => element.textContent ?? '')).match(/^[A-Z].*\.$/);
  }
  // Add nodes one at a time: existing names are not reused.
  for (const count of [6, 7, 8]) {
    await chooseCount(String(count));
    await poll(() => ask(page, ({ lab }) => lab?.frame().rows.length)).equal(count);
  }
});

eachBrowser(
  'an active fault is listed with its line, appears in the script, and can be healed with one click',
  async ({ open }) => {
    const page = await open();
    await choose(page, 'watercraft/w-03-crossed-dials');
    await until(page, (element) => element.lab?.setup.protocol.key === 'watercraft' && element.lab.setup.endMs);
    await ask(page, (element) => element.pause());
    await tool(page, 'faults');
    await unfold(page, '.panel-faults');
    await until(page, (element) => element.shadowRoot?.querySelector('.fault-forms form'));
    await assertAccessible(page);
    await press(page, '[aria-label="Clock: apply"]');
    const line = await poll(() => textOf(page, '.active-faults code')).match(/^clock \S+ 150%$/);
    const script = await ask(page, (element) => element.lab?.script() ?? '');
    assert.ok(script.includes(` ${line}\n`), script);
    await press(page, '.active-faults button');
    await until(page, (element) => element.shadowRoot?.querySelectorAll('.active-faults li').length === 0);
  },
);
