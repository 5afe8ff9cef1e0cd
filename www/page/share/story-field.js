/**
 * The embed dialog's field with the script of a story, and the buttons that save it.
 */

import { messageOf } from '../../run/open.js';
import { captureLink } from '../../run/saved/capture-link.js';
import { warningsOf } from '../../run/time/written-tables.js';
import { escaped } from '../../text/tables.js';
import { h, setText } from '../../view/dom.js';
import { playStory, withLab, writeStory } from './story-script.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/**
 * @typedef {object} StoryOffer
 * @property {import('../../element/cards/table-series.js').Series | undefined} series - the tables on the screen
 * @property {(lab: Lab, table: import('../../engine/shapes.js').WrittenTable) => Promise<string>} tableOf - as HTML
 * @property {(ending: string, blob: Blob) => void} save
 */

/** @param {Lab} lab - the shown one @param {StoryOffer} offer */
export function createStoryField(lab, { series, tableOf, save }) {
  const field = h('textarea', { name: 'script', rows: 10, spellcheck: 'false' });
  const remarks = h('p', { role: 'status' });
  /** @param {string} text @param {string} ending @param {string} type @param {() => Promise<string> | string} make */
  const saver = (text, ending, type, make) => {
    const button = h('button', { type: 'button', text });
    button.addEventListener('click', async () => {
      try {
        save(ending, new Blob([await make()], { type }));
      } catch (error) {
        setText(remarks, messageOf(error));
      }
    });
    return button;
  };
  const part = h(
    'div',
    { class: 'embed-story' },
    h('label', {}, h('span', { text: 'The script. Reword its title and its “table” and “text” lines.' }), field),
    remarks,
    h(
      'p',
      { class: 'embed-buttons' },
      saver('Save the script', 'txt', 'text/plain', () => field.value),
    ),
  );
  /** Says which tables are left out; undefined until the script is written. @type {string | undefined} */
  let note;

  /** What a snippet needs of the story in the field. Rejects if its script is invalid. */
  async function read() {
    if (note === undefined) {
      const story = await writeStory(lab, series);
      field.value = story.script;
      note = story.note;
    }
    const script = field.value;
    return withLab(lab, script, async (own) => {
      const tables = await playStory(own);
      setText(remarks, [note, ...warningsOf(tables)].join(' ').trim());
      const parts = tables.map(
        async (table) => `<p><b>${escaped(table.headline)}</b> ${escaped(table.text)}</p>${await tableOf(own, table)}`,
      );
      const table = (await Promise.all(parts)).join('\n    ');
      const fragment = await captureLink(own, { unit: 'key', isFree: false, tab: 'over-time', hasActions: false });
      return {
        script,
        table,
        title: own.setup.title,
        sentence: '',
        link: location.href.replace(/#.*$/, '') + fragment,
      };
    });
  }

  return { part, field, read };
}
