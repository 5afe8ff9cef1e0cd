/** The button that undoes “Start again”. It is shown until the user changes the new run, or leaves it. */

import { inRun } from '../in-run.js';
import { hasWork } from './runs.js';
import { show } from '../../viewer/dom.js';

/** @typedef {import('./runs.js').Run} Run */

/** @param {import('./runs.js').Runs} runs */
export function createUndo(runs) {
  /** `next` is the run that has replaced `left`. @type {{left: Run, next?: Run, undo: () => void} | null} */
  let offered = null;

  function draw() {
    const run = runs.shown();
    if (offered && run !== offered.left) offered.next ??= run;
    if (offered?.next && (offered.next !== run || hasWork(run) || !runs.find(offered.left.id))) offered = null;
    show(inRun.undo, offered?.next !== undefined);
  }

  document.addEventListener('lab-framechange', () => offered && draw());
  inRun.undo.addEventListener('click', () => {
    const undo = offered?.undo;
    offered = null;
    draw();
    undo?.();
  });
  return {
    draw,
    /** Call it while the run that is to be left is still shown. @param {() => void} undo */
    offer(undo) {
      offered = { left: runs.shown(), undo };
    },
  };
}
