/**
 * Rarely used features, loaded on first use. They share one entry point, because each additional one would split the
 * common code into more chunks.
 */

export { createComparison } from './views/compare.js';
export { createSearch } from './views/find.js';
export { buildRandomFaults } from './tools/random-faults.js';
export { openLesson } from './lesson/lesson.js';
export { presentRun } from './lesson/presentation.js';
