/**
 * Takes what a link or a saved run keeps of the cards from the view state, and puts it back.
 */

/** @typedef {import('../scene.js').Shown} Shown */
/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../run/saved/kept-cards.js').KeptCards} KeptCards */
/** @typedef {import('../../run/saved/kept-cards.js').OwnTable} OwnTable */

/**
 * @param {Lab} lab
 * @param {Shown} shown
 * @param {boolean} [hasStory] - the stored script still has the tables that the run's script writes
 * @returns {KeptCards | undefined} undefined if there is nothing to keep
 */
export function keptCardsOf(lab, shown, hasStory = true) {
  const { seenTables, columnChoice, computed, preferred = [], series } = shown;
  const tables = lab.status().branches.map(({ id }) => {
    const seen = seenTables.get(id);
    if (!seen) return null;
    const { usual, steps, covered = 0, added, showsMain, hasTimes, failure } = seen;
    if (series?.branch === id && !canRecompute(series, seen, hasStory)) {
      const last = series.tables.at(-1)?.frame ?? 0;
      return { ...listed(series.tables), covered: Math.max(covered, last), added: [], showsMain: false, hasTimes };
    }
    const spans = added.map(({ frame, since }) => ({ frame, since }));
    // Without a failure, the reader decides again whether there are main tables.
    const main = showsMain && failure === undefined ? {} : { showsMain, failure };
    return { ...listed(usual), ...(steps && { steps }), covered, added: spans, hasTimes, ...main };
  });
  /** @type {KeptCards['columns']} */
  const columns = [...columnChoice].map(([index, isOn]) => [lab.setup.columns[index]?.id ?? '', isOn]);
  if (!tables.some(Boolean) && columns.length + computed.length === 0) return undefined;
  return { tables, columns, computed, preferred, first: scrolledTo(shown, lab.status().frame) };
}

/** Without words, which a stranger's link could pass off as the engine's. @param {OwnTable} table @returns {OwnTable} */
export const withoutWords = ({ frame, since, timeMs, columns, shared }) => ({ frame, since, timeMs, columns, shared });

/** @param {import('./table-series.js').Table[]} all */
function listed(all) {
  const tables = all.filter(({ frame }, at) => frame !== all[at - 1]?.frame);
  const own = tables.filter(
    ({ since, timeMs, columns }, at) => since !== (tables[at - 1]?.frame ?? 0) || timeMs || columns,
  );
  return { frames: tables.map(({ frame }) => frame), ...(own.length > 0 && { own: own.map(withoutWords) }) };
}

/**
 * Whether a reader can find these tables again. Those of a replay follow the failure of another branch.
 * @param {import('./table-series.js').Series} series @param {import('./table-series.js').Seen} seen @param {boolean} hasStory
 */
function canRecompute({ tables, explanation, steps }, { failure }, hasStory) {
  const isReplay = Boolean(explanation) && !steps && failure === undefined;
  return !isReplay && (hasStory || !tables.some(({ written }) => written));
}

/** The first card in view, if the selected one is not in view. @param {Shown} shown @param {number} frame */
function scrolledTo({ series, strip }, frame) {
  if (!series || series.steps || strip.last < strip.first) return undefined;
  const current = series.tables.findLastIndex((table) => table.frame <= frame);
  const isInView = series.isAtLiveCard
    ? strip.isAtEnd
    : current < 0 || (current >= strip.first && current <= strip.last);
  return isInView ? undefined : strip.first;
}

/**
 * The part of a new view state that follows from stored cards. Computed columns need the lab: see `restoreComputed`.
 * @param {Lab} lab
 * @param {KeptCards} cards
 * @returns {Pick<Shown, 'seenTables' | 'columnChoice' | 'preferred' | 'opensAt'>}
 */
export function restoredCards(lab, { tables, columns, preferred, first }) {
  /** @type {Shown['seenTables']} */
  const seenTables = new Map();
  for (const { id, frames: last } of lab.status().branches) {
    const kept = tables[id];
    if (!kept) continue;
    const { frames, showsMain, hasTimes, failure } = kept;
    const own = new Map(kept.own?.map((table) => [table.frame, withoutWords(table)]));
    const usual = frames
      .filter((frame) => frame <= last)
      .map((frame, at) => own.get(frame) ?? { frame, since: frames[at - 1] ?? 0 });
    // One table for each frame.
    const added = [...new Map(kept.added.map(({ frame, since }) => [frame, { frame, since }])).values()];
    const steps = kept.steps?.filter((frame) => frame > 0 && frame <= last);
    const judged = Math.min(kept.covered, last);
    seenTables.set(id, { usual, steps, extent: '', judged, covered: judged, added, showsMain, hasTimes, failure });
  }
  /** @type {Shown['columnChoice']} */
  const columnChoice = new Map();
  for (const [id, isOn] of columns) {
    const index = lab.setup.columns.findIndex((column) => column.id === id);
    if (index >= 0) columnChoice.set(index, isOn);
  }
  return { seenTables, columnChoice, preferred, opensAt: first };
}
