// Whether the tables of the library's stories show what their headlines say. The protocols declare the columns, so this
// does not trust those declarations: it compares a headline's words with the cells that fit on a card.

import { allScenarios } from '../build/scenarios.mjs';
import { say } from '../shell.mjs';
import { cardMessages } from '../../www/element/card-picture.js';
import { cardColumns } from '../../www/view/parts/card-columns.js';
import { createSurvey, observe, planColumns } from '../../www/view/parts/column-plan.js';

/** @import { Frame, Lab, Setup } from '../../www/engine/messages.js' */

const SHARE_MIN = 0.95;
/** The width of a table when four share a laptop's window, in em. */
const CARD_WIDTH = 24.8;
const FILLERS = new Set(['for', 'to', 'in', 'of', 'on', 'out', 'no', 'the', 'is', 'and']);

/** @returns {Promise<import('./index.mjs').Row[]>} */
export async function tableRows() {
  const { fetch } = globalThis;
  const { openLab } = await import('../../tests/fixture/core.mjs');
  let [all, shown] = [0, 0];
  try {
    for (const { id, text } of allScenarios().filter(({ story }) => story)) {
      const lab = await openLab(text, {});
      await lab.finish();
      let since = 0;
      for (const at of lab.tables()) {
        const { headline, columns } = lab.caption({ since, frame: at });
        const frame = lab.frame({ since, frame: at });
        all += 1;
        if (
          showsCell(lab.setup, frame, headline, columns) ||
          showsMessage(lab, frame, headline) ||
          showsFault(lab.frame({ frame: since }), frame, headline)
        )
          shown += 1;
        else say(`${id}, step ${at}, does not show: ${headline}`);
        since = at;
      }
      lab.dispose();
    }
  } finally {
    // The fixture has replaced it.
    globalThis.fetch = fetch;
  }
  const what = 'tables of the stories that show what their headline names';
  const holds = all > 0 && shown >= SHARE_MIN * all;
  return [{ what, measured: `${shown} of ${all}`, budget: `${100 * SHARE_MIN} %`, holds }];
}

/** The words of a text, without their endings. @param {string} text */
function stems(text) {
  const words = text.toLowerCase().match(/[\p{L}\d#]+/gu) ?? [];
  return words
    .filter((word) => !FILLERS.has(word))
    .map((word) => word.replace(/(?<=...)(ing|(?<=t)ted|ed|es|s|e)$/, ''));
}

/**
 * Whether the headline has the title of a visible column, or a value that a visible cell has gained or lost. A node's
 * name counts as a value only in the row of another node that the headline names, or beside a cell that fails.
 * @param {Setup} setup @param {Frame} frame @param {string} headline @param {string[]} declared
 */
function showsCell(setup, { rows, mark }, headline, declared) {
  const survey = createSurvey(setup);
  observe(survey, setup, rows, [...setup.columns.keys()]);
  const wishes = { columns: [], isCompact: true, ranks: cardColumns(setup, rows, { declared }) };
  const said = new Set(stems(headline));
  const names = rows.flatMap(({ name }) => stems(name));
  return planColumns(setup, survey, wishes, rows, CARD_WIDTH).slots.some(({ index, kind, title }) => {
    const heading = kind === 'sequence' ? `${title} ${setup.appearance.indexPrefix}` : title;
    if (stems(heading).some((word) => said.has(word))) return true;
    return rows.some(({ name, cells }) => {
      const cell = cells[index];
      if (!cell?.isChanged && !cell?.isFailed) return false;
      const [own = ''] = stems(name);
      if (cell.isFailed && mark === 'failure' && said.has(own)) return true;
      const counts = (/** @type {string} */ word) => !names.includes(word) || (word !== own && said.has(own));
      return stems(`${cell.text} ${cell.was ?? ''}`).some((word) => said.has(word) && counts(word));
    });
  });
}

/**
 * Whether the headline is about a status that a row shows as changed, or about links that the picture does.
 * @param {Frame} before @param {Frame} frame @param {string} headline
 */
function showsFault(before, { rows, cuts }, headline) {
  if (/\b(crash|restart|leave|pause|resume|online)/.test(headline)) return rows.some((row) => row.statusWas !== '');
  return /\b(partition|cut|heal|reconnect)/.test(headline) && JSON.stringify(cuts) !== JSON.stringify(before.cuts);
}

/** Whether the picture has a message whose kind and ends are in the headline. @param {Lab} lab @param {Frame} frame @param {string} headline */
function showsMessage(lab, frame, headline) {
  const drawn = cardMessages(lab, frame).filter(
    ({ fate, fateFrame }) => fate === 'in flight' || (fate === 'lost' && fateFrame === frame.frame),
  );
  return drawn.some(({ kind, from, to }) => headline.startsWith(`${kind} from ${from} to ${to} `));
}
