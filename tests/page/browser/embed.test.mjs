// The element in a host page: it loads lazily, cleans up on removal and does not affect the page.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, early, refuseWorkers, textOf, until } from '../../support/browser/lab.mjs';
import { countTimers, untilIdle } from '../../support/browser/timers.mjs';
import { poll } from '../../support/poll.mjs';

const EMBED = '/tests/data/pages/embed.html';

eachBrowser('a hidden element loads only its shell', async ({ open }) => {
  const page = await open(EMBED, { height: 400 });
  await ask(page, () => undefined);
  const second = await page.$eval('#two', (element) => ({
    isReady: element.hasAttribute('ready'),
    text: element.textContent?.trim(),
  }));
  assert.deepEqual(second, { isReady: false, text: 'Another one.' });
  await page.$eval('#two', (element) => element.scrollIntoView());
  await page.waitForSelector('#two[ready]');
});

eachBrowser('an off-screen element requests only its shell', async ({ open, asked }) => {
  const page = await open(EMBED, {
    height: 400,
    async before(page) {
      await early(countTimers)(page);
      await early(() => addEventListener('DOMContentLoaded', () => document.querySelector('#one')?.remove()))(page);
    },
  });
  await untilIdle(page);
  // A round trip, for the requests that are on their way to the server.
  await page.evaluate(async () => void (await fetch(location.href, { cache: 'no-store', priority: 'low' })));
  const files = asked.filter((name) => name.startsWith('/www/') || name.startsWith('/pkg/'));
  // The bundle has these in one file, which contains no other part of the lab.
  const shell = [
    'element.js',
    'element/shell/attributes.js',
    'element/shell/csp.js',
    'element/shell/error-panel.js',
    'element/shell/inline.js',
    'engine/addresses.js',
    'engine/prefetch.js',
    'engine/files.js',
    'engine/engine-error.js',
  ];
  assert.deepEqual(files.sort(), shell.map((name) => `/www/lab/${name}`).sort());
});

eachBrowser('removing the element ends its workers and timers, and moving it does not', async ({ open }) => {
  const page = await open(EMBED, { height: 400, before: early(countTimers) });
  await ask(page, () => undefined);
  const found = await page.evaluate(async () => {
    const pending = /** @type {any} */ (window).pendingTimers;
    // A view may put off one piece of work by two frames and a task. A loop or a long timer outlasts that.
    const settle = async () => {
      for (let frames = 0; frames < 3; frames += 1) await new Promise(requestAnimationFrame);
      await new Promise((done) => setTimeout(done));
    };
    const element = /** @type {any} */ (document.querySelector('#one'));
    const { lab } = element;
    await lab.advance({ untilMs: 1000, eventsMax: 1000 });
    const first = lab.alive();
    await element.step(1, { key: false });
    const { frame } = element;
    document.querySelector('#gap')?.before(element);
    await settle();
    const moved = { alive: lab.alive(), isSame: element.lab === lab, frame: element.frame === frame };
    await element.play();
    const playing = pending() > 0;
    element.remove();
    await settle();
    const gone = { alive: lab.alive(), playing, timers: pending() };
    document.querySelector('#gap')?.before(element);
    await element.ready;
    await element.lab.advance({ untilMs: 1000, eventsMax: 1000 });
    return { first, moved, gone, again: element.lab.alive() };
  });
  assert.deepEqual(found, {
    first: 3,
    moved: { alive: 3, isSame: true, frame: true },
    gone: { alive: 0, playing: true, timers: 0 },
    again: 3,
  });
});

eachBrowser.short('two elements on one page run independently', async ({ open }) => {
  const page = await open(EMBED, { height: 400 });
  await ask(page, () => undefined);
  await page.$eval('#two', (element) => element.scrollIntoView());
  await page.waitForSelector('#two[ready]');
  const found = await page.evaluate(async () => {
    const [one, two] = /** @type {any[]} */ ([...document.querySelectorAll('consensus-lab')]);
    const opening = [one.frame, two.frame];
    await one.step(1, { key: false });
    await one.step(1, { key: false });
    return {
      one: one.frame - opening[0],
      two: two.frame - opening[1],
      titles: [one.lab.setup.title, two.lab.setup.title],
      seeds: [one.lab.setup.seed, two.lab.setup.seed],
    };
  });
  assert.deepEqual([found.one, found.two, found.titles[0]], [2, 0, 'Three nodes']);
  assert.equal(found.seeds[0], '1');
  assert.notEqual(found.titles[1], found.titles[0]);
});

eachBrowser('a scenario stops at its end and continues on request', async ({ open }) => {
  const page = await open(EMBED, { height: 400 });
  const ended = await ask(page, async (element) => {
    element.setAttribute('speed', 'top');
    const isOver = new Promise((done) => element.addEventListener('lab-ended', () => done(true), { once: true }));
    await element.play();
    await isOver;
    return { timeMs: element.status?.timeMs ?? 0, paused: element.paused };
  });
  assert.ok(ended.timeMs <= 9000 && ended.timeMs > 7000, JSON.stringify(ended));
  assert.ok(ended.paused);
  await ask(page, (element) => element.play());
  await until(page, (element) => (element.status?.timeMs ?? 0) > 10_000);
});

eachBrowser('an invalid script keeps the fallback content and shows the error', async ({ open }) => {
  const page = await open(EMBED, {
    height: 400,
    before: early(() => {
      addEventListener('DOMContentLoaded', () => {
        const script = document.querySelector('#one script');
        if (script) script.textContent = 'protocol watercraft\nnodes a b c\nat 2s crsh a\n';
      });
    }),
  });
  await poll(() => page.$eval('#one >>> [role="alert"]', (alert) => alert.textContent)).match(
    /Line 3, column \d+.*crash/s,
  );
  const isFallbackSeen = await page.$eval('#one p', (element) => element.getBoundingClientRect().height > 0);
  assert.ok(isFallbackSeen);
});

eachBrowser('invalid lines and numbers are reported and change nothing', async ({ open }) => {
  const page = await open(EMBED, { height: 400 });
  const found = await ask(page, async (element) => {
    const before = JSON.stringify([element.status?.frames, element.branch]);
    const words = [];
    for (const line of [
      'crash nobody',
      'rule no_such_rule on',
      'fly a',
      'network latency=-5ms',
      'delay WC_PING a -> b by -2s',
    ]) {
      await element.act(line).catch(() => {});
      words.push([...(element.shadowRoot?.querySelectorAll('.notice.error') ?? [])].at(-1)?.textContent ?? '');
    }
    await element.seek(-5);
    await element.seek(Number.NaN);
    return { isSame: before === JSON.stringify([element.status?.frames, element.branch]), words };
  });
  assert.ok(found.isSame);
  for (const words of found.words) assert.match(words, /\S+ \S+.*[.?]$/, JSON.stringify(found.words));
  assert.equal(new Set(found.words).size, found.words.length, JSON.stringify(found.words));
});

eachBrowser('without workers the nodes run in the page, with a notice', async ({ open }) => {
  const page = await open(EMBED, { height: 400, before: early(refuseWorkers) });
  const engine = await ask(page, (element) => element.lab?.engine);
  assert.equal(engine, 'in-page');
  await poll(() => textOf(page, '.notice')).match(/in the page/);
  await ask(page, (element) => element.step(1));
  await poll(() => ask(page, (element) => element.frame)).satisfies((frame) => assert.ok(frame > 0));
});
