// Layout: the table gets its budgeted space at each size, and no popover leaves the window.

import assert from 'node:assert/strict';
import { BUDGETS, SMALL } from '../../support/browser/budgets.mjs';
import { LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drawn,
  oneTable,
  openTools,
  pageOverflow,
  pauseLed,
  press,
  resize,
  textsOf,
  until,
  untilHead,
  untilInShadow,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** As wide as Verdana, on every machine. */
async function widenFont(page) {
  await page.addStyleTag({ content: 'body, button, input { letter-spacing: .05em; }' });
  await ask(page, ({ shadowRoot }) => {
    shadowRoot.querySelector('.lab').style.letterSpacing = getComputedStyle(document.body).letterSpacing;
  });
}

/** Measures the element's layout. @param {Page} page */
function measure(page) {
  return ask(page, (element) => {
    const root = /** @type {ShadowRoot} */ (element.shadowRoot);
    const box = (/** @type {string} */ selector) =>
      root.querySelector(selector)?.getBoundingClientRect() ?? new DOMRect();
    const [play, rail, bar] = [box('.play'), box('.rail'), box('.bar')];
    const top = Math.min(play.top, rail.top);
    const sentence = box('.story .sentence');
    return {
      above: Math.round(box('.pane-state thead').top),
      player: Math.round(bar.bottom - top),
      rows: [...root.querySelectorAll('.pane-state tbody tr')].filter((row) => {
        const { top: start, bottom } = row.getBoundingClientRect();
        return start >= 0 && bottom <= bar.top + 1;
      }).length,
      hasSentence: sentence.height > 0 && sentence.top >= 0 && sentence.bottom <= innerHeight,
      isOneRow: play.top < rail.bottom && rail.top < play.bottom,
    };
  });
}

/** The element's text colours with a contrast below 7:1 on any of its backgrounds. @param {Page} page */
function faintColours(page) {
  return ask(page, ({ shadowRoot }) => {
    const probe = document.createElement('i');
    shadowRoot?.append(probe);
    const lightOf = (/** @type {string} */ name) => {
      probe.style.color = `var(--${name})`;
      const [red = 0, green = 0, blue = 0] = (getComputedStyle(probe).color.match(/\d+/g) ?? []).map((part) => {
        const share = Number(part) / 255;
        return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
      });
      return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
    };
    const texts = ['ink', 'ink-3', 'accent', 'changed', 'fail', 'ok', 'leader', 'candidate', 'joining'];
    const faint = texts.flatMap((text) =>
      ['surface', 'sunken', 'change', 'fail-wash'].flatMap((ground) => {
        const ratio = Math.max(lightOf(text) / lightOf(ground), lightOf(ground) / lightOf(text));
        return ratio < 7 ? [`${text} on ${ground}: ${ratio.toFixed(1)}`] : [];
      }),
    );
    probe.remove();
    return faint;
  });
}

for (const budget of BUDGETS) {
  eachBrowser(`the table meets its layout budget: ${budget.name}`, async ({ open }) => {
    const { width, height, above, player, rows, isLarge = false, scrolls = false } = budget;
    const page = await open(`${PAGE}#raft/story-first-minute`, { width, height });
    await untilHead(page);
    await oneTable(page);
    if (isLarge) await page.select('#size', 'large');
    // Mid-story, when the table is at its fullest.
    await ask(page, async (element) => {
      await element.pause();
      await element.lab?.finish();
      await element.seek(39);
    });
    await until(page, (element) => element.frame === 39);
    await drawn(page);
    if (scrolls)
      await ask(page, (element) =>
        scrollTo(0, element.shadowRoot?.querySelector('.table-card')?.getBoundingClientRect().top ?? 0),
      );
    for (const look of ['light', 'dark', 'wide font']) {
      if (look === 'wide font') await widenFont(page);
      else await page.select('#theme', look);
      await drawn(page);
      await poll(() => measure(page)).satisfies((found) => {
        assert.ok(found.above <= above, `${look}: ${found.above} px above the table, ${above} at most`);
        assert.ok(found.player <= player, `${look}: the player is ${found.player} px high, ${player} at most`);
        assert.ok(found.rows >= rows, `${look}: ${found.rows} of 5 rows are in sight, ${rows} at least`);
        assert.ok(found.hasSentence, 'the caption is visible');
        if (width >= 480) assert.ok(found.isOneRow, 'the player is one row');
      });
      if (!isLarge) continue;
      const faint = await faintColours(page);
      assert.deepEqual(faint, [], `${look}: a projector needs a contrast of 7:1`);
    }
  });
}

eachBrowser.short('a small element meets its layout budget', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', SMALL);
  await ask(page, (element) => element.step(1));
  const hasLink = () => ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab-link')?.checkVisibility());
  const hasLinkAtFirst = await hasLink();
  assert.equal(hasLinkAtFirst, false, 'no lab URL is configured');
  for (const address of [PAGE, ' javascript:alert(1)//', PAGE]) {
    await ask(page, (element, value) => element.setAttribute('lab-page', value), address);
    await drawn(page);
    const href = await ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab-link')?.getAttribute('href'));
    assert.equal(href, address === PAGE ? PAGE : null, 'only a web page is linked to');
  }
  await poll(hasLink).equal(true);
  await poll(() => page.$('#one >>> .story[tabindex="0"]')).ok('a scrollable region is reachable with Tab');
  for (const look of ['light', 'dark', 'wide font']) {
    if (look === 'wide font') await widenFont(page);
    else await ask(page, (element, theme) => element.setAttribute('theme', theme), look);
    await drawn(page);
    const heights = () =>
      ask(page, (element) => {
        const root = /** @type {ShadowRoot} */ (element.shadowRoot);
        const box = (/** @type {string} */ selector) =>
          root.querySelector(selector)?.getBoundingClientRect() ?? new DOMRect();
        return {
          above: Math.round(Math.min(box('.state thead').top, box('.main').top) - element.getBoundingClientRect().top),
          player: Math.round(box('.bar').height),
        };
      });
    await poll(heights).satisfies(({ above, player }) => {
      assert.ok(above <= 36, `${look}: ${above} px above the content`);
      assert.ok(player <= 64, `${look}: the player is ${player} px high`);
    });
  }
});

eachBrowser.slow('no popover leaves the window, at any width', async ({ open }) => {
  const page = await open(LIVE);
  await pauseLed(page);
  await page.waitForSelector('#scenario:not([disabled])');
  await ask(page, (element) => element.pause());
  const isInside = (/** @type {string} */ selector) =>
    page.evaluate((part) => {
      const root = document.querySelector('consensus-lab')?.shadowRoot;
      const { left, right, top, bottom } =
        (document.querySelector(part) ?? root?.querySelector(part))?.getBoundingClientRect() ?? new DOMRect();
      return left >= 0 && right <= innerWidth && top >= 0 && bottom <= innerHeight && right - left > 100
        ? 'inside'
        : JSON.stringify({ left, right, top, bottom });
    }, selector);
  const widths = [320, 360, 480, 600, 768, 900, 1024, 1280, 1366, 1536, 1920];
  for (const width of widths) {
    await resize(page, { width, height: 700 });
    await page.locator('#scenario').click();
    await poll(() => isInside('#scenarios')).equal('inside', `the list of scenarios at ${width} px`);
    await page.keyboard.press('Escape');
    await page.locator('#set-up').click();
    await poll(() => isInside('#more-tools')).equal('inside', `the settings at ${width} px`);
    await page.keyboard.press('Escape');
    for (const [opener, menu] of [
      ['.live-card .state .node-name', '.menu'],
      ['.view-button', '.view-menu'],
    ]) {
      await press(page, opener ?? '');
      await page.waitForSelector(`#lab >>> ${menu}`, { visible: true });
      await poll(() => isInside(menu ?? '')).equal('inside', `${menu} at ${width} px`);
      await page.keyboard.press('Escape');
    }
    for (const [key, menu] of /** @type {const} */ ([
      ['?', '.help-panel'],
      ['/', '.find'],
    ])) {
      await page.focus('#lab >>> .play');
      await page.keyboard.press(key);
      await page.waitForSelector(`#lab >>> ${menu}`, { visible: true });
      await poll(() => isInside(menu)).equal('inside', `${menu} at ${width} px`);
      await page.keyboard.press('Escape');
    }
    // In a narrow window its button is in the sheet.
    await page.$eval('button#share-more', (button) => button.click());
    await page.waitForSelector('#share-menu:popover-open');
    await poll(() => isInside('#share-menu')).equal('inside', `the share menu at ${width} px`);
    await page.keyboard.press('Escape');
    const over = await pageOverflow(page);
    assert.equal(over, 0, `${width} px`);
  }
  // Its preview starts a separate run, so open it only once; its position depends on CSS alone.
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await page.waitForSelector('.embed[open]');
  for (const width of widths) {
    await resize(page, { width, height: 700 });
    await poll(() => isInside('.embed')).equal('inside', `the embed dialog at ${width} px`);
    const fits = await page.$eval('.embed', (dialog) => dialog.scrollWidth <= dialog.clientWidth);
    assert.ok(fits, `${width} px`);
  }
  await page.keyboard.press('Escape');
  await page.locator('#set-up').click();
  await page.waitForSelector('#more-tools:popover-open');
  await assertAccessible(page);
});

eachBrowser('the sticky column does not cover a button that is scrolled or tabbed to', async ({ open }) => {
  const page = await open(`${PAGE}#pocket/p-30-09-nodes`, { width: 320, height: 700 });
  await untilHead(page);
  await oneTable(page);
  await ask(page, async (element) => {
    await element.pause();
    await element.lab?.finish();
    await element.seek(Number.MAX_SAFE_INTEGER);
  });
  // The table is drawn again once it knows its width.
  await drawn(page);
  const fold = await untilInShadow(page, 'consensus-lab >>> .pane-state .fold');
  const isCovered = () =>
    fold?.evaluate(
      (one) =>
        one.getBoundingClientRect().left <
        Number(one.closest('tr')?.firstElementChild?.getBoundingClientRect().right) - 1,
    );
  const scrollAway = () =>
    fold?.evaluate(async (one) => {
      const pane = /** @type {HTMLElement} */ (one.closest('.pane'));
      // With any font, each column can be scrolled out of view.
      pane.append(Object.assign(document.createElement('hr'), { style: 'width: 300%' }));
      one.closest('tr')?.querySelector('button')?.focus();
      pane.scrollLeft = pane.scrollWidth;
      await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
    });
  await scrollAway();
  await fold?.evaluate((one) => one.scrollIntoView({ block: 'center', inline: 'nearest' }));
  const isCoveredAfterScroll = await isCovered();
  assert.equal(isCoveredAfterScroll, false);
  await scrollAway();
  await page.keyboard.press('Tab');
  await poll(() => fold?.evaluate((one) => one.matches(':focus'))).ok();
  const isCoveredAfterTab = await isCovered();
  assert.equal(isCoveredAfterTab, false);
});

eachBrowser('a scenario’s verdict does not widen a narrow window', async ({ open }) => {
  for (const scenario of ['raft/fig-8', 'raft/r-vote-once', 'itchain/r-terms']) {
    const page = await open(`${PAGE}#${scenario}`, { width: 360, height: 740 });
    await until(page, (element) => element.shadowRoot?.querySelector('.about .claim'));
    await drawn(page);
    const over = await pageOverflow(page);
    assert.equal(over, 0, scenario);
  }
});

eachBrowser('ten consecutive refusals take one line, which the next action clears', async ({ open }) => {
  const page = await open(LIVE);
  await pauseLed(page);
  await ask(page, async (element) => {
    await element.pause();
    for (let at = 0; at < 10; at += 1) await element.act(`crash nobody${at}`).catch(() => undefined);
  });
  const notices = () =>
    ask(page, (element) =>
      [...(element.shadowRoot?.querySelectorAll('.notice') ?? [])].map((one) => one.textContent ?? ''),
    );
  const [notice = '', ...others] = await notices();
  assert.match(notice, /nobody9/);
  assert.deepEqual(others, []);
  await press(page, '.head-offers > button');
  await until(page, (element) => element.shadowRoot?.querySelectorAll('.notice').length === 0);
});

eachBrowser('on the lab page keys work at once, and deleting a branch can be undone', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  await untilHead(page);
  await page.keyboard.press(' ');
  await until(page, (element) => !element.paused);
  await page.keyboard.press(' ');
  await until(page, (element) => element.paused);
  await untilHead(page);
  await ask(page, async (element) => {
    await element.lab?.finish();
    await element.seek(20);
    await element.act('crash Jean');
    await element.show(0);
  });
  const lanes = () => ask(page, (element) => element.shadowRoot?.querySelectorAll('.lane').length);
  await poll(lanes).equal(2);
  await press(page, '.lane-actions [aria-label^="Delete"]');
  await until(page, (element) => element.shadowRoot?.querySelector('.lanes')?.checkVisibility() === false);
  await press(page, '.notice .link');
  await until(page, (element) => element.shadowRoot?.querySelector('.lanes')?.checkVisibility());
  await poll(lanes).equal(2);
});

eachBrowser('a phone shows all nodes in fewer columns; a wide screen lists ten moments', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`, { width: 360, height: 740 });
  await untilHead(page);
  await oneTable(page);
  await ask(page, (element) => element.seek(66));
  await drawn(page);
  await poll(() => textsOf(page, '.pane-state .role')).deepEqual([
    'crashed',
    'follower',
    'follower',
    'leader',
    'follower',
  ]);
  await poll(() =>
    ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.pane-state .state')?.getBoundingClientRect().right),
  ).satisfies((right) => assert.ok(Number(right) <= 360, `the table ends at ${right} px`));
  await resize(page, { width: 1920, height: 1080 });
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelectorAll('.pane-state tbody .node-name').length === 5);
  await view(page, 'over-time');
  await until(page, ({ shadowRoot }) => !shadowRoot?.querySelector('[data-split]'));
  await drawn(page);
  const moments = () =>
    ask(page, ({ shadowRoot }) => {
      const boxes = [...(shadowRoot?.querySelectorAll('.moment') ?? [])].map((card) => card.getBoundingClientRect());
      return boxes.filter(({ left, right }) => left >= 0 && right <= innerWidth).length;
    });
  await poll(moments).satisfies((count) => assert.ok(count >= 4, `${count} tables are visible`));
});

eachBrowser('on a phone the buttons of the bar are in one row, and none covers another', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, { width: 320, height: 640 });
  await ask(page, async (element) => {
    await element.seek('100%');
    element.view = 'relations';
  });
  await until(page, ({ shadowRoot }) => {
    const boxes = ['.back', '.forward', '.play', '.view-button'].map((part) =>
      shadowRoot?.querySelector(`[data-view="relations"] ${part}`)?.getBoundingClientRect(),
    );
    return boxes.every((box, at) => box?.width > 0 && box.right <= (boxes[at + 1]?.left ?? innerWidth));
  });
});

eachBrowser('no column is clipped beside the picture, on a laptop or a large display', async ({ open }) => {
  const page = await open(`${PAGE}#raft/x-partition-two-three`, { width: 1366, height: 650 });
  await untilHead(page);
  await oneTable(page);
  for (const isLargeDisplay of [false, true]) {
    await ask(
      page,
      async (element, isOn) => {
        element.toggleAttribute('large', isOn);
        await element.pause();
        await element.lab?.finish();
        // The old leader learns of the new one: nearly all its cells change.
        await element.seek(96);
      },
      isLargeDisplay,
    );
    await drawn(page);
    const over = await ask(page, ({ shadowRoot }) => {
      const pane = /** @type {Element} */ (shadowRoot?.querySelector('[data-split] .pane-state'));
      return pane.scrollWidth - pane.clientWidth;
    });
    assert.ok(over <= 1, `${isLargeDisplay ? 'wall' : 'laptop'}: ${over} px are cut off`);
  }
});

eachBrowser(
  'on a touch screen no field has text under 16 px, on which iOS would zoom in',
  async ({ open }) => {
    const page = await open(LIVE, { before: (one) => one.setViewport({ width: 390, height: 800, hasTouch: true }) });
    await untilHead(page);
    await pauseLed(page);
    await openTools(page);
    const sizes = await ask(page, ({ shadowRoot }) =>
      [document, shadowRoot].map((root) =>
        [...root.querySelectorAll('input, select, textarea')].map((field) =>
          Number.parseFloat(getComputedStyle(field).fontSize),
        ),
      ),
    );
    assert.deepEqual(
      sizes.map((all) => Math.min(...all)),
      [16, 16],
    );
    await drawn(page);
    const overflow = await pageOverflow(page);
    assert.equal(overflow, 0);
  },
  // Puppeteer emulates a coarse pointer only in Chromium.
  { browsers: ['chromium'] },
);
