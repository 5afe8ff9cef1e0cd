/**
 * The screens on which a run can be shown. A run moves between them without being reopened, because they differ only in
 * its element's attributes. A lesson is the workbench with a card.
 */

/** @typedef {'home' | 'story' | 'tools'} Screen */
/** @typedef {import('./runs.js').Run} Run */

/** @param {Pick<Run, 'element'>} run @returns {Screen} */
export function screenOf({ element }) {
  if (element.hasAttribute('data-home')) return 'home';
  return element.hasAttribute('data-story') ? 'story' : 'tools';
}

/** @param {Run} run @param {Screen} screen */
export function setScreen(run, screen) {
  const { element, cluster } = run;
  if (screen === screenOf(run)) return;
  for (const name of ['data-home', 'data-address', 'view']) element.removeAttribute(name);
  // With an empty address, the element leaves the address bar alone.
  if (screen === 'home') Object.assign(element.dataset, { home: JSON.stringify(cluster?.home.cards), address: '' });
  element.toggleAttribute('data-story', screen === 'story');
  element.toggleAttribute('nohotkeys', screen !== 'tools');
  if (screen !== 'tools') element.setAttribute('view', 'over-time');
}

/** The state of a run's entry in the browser's history. @param {Pick<Run, 'id' | 'element'>} run */
export const entryOf = (run) => ({ run: run.id, screen: screenOf(run) });
