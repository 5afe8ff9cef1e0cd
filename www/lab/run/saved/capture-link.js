/**
 * Captures a run as a link, with the settings and fingerprints that let a later version replay and verify it.
 * reopen.js does the reverse.
 */

import { lineOf, linesWithout } from '../../engine/script.js';
import { isUntitledTrace } from '../../engine/script-text.js';
import { withDescription } from '../../text/about.js';
import { coveredColumns } from './journal.js';
import { writeLink } from './link.js';
import { changeComment, isChanged, isScriptsRun, marksOf } from '../time/marks.js';
import { storedPlugin } from '../plugin-code.js';
import { fixedTitle } from '../failure/fixed-title.js';
import { isDecided } from '../failure/verdict.js';

/** @typedef {import('./journal.js').JournalledLab} JournalledLab */

/**
 * The URL fragment that leads to the shown frame. It carries the shown branch only, unless two are being compared.
 * @param {JournalledLab} lab
 * @param {{unit: 'key' | 'all', isFree: boolean, tab: string, hasActions: boolean, removed?: Set<number>,
 *   cards?: import('./kept-cards.js').KeptCards | undefined}} view
 * @param {import('./link.js').Comparison | null} [comparison]
 * @param {{hasSource: boolean}} [content] - without its source, a plug-in's run opens only where that code is open
 * @throws {Error} if the run is too long for a link
 */
export async function captureLink(
  lab,
  { unit, isFree, tab, hasActions, removed, cards },
  comparison = null,
  content = { hasSource: true },
) {
  const status = lab.status();
  const { branch, frame, frames } = status;
  const marks = marksOf(lab);
  // The reader does not get the failing branch, from which this title follows.
  const title = fixedTitle(lab, { status, marks });
  const plain = branchScript(lab);
  const titled = title ? lab.editScript(plain, [{ do: 'line', keyword: 'title', argument: title }]) : plain;
  const written = withDescription(titled, lab.setup.parsed, !isScriptsRun(status, hasActions, marks));
  const script =
    status.outcome.expectations.length > 0 && isChanged(lab, marks) ? written + changeComment(lab, marks) : written;
  const kept = {
    version: lab.setup.version,
    script,
    settings: settingsOf(lab, script),
    frame,
    columns: coveredColumns(lab),
    fingerprint: lab.fingerprint(branch, frame),
    trail: lab.trail(branch, frames),
    unit,
    isFree,
    seen: { frames, isEnded: isDecided(status.outcome), branch: status.branches[branch]?.name ?? '', tab },
    ...storedPlugin(lab.setup, content),
    traceTitle: lab.setup.module === 'trace' && !isUntitledTrace(lab.setup) ? lab.setup.title : undefined,
    // A comparison's saved run has the cards of all branches.
    cards: cards && !comparison ? { ...cards, tables: [cards.tables[branch] ?? null] } : undefined,
  };
  if (!comparison) return writeLink(kept);
  const { captureRun } = await import('./capture.js');
  // The comparison is played with the link's own code.
  const plugin = storedPlugin(lab.setup, { hasSource: false });
  const run = captureRun(lab, { isFree, address: '', tab, unit, removed: [...(removed ?? [])], cards, ...plugin });
  if ('error' in run) throw new Error(`This comparison does not fit into a link: ${run.error}.`);
  return writeLink({ ...kept, comparison: { ...comparison, run: run.text } });
}

/**
 * The script of the shown branch. The core writes each rule separately, so this keeps the run's own `rules` line, which
 * also names the set from which rules count as off.
 * @param {import('../../engine/messages.js').Lab} lab
 */
export function branchScript(lab) {
  const words = lineOf(lab.setup.parsed, 'rules')?.args;
  if (!words) return lab.script();
  const base = words[0] === 'ladder' || words[0] === 'default' ? '' : 'default ';
  return linesWithout(lab.parseScript(lab.script()), ['rules'])
    .flatMap(({ keyword, text }) => (keyword === 'seed' ? [`rules      ${base}${words.join(' ')}`, text] : text))
    .join('\n');
}

/** Whether a link has the tables that the script writes. The core leaves them out of a changed run. @param {JournalledLab} lab */
export function hasStory(lab) {
  return Boolean(lineOf(lab.setup.parsed, 'table') && lineOf(lab.parseScript(lab.script()), 'table'));
}

/** Throws if the script exceeds the limits for scripts. @param {JournalledLab} lab @param {string} script */
function settingsOf(lab, script) {
  try {
    return lab.settingsOf(script);
  } catch (error) {
    const why = /** @type {Error} */ (error).message;
    throw new Error(`This run does not fit into a link. ${why} Download it and share the file.`);
  }
}
