/**
 * The embed dialog's field with the script of a story, and the buttons that save the story. A reworded script is a
 * draft, which the dialog shows again for the same story.
 */

import { crc32 } from '../../runtime/crc32.js';
import { messageOf } from '../../lab/run/open.js';
import { warningsOf } from '../../lab/run/time/written-tables.js';
import { h, setText } from '../../viewer/dom.js';
import { listDrafts, saveDraft } from '../storage/drafts.js';
import { cardsSvg } from './cards.js';
import { withLab, writeStory } from './story-script.js';

/**
 * @param {Pick<import('./embed.js').Offer, 'lab' | 'series' | 'columns' | 'cardsIn' | 'save'>} offer
 * @param {() => Promise<import('../../lab/element.js').ConsensusLab>} untilPreviewed - rejects if the script is invalid
 */
export function createStoryField(offer, untilPreviewed) {
  const { lab, save } = offer;
  const field = h('textarea', { name: 'script', rows: 10, spellcheck: 'false', disabled: true });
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
  const reset = h('button', { type: 'button', text: 'Use the generated words', hidden: true });
  const part = h(
    'div',
    { class: 'embed-story' },
    h(
      'label',
      {},
      h('span', { text: 'To embed a story in your own words, reword the “title”, “table” and “text” lines.' }),
      field,
    ),
    remarks,
    h(
      'p',
      { class: 'embed-buttons' },
      saver('Save the script', 'txt', 'text/plain', () => field.value),
      saver('Save as SVG', 'svg', 'image/svg+xml', async () => cardsSvg(await untilPreviewed())),
      reset,
    ),
  );
  /** Says which tables are left out; undefined until the script is written. @type {string | undefined} */
  let note;
  let generated = '';
  let lastText = '';
  let isStored = true;
  const checksum = () => crc32(new TextEncoder().encode(generated));

  /** @param {string} text */
  function begin(text) {
    field.value = text;
    lastText = field.value;
    reset.hidden = text === generated;
  }

  field.addEventListener('input', () => {
    isStored = saveDraft({ kind: 'story', text: field.value, of: checksum() }, lastText);
    lastText = field.value;
    reset.hidden = lastText === generated;
  });
  reset.addEventListener('click', () => {
    begin(generated);
    field.focus();
    field.dispatchEvent(new Event('change'));
  });

  /** The script in the field, which the first call writes. Rejects unless it is a valid story. */
  async function read() {
    if (note === undefined) {
      setText(remarks, 'Writing the tables …');
      const story = await writeStory(offer).finally(() => setText(remarks, ''));
      generated = story.script;
      const of = checksum();
      begin(listDrafts('story').find((draft) => draft.of === of)?.text ?? generated);
      field.disabled = false;
      note = story.note;
    }
    const script = field.value;
    const tables = await withLab(lab, script, (own) => own.writtenTables() ?? [], { isChecked: true });
    if (tables.length === 0) throw new Error('A story needs a table, such as “table The end” and “when at end”.');
    const unstored = isStored ? [] : ['The browser cannot store your words. Save the script before you close this.'];
    setText(remarks, [...unstored, note, ...warningsOf(tables)].join(' ').trim());
    return script;
  }

  return { part, field, read, isReworded: () => field.value !== generated };
}
