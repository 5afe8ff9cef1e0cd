/**
 * Finds when a branch did not work, for the time line. The health of a frame says since when that status has held,
 * so the search goes backwards and needs one answer for each change.
 */

/** From the first frame that does not work to the first that works again, or Infinity. @typedef {{from: number, to: number}} Outage */
/** The frames from `from` to `last` have one status. @typedef {{from: number, last: number, isDown: boolean}} Period */

/**
 * @param {Pick<import('../../engine/messages.js').Lab, 'health'>} lab
 * @returns {(branch: number, last: number) => Outage[]} those up to the frame `last` of the shown branch
 */
export function createOutages(lab) {
  /** In order. @type {Map<number, Period[]>} */
  const known = new Map();
  return (branch, last) => {
    const periods = known.get(branch) ?? [];
    known.set(branch, periods);
    let [frame, index] = [last, periods.length];
    while (frame > 0) {
      const before = periods[index - 1];
      if (before && before.last >= frame) {
        frame = Math.min(frame, before.from - 1);
        index -= 1;
        continue;
      }
      const health = lab.health(frame);
      const from = Math.min(frame, health?.sinceFrame ?? 0);
      if (before && from <= before.last) before.last = frame;
      else {
        const isDown = Boolean(health && health.status !== 'working' && !health.isStarting);
        periods.splice(index, 0, { from, last: frame, isDown });
        frame = from - 1;
      }
    }
    return outagesIn(periods);
  };
}

/** @param {Period[]} periods */
function outagesIn(periods) {
  /** @type {Outage[]} */
  const outages = [];
  for (const period of periods.filter(({ isDown }) => isDown)) {
    const to = period === periods.at(-1) ? Infinity : period.last + 1;
    const before = outages.at(-1);
    if (before?.to === period.from) before.to = to;
    else outages.push({ from: period.from, to });
  }
  return outages;
}
