/**
 * Exports slides as one HTML file that works offline: the cards as data, and the player that *Present* uses.
 */

import { sceneOf } from './cards.js';
import { withoutUnseenColumns } from '../../lab/run/seen-columns.js';
import { escaped } from '../../lab/text/tables.js';

const PLAYER = new URL('../../../pkg/page/slides.js', import.meta.url);

/**
 * All parts of a lesson, or else the cards of the shown branch.
 * @param {import('../../lab/element.js').ConsensusLab} element
 * @param {string} link - opens the run in the lab
 */
export async function slidesFile(element, link) {
  const ofRun = async () => {
    const { title, cards, strip } = await element.cards();
    return { title, parts: [{ title, cards: cards.map(withoutUnseenColumns), strip }] };
  };
  const { slides } = (await sceneOf(element)).shown;
  const [made, response] = await Promise.all([slides?.allParts() ?? ofRun(), fetch(PLAYER)]);
  if (!response.ok)
    throw new Error(`The slides’ player could not be loaded: ${response.url} answered ${response.status}.`);
  return slidesHtml({ ...made, link }, await response.text());
}

/** @param {import('../../viewer/slides/exported.js').ExportedSlides} slides @param {string} player - its script */
export function slidesHtml(slides, player) {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${escaped(slides.title)}</title>
<style>body { margin: 0; }</style>
<main>These slides need JavaScript.</main>
<script type="application/json" id="cards">${JSON.stringify(slides).replaceAll('<', '\\u003c')}</script>
<script>${player}</script>
</html>
`;
}
