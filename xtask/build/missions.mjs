// Reads the missions in tests/scenarios/<protocol>/*.mission and writes pkg/missions.json for the page's library.
// tests/docs/missions.test.mjs plays them and verifies each par with the checker.
//
//   mission   Make d forget e
//   text      What the reader has to achieve.
//   from      4s                        # when the reader takes over; default 0s
//   allow     cut 1 crash 2             # the allowed actions, and how many of each
//   goal      broken one_host           # a property, or a condition as written after `expect`
//   par       6 shortest                # or fewest, or short
//   because   Why no solution with fewer actions is known, if par is `short`.
//   hint      Which rule is off.        # two of them; the third hint is the solution's first action
//   show      at 4s cut e               # a solution with `par` actions
//
// All other lines are the script of the run. The qualifiers of par are the checker's: `shortest` counts every event, so
// nothing may happen automatically in such a mission; `fewest` and `short` count only the reader's actions.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { SCENARIOS, protocolFolders } from './scenario-folders.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { withLf, writeList } from './files.mjs';

/** @typedef {import('../../www/lab/engine/messages.js').Mission} Mission */

const LIST = path.join(ROOT, 'pkg', 'missions.json');
/** The qualifiers that may follow the number in `par`. */
const PROOFS = ['shortest', 'fewest', 'short'];

/**
 * @param {string} id - "raft/1-two-leaders"
 * @param {string} text
 * @returns {Mission}
 */
export function readMission(id, text) {
  /** @type {Record<string, string[]>} */
  const own = { mission: [], text: [], from: [], allow: [], goal: [], par: [], because: [], hint: [], show: [] };
  /** @type {string[]} */
  const script = [];
  // An indented line continues the previous one.
  const lines = withLf(text)
    .replace(/\n[ \t]+/g, ' ')
    .split('\n');
  for (const line of lines) {
    const [, word = '', rest = ''] = /^(\S+)\s+(.*?)\s*$/.exec(line) ?? [];
    if (own[word]) own[word].push(rest.replace(/\s+/g, ' '));
    else if (line.trim() !== '') script.push(line);
  }
  const one = (/** @type {string} */ word) => own[word]?.[0] ?? '';
  const [par = '', proof = ''] = one('par').split(' ');
  const missing = ['mission', 'text', 'allow', 'goal', 'par', 'show'].find((word) => one(word) === '');
  if (missing) throw new Stop(`The mission ${id} has no line “${missing}”.`);
  if (!PROOFS.includes(proof))
    throw new Stop(`The mission ${id} needs one of these after its par: ${PROOFS.join(', ')}.`);
  const allowed = [...one('allow').matchAll(/(\S+) (\d+)/g)].map(([, word = '', count]) => [word, Number(count)]);
  return {
    id,
    title: one('mission'),
    text: one('text'),
    from: one('from') || '0s',
    allowed: Object.fromEntries(allowed),
    goal: one('goal'),
    par: Number(par),
    proof: /** @type {Mission['proof']} */ (proof),
    because: one('because'),
    hints: own['hint'] ?? [],
    show: own['show'] ?? [],
    script: `${script.join('\n')}\n`,
  };
}

/** All missions, ordered by protocol and then by name. */
export function allMissions() {
  return protocolFolders().flatMap((folder) =>
    readdirSync(path.join(SCENARIOS, folder))
      .filter((file) => file.endsWith('.mission'))
      .sort()
      .map((file) =>
        readMission(`${folder}/${path.parse(file).name}`, readFileSync(path.join(SCENARIOS, folder, file), 'utf8')),
      ),
  );
}

/** Writes the list, if it has changed. */
export const listMissions = () => writeList(LIST, allMissions());
