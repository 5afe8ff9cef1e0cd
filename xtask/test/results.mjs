// Counts the results of test programs, and sums up the parts of a run.

/**
 * @typedef {object} Count
 * @property {number} passed
 * @property {number} failed
 * @property {string} [notRun]  why the part, or some of it, could not run
 * @property {Timing[]} [timings]
 * @property {string[]} [reports]  what each failed test has reported
 */

/** @typedef {{name: string, ms: number}} Timing */
/** @typedef {{name: string, count: Count}} Result  of one part */

const SLOWEST_SHOWN = 15;

/**
 * Adds up libtest's closing lines. A failure that no line reports counts too.
 * @param {string} output
 * @param {number} status
 * @param {{mayIgnore?: boolean}} [options]  another run has the ignored tests; otherwise they count as failed
 * @returns {Count}
 */
export function countLibtest(output, status, { mayIgnore = false } = {}) {
  const lines = [...output.matchAll(/^test result: .*?(\d+) passed; (\d+) failed; (\d+) ignored/gm)];
  const { passed, failed } = sum(
    lines.map(([, passed, failed, ignored]) => ({
      passed: Number(passed),
      failed: Number(failed) + (mayIgnore ? 0 : Number(ignored)),
    })),
  );
  const timed = [...output.matchAll(/^test (\S+) .*<([\d.]+)s>$/gm)];
  const timings = timed.map(([, name = '', s]) => ({ name, ms: Number(s) * 1000 }));
  const reports = output.match(/^---- .* stdout ----$[\s\S]*?(?=^---- .* stdout ----$|^failures:$)/gm) ?? [];
  return { passed, failed: failed === 0 && status !== 0 ? 1 : failed, timings, reports };
}

/** The slowest tests of a run, a line each. @param {Result[]} results */
export function slowest(results) {
  return results
    .flatMap(({ name: part, count }) => (count.timings ?? []).map((timing) => ({ part, ...timing })))
    .sort((one, other) => other.ms - one.ms)
    .slice(0, SLOWEST_SHOWN)
    .map(({ part, name, ms }) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${part.padEnd(9)} ${name}\n`)
    .join('');
}

/** Counts a program as one check. @param {{status: number}} outcome @returns {Count} */
export function countExit({ status }) {
  return status === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 };
}

/** @param {Count[]} counts @returns {Count} */
export function sum(counts) {
  const notRun = counts.flatMap((count) => count.notRun ?? []).join('; ');
  const total = (/** @type {'passed' | 'failed'} */ key) => counts.reduce((all, count) => all + count[key], 0);
  const timings = counts.flatMap((count) => count.timings ?? []);
  const reports = counts.flatMap((count) => count.reports ?? []);
  return { passed: total('passed'), failed: total('failed'), timings, reports, ...(notRun ? { notRun } : {}) };
}

/**
 * @param {Result[]} results - of the selected parts
 * @param {string[]} leftOut - the parts that were not selected, and how to run them
 * @returns {{text: string, status: number}} `status`: 1 if something failed, else 2 if something could not run
 */
export function summary(results, leftOut) {
  const checked = results.map(({ count, ...rest }) => {
    const isEmpty = count.passed + count.failed === 0 && !count.notRun;
    return { ...rest, count: isEmpty ? { ...count, notRun: 'it found no tests' } : count };
  });
  const lines = checked.map(({ name, count: { passed, failed, notRun } }) => {
    const ran = `${String(passed).padStart(5)} passed ${String(failed).padStart(3)} failed`;
    if (passed + failed === 0) return `${name.padEnd(12)} not run: ${notRun}`;
    return `${name.padEnd(12)} ${ran}${notRun ? `; partly not run: ${notRun}` : ''}`;
  });
  const { passed, failed, notRun } = sum(checked.map(({ count }) => count));
  const text = [...lines, ...leftOut.map((words) => `not run: ${words}`), '', `${passed} passed, ${failed} failed\n`];
  return { text: text.join('\n'), status: failed > 0 ? 1 : notRun ? 2 : 0 };
}
