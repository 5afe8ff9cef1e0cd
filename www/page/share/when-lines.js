/**
 * Proposes `when` lines for a step of a run. They are only candidates: the core says which step each one selects.
 */

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** @typedef {import('../../lab/engine/messages.js').Frame} Frame */

/** A longer value is not quoted whole. */
const VALUE_CHARS_MAX = 40;
/** Trying a candidate plays the run, so only this many conditions are proposed. */
const CONDITIONS_MAX = 6;

/** A time as scripts write it. @param {number} timeMs */
export const scriptTime = (timeMs) => `${Math.ceil(timeMs) / 1000}s`;

/**
 * The candidates for a step, best first. Actions and conditions come before times, because they still select the
 * right step after an edit of the script. The last one is always right.
 * @param {Lab} lab
 * @param {{frame: number, timeMs?: number}} table - its time is later than its step's if a deadline expires then
 * @param {string[]} columns - the ids of the columns that its table is about
 */
export function whenLines(lab, { frame: at, timeMs = 0 }, columns) {
  const frame = lab.frame({ frame: at, since: at - 1 });
  const mark = frame.mark ? [`mark ${frame.mark}`] : [];
  const lines = [
    ...(timeMs > frame.timeMs ? [`at ${scriptTime(timeMs)}`] : []),
    ...(frame.mark === 'failure' ? mark : []),
    ...(frame.isByHand ? [frame.line] : []),
    ...conditionsAt(lab, frame, columns).slice(0, CONDITIONS_MAX),
    ...(frame.mark === 'news' ? [] : mark),
    ...(at === lab.status().frames ? ['at end'] : []),
    ...(lab.frameAt(frame.timeMs, 'all') === at ? [`at ${scriptTime(frame.timeMs)}`] : []),
    `at frame ${at}`,
  ];
  return [...new Set(lines)];
}

/** Conditions on the cells that a step has changed. @param {Lab} lab @param {Frame} frame @param {string[]} preferred */
function conditionsAt({ setup }, { rows }, preferred) {
  const running = rows.filter(({ status }) => status === 'running');
  const rank = (/** @type {{id: string, isDetail: boolean}} */ { id, isDetail }) =>
    preferred.includes(id) ? preferred.indexOf(id) : preferred.length + Number(isDetail);
  const columns = setup.columns.map((column, index) => ({ ...column, index })).sort((a, b) => rank(a) - rank(b));
  return columns.flatMap(({ id, index }) => {
    const row = running.find(({ cells }) => cells[index]?.isChanged);
    if (!row) return [];
    const values = row.cells[index]?.values ?? [];
    const whole = values.join(' ');
    const claim = whole.length > VALUE_CHARS_MAX ? `has ${values.at(-1)}` : `is ${whole || 'nothing'}`;
    const isShared = running.length > 1 && running.every(({ cells }) => cells[index]?.values.join(' ') === whole);
    return [...(isShared ? [`${id} everyone ${claim}`] : []), `${id} ${row.name} ${claim}`];
  });
}
