// Reads tests/scenarios/<protocol>/STORIES, the scenarios that the library opens on, in their order:
//
//   story-election | Election: terms, votes and a majority | vote_once | RequestVote votedFor
//
// The third field has the rules that “Break it” turns off. A story of a failure has none. The last has further search
// terms, such as the names that the protocol's source uses.

import { existsSync } from 'node:fs';
import path from 'node:path';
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
      const [name, summary, rules, terms = '', ...rest] = line.split('|').map((field) => field.trim());
      if (!summary || rest.length > 0)
        throw new Stop(`Expected “scenario | summary | rules | terms” in ${file}: ${line}`);
      if (!existsSync(path.join(SCENARIOS, folder, `${name}.txt`)))
        throw new Stop(`${file} names “${name}”, which is not a scenario.`);
      return [`${folder}/${name}`, { place, summary, terms, breaks: rules ? rules.split(/\s+/) : [] }];
    });
}
