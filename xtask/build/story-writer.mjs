// `node story-writer.mjs LIST FOLDER`: writes the files of story-files.mjs.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { deckOf } from '../../www/lab/element/cards/deck.js';
import { chooseTables } from '../../www/lab/element/cards/table-series.js';
import { noteUsedColumns } from '../../www/lab/element/table/columns.js';
import { createShown } from '../../www/lab/element/view-state.js';
import { argumentOf, brokenStoriesOf } from '../../www/lab/engine/script-text.js';
import { openWanted } from '../../www/lab/run/open.js';
import { withoutUnseenColumns } from '../../www/lab/run/seen-columns.js';
import { createViewModel } from '../../www/lab/run/view-model.js';
import { plainTitle } from '../../www/lab/text/about.js';

/** A reader who has only just arrived. */
const VIEW = /** @type {const} */ ({
  unit: 'key',
  isFollowing: false,
  positionMs: 0,
  ranMs: Infinity,
  isPlaying: false,
  isLive: false,
  speed: 1,
  rate: 1,
  isUntouched: true,
});

globalThis.fetch = async (url) => new Response(readFileSync(new URL(String(url))));

/**
 * The cards of a script's own tables.
 * @param {string} text
 * @param {string} rules - the element's attribute
 */
async function storyDeck(text, rules) {
  /** @type {import('../../www/lab/run/open.js').Wanted} */
  const wanted = {
    text,
    rules,
    allowsBrokenStory: true,
    startAt: 'end',
    engine: 'in-page',
    fragment: '',
    scenario: null,
    src: null,
    seed: null,
    transport: null,
    frame: null,
    past: null,
    opener: null,
  };
  const opened = await openWanted(wanted, new AbortController().signal);
  const { lab } = opened;
  lab.setup.title = plainTitle(lab.setup);
  const written = lab.writtenTables();
  lab.seek(written[0]?.frame ?? 0);
  const look = /** @type {any} */ ({ tab: 'over-time', controls: 'mini', wanted });
  const shown = createShown(
    { ...opened, isPlaced: false, isPresented: false, wanted, written, stops: [], lesson: undefined, own: null },
    look,
  );
  shown.written = written;
  shown.recorded.add(0);
  for (const table of written) {
    const frame = lab.frame(table);
    shown.rowsMax = Math.max(shown.rowsMax, frame.rows.length);
    noteUsedColumns({ shown, model: { frame } });
  }
  // Nothing is drawn, so the scene needs no layout.
  const scene = /** @type {any} */ ({ lab, shown, model: createViewModel()(lab, VIEW) });
  const deck = await deckOf(scene, chooseTables(scene));
  lab.dispose();
  return { ...deck, cards: deck.cards.map(withoutUnseenColumns) };
}

const [list = '', folder = ''] = process.argv.slice(2);
/** @type {ReturnType<typeof import('./scenarios.mjs').allScenarios>} */
const scenarios = JSON.parse(readFileSync(list, 'utf8'));
for (const { id, protocol, text } of scenarios) {
  if (argumentOf(text, 'table') === undefined) continue;
  /** @type {import('../../www/lab/element/shell/finished-cards.js').StoryFile} */
  const file = { script: text, decks: {} };
  for (const off of [[], ...brokenStoriesOf(text)]) {
    const rules = off
      .map((rule) => `${rule}:off`)
      .sort()
      .join(' ');
    file.decks[rules] = await storyDeck(text, rules).catch((cause) => {
      throw new Error(`The story ${id} cannot be told: ${cause.message}`, { cause });
    });
  }
  mkdirSync(path.join(folder, protocol), { recursive: true });
  writeFileSync(path.join(folder, `${id}.json`), JSON.stringify(file));
}
