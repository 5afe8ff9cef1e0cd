/**
 * The link from an element to the lab's own page: that page's address comes in, and goes out with the shown run,
 * branch and frame.
 */

import { setAttribute, show } from '../view/dom.js';

/** @import { Needs } from './needs.js' */

/**
 * Without the address of a page there is no link: one like `javascript:` would run what an attribute says.
 * @param {Pick<import('./layout.js').Layout, 'labLink'>} layout
 * @param {string} address - of the lab's page
 */
export function pointAtLab({ labLink }, address) {
  setAttribute(labLink, 'href', address || null);
  const isPage = /^(https?|file):$/.test(labLink.protocol);
  if (!isPage) setAttribute(labLink, 'href', null);
  show(labLink, isPage);
}

/**
 * The fragment is written when somebody reaches for the link: to pack the script with each frame would cost too much.
 * @param {Needs<'layout' | 'playback' | 'showError' | 'signal'>} needs
 * @param {() => Promise<string>} fragment - of the shown moment
 */
export function followMoment({ layout: { labLink }, playback, showError, signal }, fragment) {
  const write = async () => {
    labLink.hash = await fragment();
  };
  // A run that is too long for a link says so at the press.
  for (const name of ['pointerenter', 'pointerdown', 'focus'])
    labLink.addEventListener(name, () => void write().catch(() => {}), { signal });
  const onClick = (/** @type {MouseEvent} */ event) => {
    // With a key held the browser knows where to open it.
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    playback.pause();
    write().then(() => window.open(labLink.href, '_blank', 'noopener'), showError);
  };
  labLink.addEventListener('click', onClick, { signal });
}
