/** Turns a failing run into a script that `consensus-lab test` replays: it fails with the bug, and passes with the fix. */

import { linesWithout, textOf } from '../../lab/engine/script.js';
import { branchScript } from '../../lab/run/saved/capture-link.js';

/** Only with this mark does the command skip the lines that a fix makes impossible. */
const markOf = (/** @type {string} */ property) => `# origin: search property=${property}\n`;
const END = 'verdict    holds\n';

/**
 * @param {import('../../lab/run/saved/journal.js').JournalledLab} lab
 * @param {import('./verdict.js').Failure | null} failure - null for a counterexample that no longer fails
 */
export function testOf(lab, failure) {
  const { parsed } = lab.setup;
  const isExpected = lab.status().outcome.status === 'broken';
  if (!failure?.property || (parsed.finding && isExpected && lab.actions().length === 0)) {
    // The script as it was given also has the lines that this code skips.
    const script = parsed.finding && lab.actions().length === 0 ? parsed : lab.parseScript(branchScript(lab));
    const lines = linesWithout(script, parsed.finding ? ['verdict'] : ['title', 'verdict']).map(
      ({ keyword, args, text }) => ({
        text: keyword === 'expect' && args[0] === 'broken' ? `expect     ${args.slice(1).join(' ')}` : text,
      }),
    );
    const title = parsed.finding ? '' : 'title      assertion breaks\n';
    const mark = script === parsed ? '' : markOf(parsed.title.at(-1)?.property ?? 'assertion');
    return `${mark}${title}${textOf(lines).trimEnd()}\n${END}`;
  }
  const { property, frame, timeMs } = failure;
  const lines = linesWithout(lab.parseScript(branchScript(lab)), ['', 'title', 'run', 'expect', 'verdict', 'table']);
  const needed = lines.filter(
    (line) => line.keyword !== 'at' || ((line.timeMs ?? 0) <= timeMs && (line.frame ?? 0) <= frame),
  );
  const end = `run        ${timeMs}ms\nexpect     property ${property}\n${END}`;
  return `${markOf(property)}title      ${property} breaks\n${textOf(needed)}\n${end}`;
}
