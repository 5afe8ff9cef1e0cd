/**
 * One step back or forward by key, to the next card in a lesson and to the next slide.
 * Presentation remotes send Page Up and Page Down.
 */

import { controlOf } from '../../lab/element/input/keys.js';
import { sendCommand } from '../../lab/view/guide.js';
import { marksOf } from '../../lab/run/time/marks.js';

/** @type {Record<string, 1 | -1>} */
const ARROWS = { ArrowRight: 1, ArrowLeft: -1 };
/** Outside a presentation, these scroll the page. @type {Record<string, 1 | -1>} */
const SLIDE_KEYS = { PageDown: 1, ArrowDown: 1, PageUp: -1, ArrowUp: -1 };

/** @param {() => import('../runs/runs.js').Run} shownRun */
export function listenToTurningKeys(shownRun) {
  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    const { element } = shownRun();
    const isPresented = element.hasAttribute('data-present');
    const by = ARROWS[event.key] ?? (isPresented ? SLIDE_KEYS[event.key] : undefined);
    if (!by || isTaken(event, isPresented)) return;
    const card = element.querySelector(':scope > .guide:not(.mission)');
    if (card && (isPresented || element.hasAttribute('data-led'))) turnCard(card, by);
    else if (isPresented && element.shownView?.tab === 'over-time') void sendCommand(element, { do: 'step', by });
    else if (isPresented) void turnSlide(element, by);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener('keydown', onKey, { capture: true });
}

/** Whether the browser, a field or a menu needs the key. @param {KeyboardEvent} event @param {boolean} isPresented */
function isTaken(event, isPresented) {
  if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return true;
  const path = event.composedPath().filter((part) => part instanceof Element);
  const control = controlOf(path[0] ?? null);
  if (control === 'text' || control === 'select' || (control === 'range' && !isPresented)) return true;
  return path.some((part) => part.matches('dialog, :popover-open'));
}

/** @param {Element} card @param {1 | -1} by */
function turnCard(card, by) {
  const button = card.querySelector(by > 0 ? '.guide-go' : '.guide-back');
  // The last card stays, instead of opening the next lesson.
  if (button instanceof HTMLElement && !button.hidden && !button.hasAttribute('data-leaves')) button.click();
}

/** @param {import('../../lab/element.js').ConsensusLab} element @param {1 | -1} by */
async function turnSlide(element, by) {
  const lab = await element.ready;
  const { frame } = lab.status();
  const { endMs } = lab.setup;
  // A scenario's slides end with its last key moment, although its heartbeats would go on.
  if (by > 0 && endMs !== null) {
    await lab.finish();
    lab.seek(frame);
    if (!marksOf(lab).some((mark) => mark.frame > frame && mark.timeMs <= endMs)) return;
  }
  // Frame 0 has no nodes.
  if (by > 0 || lab.neighbour(by, 'key') > 0) await element.step(by);
}
