/** Saves a text as a file on the user's machine. */

import { h } from '../../viewer/dom.js';

/** @param {string} text @param {string} name @param {string} type - the media type */
export function download(text, name, type) {
  const url = URL.createObjectURL(new Blob([text], { type }));
  h('a', { href: url, download: name }).click();
  // The download has started by then.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
