// Lessons under Node.js: their runs, and the cards that the element makes of them.

import { readLesson } from '../../www/lab/engine/lab.js';
import { partOf } from '../../www/lab/run/lessons/parts.js';
import { openLab } from './core.mjs';

export { readLesson };

/** The parts of a lesson, each with its `runs`. */
export async function partsOf(text) {
  const parts = [];
  for (const runs of (await readLesson(text)).parts)
    parts.push({ ...(await partOf(runs, (script) => openLab(script, { isChecked: true }))), runs });
  return parts;
}
