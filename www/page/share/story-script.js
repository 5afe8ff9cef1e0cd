/**
 * Writes a run as a story: its script, with the tables on the screen written out in their generated words.
 *
 * Every script is tried in a temporary lab, so the shown run never changes, and the core confirms that each `when` line
 * selects the step of its table.
 */

import { lineOf, linesWithout, textOf } from '../../engine/script.js';
import { diagnosticOf, loadEngine } from '../../run/open.js';
import { branchScript } from '../../run/saved/capture-link.js';
import { tablesToEnd } from '../../run/time/tables.js';
import { withDescription } from '../../text/about.js';
import { clock, grouped } from '../../text/format.js';
import { scriptTime, whenLines } from './when-lines.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../element/cards/table-series.js').Series} Series */
/** @typedef {import('../../element/cards/table-series.js').Table} Table */
/**
 * A table to write. Its `when` line is the first of `whens`.
 * @typedef {{frame: number, headline: string, text: string, columns: string[], shows: string[], whens: string[]}} Draft
 */

/** A story with more tables is too long to read in a document. */
const TABLES_MAX = 10;
/** The core looks no further for a table. */
const FRAMES_MAX = 50_000;
/** Finding a table blocks the page while the script plays up to it. Beyond this step, a table is named by its number. */
const NEAR_FRAMES_MAX = 5000;
/** The number of an explanation's columns that its tables get, as in `render`. */
const EXPLAINED_COLUMNS = 5;

/**
 * Opens a script with the protocol of another lab, for as long as `use` takes.
 * @template T
 * @param {Pick<Lab, 'setup'>} like
 * @param {string} script
 * @param {(lab: Lab) => T | Promise<T>} use
 * @param {{isChecked?: boolean}} [options] - as for `openLab`
 */
export async function withLab({ setup }, script, use, { isChecked = false } = {}) {
  const { openLab } = await loadEngine();
  const lab = await openLab(script, { engine: 'in-page', isChecked, ...(setup.core ? { core: setup.core } : {}) });
  try {
    return await use(lab);
  } finally {
    lab.dispose();
  }
}

/**
 * @param {Lab} lab
 * @param {Series | undefined} series - the tables on the screen, if it shows any
 * @param {string[]} columns - the ids of those that all of these tables have, or none
 * @returns {Promise<{script: string, note: string}>} `note` says which tables are left out, if any are
 * @throws {Error} before the first step
 */
export async function writeStory(lab, series, columns) {
  const status = lab.status();
  const parsed = lab.parseScript(branchScript(lab));
  const hasVerdict = lineOf(parsed, 'verdict') !== undefined;
  // The core leaves out the verdict and the tables of a run that has been changed.
  const isChanged = lineOf(lab.setup.parsed, 'verdict') ? !hasVerdict : status.branch > 0;
  const described = (/** @type {string} */ script) => withDescription(script, lab.setup.parsed, isChanged);
  if (lineOf(parsed, 'table')) {
    const script = described(textOf(parsed.lines));
    const isValid = await withLab(lab, script, (own) => Boolean(own.writtenTables())).catch(() => false);
    if (isValid) return { script, note: '' };
  }

  const endMs = lineOf(parsed, 'run')?.timeMs ?? -1;
  const isLonger = status.endMs > endMs;
  // Without its verdict, an assertion that fails would make `render` refuse the script.
  const outdated = [...(hasVerdict && !isLonger ? [] : ['expect', 'verdict']), ...(isLonger ? ['run'] : [])];
  const lines = linesWithout(parsed, ['table', '>', ...outdated]);
  const run = isLonger ? `\nrun        ${scriptTime(status.endMs)}` : '';
  const head = described(textOf(lines).trimEnd() + run);
  const recording = textOf(parsed.lines.filter(({ keyword }) => keyword === '>'));
  const scriptOf = (/** @type {Draft[]} */ drafts) =>
    `${[head, ...drafts.map(linesOf), recording].filter(Boolean).join('\n\n')}\n`;

  const onScreen = series?.branch === status.branch && !series.isPending ? series : undefined;
  const { drafts, note } = await withLab(lab, scriptOf([]), (own) => draftTables(own, onScreen, columns));
  await settleWhens(lab, drafts, scriptOf);
  return { script: scriptOf(drafts), note };
}

/** @param {Draft} draft */
function linesOf({ headline, whens, columns, shows, text }) {
  const values = [
    ['table', headline],
    ['when', whens[0] ?? ''],
    ['columns', columns.join(' ')],
    ...shows.map((show) => ['show', show]),
    ['text', text],
  ];
  return values
    .map(([keyword = '', value = '']) => `${keyword.padEnd(10)} ${value.replace(/\s+/g, ' ')}`.trim())
    .filter((line) => line.includes(' '))
    .join('\n');
}

/** @param {Lab} lab - a temporary one @param {Series | undefined} series @param {string[]} shared - columns */
async function draftTables(lab, series, shared) {
  await lab.advance({ untilMs: lab.setup.endMs ?? 0, eventsMax: FRAMES_MAX });
  const status = lab.status();
  /** @type {Table[]} */
  const all = series?.tables.length ? series.tables : tablesToEnd(lab, status).map((frame) => ({ frame, since: 0 }));
  const isPossible = (/** @type {Table} */ { frame }, /** @type {number} */ index) =>
    frame > (all[index - 1]?.frame ?? 0) && frame <= Math.min(status.frames, FRAMES_MAX);
  const chosen = mostImportant(lab, all.filter(isPossible));
  if (chosen.length === 0) throw new Error('Nothing has happened yet. Let the run go on first.');
  const first = shared.length > 0 ? shared : (series?.explanation?.columns.slice(0, EXPLAINED_COLUMNS) ?? []);
  const drafts = chosen.map((table, index) => {
    const { frame, written } = table;
    const caption = lab.caption({ since: chosen[index - 1]?.frame ?? 0, frame });
    const explained = table.headline
      ? { headline: table.headline, text: `${table.text ?? ''} ${table.instead ?? ''}` }
      : null;
    const { headline, text } = written ?? explained ?? caption;
    return {
      frame,
      headline: headline || `Step ${frame}`,
      text,
      // A `columns` line holds for the following tables too.
      columns: written?.columns ?? (index === 0 ? first : []),
      shows: written || explained ? [] : showLines(caption),
      whens: frame > NEAR_FRAMES_MAX ? [`at frame ${frame}`] : whenLines(lab, table, caption.columns),
    };
  });
  const isCut = status.frames >= FRAMES_MAX && status.endMs < (lab.setup.endMs ?? 0);
  const near = all.filter(({ frame }) => frame <= FRAMES_MAX).length;
  const notes = [
    isCut && `A story can show only the first ${grouped(FRAMES_MAX)} steps, which end at ${clock(status.endMs)}.`,
    drafts.length < near &&
      `${isCut ? 'They have' : 'The run has'} ${grouped(near)} tables. These are the ${drafts.length} most important; to add one, write its lines.`,
  ];
  return { drafts, note: notes.filter(Boolean).join(' ') };
}

/** The arrows of a card, as the arguments of `show` lines. @param {import('../../engine/messages.js').Caption} caption */
function showLines({ messages }) {
  return [...new Set(messages.map(([{ kind, from, to }]) => `${kind} ${from} -> ${to}`))];
}

/**
 * Keeps the first table and, unless it is far, the last. Then come the author's, the failures, the faults, the changes of
 * health and the actions.
 * @param {Lab} lab
 * @param {Table[]} tables
 */
function mostImportant(lab, tables) {
  if (tables.length <= TABLES_MAX) return tables;
  const marks = new Map(lab.marks(0).map(({ frame, kind }) => [frame, kind]));
  const ranked = tables.map((table, index) => {
    const mark = marks.get(table.frame);
    const hasNewHealth = (lab.health(table.frame)?.sinceFrame ?? 0) > (tables[index - 1]?.frame ?? 0);
    const reasons = [
      index === 0 || (index === tables.length - 1 && table.frame <= NEAR_FRAMES_MAX),
      table.written || table.headline || mark === 'failure',
      mark === 'fault' || mark === 'repair' || hasNewHealth,
      mark === 'action' || mark === 'leader',
      true,
    ];
    return { table, rank: reasons.findIndex(Boolean) };
  });
  const kept = ranked.sort((one, other) => one.rank - other.rank).slice(0, TABLES_MAX);
  return kept.map(({ table }) => table).sort((one, other) => one.frame - other.frame);
}

/**
 * Drops each table's candidates up to the first with which the core selects its step, and has no doubt about it. Then
 * drops its arrows if the core refuses one, as it does a message that had arrived before the previous table.
 * @param {Lab} lab
 * @param {Draft[]} drafts
 * @param {(drafts: Draft[]) => string} scriptOf
 */
async function settleWhens(lab, drafts, scriptOf) {
  for (const [index, draft] of drafts.entries()) {
    const { frame, whens, shows } = draft;
    const selects = () =>
      withLab(lab, scriptOf(drafts.slice(0, index + 1)), (own) => {
        const table = own.writtenTables()[index];
        return table?.frame === frame && table.warnings.length === 0;
      }).catch((error) => {
        if (diagnosticOf(error)) return false;
        throw error;
      });
    draft.shows = [];
    while (whens.length > 1 && !(await selects())) whens.shift();
    draft.shows = shows;
    if (shows.length > 0 && !(await selects())) draft.shows = [];
  }
}
