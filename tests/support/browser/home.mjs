// Drives the home screen, for its tests and its benchmarks.

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../../../www/lab/element.js').ConsensusLab} ConsensusLab */

/** The most controls that the home screen may have around its cards: header 11, actions 6, bar 6 and stories 4. */
export const TARGETS_MAX = 27;

/** Waits for a table that has this text. @param {Page} page @param {string} text */
export async function untilTable(page, text) {
  try {
    await page.waitForFunction(
      (wanted) =>
        document.querySelector('#lab')?.shadowRoot?.querySelector('.strip-track')?.textContent?.includes(wanted),
      { polling: 100 },
      text,
    );
  } catch (cause) {
    // A real-time run cannot be repeated, so its script is the only evidence.
    const script = await page
      .$eval('#lab', (element) => /** @type {ConsensusLab} */ (element).lab?.script())
      .catch(() => '');
    throw new Error(`No table shows “${text}” in this run:\n${script}`, { cause });
  }
}

/** Waits until the live card has this status, and returns its text. @param {Page} page @param {string} status */
export async function untilHealth(page, status) {
  const text = await page.waitForFunction(
    (wanted) =>
      document.querySelector('#lab')?.shadowRoot?.querySelector(`.live-card[data-health="${wanted}"]`)?.textContent,
    { polling: 100 },
    status,
  );
  return text.jsonValue();
}

/** An action above the cards, for Puppeteer. @param {number} index */
export const action = (index) => `#lab >>> .head-offers > :nth-child(${index + 1})`;

/** Waits until an action is offered, and returns its selector. @param {Page} page @param {number} index */
export async function offered(page, index) {
  await page.waitForFunction(
    (at) => {
      const offers = document.querySelector('#lab')?.shadowRoot?.querySelector('.head-offers');
      return offers?.children[at]?.getAttribute('aria-disabled') === 'false';
    },
    { polling: 50 },
    index,
  );
  return action(index);
}

/** @param {Page} page @param {string} key - the protocol's */
export async function chooseTab(page, key) {
  await page.locator(`#home-tabs [href="#home/${key}"]`).click();
  await page.waitForSelector(`#home-tabs [href="#home/${key}"][aria-current]`);
}

/** The names of the controls that can be clicked, apart from those of the cards. @param {Page} page */
export function clickTargets(page) {
  return page.$eval('#lab', ({ shadowRoot }) =>
    [document, shadowRoot]
      .flatMap((root) => [...(root?.querySelectorAll('a, button:enabled, input, select, summary') ?? [])])
      .filter(
        (one) => one.checkVisibility({ visibilityProperty: true }) && !one.closest('.moment, [data-node], .cluster'),
      )
      .map((one) => one.getAttribute('aria-label') ?? one.textContent),
  );
}
