/**
 * What few readers of an element want, loaded when the first does. It is one file in a bundle: with each further one,
 * what all readers load would fall into more pieces.
 */

export { compareAt, compareBranches } from './compare.js';
export { fillShake, toHit, toggleFind } from './find.js';
export { openChapter } from './tour.js';
