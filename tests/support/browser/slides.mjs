// Reads the slides of an element: those of a lesson, of Present, or of an exported file.

import { poll } from '../poll.mjs';

/**
 * What the slides show: the headlines of the revealed cards, the words of the prompt, and the verdict on the selected card.
 * @param {import('puppeteer-core').Page} page
 */
export function slidesOf(page) {
  return page.evaluate(() => {
    const host = document.querySelector('#lab') ?? document.querySelector('consensus-lab, main');
    const slides = host.shadowRoot?.querySelector('.slides:not(.is-fitting)');
    const isOpening = host.localName !== 'main' && !host.hasAttribute('ready');
    if (isOpening || !slides?.checkVisibility()) return null;
    const texts = (parts) =>
      [...slides.querySelectorAll(parts)]
        .filter((part) => part.checkVisibility({ visibilityProperty: true }))
        .map((part) => part.textContent.replace(/\s+/g, ' ').trim());
    return {
      title: texts('.head .title').join(),
      cards: texts('.strip-track .caption > h3'),
      prompt: texts('.prompt-body > *'),
      verdict: texts('[aria-current] .verdict').join(),
    };
  });
}

/** Waits until so many cards are revealed, and the address bar ends with this. Returns the slides. */
export async function untilCards(page, count, address = '') {
  const shown = async () => [
    (await slidesOf(page))?.cards.length,
    await page.evaluate((length) => location.href.slice(location.href.length - length), address.length),
  ];
  await poll(shown).deepEqual([count, address]);
  return poll(() => slidesOf(page)).ok();
}

/** Presses the answer or the button that has these words. */
export function answer(page, words) {
  return page.locator(`consensus-lab >>> .prompt button::-p-text(${words})`).click();
}
