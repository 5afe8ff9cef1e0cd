/**
 * Loads the code and style of the parts that an ordinary embed does not show, and so need not download: the views
 * besides the table and the picture, the explanation of a failure, and for `controls="full"` the tools and the protocol diagrams.
 */

import { withTimeout } from '../engine/engine-error.js';

/** @type {typeof import('./panes.js') | null} */
let panes = null;

/** Over time and what goes with it, or null before it has loaded. */
export function loadedPanes() {
  return panes;
}

export async function loadPanes() {
  const load = async () => {
    const loaded = await import('./panes.js');
    await loaded.loadPaneStyle();
    return loaded;
  };
  panes ??= await withTimeout(load(), 'The lab could not be loaded.');
}

/** @type {typeof import('./views/detail-panes.js') | null} */
let details = null;

/** The remaining views and the menus, or null before they have loaded. */
export function loadedDetails() {
  return details;
}

export async function loadDetails() {
  const load = async () => {
    const [loaded] = await Promise.all([import('./views/detail-panes.js'), loadPanes()]);
    await loaded.loadDetailStyle();
    return loaded;
  };
  details ??= await withTimeout(load(), 'The lab could not be loaded.');
}

/** Returns null if the view's code is already there. @param {string} tab - or a value of the `view` attribute */
export function loadView(tab) {
  if (['', 'state', 'table', 'picture'].includes(tab)) return null;
  if (tab === 'over-time') return panes ? null : loadPanes();
  return details ? null : loadDetails();
}

/** @type {(typeof import('./tools/tools.js') & {sheet: CSSStyleSheet}) | null} */
let tools = null;

/** What only `controls="full"` shows, or null before it has loaded. */
export function loadedTools() {
  return tools;
}

export async function loadTools() {
  const load = async () => {
    const [loaded] = await Promise.all([import('./tools/tools.js'), loadDetails()]);
    return { ...loaded, sheet: await loaded.loadToolStyle() };
  };
  tools ??= await withTimeout(load(), 'The lab could not be loaded.');
  return tools;
}

/** @type {((scene: import('./scene.js').Scene, card: import('../../viewer/shapes.js').Card) => void) | null} */
let diagrams = null;

/** The diagram renderer, or null before it has loaded. */
export function loadedDiagrams() {
  return diagrams;
}

/** Does nothing for a protocol without diagrams. @param {import('../engine/messages.js').Setup} setup */
export async function loadDiagrams({ appearance }) {
  const load = async () => {
    const { drawDiagrams, loadStyle } = await import('./table/diagrams.js');
    const sheet = await loadStyle();
    /** @type {NonNullable<typeof diagrams>} */
    const draw = (scene, card) => drawDiagrams(scene, card, sheet);
    return draw;
  };
  if (appearance.hasDiagrams) diagrams ??= await withTimeout(load(), 'The diagrams could not be loaded.');
}

/** The code that writes a link to the shown run. */
export function loadLinks() {
  return withTimeout(import('../run/saved/capture-link.js'), 'The link could not be made.');
}
