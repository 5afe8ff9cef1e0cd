// Runs tests in one WebKit window. Each has its own server, and so its own storage, and fails on an uncaught error.
// If CONSENSUS_LAB_SCREENSHOTS names a folder, screenshots are saved there.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { resolve, serve } from '../../../xtask/serve.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { FRAME_RATE } from '../../../xtask/test/browsers.mjs';
import { limitFrameRate } from '../../support/browser/frame-rate.mjs';
import { SCREEN, launchWebkit, poll } from './driver.mjs';

/** @typedef {Awaited<ReturnType<typeof launchWebkit>>} Browser */
/** @typedef {ReturnType<typeof createPage>} Page */
/** Runs in the page, with its first element. @typedef {(element: any, ...args: any[]) => any} Query */

const BLANK = '/tests/data/pages/blank.html';
const SCREENSHOTS = process.env['CONSENSUS_LAB_SCREENSHOTS'];
/** Lets transitions end and reach the display. No assertion depends on it. */
const SCREENSHOT_DELAY_MS = 1000;

/** @type {Browser | undefined} */
let browser;
after(() => browser?.close());

/**
 * @param {string} name  a statement
 * @param {(page: Page) => Promise<void>} body  starts on a blank page
 */
export function webkitTest(name, body) {
  test(name, async () => {
    browser ??= await launchWebkit();
    const site = await serve({ intercept: instrumentHtml });
    const page = createPage(browser, site.url);
    try {
      await page.open(BLANK);
      await browser.send('window/rect', SCREEN);
      await page.until((_, width) => innerWidth === width, SCREEN.width);
      await body(page);
      const errors = await page.ask(() => sessionStorage.getItem('test.errors'));
      assert.equal(errors, null);
    } catch (error) {
      await page.screenshot(`failed-${name.replace(/\W+/g, '-')}`);
      // The browser may hang, so the next test gets a new one.
      await browser.close();
      browser = undefined;
      throw error;
    } finally {
      await site.close();
    }
  });
}

/** WebDriver neither reports a page's errors nor runs scripts ahead of it. @type {import('../../../xtask/serve.mjs').Interceptor} */
function instrumentHtml(pathname) {
  const { file } = resolve(ROOT, pathname);
  if (!file?.endsWith('.html')) return undefined;
  const script = `<script>(${instrument})(); (${extendDeadlines})(); (${limitFrameRate})(${FRAME_RATE});</script>`;
  const html = readFileSync(file, 'utf8');
  return { status: 200, contentType: 'text/html; charset=utf-8', body: html.replace('<title>', (tag) => script + tag) };
}

/** Runs in the page: records errors where they outlast a navigation, and defines `findPart`. */
function instrument() {
  const record = (/** @type {string} */ text) =>
    sessionStorage.setItem('test.errors', `${sessionStorage.getItem('test.errors') ?? ''}${text}\n`);
  addEventListener('error', ({ message, filename }) => {
    // This is no exception: an observer has changed the layout, and the browser reports that in the next frame.
    if (!message.startsWith('ResizeObserver loop')) record(`${message} (${filename})`);
  });
  addEventListener('unhandledrejection', ({ reason }) => record(`${reason} (${reason?.stack})`));
  /** The first visible match in the page or in its element. @param {string} selector @param {string} [text] */
  window.findPart = (selector, text = '') =>
    [document, document.querySelector('consensus-lab')?.shadowRoot]
      .flatMap((root) => [...(root?.querySelectorAll(selector) ?? [])])
      .find((part) => part.checkVisibility({ visibilityProperty: true }) && part.textContent.includes(text));
}

/** Runs in the page, which gives up on a worker after 8 s and on its store after 10 s. A busy machine may need longer. */
function extendDeadlines() {
  const [DEADLINE_MS_MIN, FACTOR] = [8000, 6];
  const later = window.setTimeout;
  window.setTimeout = (callback, ms, ...args) => later(callback, ms >= DEADLINE_MS_MIN ? FACTOR * ms : ms, ...args);
  const { timeout } = AbortSignal;
  AbortSignal.timeout = (ms) => timeout.call(AbortSignal, FACTOR * ms);
  // The workers' watchdog (www/lab/engine/bus.js) reads the clock, so it cannot be postponed. The hang limit replaces it.
  const WATCHDOG_MS = 1000;
  const repeat = window.setInterval;
  window.setInterval = (callback, ms, ...args) => repeat(ms === WATCHDOG_MS ? () => {} : callback, ms, ...args);
}

/** Runs in the page: the centre of a part, once that is enabled, stationary and not covered. @type {Query} */
async function aimAt(_, selector, text) {
  const part = findPart(selector, text);
  if (!part || part.disabled) return null;
  await document.fonts.ready;
  // No sticky bar covers the centre.
  part.scrollIntoView({ block: 'center', behavior: 'instant' });
  const { left, top, width, height } = part.getClientRects()[0];
  const [x, y] = [Math.round(left + width / 2), Math.round(top + height / 2)];
  for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  return part.contains(part.getRootNode().elementFromPoint(x, y)) && { x, y };
}

/** @param {Browser} browser @param {string} url  the server's */
function createPage({ send, screenshot }, url) {
  /** @param {Query} query @param {unknown[]} args */
  const ask = (query, ...args) =>
    send('execute/sync', { script: `return (${query})(document.querySelector('consensus-lab'), ...arguments)`, args });

  /** Returns the first truthy answer. @param {Query} query @param {unknown[]} args */
  async function until(query, ...args) {
    let cause;
    // The page may be navigating, or the queried part may not exist yet.
    const attempt = () =>
      ask(query, ...args).catch((error) => {
        if (!['javascript error', 'no such frame'].includes(error.code)) throw error;
        cause = error;
      });
    return poll(attempt, `${JSON.stringify(args)} ${query}`).catch((error) => {
      throw Object.assign(error, { cause: error.cause ?? cause });
    });
  }

  /** Clicks with the pointer. @param {string} selector @param {string} [text] */
  async function click(selector, text = '') {
    const point = await until(aimAt, selector, text);
    const presses = ['pointerDown', 'pointerUp'].map((type) => ({ type, button: 0 }));
    const actions = [{ type: 'pointerMove', duration: 0, ...point }, ...presses];
    await send('actions', { actions: [{ type: 'pointer', id: 'mouse', actions }] });
  }

  /** Waits until an action has loaded another document. @param {() => Promise<unknown>} action */
  async function navigate(action) {
    await ask(() => void (window.isLeft = true));
    await action();
    await until(() => !window.isLeft && document.readyState === 'complete');
  }

  return {
    ask,
    until,
    click,
    open: (/** @type {string} */ address) => send('url', { url: url + address }),
    reload: () => navigate(() => send('refresh', {})),
    follow: (/** @type {string} */ text) => navigate(() => click('a', text)),
    /** Waits for a visible part that contains `text`, and returns all its text. @param {string} selector */
    see: (selector, text = '') => until((_, ...wanted) => findPart(...wanted)?.textContent, selector, text),
    /** Presses a key. @param {string} value */
    type(value) {
      const actions = ['keyDown', 'keyUp'].map((type) => ({ type, value }));
      return send('actions', { actions: [{ type: 'key', id: 'keyboard', actions }] });
    },
    /** @param {string} name */
    async screenshot(name) {
      if (!SCREENSHOTS) return;
      await sleep(SCREENSHOT_DELAY_MS);
      mkdirSync(SCREENSHOTS, { recursive: true });
      writeFileSync(path.join(SCREENSHOTS, `${name}.png`), screenshot());
    },
  };
}
