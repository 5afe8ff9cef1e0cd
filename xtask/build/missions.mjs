// The missions: the files tests/scenarios/<protocol>/*.mission come in, pkg/missions.json goes out, for the page's
// library. tests/unit/missions.test.mjs plays them, and asks the checker whether their par is right.
//
//   mission   Make d forget e
//   text      What the reader is to bring about.
//   from      4s                        # when it is the reader's turn; 0s where nothing is said
//   allow     cut 1 crash 2             # what may be done by hand, and how often
//   goal      broken one_host           # a property; or a condition, as behind `expect`
//   par       6 shortest                # or fewest, or short
//   because   Why no way with fewer actions is known, where par is short.
//   hint      Which rule is off.        # two of them; the third is the first thing to do
//   show      at 4s cut e               # a way with as many actions as par
//
// All other lines are the script of the run. What the words for par say is what the checker says: “shortest” counts
// every event, so that nothing may happen by itself there; “fewest” and “short” count what is done by hand.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { SCENARIOS, protocolFolders } from './scenario-folders.mjs';
import { ROOT, Stop } from '../shell.mjs';
import { writeList } from './files.mjs';

/** @typedef {import('../../www/engine/messages.js').Mission} Mission */

const LIST = path.join(ROOT, 'pkg', 'missions.json');
/** What “par” may say behind its number. */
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
  // A line that begins with blanks goes on with the one before.
  for (const line of text.replace(/\n[ \t]+/g, ' ').split('\n')) {
    const [, word = '', rest = ''] = /^(\S+)\s+(.*?)\s*$/.exec(line) ?? [];
    if (own[word]) own[word].push(rest.replace(/\s+/g, ' '));
    else if (line.trim() !== '') script.push(line);
  }
  const one = (/** @type {string} */ word) => own[word]?.[0] ?? '';
  const [par = '', proof = ''] = one('par').split(' ');
  const missing = ['mission', 'text', 'allow', 'goal', 'par', 'show'].find((word) => one(word) === '');
  if (missing) throw new Stop(`The mission ${id} has no line “${missing}”.`);
  if (!PROOFS.includes(proof))
    throw new Stop(`The mission ${id} does not say how sure its par is: ${PROOFS.join(', ')}.`);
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

/** All missions, those of the first protocol first, each protocol's in the order of their names. */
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
