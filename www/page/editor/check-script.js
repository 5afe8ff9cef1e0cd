/** Tries a script in a temporary lab, so that an invalid one does not replace the shown run. */

import { pageCore } from '../runs/core-query.js';
import { brokenStoriesOf, isLesson } from '../../lab/engine/script-text.js';
import { diagnosticOf, loadEngine, messageOf } from '../../lab/run/open.js';

/**
 * @param {string} text
 * @returns {Promise<{message: string, where: string, detail: ReturnType<typeof diagnosticOf>} | null>} null if it can
 *   be run; `where` is a prefix such as "Line 3, column 7: ", or ''
 */
export async function errorIn(text) {
  try {
    const { checkLesson, openLab } = await loadEngine();
    for (const script of await scriptsIn(text)) {
      const lab = await openLab(script, { engine: 'in-page', core: pageCore(), isChecked: true });
      try {
        lab.writtenTables();
      } finally {
        lab.dispose();
      }
    }
    if (isLesson(text)) await checkLesson(text, pageCore());
    return null;
  } catch (error) {
    const detail = diagnosticOf(error);
    const where = detail?.line ? `Line ${detail.line}${detail.column ? `, column ${detail.column}` : ''}: ` : '';
    return { message: messageOf(error), where, detail };
  }
}

/** The runs of a lesson, or a script and its broken stories. @param {string} text */
async function scriptsIn(text) {
  const { editScript, readLesson } = await loadEngine();
  if (isLesson(text)) return (await readLesson(text, pageCore())).parts.flat().map(({ script }) => script);
  const broken = brokenStoriesOf(text).map((ids) => editScript(text, [{ do: 'broken-story', ids }], pageCore()));
  return [text, ...(await Promise.all(broken))];
}
