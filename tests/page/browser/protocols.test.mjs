// Switching protocols and transports, and which modules the page loads for them.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, choose, textOf, until, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const valueIn = (page, selector) => page.$eval(selector, (field) => field.value);

eachBrowser.main(
  'the page loads the core of the protocol that is shown, and of another when that is chosen',
  async ({ open }) => {
    const page = await open();
    await untilHead(page);
    const { cards } = await page.evaluate(() => import(/** @type {string} */ ('/www/lab/engine/cores.js')));
    const modules = () =>
      page.evaluate(() =>
        performance
          .getEntriesByType('resource')
          .map(({ name }) => /pkg\/wasm\/(.*)\/core_bg\.wasm$/.exec(name)?.[1])
          .filter((key) => key),
      );
    const [, second] = /** @type {{key: string}[]} */ (cards).map(({ key }) => key);
    await poll(modules).deepEqual(['lab']);
    await poll(() => page.$$eval('#protocol option', (options) => options.map((option) => option.value))).deepEqual(
      cards.map((/** @type {{key: string}} */ { key }) => key),
    );
    await page.select('#protocol', second ?? '');
    await poll(() => ask(page, ({ lab }) => lab?.setup.protocol.key)).equal(second);
    await until(page, (element) => (element.status?.frames ?? 0) > 20);
    await poll(() => ask(page, (element) => element.lab?.engine)).equal('workers');
    await poll(modules).deepEqual(['lab', 'raft']);
  },
);

eachBrowser('switching to sockets and back keeps the seed, and updates the link and the script', async ({ open }) => {
  const page = await open();
  const id = 'raft/a-s03-replication';
  await until(page, (element) => (element.status?.frames ?? 0) > 2);
  await choose(page, id);
  await until(page, (element) => element.lab?.setup.protocol.key === 'raft' && element.lab.setup.endMs);
  const toTransport = async (/** @type {string} */ word) => {
    await poll(() => valueIn(page, '#transport')).notEqual(word);
    await page.select('#transport', word);
    await poll(() => ask(page, ({ lab }) => lab?.setup.transport)).equal(word);
    return ask(page, async (element) => {
      await element.pause();
      await element.lab?.finish();
      const { setup, engine } = element.lab ?? {};
      return {
        seed: setup?.seed,
        module: setup?.module,
        engine,
        status: element.outcome?.status,
        kinds: element.lab?.messages(50).some(({ kind }) => kind === 'HELLO'),
      };
    });
  };
  const seed = await ask(page, (element) => element.lab?.setup.seed);
  const overSockets = await toTransport('sockets');
  assert.deepEqual(overSockets, {
    seed,
    module: 'raft-sockets',
    engine: 'workers',
    status: 'holds',
    kinds: true,
  });
  await poll(() => valueIn(page, '#script')).match(/^protocol +raft\ntransport +sockets$/m);
  await poll(() => ask(page, (element) => element.script)).match(/^transport +sockets$/m);
  await poll(() => page.$eval('#protocol-name', (name) => name.textContent)).equal('Raft over sockets');
  const url = await ask(page, (element) => element.toURL());
  const variants = await page.$$eval('#protocol option', (options) =>
    options.map((option) => option.value).filter((key) => key.includes('-')),
  );
  assert.deepEqual(variants, []);

  const direct = await toTransport('direct');
  assert.deepEqual(direct, {
    seed,
    module: 'raft',
    engine: 'workers',
    status: 'holds',
    kinds: false,
  });
  await poll(() => valueIn(page, '#script')).doesNotMatch(/transport/);
  const linked = await open(url.slice(url.indexOf(PAGE)));
  await until(linked, (element) => element.lab?.setup.module === 'raft-sockets');
});

eachBrowser('the live cluster stays live over sockets', async ({ open }) => {
  const page = await open();
  await until(page, (element) => element.isFree && (element.status?.frames ?? 0) > 2);
  await untilHead(page);
  await page.select('#transport', 'sockets');
  await until(page, (element) => element.lab?.setup.module === 'watercraft-sockets' && element.isFree);
  await poll(() => textOf(page, '.title')).equal('Free play');
  const endMs = await ask(page, (element) => element.lab?.setup.endMs);
  assert.equal(endMs, null);
});

eachBrowser.slow(
  'an attribute selects sockets, and a protocol with one transport offers no choice',
  async ({ open }) => {
    const page = await open();
    await until(page, (element) => (element.status?.frames ?? 0) > 2);
    await ask(page, (element) => element.setAttribute('transport', 'sockets'));
    await until(
      page,
      (element) => element.lab?.setup.module === 'watercraft-sockets' && (element.status?.frames ?? 0) > 5,
    );
    await poll(() => ask(page, (element) => element.lab?.engine)).equal('workers');
    await untilHead(page);
    await page.select('#protocol', 'pocket');
    await until(page, (element) => element.lab?.setup.protocol.key === 'pocket');
    await page.waitForFunction(() => /** @type {HTMLElement} */ (document.querySelector('#transport-tool')).hidden);
  },
);
