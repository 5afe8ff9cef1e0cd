// Collects the predefined scenarios in tests/scenarios/<protocol>/. Writes pkg/scenarios.json for the page's menu, and
// one file per scenario for embedded elements. Only the title, protocol and verdict are extracted here; the core
// parses the scripts.

import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readText } from './files.mjs';
import { listLessons } from './lessons.mjs';
import { ROOT } from '../shell.mjs';
import { protocolFolders } from './scenario-folders.mjs';
import { storiesOf } from './stories.mjs';

const SCENARIOS = path.join(ROOT, 'tests', 'scenarios');
export const LIST = path.join(ROOT, 'pkg', 'scenarios.json');
const FILES = path.join(ROOT, 'pkg', 'scenarios');

/**
 * @param {string} text
 * @param {string} word
 * @returns {string} the rest of the first line that starts with `word`, or an empty string
 */
function lineOf(text, word) {
  return text.match(new RegExp(`^[ \\t]*${word}[ \\t]+([^#\\n\\r]*)`, 'm'))?.[1]?.trim() ?? '';
}

/**
 * Adds each scenario's group title. The prefix of the file name selects the group, and the folder's GROUPS file maps
 * prefixes to titles.
 * @template {{id: string}} S
 * @param {string} folder
 * @param {S[]} scenarios
 */
function withGroups(folder, scenarios) {
  const file = path.join(SCENARIOS, folder, 'GROUPS');
  const lines = existsSync(file) ? readText(file).split('\n') : [];
  const titles = new Map(lines.map((line) => [line.split(/\s/)[0], line.replace(/^\S+\s+/, '').trim()]));
  return scenarios.map((scenario) => ({
    ...scenario,
    group: titles.get(scenario.id.split('/')[1]?.split('-')[0]) ?? '',
  }));
}

/** All scenarios of the library. */
export function allScenarios() {
  const folders = existsSync(SCENARIOS) ? readdirSync(SCENARIOS, { withFileTypes: true }) : [];
  const order = protocolFolders();
  const stories = new Map(order.flatMap(storiesOf));
  return folders
    .filter((entry) => entry.isDirectory())
    .sort((one, other) => order.indexOf(one.name) - order.indexOf(other.name))
    .flatMap(({ name: folder }) =>
      withGroups(
        folder,
        readdirSync(path.join(SCENARIOS, folder))
          .filter((file) => file.endsWith('.txt'))
          .sort()
          .map((file) => {
            const text = readText(path.join(SCENARIOS, folder, file));
            const id = `${folder}/${file.slice(0, -'.txt'.length)}`;
            return {
              id,
              title: lineOf(text, 'title'),
              protocol: lineOf(text, 'protocol'),
              verdict: lineOf(text, 'verdict'),
              text,
              story: stories.get(id),
            };
          })
          .filter(({ protocol }) => protocol === folder),
      ),
    );
}

/** Writes the list, and that of the lessons, if they have changed. */
export function listScenarios() {
  listLessons();
  const scenarios = allScenarios();
  const list = `${JSON.stringify(scenarios)}\n`;
  if (existsSync(LIST) && existsSync(FILES) && readFileSync(LIST, 'utf8') === list) return;
  rmSync(FILES, { recursive: true, force: true });
  for (const { id, text } of scenarios) {
    const file = path.join(FILES, `${id}.txt`);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  writeFileSync(LIST, list);
}
