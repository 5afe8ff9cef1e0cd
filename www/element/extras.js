/**
 * What few readers of an element want, loaded when the first does. It is one file in a bundle: with each further one,
 * what all readers load would fall into more pieces.
 */

export { createComparison } from './compare.js';
export { createSearch } from './find.js';
export { fillShake } from './shake.js';
export { openChapter } from './tour.js';
