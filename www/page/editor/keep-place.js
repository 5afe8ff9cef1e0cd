/** Keeps an author at the same table of a story while its script changes. */

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */

/** The index of the written table that an element shows, or -1. @param {ConsensusLab} element */
export function placeOf({ lab }) {
  const frame = lab ? scriptedFrame(lab.status()) : 0;
  return tablesOf(lab).findLastIndex((table) => table.frame <= frame);
}

/**
 * The shown frame, or the one at which its branch has left the script's own run. The tables describe only that run.
 * @param {ReturnType<NonNullable<ConsensusLab['lab']>['status']>} status
 */
function scriptedFrame({ frame, branch, branches }) {
  const find = (/** @type {number | null} */ id) => branches.find((one) => one.id === id);
  let shared = frame;
  for (let one = find(branch); one && one.parent !== null; one = find(one.parent)) shared = Math.min(shared, one.fork);
  return shared;
}

/** @param {ConsensusLab} element - has not opened yet @param {number} place */
export function returnTo(element, place) {
  const seek = () => {
    const tables = tablesOf(element.lab);
    const table = tables[Math.min(place, tables.length - 1)];
    if (table) void element.seek(table.frame).catch(() => {});
  };
  element.addEventListener('lab-ready', seek, { once: true });
}

/** @param {ConsensusLab['lab']} lab */
function tablesOf(lab) {
  try {
    return lab?.writtenTables() ?? [];
  } catch {
    // A link opens even if the moment of a table never comes.
    return [];
  }
}
