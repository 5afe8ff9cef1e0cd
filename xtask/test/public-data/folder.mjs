// Validates the folder of public data against the catalog, before anything is built or run.

import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { Stop } from '../../shell.mjs';
import { EMPTY_HISTORY, ETCD_HISTORIES, ITF_TRACES, RAFT_LOG, STORE_HISTORIES, KNOSSOS_HISTORIES } from './catalog.mjs';

/** @typedef {import('./catalog.mjs').History} History */

const SUBFOLDERS = ['histories', 'traces'];
const HINT = 'CONTRIBUTING.md describes the layout and where the data comes from.';

/**
 * @param {string} folder
 * @returns {{histories: History[], unknown: string[]}} the histories, and the files that the catalog lacks
 * @throws {Stop} if the folder or a file of the catalog is missing
 */
export function inspect(folder) {
  for (const required of [folder, ...SUBFOLDERS.map((name) => path.join(folder, name))]) {
    if (!statSync(required, { throwIfNoEntry: false })?.isDirectory())
      throw new Stop(`There is no folder ${required}. ${HINT}`);
  }
  const histories = [...etcdHistories(folder), ...STORE_HISTORIES, ...KNOSSOS_HISTORIES];
  const listed = [...histories, ...ITF_TRACES].map(({ file }) => file);
  const expected = [ETCD_HISTORIES.verdicts, RAFT_LOG, ...listed];
  const present = SUBFOLDERS.flatMap((name) => dataFiles(folder, name));
  const missing = expected.filter((file) => !present.includes(file));
  if (missing.length > 0) throw new Stop(`Missing in ${folder}:\n  ${missing.join('\n  ')}\n${HINT}`);
  return { histories, unknown: present.filter((file) => !expected.includes(file) && file !== EMPTY_HISTORY) };
}

/**
 * The histories that the list of verdicts names; none if the list is missing, which the caller reports.
 * @param {string} folder
 * @returns {History[]}
 */
function etcdHistories(folder) {
  const { verdicts, count, linearizable } = ETCD_HISTORIES;
  const list = path.join(folder, verdicts);
  if (!existsSync(list)) return [];
  const rows = readFileSync(list, 'utf8').trim().split(/\r?\n/).slice(1);
  const histories = rows.map((row, index) => {
    const [, name, verdict] = /^([^,]+),(true|false)$/.exec(row) ?? [];
    if (!name) throw new Stop(`${list}:${index + 2}: expected FILE,true or FILE,false.`);
    return { file: `${path.posix.dirname(verdicts)}/${name}`, isLinearizable: verdict === 'true' };
  });
  const found = histories.filter(({ isLinearizable }) => isLinearizable).length;
  if (histories.length !== count || found !== linearizable) {
    throw new Stop(
      `${list} lists ${histories.length} histories, ${found} linearizable; expected ${count} and ${linearizable}.`,
    );
  }
  return histories;
}

/**
 * All files below a subfolder except notes and hidden files, relative to the data folder.
 * @param {string} folder
 * @param {string} subfolder
 * @returns {string[]}
 */
function dataFiles(folder, subfolder) {
  const names = readdirSync(path.join(folder, subfolder)).filter((name) => !/^\.|\.md$/.test(name));
  return names
    .map((name) => `${subfolder}/${name}`)
    .flatMap((file) => (statSync(path.join(folder, file)).isDirectory() ? dataFiles(folder, file) : [file]));
}
