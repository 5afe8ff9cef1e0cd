// Reads tests/scenarios/<protocol>/STORIES, the scenarios that the library opens on, in their order:
//
//   story-election | Election: terms, votes and a majority | RequestVote votedFor
//
// The last field has further search terms, such as the names that the protocol's source uses. “Break it” turns off the
// rules of the script's `without` line. A story of a failure has none.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { brokenStoriesOf } from '../../www/lab/engine/script-text.js';
import { Stop } from '../shell.mjs';
import { readText } from './files.mjs';
import { SCENARIOS } from './scenario-folders.mjs';

/**
 * @param {string} folder
 * @returns {[id: string, story: import('../../www/page/library/catalog.js').Story][]}
 */
export function storiesOf(folder) {
  const file = path.join(SCENARIOS, folder, 'STORIES');
  const lines = existsSync(file) ? readText(file).split('\n') : [];
  return lines
    .filter((line) => line.trim() !== '' && !line.startsWith('#'))
    .map((line, place) => {
      const [name, summary, terms = '', ...rest] = line.split('|').map((field) => field.trim());
      if (!summary || rest.length > 0) throw new Stop(`Expected “scenario | summary | terms” in ${file}: ${line}`);
      const script = path.join(SCENARIOS, folder, `${name}.txt`);
      if (!existsSync(script)) throw new Stop(`${file} names “${name}”, which is not a scenario.`);
      const [breaks = [], ...more] = brokenStoriesOf(readText(script));
      if (more.length > 0) throw new Stop(`${script} has several “without” lines, but “Break it” opens only one.`);
      return [`${folder}/${name}`, { place, summary, terms, breaks }];
    });
}
