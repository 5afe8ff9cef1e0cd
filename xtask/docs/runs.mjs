// Turns the handbook's links to scenarios and lessons into addresses in the lab page.

import path from 'node:path';
import { writeLink } from '../../www/lab/run/saved/link.js';
import { readText } from '../build/files.mjs';
import { ROOT } from '../shell.mjs';

/** The handbook's own plug-in, within docs/ and within the built handbook. Its scenarios are next to it. */
export const PLUGIN = 'handbook/figure-2/figure-2.js';
/** What a link to the plug-in itself opens. */
const NORMAL_RUN = 'handbook/figure-2/normal.txt';

/**
 * @param {string} file - relative to docs/
 * @returns {Promise<string>} the query and fragment with which the lab page opens the file; empty if it cannot
 */
export async function placeInLab(file) {
  const scenario = /^\.\.\/tests\/scenarios\/(?!script\/)(\w+\/[^/]+)\.(txt|lesson)$/.exec(file)?.[1];
  if (scenario) return `#${scenario}`;
  if (file.startsWith('../www/course.html')) return file.slice('../www/'.length);
  if (path.posix.dirname(file) !== path.posix.dirname(PLUGIN)) return '';
  const script = readText(path.join(ROOT, 'docs', file === PLUGIN ? NORMAL_RUN : file));
  // Each node starts in a frame of its own.
  const frame = /^nodes +(.+)/m.exec(script)?.[1]?.split(' ').length ?? 0;
  // The library does not list these scenarios, so the link carries the script.
  const fragment = await writeLink({
    version: '',
    script,
    settings: '',
    frame,
    columns: null,
    fingerprint: '',
    trail: null,
    unit: 'key',
    isFree: false,
    seen: { frames: frame, isEnded: false, branch: '', tab: '' },
  });
  return `?plugin=../handbook/${PLUGIN}${fragment}`;
}
