// Playing, stepping and dragging: what is shown stays consistent at every speed.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  oneTable,
  pauseLed,
  playbackOption,
  runOn,
  settle,
  textOf,
  textsOf,
  until,
  view,
  yieldsAtTop,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser('a hidden tab pauses', async ({ open }) => {
  const page = await open();
  await until(page, (element) => (element.status?.frames ?? 0) > 5);
  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { configurable: true, get: () => true });
    document.dispatchEvent(new Event('visibilitychange'));
  });
  await until(page, (element) => element.paused);
});

eachBrowser('the page stays responsive at top speed', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  const hasYielded = await yieldsAtTop(page);
  assert.ok(hasYielded);
});

eachBrowser.slow('heading, table, caption, cursor and clock show the same moment at every speed', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  for (const speed of ['0.5', '1', '8', '64', 'top']) {
    const { looks, frames } = await ask(
      page,
      async (element, wanted) => {
        element.setAttribute('speed', wanted);
        await element.play();
        const root = /** @type {ShadowRoot} */ (element.shadowRoot);
        const words = (/** @type {string} */ part) => root.querySelector(part)?.textContent ?? '';
        const looks = [];
        const seen = new Set();
        for (let at = 0; at < 60 || (seen.size < 4 && at < 2000); at += 1) {
          // Sample at arbitrary times, not only after a render, since the user can see the DOM at any time.
          await new Promise((done) => (at % 2 ? requestAnimationFrame(done) : setTimeout(done, 7)));
          const ids = ['.outcome-room', '.story', '.main', '.bar'].map(
            (part) => /** @type {HTMLElement | null} */ (root.querySelector(part))?.dataset['moment'] ?? '',
          );
          const caption = words('.pane-state caption');
          const slider = /** @type {HTMLInputElement} */ (root.querySelector('.rail input'));
          looks.push({
            ids,
            caption,
            when: words('.story .caption .label'),
            clock: words('.place .clock'),
            where: words('.place .where'),
            cursor: Number(slider.value) / Number(slider.max),
            said: slider.getAttribute('aria-valuetext') ?? '',
            sentence: words('.story .sentence'),
          });
          seen.add(ids[0]);
        }
        await element.pause();
        return { looks, frames: seen.size };
      },
      speed,
    );
    assert.ok(frames > 3, `at ${speed} only ${frames} frames were rendered`);
    for (const { ids, caption, when, clock, where, cursor, said, sentence } of looks) {
      const all = JSON.stringify({ speed, ids, caption, when, clock, where, cursor, said });
      assert.equal(new Set(ids).size, 1, all);
      const [, frame = 0, since = 0, narrated = 0] = (ids[0] ?? '').split('.').map(Number);
      assert.ok(since < narrated && narrated <= frame, all);
      assert.ok(caption.startsWith(`${where} · ${clock} · `), all);
      assert.match(where.replaceAll(',', ''), new RegExp(`^step ${frame}( of|$)`), all);
      assert.ok(said.startsWith(`${where}, ${clock}: `) && sentence !== '', all);
      assert.match(when, /^Since (the previous (step|table), at )?\d/, all);
      assert.ok(cursor > 0 && cursor <= 1, all);
    }
  }
});

eachBrowser.short('each key frame’s caption names the interval that it covers', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await runOn(page, 5000);
  let spans = 0;
  for (let at = 0; at < 8; at += 1) {
    await ask(page, (element) => element.step(-1));
    const { headline, sinceMs, steps } = await ask(page, ({ lab, frame, shadowRoot }) => {
      const since = Number(shadowRoot?.querySelector('.story')?.getAttribute('data-moment')?.split('.')[2]);
      return /** @type {NonNullable<typeof lab>} */ (lab).caption({ since, frame });
    });
    await poll(() => textOf(page, '.story .sentence')).equal(`${headline}.`);
    if (steps === 1) continue;
    spans += 1;
    await poll(() => textOf(page, '.story .caption .label')).match(
      new RegExp(`^Since (the previous table, at )?${(sinceMs / 1000).toFixed(2)} s$`),
    );
  }
  assert.ok(spans > 0);
});

eachBrowser('End seeks to the end time, even if the run ends idle', async ({ open }) => {
  const page = await oneTable(await open());
  await ask(page, async (element) => {
    element.setAttribute('speed', '64');
    element.script = 'title Silence\nprotocol watercraft\nnodes a b\nat 1s crash a\nat 1s crash b\nrun 20s\n';
    await element.ready;
    await element.play();
  });
  const clock = () => textOf(page, '.place .clock');
  await until(page, (element) => element.paused && (element.status?.endMs ?? 0) > 900);
  await settle(page);
  const end = await poll(clock).equal('20.00 s');
  await ask(page, (element) => element.seek(Number.MAX_SAFE_INTEGER));
  const afterSeek = await clock();
  assert.equal(afterSeek, end);
  await ask(page, (element) => element.seek(0));
  await poll(clock).equal('0.00 s');
  await playbackOption(page, '.finish');
  await poll(clock).equal(end);
});

eachBrowser('a fast drag hides the timers, and they are correct when it stops', async ({ open }) => {
  const page = await oneTable(await open());
  await runOn(page, 120_000);
  const timers = '.pane-state .timer-left';
  const before = await textsOf(page, timers);
  const dragged = await ask(page, async (element) => {
    const part = (/** @type {string} */ selector) => /** @type {any} */ (element.shadowRoot?.querySelector(selector));
    const changed = new Promise((done) => element.addEventListener('lab-framechange', done, { once: true }));
    Object.assign(part('.rail input'), { value: 300 }).dispatchEvent(new Event('input'));
    await changed;
    const { visibility } = getComputedStyle(part('.pane-state .timeout'));
    return { visibility, caption: part('.pane-state caption').textContent, frame: element.frame };
  });
  assert.equal(dragged.visibility, 'hidden');
  assert.match(dragged.caption, new RegExp(`^step ${dragged.frame} `));
  await until(page, ({ shadowRoot }) =>
    shadowRoot?.querySelector('.pane-state .timeout')?.checkVisibility({ visibilityProperty: true }),
  );
  const rested = await textsOf(page, timers);
  await ask(page, (element) => element.seek(element.frame));
  const redrawn = await textsOf(page, timers);
  assert.deepEqual(rested, redrawn);
  assert.notDeepEqual(rested, before);
});

eachBrowser('25 nodes at top speed keep the focus and print whole; their history fits 1280 px', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await ask(page, async (element) => {
    const names = Array.from({ length: 25 }, (_, index) => `n${index + 1}`);
    const script = `protocol raft\nspacing 0ms\nseed 1\nnodes ${names.join(' ')}`;
    Object.assign(element, { autoplay: false, engine: 'in-page', speed: 'top', script });
    await element.ready;
    /** @type {HTMLElement | null} */ (element.shadowRoot?.querySelector('.pane-state .node-name'))?.focus();
    await element.play();
  });
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('[data-skimmed] .node-name:focus'));
  const isPrinted = await ask(page, ({ shadowRoot }) => {
    dispatchEvent(new Event('beforeprint'));
    return shadowRoot?.querySelector('.pane-state .timeout')?.checkVisibility({ visibilityProperty: true });
  });
  assert.equal(isPrinted, true);
  await view(page, 'over-time');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.moment .state'));
  await drawn(page);
  const beyond = await ask(page, ({ shadowRoot }) => {
    const pane = /** @type {Element} */ (shadowRoot?.querySelector('.pane-over-time'));
    return pane.scrollWidth - pane.clientWidth;
  });
  assert.equal(beyond, 0);
});
