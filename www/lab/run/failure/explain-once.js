/**
 * Lets the views and the page share the explanation of a failure, which takes many replays.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */

/** The latest that was asked of each lab. @type {WeakMap<Lab, {key: string, result: ReturnType<Lab['explain']>}>} */
const latest = new WeakMap();

/** Like `lab.explain`. An attempt that gives no explanation is not kept. @param {Lab} lab @param {number} frame */
export function explainOnce(lab, frame) {
  const { branch, fingerprint, timeMs } = lab.frame({ frame });
  const key = [branch, frame, fingerprint, timeMs].join();
  const known = latest.get(lab);
  if (known?.key === key) return known.result;
  const result = lab.explain(frame);
  latest.set(lab, { key, result });
  const forget = () => latest.get(lab)?.result === result && latest.delete(lab);
  result.then((explanation) => explanation ?? forget(), forget);
  return result;
}
