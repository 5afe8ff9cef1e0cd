/** In the present of a real-time cluster, disables the controls for what only the simulator can do, and says why. */

import { commandOf, setAttribute } from '../../../viewer/dom.js';

/** @import { Follower } from '../../engine/messages.js' */

const FORM_REASON = 'Only the simulator can do this. Click an earlier place on the time line to try it.';
/** Each message in flight has lines of its own, so the cache is emptied at this size. */
const LINES_MAX = 1000;

/** @param {Follower} follower @param {string} line @returns {string} empty unless only the simulator has the action */
export function whyNotReal(follower, line) {
  try {
    const order = follower.order(line);
    return order.kind === 'simulated' ? order.reason : '';
  } catch {
    // The simulator would refuse it too, and a click says why.
    return '';
  }
}

/**
 * A button is judged by its line. A form has no line yet, so its view marks it with `data-simulated`.
 * @param {Follower} follower
 * @returns {(scene: import('../scene.js').Scene) => void} to be called after each drawing
 */
export function simulatorOnly(follower) {
  /** @type {Map<string, string>} */
  const reasons = new Map();
  /** The controls that were disabled here, with the titles that they had. @type {WeakMap<Element, string | null>} */
  const ownTitles = new WeakMap();

  /** @param {Element} control */
  function reasonOf(control) {
    if (control.closest('[data-simulated]')) return FORM_REASON;
    const line = commandOf(control);
    if (typeof line !== 'string') return '';
    if (reasons.size >= LINES_MAX) reasons.clear();
    if (!reasons.has(line)) reasons.set(line, whyNotReal(follower, line));
    return reasons.get(line) ?? '';
  }

  /** A control that its own view has disabled stays so. @param {Element} control @param {string} reason */
  function disable(control, reason) {
    if (ownTitles.has(control) || control.hasAttribute('disabled')) return;
    ownTitles.set(control, control.getAttribute('title'));
    setAttribute(control, 'disabled', true);
    setAttribute(control, 'title', reason);
    setAttribute(control, 'data-unreal', reason);
  }

  /** @param {Element} control */
  function restore(control) {
    if (!ownTitles.has(control)) return;
    setAttribute(control, 'disabled', false);
    setAttribute(control, 'title', ownTitles.get(control) ?? false);
    setAttribute(control, 'data-unreal', false);
    ownTitles.delete(control);
  }

  return ({ lab, layout }) => {
    const isPresent = Boolean(lab.realTime?.isAtPresent());
    const root = /** @type {ShadowRoot} */ (layout.body.getRootNode());
    setAttribute(layout.panels['random-faults'].body, 'data-simulated', true);
    for (const form of root.querySelectorAll('[data-simulated]'))
      setAttribute(form, 'data-unreal', isPresent && FORM_REASON);
    for (const control of root.querySelectorAll('button, [data-simulated] :is(input, select)')) {
      const reason = isPresent ? reasonOf(control) : '';
      if (reason) disable(control, reason);
      else restore(control);
    }
  };
}
