/**
 * Loads the code and style of the tool panel and the history. Only `controls="full"` shows them, so an ordinary embed
 * never downloads them.
 */

import { inTime } from '../engine/engine-error.js';

/** @type {{draw: (scene: import('./scene.js').Scene) => void, sheet: CSSStyleSheet} | null} */
let workbench = null;

/** The workbench, or null before it has loaded. */
export function loadedWorkbench() {
  return workbench;
}

export async function loadWorkbench() {
  const load = async () => {
    const { drawWorkbench, loadWorkbenchStyle } = await import('./workbench.js');
    return { draw: drawWorkbench, sheet: await loadWorkbenchStyle() };
  };
  workbench ??= await inTime(load(), 'The lab could not be loaded.');
}
