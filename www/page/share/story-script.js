/**
 * Writes a run as a story: its script, with the tables on the screen written out in their generated words.
 *
 * Every script is tried in a temporary lab, so the shown run never changes, and the core confirms that each `when` line
 * selects the step of its table.
 */

import { lineOf, linesWithout, textOf } from '../../lab/engine/script.js';
import { diagnosticOf, loadEngine } from '../../lab/run/open.js';
import { branchScript } from '../../lab/run/saved/capture-link.js';
import { withDescription } from '../../lab/text/about.js';
import { clock, grouped } from '../../lab/text/format.js';
import { scriptTime, whenLines } from './when-lines.js';
import { marksOf } from '../../lab/run/time/marks.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** @typedef {import('../../lab/element/cards/table-series.js').Series} Series */
/** @typedef {import('../../lab/element/cards/table-series.js').Table} Table */
/** @typedef {import('../../viewer/cards/card.js').Card} Card */
/** @typedef {Pick<import('./embed.js').Offer, 'lab' | 'series' | 'columns' | 'cardsIn'>} Source */
/**
 * A table to write. Its `when` line is the first of `whens`.
 * @typedef {{frame: number, headline: string, text: string, columns: string[], shows: string[], failed: string,
 *   whens: string[]}} Draft
 */

/** As many as a script can have. */
const TABLES_MAX = 100;
/** Of a run with more, the story has only this many, which can be read in a document. */
const MAIN_TABLES = 10;
/** The core looks no further for a table. */
const FRAMES_MAX = 50_000;
/** Trying a `when` line plays the script up to its table. Beyond this step, a table is named by its number. */
const NEAR_FRAMES_MAX = 5000;
/** So are the remaining tables, once those trials have played so many steps. */
const TRIED_FRAMES_MAX = 50_000;
/** A story shows all its columns even where they do not fit, so a failure's table gets at most this many. */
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
 * @param {Source} source
 * @returns {Promise<{script: string, note: string}>} `note` says which tables are left out, if any are
 * @throws {Error} before the first step
 */
export async function writeStory(source) {
  const { lab, series } = source;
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
  const { drafts, note } = await withLab(lab, scriptOf([]), (own) =>
    draftTables({ ...source, lab: own, series: onScreen }),
  );
  await settleWhens(lab, drafts, scriptOf);
  await settleShows(lab, drafts, scriptOf);
  return { script: scriptOf(drafts), note };
}

/** @param {Draft} draft */
function linesOf({ headline, whens, columns, shows, failed, text }) {
  const values = [
    ['table', headline],
    ['when', whens[0] ?? ''],
    ['columns', columns.join(' ')],
    ...shows.map((show) => ['show', show]),
    ['failed', failed],
    ['text', text],
  ];
  return values
    .map(([keyword = '', value = '']) => `${keyword.padEnd(10)} ${value.replace(/\s+/g, ' ')}`.trim())
    .filter((line) => line.includes(' '))
    .join('\n');
}

/** @param {Source} source - with a temporary lab */
async function draftTables({ lab, series, columns: shared, cardsIn }) {
  await lab.advance({ untilMs: lab.setup.endMs ?? 0, eventsMax: FRAMES_MAX });
  const status = lab.status();
  /** @type {Table[]} */
  const all = series?.tables.length
    ? series.tables
    : lab.newTables({ isEnded: true }).frames.map((frame) => ({ frame, since: 0 }));
  const isPossible = (/** @type {Table} */ { frame }, /** @type {number} */ index) =>
    frame > (all[index - 1]?.frame ?? 0) && frame <= Math.min(status.frames, FRAMES_MAX);
  const chosen = mostImportant(lab, all.filter(isPossible));
  if (chosen.length === 0) throw new Error('Nothing has happened yet. Let the run go on first.');
  const isWhole = chosen.length === series?.tables.length;
  const tables = isWhole ? chosen : chosen.map((table, index) => ({ ...table, since: chosen[index - 1]?.frame ?? 0 }));
  const mainCount = chosen.filter((table) => all.indexOf(table) < (series?.mainCount ?? 0)).length;
  const cards = await cardsIn(series?.tables.length ? null : lab, { ...series, tables, mainCount });
  let columnsAbove = '';
  const drafts = cards.map((card, index) => {
    const table = tables[index] ?? card;
    const { frame, headline, text, instead, health } = card;
    const columns = tables[index]?.written?.columns ?? (index < mainCount ? mainColumns(card, lab) : shared);
    // A `columns` line holds for the following tables too.
    const isRepeated = columns.join() === columnsAbove;
    columnsAbove = columns.join();
    const label = instead && card.badge?.kind === 'turn' ? `${card.badge.text}: ` : '';
    return {
      frame,
      headline: label + (headline || `Step ${frame}`),
      text: [text, instead, health && `${health.headline}. ${health.text}`].filter(Boolean).join(' '),
      columns: isRepeated ? [] : columns,
      shows: showLines(card),
      failed: failedLine(card, lab),
      whens: frame > NEAR_FRAMES_MAX ? [`at frame ${frame}`] : whenLines(lab, table, lab.caption(table).columns),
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

/** The columns of a card that a script can name, from left to right. @param {Card} card @param {Lab} lab */
function namedColumns({ shown, columns }, { setup }) {
  const all = shown.map((column) => ({ ...column, id: columns[column.index]?.id }));
  return all.flatMap(({ id, ...column }) =>
    id && setup.columns.some((own) => own.id === id) ? { ...column, id } : [],
  );
}

/** The ids of its most important ones. @param {Card} card @param {Lab} lab */
function mainColumns(card, lab) {
  const all = namedColumns(card, lab);
  const main = all.toSorted((one, other) => one.rank - other.rank).slice(0, EXPLAINED_COLUMNS);
  return all.filter((column) => main.includes(column)).map(({ id }) => id);
}

/** The red cells of a violation, as the arguments of a `failed` line. That can name one column. @param {Card} card @param {Lab} lab */
function failedLine(card, lab) {
  const lines = namedColumns(card, lab).flatMap(({ id, index }) => {
    const names = card.rows.flatMap(({ name, cells }) => (cells[index]?.isFailed ? name : []));
    return names.length > 0 ? `${id} ${names.join(' ')}` : [];
  });
  return card.badge?.kind === 'violation' && lines.length === 1 ? lines.join() : '';
}

/** The arrows of a card, as the arguments of `show` lines. @param {Card} card */
function showLines({ messages, arrows }) {
  const drawn = arrows.flatMap(({ message }) => messages[message] ?? []);
  return [...new Set(drawn.map(({ kind, from, to }) => `${kind} ${from} -> ${to}`))];
}

/**
 * Keeps the first table and, unless it is far, the last. Then come the author's, the failures, the faults, the changes of
 * health and the actions.
 * @param {Lab} lab
 * @param {Table[]} tables
 */
function mostImportant(lab, tables) {
  if (tables.length <= TABLES_MAX) return tables;
  const marks = new Map(marksOf(lab).map(({ frame, kind }) => [frame, kind]));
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
  const kept = ranked.sort((one, other) => one.rank - other.rank).slice(0, MAIN_TABLES);
  return kept.map(({ table }) => table).sort((one, other) => one.frame - other.frame);
}

/**
 * A script's own tables, or the core's reason to refuse them.
 * @param {Lab} lab
 * @param {string} script
 */
function tryTables(lab, script) {
  return withLab(lab, script, (own) => own.writtenTables()).catch((error) => {
    const refusal = diagnosticOf(error);
    if (!refusal) throw error;
    return refusal;
  });
}

/**
 * Drops each table's candidates up to the first with which the core selects its step, and has no doubt about it.
 * @param {Lab} lab
 * @param {Draft[]} drafts
 * @param {(drafts: Draft[]) => string} scriptOf
 */
async function settleWhens(lab, drafts, scriptOf) {
  const bare = drafts.map((draft) => ({ ...draft, shows: [] }));
  let played = 0;
  for (const [index, { frame, whens }] of bare.entries()) {
    const selects = async () => {
      played += frame;
      const tables = await tryTables(lab, scriptOf(bare.slice(0, index + 1)));
      return Array.isArray(tables) && tables[index]?.frame === frame && tables[index].warnings.length === 0;
    };
    // The copy has the same list.
    while (whens.length > 1 && (played > TRIED_FRAMES_MAX || !(await selects()))) whens.shift();
  }
}

/**
 * Drops each arrow that the core refuses, as it does a message that had arrived before the previous table.
 * @param {Lab} lab
 * @param {Draft[]} drafts
 * @param {(drafts: Draft[]) => string} scriptOf
 */
async function settleShows(lab, drafts, scriptOf) {
  for (;;) {
    const script = scriptOf(drafts);
    const refusal = await tryTables(lab, script);
    if (Array.isArray(refusal)) return;
    const lines = lab.parseScript(script).lines.slice(0, refusal.line ?? 0);
    const start = lines.findLastIndex(({ keyword }) => keyword === 'table');
    const count = (/** @type {string} */ word, from = 0) =>
      lines.slice(from).filter(({ keyword }) => keyword === word).length;
    const draft = lines.at(-1)?.keyword === 'show' ? drafts[count('table') - 1] : undefined;
    // The dialog reports any other error at its line.
    if (!draft) return;
    draft.shows.splice(count('show', start) - 1, 1);
  }
}
