/**
 * Suggests actions to try at a frame, each with a label and a script line. It is protocol-independent: a node counts as
 * a leader if one of its cells has the `leader` tone.
 */

import { awaitedRole, leadingCell as leads, piecesOf, targetsOf } from '../run/request-defaults.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {{command: import('../view/dom.js').Command, title: string, help: string}} Suggestion */

const SUGGESTIONS_MAX = 4;

/**
 * @param {Pick<Frame, 'rows' | 'cuts'>} frame
 * @param {Pick<import('../engine/messages.js').Setup, 'requests'>['requests']} [requests]
 * @param {import('../engine/messages.js').ScriptAction[]} [lines] - the script's actions and those so far
 * @param {{roles?: string[], isPlaying?: boolean, hasPanel?: boolean, parts?: import('../engine/messages.js').Part[]}} [run] -
 *   `hasPanel`: the tool panel is shown, which partitions and heals
 * @returns {Suggestion[]}
 */
export function suggest(
  { rows, cuts },
  requests = [],
  lines = [],
  { roles = [], isPlaying = false, hasPanel = false, parts } = {},
) {
  const running = rows.filter((row) => row.status === 'running');
  const leader = running.find(leads);
  const isDown = rows.find((row) => row.status === 'crashed');
  /** @type {Suggestion[]} */
  const all = [];
  if (isDown)
    all.push({
      command: `restart ${isDown.name}`,
      title: `Restart ${isDown.name}`,
      help: 'It restarts from its disk.',
    });
  if (leader && running.length > 1) {
    const role = leads(leader)?.values[0] ?? 'leader';
    all.push({
      command: `crash ${leader.name}`,
      title: `Crash ${leader.name}, ${running.filter(leads).length > 1 ? 'a' : 'the'} ${role}`,
      help: 'See how long the others take to notice, and who takes its place.',
    });
  }
  const awaited = awaitedRole({ roles }, { rows });
  if (!awaited) all.push(...requestSuggestions(requests, { rows: running, lines, parts }));
  else if (!isPlaying && running.length > 0)
    all.push({
      command: { do: 'play' },
      title: `Wait for a ${awaited}`,
      help: `Plays on. Requests need a ${awaited}.`,
    });
  if (hasPanel) return all;
  const sides = sidesOf(rows);
  if (cuts.length > 0) {
    all.push({ command: 'merge', title: 'Heal the network', help: 'All links work again.' });
  } else if (sides) {
    const { one, other, hasMajority } = sides;
    const where = `${one.join(', ')} on one side, ${other.join(', ')} on the other`;
    all.push({
      command: `partition ${one.join(' ')} | ${other.join(' ')}`,
      title: `Partition ${one.length} | ${other.length}`,
      help: hasMajority ? `${where}, which has a running majority.` : `${where}. Too few nodes are up for a majority.`,
    });
  }
  return all.slice(0, SUGGESTIONS_MAX);
}

/**
 * The protocol's first example, if it can change anything. One that names no other node is preferred.
 * @param {import('../engine/shapes.js').RequestForm[]} requests
 * @param {import('../run/request-defaults.js').Situation} situation - with the rows of the running nodes
 * @returns {Suggestion[]}
 */
function requestSuggestions(requests, situation) {
  const { rows, lines } = situation;
  const examples = requests.filter(({ example }) => example !== '');
  const request = examples.find(({ line }) => !line.includes('{node}')) ?? examples[0];
  if (!request) return [];
  const values = piecesOf(request, situation).map(({ value }) => value);
  const asked = rows.find(({ name }) => name === values.at(-1));
  if (!asked) return [];
  // A protocol without a log decides once, and shows its outcome as good or bad.
  const isDecided =
    asked.cells.some(({ tone, values }) => values.length > 0 && (tone === 'good' || tone === 'bad')) &&
    !asked.cells.some(({ drawing }) => drawing?.kind === 'sequence') &&
    targetsOf(request.verb, lines).length > 0;
  if (isDecided) return [];
  const words = values
    .slice(0, -1)
    .join('')
    .replace(/ \S+ $/, '');
  const title = `${words.replace(/^./, (first) => first.toUpperCase())} through ${asked.name}`;
  return [{ command: `${words} at ${asked.name}`, title, help: request.help }];
}

/**
 * Chooses a partition. The second side gets a running majority and all crashed nodes; the leader is on the first, which
 * forces an election. If too few nodes are up for that, the first side is a single node. Returns null if fewer than two
 * are up.
 * @param {Frame['rows']} rows
 * @returns {{one: string[], other: string[], hasMajority: boolean} | null}
 */
export function sidesOf(rows) {
  const leader = rows.find((row) => row.status === 'running' && leads(row))?.name;
  const present = rows.filter((row) => row.status !== 'left');
  const running = present.filter((row) => row.status === 'running').map((row) => row.name);
  const majority = Math.floor(present.length / 2) + 1;
  if (running.length < 2) return null;
  const minoritySize = Math.max(1, Math.min(Math.floor(running.length / 2), running.length - majority));
  const one = running
    .toSorted((one, other) => Number(other === leader) - Number(one === leader))
    .slice(0, minoritySize);
  const other = present.map((row) => row.name).filter((name) => !one.includes(name));
  return { one, other, hasMajority: running.length - minoritySize >= majority };
}
