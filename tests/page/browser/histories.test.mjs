// Users' files in the page: Jepsen's histories, and scripts in other encodings.

import { LESSON_ONE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drop, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser.short(
  'a dropped history opens in the Clients view at the answer that no order explains',
  async ({ open }) => {
    const page = await open(LESSON_ONE);
    const call = (/** @type {number} */ process, /** @type {string} */ what) =>
      `INFO jepsen.util: ${process}\t:invoke\t${what}\rINFO jepsen.util: ${process}\t:ok\t${what}\r`;
    const writes = Array.from({ length: 100 }, (_, value) => call(value % 2, `:write\t${value}`));
    await drop(page, [...writes, call(2, ':read\t7'), ...writes].join(''));
    await until(page, (element) => element.shadowRoot?.querySelector('.call.misfit')?.checkVisibility());
    await poll(() => ask(page, (element) => element.frame)).equal(202);
    await poll(() => textOf(page, '.call.misfit')).match(/read → 7, which no order explains/);
    await poll(async () => (await textsOf(page, '.client-node')).includes('process 2')).ok();
    await poll(async () => (await textsOf(page, '.call')).length <= 21).ok('only a part is drawn');
    await drop(page, '{:process 0, :type :invoke, :f :txn, :value []}');
    await page.waitForSelector('#diagnostic:not([hidden])');
    await poll(() => page.$eval('#diagnostic', (said) => said.textContent)).match(/Line 1.*:txn is not supported/);
  },
);

eachBrowser('src is decoded by its byte order mark', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await ask(page, (element) => {
    const embedded = element.ownerDocument.createElement('consensus-lab');
    embedded.setAttribute('src', '/tests/data/inputs/script-utf16.txt');
    element.ownerDocument.body.prepend(embedded);
  });
  await page.waitForFunction(
    () => document.querySelector('consensus-lab')?.lab?.setup.script === 'protocol raft\nnodes a b c\nrun 10s\n',
  );
});
