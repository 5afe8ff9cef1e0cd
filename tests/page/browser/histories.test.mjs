// Users' files in the page: Jepsen's histories, and scripts in other encodings.

import assert from 'node:assert/strict';
import { readLink } from '../../../www/lab/run/saved/link.js';
import { LESSON_ONE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drop, openExports, textOf, textsOf, until } from '../../support/browser/lab.mjs';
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
    await poll(() => textsOf(page, '.client-node')).satisfies((names) => assert.ok(names.includes('process 2')));
    const calls = await textsOf(page, '.call');
    assert.ok(calls.length <= 21, 'only a part is drawn');
    await drop(page, ['INFO jepsen.cli: {:password "SECRET"}\r', ...writes, call(2, ':read\t99')].join(''));
    await poll(() => textOf(page, '[part="outcome"]')).match(/Linearizability holds/);
    const title = await ask(page, ({ lab }) => lab.setup.title);
    assert.match(title, /\.\w+$/, 'it is called by its file');
    const { kept } = await readLink(new URL(await ask(page, (element) => element.toURL())).hash);
    assert.ok(kept.script.includes(':read\t99') && !JSON.stringify(kept).includes('SECRET'), kept.script);
    await drop(page, '{:process 0, :type :invoke, :f :txn, :value []}');
    await poll(() => page.$eval('#diagnostic:not([hidden])', (said) => said.textContent)).match(
      /Line 1.*:txn is not supported/,
    );
  },
);

eachBrowser('among many processes the failing operation is in view, and an image has few cards', async ({ open }) => {
  const page = await open(LESSON_ONE, { width: 1366, height: 650 });
  const line = (process, type, what) => `INFO jepsen.util: ${process}\t:${type}\t${what}\n`;
  const writes = (type) => Array.from({ length: 30 }, (_, process) => line(process, type, ':write\t1')).join('');
  const read = line(30, 'invoke', ':read\tnil') + line(30, 'ok', ':read\t7');
  await drop(page, writes('invoke') + writes('ok') + read);
  await until(page, ({ shadowRoot }) => {
    const [bar, pane] = ['.call.misfit', '.pane-clients'].map((one) => shadowRoot?.querySelector(one));
    return bar && pane.scrollTop > 0 && bar.getBoundingClientRect().bottom <= pane.getBoundingClientRect().bottom;
  });
  await page.evaluate(() => {
    const make = URL.createObjectURL;
    URL.createObjectURL = (blob) => {
      void blob.text().then((saved) => Object.assign(window, { saved }));
      return make(blob);
    };
  });
  await openExports(page);
  await page.locator('#share-menu [aria-label="Save the tables"] button').click();
  const svg = await poll(() => page.evaluate(() => window.saved)).match(/Tables \d+ to \d+ of \d+/);
  assert.ok(Number(/height="([\d.]+)"/.exec(svg)[1]) < 8000, svg.slice(0, 200));
});

eachBrowser('src is decoded by its byte order mark', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await ask(page, (element) => {
    const embedded = element.ownerDocument.createElement('consensus-lab');
    embedded.setAttribute('src', '/tests/data/inputs/script-utf16.txt');
    element.ownerDocument.body.prepend(embedded);
  });
  await poll(() => ask(page, ({ lab }) => lab.setup.script)).equal('protocol raft\nnodes a b c\nrun 10s\n');
});
