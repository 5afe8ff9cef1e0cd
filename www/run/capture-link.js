/**
 * Captures a run as a link, with the settings and fingerprints that let a later version replay and verify it.
 * reopen.js does the reverse.
 */

import { withDescription } from '../text/about.js';
import { writeLink } from './link.js';
import { changeComment, isChanged, isScriptsRun } from './marks.js';
import { storedPlugin } from './plugin-code.js';
import { isDecided } from './verdict.js';

/** @typedef {import('./journal.js').JournalledLab} JournalledLab */

/**
 * The URL fragment that leads to the shown frame. It carries the shown branch only, unless two are being compared.
 * @param {JournalledLab} lab
 * @param {{unit: 'key' | 'all', isFree: boolean, tab: string, hasActions: boolean, removed?: Set<number>}} view
 * @param {import('./link.js').Comparison | null} [comparison]
 * @throws {Error} if the run is too long for a link
 */
export async function captureLink(lab, { unit, isFree, tab, hasActions, removed }, comparison = null) {
  const status = lab.status();
  const { branch, frame, frames } = status;
  const [marks, own] = [lab.marks(0), lab.setup.script];
  const written = withDescription(withRulesOf(lab.script(), own), own, !isScriptsRun(status, hasActions, marks));
  const script =
    status.outcome.expectations.length > 0 && isChanged(lab, marks) ? written + changeComment(lab, marks) : written;
  const { columns, at, trail } = lab.fingerprints;
  const kept = {
    version: lab.setup.version,
    script,
    settings: settingsOf(lab, script),
    frame,
    columns,
    fingerprint: at(branch, frame),
    trail: trail(branch, frames),
    unit,
    isFree,
    seen: { frames, isEnded: isDecided(status.outcome), branch: status.branches[branch]?.name ?? '', tab },
    ...storedPlugin(lab.setup),
  };
  if (!comparison) return writeLink(kept);
  const { captureRun } = await import('./capture.js');
  const run = captureRun(lab, { isFree, address: '', tab, unit, removed: [...(removed ?? [])] });
  if ('error' in run) throw new Error(`This comparison does not fit into a link: ${run.error}.`);
  return writeLink({ ...kept, comparison: { ...comparison, run: run.text } });
}

/**
 * The core writes each rule separately. The script's own line also names the set from which rules count as off.
 * @param {string} written
 * @param {string} own
 */
export function withRulesOf(written, own) {
  const words = /^[ \t]*rules[ \t]+([^#\r\n]*)/m.exec(own)?.[1];
  if (words === undefined) return written;
  const line = `rules      ${/^(ladder|default)\b/.test(words) ? '' : 'default '}${words.trim()}\n`;
  return written.replace(/^rules .*\n/m, '').replace(/^seed /m, (seed) => line + seed);
}

/** Throws if the script exceeds the limits for scripts. @param {JournalledLab} lab @param {string} script */
function settingsOf(lab, script) {
  try {
    return lab.settingsOf?.(script) ?? '';
  } catch (error) {
    const why = /** @type {Error} */ (error).message;
    throw new Error(`This run does not fit into a link. ${why} Download it and share the file.`);
  }
}
