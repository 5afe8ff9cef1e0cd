/**
 * Every run has the same screen. What differs is how the page names and keeps it: the home screen's cluster and an
 * unchanged story have short addresses, and any other run has a link.
 */

/** `tools` is any other run. Entries of the browser's history have these names. @typedef {'home' | 'story' | 'tools'} Screen */
/** @typedef {import('./runs.js').Run} Run */

/** @param {Pick<Run, 'element'>} run @returns {Screen} */
export function screenOf({ element }) {
  if (element.hasAttribute('data-home')) return 'home';
  return element.hasAttribute('data-story') ? 'story' : 'tools';
}

/** @param {Run} run @param {Screen} screen */
export function setScreen(run, screen) {
  const { element } = run;
  if (screen === screenOf(run)) return;
  element.toggleAttribute('data-home', screen === 'home');
  element.toggleAttribute('data-story', screen === 'story');
  // With an empty address, the element leaves the address bar alone.
  if (screen === 'home') element.dataset['address'] = '';
  else element.removeAttribute('data-address');
}

/** The state of a run's entry in the browser's history. @param {Pick<Run, 'id' | 'element' | 'isLinked'>} run */
export const entryOf = (run) => ({ run: run.id, screen: screenOf(run), isLinked: run.isLinked });
