/**
 * Handles browser events for an open element (keys, resizing, visibility) by sending commands or requesting a redraw.
 */

import { followBackdrop } from '../../../viewer/backdrop.js';
import { keepClear } from './focus.js';
import { hasStaticFigure } from '../shell/static-figure.js';
import { loadedPanes } from '../load-parts.js';
import { commandFor, controlOf, keepKeys } from './keys.js';
import { watchEdges } from './edges.js';
import { note } from '../view-state.js';

/** @import { Needs } from '../needs.js' */

/**
 * The detail of a `lab-command` event: a command from the host page. The element sets `done`.
 * @typedef {{command: import('../../view/commands.js').Command, done?: Promise<void>}} Asked
 */

/** Widths at which style/responsive.css changes the layout. */
const NARROW_PX = 480;
const PHONE_PX = 760;
const WIDE_PX = 1100;

/** Parts of the lab's page in which no key is a shortcut for the shown run. */
const HAS_OWN_KEYS = 'consensus-lab,dialog,:popover-open,[type=radio]';

/** Keys sent by presentation remotes, used when frames are shown as slides. @type {Record<string, string>} */
const CLICKER = { PageUp: 'ArrowLeft', PageDown: 'ArrowRight' };

/** Buttons that are pressed several times in a row on purpose: those that move through something, or send a request. */
const REPEATED = '.walk, .pager, [data-repeats], :is(.compare-bar, .find, .panel-requests) *';

/** A press changes what its button does, so a double click would crash a node and restart it. @param {Event} event */
function ignoreSecondClick(event) {
  const button = /** @type {Element} */ (event.target).closest('button');
  if (/** @type {MouseEvent} */ (event).detail < 2 || !button || button.matches(REPEATED)) return;
  event.preventDefault();
  event.stopPropagation();
}

/** @param {Needs<'host' | 'root' | 'signal' | 'shown' | 'layout' | 'playback' | 'drawing' | 'send'>} needs */
export function listen({ host, root, signal, shown, layout, playback, drawing, send }) {
  const onOwnKey = (/** @type {Event} */ event) => onKey({ shown, send }, /** @type {KeyboardEvent} */ (event));
  root.addEventListener('keydown', onOwnKey, { signal });
  root.addEventListener('click', ignoreSecondClick, { capture: true, signal });
  keepKeys(root, signal);
  layout.toolBody.addEventListener('toggle', () => drawing.request(), { capture: true, signal });
  followBackdrop(host, layout.body, signal);
  const onHidden = () => {
    if (!document.hidden || !playback.isPlaying()) return;
    playback.pause('hidden');
    note(shown, 'Paused while you were away.', 'note', { words: 'Continue', command: { do: 'play' } });
  };
  document.addEventListener('visibilitychange', onHidden, { signal });
  const removePrintout = () => layout.main.querySelector('.printout')?.remove();
  const onPrint = () => {
    if (hasStaticFigure(host) || shown.slides) return;
    if (shown.isSkimmed) {
      playback.pause();
      drawing.sliderMoved(false);
      drawing.draw();
    }
    removePrintout();
    loadedPanes()?.drawPrintout(drawing.scene());
  };
  window.addEventListener('beforeprint', onPrint, { signal });
  window.addEventListener('afterprint', removePrintout, { signal });
  const sizes = new ResizeObserver(() => {
    if (measure({ host, layout, shown })) drawing.request();
  });
  const rail = layout.timeline.querySelector('.rail');
  for (const part of [layout.body, layout.head, layout.bar, rail]) if (part) sizes.observe(part);
  // Lets the host page send commands that have no public method.
  const onCommand = (/** @type {Event} */ event) => {
    const { detail } = /** @type {CustomEvent<Asked>} */ (event);
    detail.done = send(detail.command).then(() => {});
  };
  host.addEventListener('lab-command', onCommand, { signal });
  // Lets the host page export the cards as they are shown.
  const onScene = (/** @type {Event} */ event) =>
    Object.assign(/** @type {CustomEvent} */ (event).detail, { scene: drawing.scene() });
  host.addEventListener('lab-scene', onScene, { signal });
  signal.addEventListener('abort', () => sizes.disconnect());
  watchEdges(Object.values(layout.panes), signal);
  keepClear(root, [layout.bar, layout.toolPanel], signal);
}

/**
 * Also handles the page's key presses while nothing has focus. On the lab's own page, that includes those that the
 * focused control does not need.
 * @param {Needs<'host' | 'signal' | 'shown' | 'send'>} needs
 */
export function listenToPage({ host, signal, shown, send }) {
  const onPageKey = (/** @type {KeyboardEvent} */ event) => {
    const target = /** @type {Element} */ (event.target);
    const isFree = host.hasAttribute('data-framed') ? !target.closest(HAS_OWN_KEYS) : target === document.body;
    if (isFree && !host.hidden) onKey({ shown, send }, event);
  };
  document.addEventListener('keydown', onPageKey, { signal });
}

/**
 * Measures the available space.
 * @param {Needs<'host' | 'layout' | 'shown'>} needs
 * @returns {boolean} whether it has changed
 */
export function measure({ host, layout: { body, head, bar, timeline }, shown }) {
  const { clientWidth: width } = body;
  if (width === 0) return false; // hidden: it keeps its layout until it is shown again
  const style = getComputedStyle(body);
  // With all controls both have the height of their content, and the view gets what they leave.
  for (const [name, part] of Object.entries({ '--head': head, '--bar': bar }))
    body.style.setProperty(name, shown.controls === 'full' ? `${part.offsetHeight}px` : '');
  // An element that grows with its content has space for anything.
  const isGrowing = shown.controls === 'full' || style.getPropertyValue('--lab-height').trim() === 'auto';
  const found = {
    isNarrow: width < NARROW_PX,
    isPhone: width < PHONE_PX,
    isWide: width >= WIDE_PX,
    heightEm: isGrowing ? Infinity : host.clientHeight / Number.parseFloat(style.fontSize),
    timelineWidth: Math.floor(timeline.querySelector('.rail')?.clientWidth || 600),
  };
  const names = /** @type {(keyof typeof found)[]} */ (Object.keys(found));
  const isNew = names.some((name) => shown[name] !== found[name]);
  Object.assign(shown, found);
  return isNew;
}

/** @param {Needs<'shown' | 'send'>} needs @param {KeyboardEvent} event */
function onKey({ shown, send }, event) {
  // Slides have their own keys.
  if (event.defaultPrevented || event.isComposing || shown.slides) return;
  const command = commandFor({
    key: (shown.stops.length > 0 && CLICKER[event.key]) || event.key,
    shift: event.shiftKey,
    isModified: event.ctrlKey || event.altKey || event.metaKey,
    on: controlOf(/** @type {Element} */ (event.composedPath()[0])),
  });
  if (!command || (!shown.hasKeys && command.do !== 'escape')) return;
  // A region that scrolls keeps the keys that scroll it.
  if (command.do !== 'escape') event.preventDefault();
  send(command);
}
