// What tests of the page ask the element for: small questions with plain answers.

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../../www/element.js').ConsensusLab} ConsensusLab */

/**
 * Runs a function with the page's element (the first, or that of a selector) once its lab is open.
 * @template T
 * @template {unknown[]} A
 * @param {Page} page
 * @param {(element: ConsensusLab, ...args: A) => T | Promise<T>} ask
 * @param {A} args
 * @returns {Promise<T>}
 */
export async function ask(page, ask, ...args) {
  await page.waitForSelector('consensus-lab[ready]');
  const handle = await page.$('consensus-lab');
  if (!handle) throw new Error('The page has no element.');
  return /** @type {any} */ (await handle.evaluate(/** @type {any} */ (ask), ...args));
}

/**
 * Waits until a question about the element is answered with something true.
 * @param {Page} page
 * @param {(element: ConsensusLab) => unknown} question
 */
export async function until(page, question) {
  await page.waitForFunction(
    (text) => {
      const element = document.querySelector('consensus-lab');
      return element && new Function('element', `return (${text})(element)`)(element);
    },
    { polling: 50 },
    question.toString(),
  );
}

/**
 * Waits until a node leads and, in a run that plays, until the others have heard of it: on the slow network of the live
 * cluster the host is alone from 1 s on, and the second node has joined by 2 s.
 * @param {Page} page
 */
export async function untilLed(page) {
  await until(
    page,
    ({ shadowRoot, paused, status }) =>
      shadowRoot?.querySelector('.state .tone-leader') && (paused || (status?.timeMs ?? 0) >= 2000),
  );
}

/** Runs so much virtual time at once. @param {Page} page @param {number} byMs */
export async function runOn(page, byMs) {
  await ask(
    page,
    async (element, ms) => {
      await element.pause();
      const lab = /** @type {import('../../www/engine/messages.js').Lab} */ (element.lab);
      await lab.advance({ untilMs: lab.status().endMs + ms, eventsMax: 100_000 });
      await element.seek(Number.MAX_SAFE_INTEGER);
    },
    byMs,
  );
}

/**
 * Something for a page to do before its own scripts run.
 * @param {() => void} action
 * @returns {(page: Page) => Promise<void>}
 */
export function early(action) {
  return async (page) => {
    await page.evaluateOnNewDocument(action);
  };
}

/** The text of a part of the element. @param {Page} page @param {string} selector */
export function textOf(page, selector) {
  return ask(
    page,
    (element, part) => element.shadowRoot?.querySelector(part)?.textContent?.replace(/\s+/g, ' ').trim() ?? '',
    selector,
  );
}

/** The texts of all such parts. @param {Page} page @param {string} selector */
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

/** Presses a part of the element as a pointer does. @param {Page} page @param {string} selector */
export async function press(page, selector) {
  const part = await page.waitForSelector(`consensus-lab >>> ${selector}`, { visible: true });
  // To the middle of the window, where no bar that sticks to an edge lies over it.
  await part?.evaluate((element) => element.scrollIntoView({ block: 'center', inline: 'nearest' }));
  await part?.click();
}

/** Shows a view, which may stand behind "More". @param {Page} page @param {string} tab */
export async function view(page, tab) {
  const isInRow = await ask(
    page,
    ({ shadowRoot }, id) => shadowRoot?.querySelector(`[data-tab="${id}"]`)?.checkVisibility(),
    tab,
  );
  if (isInRow) return press(page, `[data-tab="${tab}"]`);
  await press(page, '.more-tabs');
  await press(page, `.view-menu [data-view="${tab}"]`);
}

/** Chooses a scenario in the page's head by its id, '' for the live cluster. @param {Page} page @param {string} id */
export async function choose(page, id) {
  await page.waitForSelector('#scenario:not([disabled])');
  await page.$eval(
    '#scenario',
    (element, words) => {
      const field = /** @type {HTMLInputElement} */ (element);
      field.focus();
      field.value = words;
      field.dispatchEvent(new Event('input'));
    },
    id === '' ? 'Live cluster' : id,
  );
  await page.keyboard.press('Enter');
}

/** Writes a script in the open editor, whichever field it has. @param {Page} page @param {string} text */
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

/** What has the focus inside the element, as "tag: name". @param {Page} page */
export function focused(page) {
  return ask(page, (element) => {
    const active = /** @type {HTMLElement | null} */ (element.shadowRoot?.activeElement ?? null);
    return active ? `${active.localName}: ${active.getAttribute('aria-label') ?? active.textContent?.trim()}` : '';
  });
}
