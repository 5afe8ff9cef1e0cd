/** The parts of the page that move into the slots of whichever run is shown: the model checker, a lesson's links, and the ways to another run. */

import { byId } from './by-id.js';

const parts = document.importNode(/** @type {HTMLTemplateElement} */ (byId('in-run')).content, true);
const slotted = [...parts.children];

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (parts.getElementById(id));

export const inRun = {
  checker: part('checker'),
  again: part('home-again'),
  stored: part('home-continue'),
  other: part('story-other'),
  undo: part('undo-again'),
  contents: part('lesson-contents'),
  present: part('lesson-present'),
};

/** The part that had the focus when its run was replaced. @type {HTMLElement | undefined} */
let focused;
for (const link of [inRun.again, inRun.other])
  link.addEventListener('click', () => {
    focused = link;
  });
// That button goes, and the one that it has undone takes its place.
inRun.undo.addEventListener('click', () => {
  focused = inRun.again.hidden ? inRun.other : inRun.again;
});

/** @param {HTMLElement} element - has opened */
export function moveInto(element) {
  if (slotted.every((one) => one.parentElement === element)) return;
  element.append(...slotted);
  if (document.activeElement === document.body) focused?.focus({ preventScroll: true });
  focused = undefined;
}
