/**
 * The "Open in the lab" link, which opens the current run, branch and frame on the full lab page.
 */

import { setAttribute, show } from '../../../viewer/dom.js';

/** @import { Needs } from '../needs.js' */

/**
 * Sets the link's target. Only http, https and file URLs are accepted: a `javascript:` URL would execute the attribute.
 * @param {Pick<import('../layout.js').Layout, 'labLink'>} layout
 * @param {string} address - the URL of the lab page
 */
export function pointAtLab({ labLink }, address) {
  setAttribute(labLink, 'href', address || null);
  const isPage = /^(https?|file):$/.test(labLink.protocol);
  if (!isPage) setAttribute(labLink, 'href', null);
  show(labLink, isPage);
}

/**
 * Updates the fragment on hover, focus or click. Compressing the script on every frame would be too expensive.
 * @param {Needs<'layout' | 'playback' | 'showError' | 'signal'>} needs
 * @param {() => Promise<string>} fragment - returns the fragment for the current frame
 */
export function followMoment({ layout: { labLink }, playback, showError, signal }, fragment) {
  const write = async () => {
    labLink.hash = await fragment();
  };
  // If the run is too long for a link, the error is reported on click.
  for (const name of ['pointerenter', 'pointerdown', 'focus'])
    labLink.addEventListener(name, () => void write().catch(() => {}), { signal });
  const onClick = (/** @type {MouseEvent} */ event) => {
    // Leave modified clicks to the browser.
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    playback.pause();
    write().then(() => window.open(labLink.href, '_blank', 'noopener'), showError);
  };
  labLink.addEventListener('click', onClick, { signal });
}
