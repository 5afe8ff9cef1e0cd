// Accessibility: keyboard-only use, screen readers, phones and dark mode.

import assert from 'node:assert/strict';
import { sampled } from '../../../xtask/test/tier.mjs';
import { LIVE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  drawn,
  early,
  focused,
  oneTable,
  openEditor,
  openTools,
  pageOverflow,
  pauseLed,
  playbackOption,
  press,
  resize,
  runOn,
  settle,
  textOf,
  tool,
  until,
  untilInShadow,
  view,
} from '../../support/browser/lab.mjs';
import { countTimers, untilIdle } from '../../support/browser/timers.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** Sets up a run with a crashed host, a cut link and a branch. @param {Page} page */
async function setStage(page) {
  await pauseLed(page);
  await ask(page, async (element) => {
    await element.pause();
    const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
    const [one, two] = lab.frame().rows.map((row) => row.name);
    await element.act(`cut ${one} -> ${two}`);
    await lab.advance({ untilMs: lab.status().endMs + 3000, eventsMax: 10_000 });
    await element.seek('60%');
    await element.act(`crash ${two}`);
  });
  await drawn(page);
}

for (const scheme of ['light', 'dark']) {
  eachBrowser.slow(
    `axe finds nothing in the ${scheme} page, with everything open`,
    async ({ open }) => {
      const page = await open(
        LIVE,
        scheme === 'light'
          ? {}
          : { before: (page) => page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: scheme }]) },
      );
      await setStage(page);
      await openTools(page);
      await ask(page, (element) => {
        for (const panel of element.shadowRoot?.querySelectorAll('details') ?? []) panel.open = true;
      });
      await until(page, (element) => element.shadowRoot?.querySelector('.panel-random-faults form'));
      for (const tab of [
        'state',
        'over-time',
        'relations',
        'messages',
        'picture',
        'space-time',
        'clients',
        'notable',
        'logs',
      ]) {
        await view(page, tab);
        // The panels make up most of the page and are the same for every view.
        await assertAccessible(
          page,
          tab === 'state' ? 'html' : { exclude: { fromShadowDom: ['consensus-lab', '.panels'] } },
        );
      }
      for (const name of /** @type {const} */ (['clients', 'rules'])) {
        await tool(page, name);
        await assertAccessible(page, { include: { fromShadowDom: ['consensus-lab', '.panels'] } });
      }
      await openEditor(page);
      await untilInShadow(page, '#code >>> .cm-content');
      await playbackOption(page, '.help-button');
      await untilInShadow(page, '#lab >>> .help-panel:popover-open');
      await assertAccessible(page);
      // The phone layout has different headings in a different order.
      await page.keyboard.press('Escape');
      await resize(page, { width: 360, height: 740 });
      await assertAccessible(page);
      await press(page, '.close-tools');
      await assertAccessible(page);
      // Only over sockets does the Inside view have content. `npm run test:access` covers all views at all sizes.
      await page.select('#transport', 'sockets');
      await until(page, (element) => element.lab?.setup.transport === 'sockets');
      await view(page, 'state');
      await pauseLed(page);
      await view(page, 'inside');
      await assertAccessible(page, { include: { fromShadowDom: ['#lab', '.pane-inside'] } });
    },
    { browsers: scheme === 'light' ? ['chromium', 'firefox'] : ['chromium'] },
  ); // only Chromium can emulate dark mode
}

eachBrowser.short('playback, stepping and actions work with the keyboard alone', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await ask(page, (element) => /** @type {HTMLElement | null} */ (element.shadowRoot?.querySelector('.lab'))?.focus());
  await page.keyboard.press(' ');
  await until(page, (element) => !element.paused);
  await page.keyboard.press(' ');
  await until(page, (element) => element.paused);
  await settle(page);
  const at = await ask(page, (element) => element.frame);
  await page.keyboard.press('ArrowLeft');
  // Playback may already have paused at a key frame.
  await poll(() => ask(page, (element) => element.frame)).satisfies((frame) => assert.ok(frame < at));
  await until(page, (element) => element.lab?.frame().isKey);
  await page.keyboard.press('Home');
  await until(page, (element) => element.frame === 0);
  await page.keyboard.press('.');
  await until(page, (element) => element.frame === 1);
  await page.keyboard.press('End');
  await until(page, (element) => element.frame === element.status?.frames);
  await page.keyboard.press('?');
  await until(page, (element) => element.shadowRoot?.querySelector('.help-panel')?.matches(':popover-open'));
  await page.keyboard.press('Escape');
  await until(page, (element) => !element.shadowRoot?.querySelector('.help-panel')?.matches(':popover-open'));
  // Use Tab and Enter to take the first of the actions.
  for (let tabs = 0; tabs < 30 && !(await focused(page)).startsWith('button: Crash'); tabs += 1)
    await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await until(page, (element) => element.shadowRoot?.querySelector('.state tr.crashed'));
});

eachBrowser('a node’s menu opens and closes with the keyboard', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await ask(page, async (element) => {
    await element.pause();
    /** @type {HTMLElement | null | undefined} */ (element.shadowRoot?.querySelector('.live-card .node-name'))?.focus();
  });
  const name = await focused(page);
  await page.keyboard.press('Enter');
  await until(page, (element) => element.shadowRoot?.querySelector('.menu')?.matches(':popover-open'));
  await until(page, (element) => element.shadowRoot?.activeElement?.matches('.menu .offer:first-child'));
  await page.keyboard.press('Tab');
  await poll(() => focused(page)).match(/Crash/);
  await page.keyboard.press('Escape');
  await until(page, (element) => !element.shadowRoot?.querySelector('.menu')?.matches(':popover-open'));
  await until(page, (element) => element.shadowRoot?.activeElement?.matches('.node-name'));
  await poll(() => focused(page)).equal(name);
});

eachBrowser('focus survives playback, and moves on when its element is removed', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  const lostOf = (/** @type {string[]} */ selectors) =>
    ask(
      page,
      async (element, parts) => {
        const root = /** @type {ShadowRoot} */ (element.shadowRoot);
        element.setAttribute('speed', '16');
        await element.play();
        const lost = [];
        for (const selector of parts) {
          const part = /** @type {HTMLElement | null} */ (root.querySelector(selector));
          part.focus();
          const { frame } = element;
          let isKept = true;
          while (element.frame < frame + 60) {
            await new Promise(requestAnimationFrame);
            if (!root.activeElement) lost.push(selector);
            if (root.activeElement !== part) isKept = false;
          }
          // These are always present.
          if (!isKept && !/strike/.test(selector)) lost.push(`${selector} went to ${root.activeElement?.className}`);
        }
        return [...new Set(lost)];
      },
      selectors,
    );
  const thirdName = '.state tbody tr:nth-child(3) .node-name';
  const lostInCards = await lostOf([`.live-card ${thirdName}`, '.play', '.pane-over-time', '.head-offers > button']);
  assert.deepEqual(lostInCards, []);
  await oneTable(page);
  const lostInTable = await lostOf([`.pane-state ${thirdName}`, '.play', '.pane-state', '.story .strike button']);
  assert.deepEqual(lostInTable, []);
  await press(page, '.view-button');
  await poll(() => textOf(page, '.view-menu .help-button')).equal('Keyboard shortcuts');
});

eachBrowser('keys pressed outside the element are ignored', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 500 });
  const frame = await ask(page, async (element) => {
    await element.step(1, { key: false });
    return element.frame;
  });
  await page.focus('#outside');
  await page.keyboard.type(' k.');
  await page.keyboard.press('ArrowRight');
  await poll(() => page.$eval('#outside', (field) => /** @type {HTMLInputElement} */ (field).value)).equal(' k.');
  const isPaused = await ask(page, (element) => element.paused);
  assert.equal(isPaused, true);
  // A step that a key had started would end before this does.
  await settle(page);
  const after = await ask(page, (element) => element.frame);
  assert.equal(after, frame);
});

eachBrowser('a frame change is announced once, with its caption and the number of changes', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 500, before: early(countTimers) });
  await ask(page, () => undefined);
  // The initial frame is announced first.
  await untilIdle(page);
  await ask(page, async (element) => {
    const spoken = element.shadowRoot.querySelector('[aria-live]');
    window.said = [];
    const hear = () => window.said.push(spoken.textContent);
    new MutationObserver(hear).observe(spoken, { childList: true, characterData: true, subtree: true });
    await element.step(1);
  });
  await page.waitForFunction(() => window.said.length > 0);
  await untilIdle(page);
  const said = /** @type {string[]} */ (await page.evaluate(() => /** @type {any} */ (window).said));
  assert.equal(said.length, 1, JSON.stringify(said));
  await poll(() => textOf(page, '.story .sentence')).satisfies((caption) =>
    assert.ok(said[0]?.startsWith(caption), said[0]),
  );
  assert.match(said[0] ?? '', /(No cell|\d+ cells?) changed\.$/);
});

eachBrowser('tables have captions and scoped headers', async ({ open }) => {
  const page = await open();
  await setStage(page);
  for (const tab of ['state', 'over-time', 'relations', 'messages', 'notable', 'logs']) {
    await view(page, tab);
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.pane:not([hidden]) table'));
    const found = await ask(page, (element) => {
      const table = element.shadowRoot?.querySelector('.pane:not([hidden]) table');
      return {
        caption: table?.querySelector('caption')?.textContent?.trim() ?? '',
        bare: [...(table?.querySelectorAll('th') ?? [])].filter((head) => !head.hasAttribute('scope')).length,
      };
    });
    assert.notEqual(found.caption, '', tab);
    assert.equal(found.bare, 0, tab);
  }
});

/**
 * Measures the visible part of the element above the player.
 * @param {Page} page
 */
async function inView(page) {
  await drawn(page);
  return ask(page, (element) => {
    const root = /** @type {ShadowRoot} */ (element.shadowRoot);
    const bar = /** @type {HTMLElement} */ (root.querySelector('.bar'));
    const end = bar.getBoundingClientRect().top;
    const isSeen = (/** @type {Element} */ one) =>
      one.getClientRects().length > 0 &&
      one.getBoundingClientRect().top >= 0 &&
      one.getBoundingClientRect().top + 16 <= end;
    const seen = (/** @type {string} */ selector) =>
      [...root.querySelectorAll(selector)].filter(isSeen).map((one) => one.textContent);
    return {
      rows: [...root.querySelectorAll('.pane-state .state tbody tr')].filter(
        (row) => row.getBoundingClientRect().bottom <= end,
      ).length,
      columns: [...root.querySelectorAll('.pane-state .state thead th')]
        .filter((head) => {
          const { x, y, width, height } = head.getBoundingClientRect();
          return head.contains(root.elementFromPoint(x + width / 2, y + height / 2));
        })
        .map((head) => head.textContent),
      actions: seen('.head-offers > button'),
      more: /** @type {HTMLElement | null} */ (root.querySelector('.pane-state')?.parentElement)?.dataset['more'],
      story: {
        sentences: seen('.story .sentence'),
        failures: seen('.story .violation'),
      },
    };
  });
}

/**
 * Font variations on users' machines: the page's own fonts, a wider font and larger text.
 * @type {Record<string, (page: Page) => Promise<void>>}
 */
const TEXTS = {
  // With `font-display: optional`, a font that arrives after the first paint is not used, so force it.
  'the fonts that come along': (page) => useFonts(page, { sans: 'lab-sans', serif: 'lab-serif' }),
  // One sixth wider than the page's font, like Verdana and DejaVu Sans.
  'a wide fallback font': (page) => useFonts(page, { sans: 'lab-sans', serif: 'lab-sans' }, '116%'),
  'text of 120 %': async (page) => {
    await page.evaluate(() => document.documentElement.style.setProperty('font-size', '120%'));
  },
};

/**
 * Loads the page's fonts and applies them, regardless of which were used for the first paint.
 * @param {Page} page
 * @param {{sans: string, serif: string}} files
 * @param {string} [size]  glyph scale
 */
async function useFonts(page, { sans, serif }, size = '100%') {
  await page.evaluate(
    async (files, adjust) => {
      const faces = Object.entries(files).map(
        ([use, file]) =>
          `@font-face { font-family: "test ${use}"; src: url("/pkg/fonts/${file}.woff2"); font-weight: 400 700; font-display: block; size-adjust: ${adjust}; }`,
      );
      const sheet = `${faces.join('\n')} :root { --page-sans: "test sans", "Lab Signs", sans-serif !important; --page-serif: "test serif", "Lab Signs", serif !important; }`;
      document.head.append(Object.assign(document.createElement('style'), { textContent: sheet }));
      await Promise.all(
        ['1em "test sans"', '600 1em "test sans"', '1em "test serif"'].map((font) => document.fonts.load(font)),
      );
    },
    { sans, serif },
    size,
  );
}

/** Larger text takes more of a small screen: the number of visible rows, without and with a branch. */
const LEAST = { rows: 5, branched: 1 };
const LEAST_IF_LARGE = { rows: 3, branched: 0 };

for (const [text, prepare] of Object.entries(TEXTS)) {
  const least = text === 'text of 120 %' ? LEAST_IF_LARGE : LEAST;
  eachBrowser(
    `at 360 px nothing overflows, and the first screen shows the nodes and the caption: ${text}`,
    async ({ open }) => {
      const page = await open(LIVE, { width: 360, height: 740 });
      await prepare(page);
      await oneTable(page);
      await pauseLed(page);
      // Go to a frame without before/after values, where a row has one line per peer.
      await runOn(page, 3000);
      await poll(() => inView(page)).satisfies(({ rows, columns, more, actions, story }) => {
        assert.ok(rows >= least.rows, `${rows} nodes are in view`);
        assert.ok(columns.length >= 3 && !more, `${columns} fit without scrolling`);
        assert.equal(story.sentences.length, 1);
        assert.ok(actions.length >= 2, 'the actions are in view');
      });
      await setStage(page);
      for (const tab of ['state', 'over-time', 'relations', 'messages', 'picture', 'space-time', 'logs']) {
        await view(page, tab);
        await drawn(page);
        const over = await pageOverflow(page);
        assert.equal(over, 0, tab);
      }
      await view(page, 'state');
      await page.evaluate(() => scrollTo(0, 0));
      await poll(() => inView(page)).satisfies(({ rows }) =>
        assert.ok(rows >= least.branched, `${rows} rows are in view beside a branch`),
      );
      const small = await ask(
        page,
        (element) =>
          [
            ...(element.shadowRoot?.querySelectorAll('.walk, .play, .view-button, .head-offers > button, .unfold') ??
              []),
          ].filter(
            (one) =>
              one.getClientRects().length > 0 &&
              (one.getBoundingClientRect().height < 44 || one.getBoundingClientRect().width < 44),
          ).length,
      );
      assert.equal(small, 0, 'all playback controls are large enough for touch');
    },
  );
}

eachBrowser('nothing overflows on any screen with 120 % text and a wide font', async ({ open }) => {
  const sizes = [
    [1440, 900],
    [1366, 650],
    [1024, 768],
    [640, 400],
  ];
  for (const [width, height] of sampled(sizes, ([width]) => width === 640)) {
    const page = await open(LIVE, { width, height });
    await pauseLed(page);
    for (const prepare of [TEXTS['a wide fallback font'], TEXTS['text of 120 %']]) {
      await prepare?.(page);
      await drawn(page);
      const over = await pageOverflow(page);
      assert.equal(over, 0, `${width} × ${height}`);
      const cut = await ask(page, (element) =>
        [...(element.shadowRoot?.querySelectorAll('button, .sentence, .title') ?? [])]
          .filter(
            (one) =>
              one.getClientRects().length > 0 &&
              one.scrollWidth > one.clientWidth + 1 &&
              getComputedStyle(one).overflowX === 'hidden' &&
              getComputedStyle(one).textOverflow !== 'ellipsis',
          )
          .map((one) => one.textContent?.trim()),
      );
      assert.deepEqual(cut, [], `${width} × ${height}: text is cut off`);
    }
  }
});

eachBrowser('on a phone neither the bar nor the drawer covers the focused element', async ({ open }) => {
  const page = await open(LIVE, { width: 360, height: 640 });
  await setStage(page);
  /** Presses Tab from the first action until the focus is in `last`. @param {string} last */
  const tabTo = async (last) => {
    await page.focus('#lab >>> .head-offers > button');
    const passed = [];
    const covered = [];
    for (let place = ''; place !== last && passed.length < 120; passed.push(place)) {
      await page.keyboard.press('Tab');
      const at = await ask(
        page,
        ({ shadowRoot }, end) => {
          const part = shadowRoot?.activeElement ?? document.activeElement;
          const { top, bottom } = part.getBoundingClientRect();
          const covers = [...shadowRoot.querySelectorAll('.bar, [data-tools] .panels')]
            .filter((cover) => !cover.contains(part) && !part.closest('.panels'))
            .map((cover) => cover.getBoundingClientRect());
          // A region that is higher than the room above a cover only has to begin there.
          const isUnder = (cover) =>
            (bottom - top < cover.top ? bottom : top + 16) > cover.top + 1 && top < cover.bottom;
          return { place: part.closest(end) ? end : (part.textContent ?? ''), isCovered: covers.some(isUnder) };
        },
        last,
      );
      ({ place } = at);
      if (at.isCovered) covered.push(place);
    }
    assert.equal(passed.at(-1), last);
    assert.deepEqual(covered, []);
    return passed;
  };
  await tabTo('.bar');
  await oneTable(page);
  await tabTo('.bar');
  await openTools(page);
  const passed = await tabTo('.properties');
  assert.ok(
    passed.some((place) => place.startsWith('More faults')),
    passed.join(),
  );
});

/**
 * Opens a scenario with a long description on a phone and plays it to its end, where it fails.
 * @param {import('../../support/browser/harness.mjs').Scene['open']} open
 */
async function openBroken(open) {
  const page = await open(LIVE, { width: 360, height: 740 });
  await pauseLed(page);
  await choose(page, 'raft/fig-8');
  await until(page, (element) => element.lab?.setup.endMs);
  await oneTable(page);
  await settle(page);
  await playbackOption(page, '.finish');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.outcome.broken'));
  return page;
}

/** Opens the explanation of the violation that the table shows. @param {Page} page */
async function askWhy(page) {
  await press(page, '.violation .link:last-of-type');
  await untilInShadow(page, '#lab >>> .explanation .button');
}

eachBrowser(
  'printing from a phone includes the collapsed sections',
  async ({ open }) => {
    const page = await openBroken(open);
    await askWhy(page);
    await page.emulateMediaType('print');
    await poll(() =>
      ask(page, (element) =>
        ['.sentence', '.violation', '.about .ruled', '.causes', '.explanation .button', '.unfold', '.play'].filter(
          (selector) => element.shadowRoot?.querySelector(selector)?.checkVisibility(),
        ),
      ),
    ).deepEqual(['.sentence', '.violation', '.about .ruled', '.causes']);
  },
  { browsers: ['chromium'] },
); // only Chromium can emulate print media

eachBrowser(
  'on a phone a long description does not hide the table or the failure, and reasons can be expanded',
  async ({ open }) => {
    const page = await openBroken(open);
    await page.evaluate(() => scrollTo(0, 0));
    await poll(() => inView(page)).satisfies(({ rows, story }) => {
      assert.ok(rows >= 5, `${rows} rows are in view`);
      assert.equal(story.failures.length, 1);
    });
    const isUnfolded = await page.$eval('#lab >>> .reasons', (reasons) => reasons.checkVisibility());
    assert.equal(isUnfolded, false);
    await press(page, '.story .unfold');
    await poll(() => page.$eval('#lab >>> .reasons', (reasons) => reasons.checkVisibility())).equal(true);
    await poll(() =>
      ask(page, (element) => element.shadowRoot?.querySelector('.story .unfold')?.getAttribute('aria-expanded')),
    ).equal('true');
    await askWhy(page);
    await poll(() => textOf(page, '.explanation-remedy')).match(
      /Only commit entries from the current term\.Replay with/,
    );
    // Rotating the phone keeps the focus and the unfolded reasons.
    await ask(page, ({ shadowRoot }) => {
      /** @type {HTMLElement} */ (/** @type {ShadowRoot} */ (shadowRoot).querySelector('.explanation .button')).focus();
    });
    await resize(page, { width: 740, height: 360 });
    const focus = await ask(page, (element) => element.shadowRoot?.activeElement?.className);
    assert.equal(focus, 'button primary');
    const hasReasons = await ask(
      page,
      (element) => (element.shadowRoot?.querySelector('.story .reasons')?.getClientRects().length ?? 0) > 0,
    );
    assert.ok(hasReasons);
  },
);
