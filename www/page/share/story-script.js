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
import { scriptTime, whenLines } from './when-lines.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../element/cards/table-series.js').Series} Series */
/** @typedef {import('../../element/cards/table-series.js').Table} Table */
/**
 * A table to write. Its `when` line is the first of `whens`.
 * @typedef {{frame: number, headline: string, text: string, columns: string[], whens: string[]}} Draft
 */

/** A story with more tables is too long to read in a document. */
const TABLES_MAX = 10;
/** The core looks no further for a table. */
const FRAMES_MAX = 50_000;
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
 * @returns {Promise<{script: string, note: string}>} `note` says which tables are left out, if any are
 * @throws {Error} before the first step, and if no `when` line selects a table's step
 */
export async function writeStory(lab, series) {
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
  const { drafts, count } = await withLab(lab, scriptOf([]), (own) => draftTables(own, onScreen));
  await settleWhens(lab, drafts, scriptOf);
  const note = `The run has ${count} tables. These are the ${drafts.length} most important; to add one, write its lines.`;
  return { script: scriptOf(drafts), note: drafts.length < count ? note : '' };
}

/** @param {Draft} draft */
function linesOf({ headline, whens, columns, text }) {
  const values = { table: headline, when: whens[0] ?? '', columns: columns.join(' '), text };
  return Object.entries(values)
    .map(([keyword, value]) => `${keyword.padEnd(10)} ${value.replace(/\s+/g, ' ')}`.trim())
    .filter((line) => line.includes(' '))
    .join('\n');
}

/** @param {Lab} lab - a temporary one @param {Series | undefined} series */
async function draftTables(lab, series) {
  await lab.advance({ untilMs: lab.setup.endMs ?? 0, eventsMax: FRAMES_MAX });
  const status = lab.status();
  /** @type {Table[]} */
  const all = series?.tables.length ? series.tables : tablesToEnd(lab, status).map((frame) => ({ frame, since: 0 }));
  const isPossible = (/** @type {Table} */ { frame }, /** @type {number} */ index) =>
    frame > (all[index - 1]?.frame ?? 0) && frame <= Math.min(status.frames, FRAMES_MAX);
  const chosen = mostImportant(lab, all.filter(isPossible));
  if (chosen.length === 0) throw new Error('Nothing has happened yet. Let the run go on first.');
  const drafts = chosen.map((table, index) => {
    const { frame, written } = table;
    const caption = lab.caption({ since: chosen[index - 1]?.frame ?? 0, frame });
    const explained = table.headline
      ? { headline: table.headline, text: `${table.text ?? ''} ${table.instead ?? ''}` }
      : null;
    const { headline, text } = written ?? explained ?? caption;
    // A `columns` line holds for the following tables too.
    const columns =
      written?.columns ?? (index === 0 ? series?.explanation?.columns.slice(0, EXPLAINED_COLUMNS) : null) ?? [];
    return {
      frame,
      headline: headline || `Step ${frame}`,
      text,
      columns,
      whens: whenLines(lab, table, caption.columns),
    };
  });
  return { drafts, count: all.length };
}

/**
 * Keeps the first and the last table, and then the author's, the failures, the actions and the recoveries.
 * @param {Lab} lab
 * @param {Table[]} tables
 */
function mostImportant(lab, tables) {
  if (tables.length <= TABLES_MAX) return tables;
  const ranked = tables.map((table, index) => {
    const { mark, isByHand } = lab.frame({ frame: table.frame, isTextOnly: true });
    const { highlight } = lab.caption({ since: tables[index - 1]?.frame ?? 0, frame: table.frame });
    const reasons = [
      index === 0 || index === tables.length - 1,
      table.written || table.headline || mark === 'failure',
      mark === 'fault' || mark === 'repair' || highlight,
      isByHand || mark === 'leader',
      true,
    ];
    return { table, rank: reasons.findIndex(Boolean) };
  });
  const kept = ranked.sort((one, other) => one.rank - other.rank).slice(0, TABLES_MAX);
  return kept.map(({ table }) => table).sort((one, other) => one.frame - other.frame);
}

/**
 * Drops each table's candidates up to the first with which the core selects its step, and has no doubt about it.
 * @param {Lab} lab
 * @param {Draft[]} drafts
 * @param {(drafts: Draft[]) => string} scriptOf
 */
async function settleWhens(lab, drafts, scriptOf) {
  for (const [index, { frame, whens }] of drafts.entries()) {
    const selects = () =>
      withLab(lab, scriptOf(drafts.slice(0, index + 1)), (own) => {
        const table = own.writtenTables()[index];
        return table?.frame === frame && table.warnings.length === 0;
      }).catch((error) => {
        if (diagnosticOf(error)) return false;
        throw error;
      });
    while (!(await selects())) {
      whens.shift();
      if (whens.length === 0) throw new Error(`No “when” line selects step ${frame}, so this run has no story.`);
    }
  }
}
