// Helpers that query and drive the element in end-to-end tests.

import assert from 'node:assert/strict';
import { poll } from '../poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../../../www/lab/element.js').ConsensusLab} ConsensusLab */

/** How often a click may miss a part that moves. */
const PRESSES_MAX = 20;

/**
 * Runs a function with the page's element (the first) once its lab is open.
 * @template T
 * @template {unknown[]} A
 * @param {Page} page
 * @param {(element: ConsensusLab, ...args: A) => T | Promise<T>} ask
 * @param {A} args
 * @returns {Promise<T>}
 */
export async function ask(page, ask, ...args) {
  // One round trip if the lab is open; waiting for a selector and holding a handle costs fifteen times as much.
  const asking = `const element = document.querySelector('consensus-lab');
    if (!element?.hasAttribute('ready')) return null;
    return Promise.resolve((${ask})(element, ...args)).then((answer) => ({ answer }));`;
  for (;;) {
    const found = await page.evaluate(
      /** @type {(...args: any[]) => any} */ (new Function('...args', asking)),
      ...args,
    );
    if (found) return found.answer;
    // Reading `ready` opens the lab of an element that shows finished cards.
    await until(page, (element) => element.ready && element.hasAttribute('ready'));
  }
}

/**
 * Waits until a predicate on the element is truthy.
 * @param {Page} page
 * @param {(element: ConsensusLab) => unknown} question
 */
export async function until(page, question) {
  await answerOf(page, question);
}

/**
 * Returns the predicate's first truthy result, as plain data. Polls inside the page, for one second at a time.
 * @param {Page} page
 * @param {(element: ConsensusLab, word: string) => unknown} question
 * @param {string} [word]
 * @returns {Promise<any>}
 */
async function answerOf(page, question, word = '') {
  const asking = `(async () => {
    for (let turn = 0; turn < 20; turn += 1) {
      const element = document.querySelector('consensus-lab');
      const answer = element && (await (${question})(element, ${JSON.stringify(word)}));
      if (answer) return answer.constructor === Object ? answer : true;
      await new Promise((again) => setTimeout(again, 50));
    }
  })()`;
  return poll(() => page.evaluate(asking)).ok(`Waiting for: ${word} ${question}`);
}

/**
 * Waits for an element in a shadow root, and returns its handle. Puppeteer's `locator`, and `waitForSelector` without
 * `visible`, look again only when the document changes, and a change within a shadow root is none.
 * @param {Page} page
 * @param {string} selector  with `>>>`
 */
export async function untilInShadow(page, selector) {
  return poll(() => page.$(selector)).ok(`Waiting for: ${selector}`);
}

/**
 * Reloads a page. In Firefox, `page.reload()` alone returns in the old document if that updates its address meanwhile.
 * @param {Page} page
 */
export async function reload(page) {
  const loaded = new Promise((resolve) => page.once('load', resolve));
  await page.reload();
  await loaded;
}

/** Waits until the lab page has rendered its header for the first run. @param {Page} page */
export async function untilHead(page) {
  await until(page, () => document.querySelector('#scenario:not([disabled])'));
}

/** Opens the stored run that the home screen offers. @param {Page} page */
export async function continueStored(page) {
  await page.locator('#home-continue').click();
  // In two steps, so that a timeout tells a click without effect from a run that does not open.
  await page.waitForSelector('#lab:not([data-home])');
  await page.waitForSelector('#lab[ready]:not([data-home])');
}

/** Goes from the home screen to the first lesson. @param {Page} page */
export async function startCourse(page) {
  await untilHead(page);
  await page.locator('#lessons').click();
  await page.waitForSelector('#lab[ready][data-lesson]');
}

/** Continues a lesson's card as free play. @param {Page} page */
export async function leaveLesson(page) {
  await page.locator('#tools').click();
  await page.waitForSelector('#lab[ready]:not([data-lesson])');
}

/** Waits until the page has shown a toast, which may have gone again. @param {Page} page @param {RegExp} pattern */
export async function untilToast(page, pattern) {
  await answerOf(page, (_, source) => window.toasts.some((text) => new RegExp(source).test(text)), pattern.source);
}

/** Pauses and waits until pending work is finished and rendered; the status changes before that. @param {Page} page */
export async function settle(page) {
  await ask(page, (element) => element.pause());
}

/**
 * Waits three animation frames after a resize: one measures, the next renders, the third shows the result.
 * @param {Page} page
 */
export async function drawn(page) {
  await page.evaluate(async () => {
    for (let picture = 0; picture < 3; picture += 1) await new Promise(requestAnimationFrame);
  });
}

/**
 * Resizes the viewport and waits for the layout to update.
 * @param {Page} page
 * @param {{width: number, height: number}} size
 */
export async function resize(page, size) {
  await page.setViewport(size);
  await answerOf(page, (_, width) => innerWidth === Number(width), String(size.width));
  await drawn(page);
}

/** Waits until a node leads. @param {Page} page */
export async function untilLed(page) {
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector(':is(.state, .moment) .tone-leader'));
}

/**
 * Pauses the live cluster and advances it until it has a host and a member: 2 s on its slow network.
 * @param {Page} page
 */
export async function pauseLed(page) {
  await ask(page, async (element) => {
    await element.pause();
    await element.lab?.advance({ untilMs: 2000, eventsMax: 100_000 });
    await element.seek(Number.MAX_SAFE_INTEGER);
  });
  await untilLed(page);
}

/** Advances virtual time by `byMs` at once. @param {Page} page @param {number} byMs */
export async function runOn(page, byMs) {
  await ask(
    page,
    async (element, ms) => {
      await element.pause();
      const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
      await lab.advance({ untilMs: lab.status().endMs + ms, eventsMax: 100_000 });
      await element.seek(Number.MAX_SAFE_INTEGER);
    },
    byMs,
  );
}

/**
 * Returns a hook that runs `action` before the page's own scripts.
 * @param {() => void} action
 * @returns {(page: Page) => Promise<void>}
 */
export function early(action) {
  return async (page) => {
    await page.evaluateOnNewDocument(action);
  };
}

/** For `early`: makes the page's `Worker` constructor throw. */
export function refuseWorkers() {
  Object.defineProperty(window, 'Worker', {
    value: function Worker() {
      throw new Error('refused');
    },
  });
}

/** The text of a part of the element. @param {Page} page @param {string} selector */
export function textOf(page, selector) {
  return ask(
    page,
    (element, part) => element.shadowRoot?.querySelector(part)?.textContent?.replace(/\s+/g, ' ').trim() ?? '',
    selector,
  );
}

/** The text of every matching part. @param {Page} page @param {string} selector */
export function textsOf(page, selector) {
  return ask(
    page,
    (element, part) =>
      [...(element.shadowRoot?.querySelectorAll(part) ?? [])].map(
        (one) => one.textContent?.replace(/\s+/g, ' ').trim() ?? '',
      ),
    selector,
  );
}

/**
 * Clicks a part of the element with the pointer. If the layout moves it just before that, as an opening drawer does, the
 * page does not get the click, and the pointer aims again.
 * @param {Page} page
 * @param {string} selector
 */
export async function press(page, selector) {
  for (let tries = 0; tries < PRESSES_MAX; tries += 1) {
    const { x, y } = await answerOf(page, aimAt, selector);
    await page.evaluate(interceptMiss, selector);
    await page.mouse.click(x, y);
    // A click that leaves the page has hit.
    if (!(await page.evaluate(() => globalThis.hasPressMissed).catch(() => false))) return;
  }
  assert.fail(`${selector} has moved away from the pointer ${PRESSES_MAX} times.`);
}

/**
 * Runs in the page: swallows the next click if it begins outside a part. One that begins on it is left alone, so a test
 * still sees a click that the page loses.
 * @param {string} selector
 */
function interceptMiss(selector) {
  const listening = new AbortController();
  const intercept = (event) => {
    if (!event.isTrusted) return;
    if (event.type === 'pointerdown') {
      const part = document.querySelector('consensus-lab')?.shadowRoot?.querySelector(selector);
      globalThis.hasPressMissed = !event.composedPath().includes(part);
    }
    if (!globalThis.hasPressMissed) return listening.abort();
    event.stopImmediatePropagation();
    event.preventDefault();
  };
  globalThis.stopIntercepting?.();
  Object.assign(globalThis, { hasPressMissed: false, stopIntercepting: () => listening.abort() });
  for (const type of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
    addEventListener(type, intercept, { capture: true, signal: listening.signal });
  }
}

/**
 * Holds the pointer down on a part until `meanwhile` is done.
 * @param {Page} page
 * @param {string} selector
 * @param {() => Promise<unknown>} meanwhile
 */
export async function pressDuring(page, selector, meanwhile) {
  const { x, y } = await answerOf(page, aimAt, selector);
  await page.mouse.move(x, y);
  await page.mouse.down();
  await meanwhile();
  await page.mouse.up();
}

/**
 * Runs in the page: returns a click point on a part once it is visible, stationary and not covered.
 * @param {ConsensusLab} element
 * @param {string} selector
 */
async function aimAt({ shadowRoot }, selector) {
  const part = shadowRoot?.querySelector(selector);
  if (!part?.checkVisibility({ visibilityProperty: true })) return null;
  // Scroll to the centre, where no sticky bar covers it.
  part.scrollIntoView({ block: 'center', inline: 'nearest' });
  const { left, top, width, height } = part.getClientRects()[0] ?? new DOMRect();
  const [x, y] = [left + width / 2, top + height / 2];
  // Changes that an observer sees in one animation frame are rendered in the next.
  await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(drawn))));
  return part.contains(shadowRoot?.elementFromPoint(x, y) ?? null) && { x, y };
}

/** The forms of the view Events. */
const EVENTS = ['notable', 'messages', 'space-time'];

/** Selects a view in the View menu, or a form of Events, and waits until it is drawn. @param {Page} page @param {string} tab */
export async function view(page, tab) {
  await press(page, '.view-button');
  await press(page, `.view-menu [data-view="${EVENTS.includes(tab) ? 'logs' : tab}"]`);
  if (EVENTS.includes(tab)) await press(page, `.event-tabs [data-events="${tab}"]`);
  const id = tab === 'notable' ? 'logs' : tab;
  await answerOf(page, ({ shadowRoot }, id) => shadowRoot?.querySelector(`.lab[data-view="${id}"]`), id);
}

/**
 * Shows the run in the view One table, by its attribute. That takes less time than the menu, and moves no focus.
 * @param {Page} page
 */
export async function oneTable(page) {
  await ask(page, (element) => element.setAttribute('view', 'table'));
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab[data-view="state"] .pane-state .state'));
  return page;
}

/** Opens the drawer, if it is closed, with the button of the page or of an embed. @param {Page} page */
export async function openTools(page) {
  // A failure's explanation opens the drawer when its cards are ready, and a press just then would close it.
  await until(
    page,
    ({ shadowRoot }) =>
      !shadowRoot?.querySelector('.pane:not([hidden]) .strip-empty:not([hidden])')?.textContent?.startsWith('Waiting'),
  );
  const isOpen = await ask(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab[data-tools]') !== null);
  if (isOpen) return;
  if (await page.$('#tools')) await page.locator('#tools').click();
  else await press(page, '.tools-button');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.lab[data-tools]'));
}

/** Selects a tab of the drawer. @param {Page} page @param {'why' | 'faults' | 'clients' | 'rules' | 'script'} name */
export async function tool(page, name) {
  await openTools(page);
  const tab = `.tool-tabs [data-tool="${name}"]`;
  await press(page, tab);
  // An embed shows the tabs before it has loaded the code that draws their tools.
  await answerOf(page, ({ shadowRoot }, part) => shadowRoot?.querySelector(part)?.ariaPressed === 'true', tab);
  await drawn(page);
}

/** Opens a fold of the drawer's selected tab, or `.properties`. @param {Page} page @param {string} selector */
export async function unfold(page, selector) {
  const isOpen = await ask(page, ({ shadowRoot }, part) => shadowRoot?.querySelector(part)?.open, selector);
  if (!isOpen) await press(page, `${selector} > summary`);
  await drawn(page);
}

/** Opens the script's editor. @param {Page} page */
export async function openEditor(page) {
  await tool(page, 'script');
  await page.waitForSelector('#editor:not([hidden])');
}

/** Replays a failing run with the rule that its explanation names. @param {Page} page */
export async function replayWithRule(page) {
  await tool(page, 'why');
  await press(page, '.explanation-remedy .button');
  await until(page, (element) => element.branch === 1);
  await settle(page);
}

/** Presses an entry of the View menu, and closes the menu. @param {Page} page @param {string} selector */
export async function playbackOption(page, selector) {
  await press(page, '.view-button');
  await press(page, `.view-menu ${selector}`);
  await ask(page, ({ shadowRoot }) =>
    /** @type {HTMLElement | null | undefined} */ (shadowRoot?.querySelector('.view-menu'))?.hidePopover(),
  );
}

/** Opens the Rules tab, and unfolds the model checker's form. @param {Page} page */
export async function openChecker(page) {
  await untilHead(page);
  await tool(page, 'rules');
  await page.waitForSelector('#checker:not([hidden]) summary');
  if (!(await page.$('.checker-form > details[open]'))) await page.locator('.checker-form summary').click();
}

/** Opens the Share menu, and its part “Export”. @param {Page} page */
export async function openExports(page) {
  await page.locator('#share-more').click();
  await page.waitForSelector('#share-menu:popover-open summary');
  if (!(await page.$('#share-menu details[open]'))) await page.locator('#share-menu summary').click();
}

/** Selects a scenario by id in the page header; '' is the live cluster. @param {Page} page @param {string} id */
export async function choose(page, id) {
  await untilHead(page);
  // The lessons are fetched when the field gets the focus.
  await page.$eval('#scenario', (field) => field.dispatchEvent(new Event('focus')));
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.$eval(
    '#scenario',
    (element, words) => {
      const field = /** @type {HTMLInputElement} */ (element);
      field.focus();
      field.value = words;
      field.dispatchEvent(new Event('input'));
    },
    id === '' ? 'Free play' : id,
  );
  await page.keyboard.press('Enter');
}

/** Sets the text of the open editor, whether CodeMirror or the plain field. @param {Page} page @param {string} text */
export async function write(page, text) {
  await page.$eval(
    '#script',
    (element, script) => {
      const field = /** @type {HTMLTextAreaElement} */ (element);
      field.value = script;
      field.dispatchEvent(new Event('input', { bubbles: true }));
    },
    text,
  );
}

/** The focused part of the element, as "tag: name". @param {Page} page */
export function focused(page) {
  return ask(page, (element) => {
    const active = /** @type {HTMLElement | null} */ (element.shadowRoot?.activeElement ?? null);
    return active ? `${active.localName}: ${active.getAttribute('aria-label') ?? active.textContent?.trim()}` : '';
  });
}

/** By how many pixels the page is wider than the window without its scrollbar. @param {Page} page */
export function pageOverflow(page) {
  return page.$eval('html', (root) => root.scrollWidth - root.clientWidth);
}

/**
 * Drops a file on the lab's page.
 * @param {Page} page
 * @param {string} text
 * @param {string[]} [others] - the names of more files that are dropped with it
 */
export async function drop(page, text, others = []) {
  await untilHead(page);
  await page.evaluate(
    (content, names) => {
      const dataTransfer = new DataTransfer();
      for (const name of names) dataTransfer.items.add(new File([content], name));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    text,
    ['dropped.txt', ...others],
  );
}

/** The texts of the runs that are stored in the browser. @param {Page} page @returns {Promise<string[]>} */
export function storedRuns(page) {
  return page.evaluate(async () => {
    const { values } = await import('/tests/support/browser/run-database.js');
    return (await values()).map((entry) => entry.text);
  });
}

/**
 * Waits until the browser has stored a run, and returns its text.
 * @param {Page} page
 * @param {(text: string, index: number, all: string[]) => boolean} isWanted
 */
export async function untilStoredRun(page, isWanted) {
  const runs = await poll(() => storedRuns(page)).satisfies((all) => assert.ok(all.some(isWanted), `${isWanted}`));
  return runs.find(isWanted);
}

/**
 * Plays at top speed, and watches from a timer, which runs only when playback yields. The benchmark `responses` measures
 * how long that takes.
 * @param {Page} page
 * @returns {Promise<boolean>} whether the timer saw the run advance twenty times, and by a second, while it played
 */
export async function yieldsAtTop(page) {
  return ask(page, async (element) => {
    element.setAttribute('speed', 'top');
    await element.play();
    const began = element.status.timeMs;
    const seen = new Set();
    const isEnough = () => seen.size > 20 && element.status.timeMs - began > 1000;
    do {
      await new Promise((done) => setTimeout(done, 0));
      seen.add(element.status.timeMs);
    } while (!isEnough() && !element.paused);
    await element.pause();
    return isEnough();
  });
}

/** Opens the Requests tab, and chooses the request of its form. @param {Page} page @param {string} title */
export async function chooseRequest(page, title) {
  await tool(page, 'clients');
  const kind = await untilInShadow(page, 'consensus-lab >>> .request-kind');
  const line = await kind.evaluate(({ options }, text) => [...options].find((one) => one.text === text).value, title);
  await kind.select(line);
  await untilInShadow(page, `consensus-lab >>> form.request[aria-label="${title}"]`);
}
