/**
 * The actions of a protocol that declares none. A node counts as a leader if one of its cells has the `leader` tone.
 */

import { awaitedRole, leadingCell, leadingRole, piecesOf, takes, targetsOf } from '../../run/request-defaults.js';

/** @typedef {import('../../engine/messages.js').Setup} Setup */
/** @typedef {import('../../run/request-defaults.js').Situation} Situation */
/** @typedef {import('./declared-offers.js').Offer} Offer */

/** @param {Pick<Setup, 'roles'>} setup @returns {import('./declared-offers.js').Action[]} */
export function usualFaults(setup) {
  const role = leadingRole(setup);
  const anyNode = { title: 'Crash {node}', lines: ['crash {node}'] };
  return [
    {
      title: role ? `Crash the ${role}` : 'Crash a node',
      choices: [{ title: role ? undefined : 'Crash {leader}', lines: ['crash {leader}'] }, anyNode],
      needs: 'No node is running. Restart one first.',
    },
    {
      title: 'Restart a node',
      choices: [
        { title: 'Restart {down}', lines: ['restart {down}'] },
        { title: 'Resume {paused}', lines: ['resume {paused}'] },
      ],
      needs: 'No node has crashed.',
    },
    {
      title: 'Partition the network',
      choices: [{ title: 'Heal the network', lines: ['{heal}'] }, { lines: ['partition {few} | {rest}'] }],
      needs: 'A partition needs two nodes.',
    },
  ];
}

/**
 * The protocol's first example. One that names no other node is preferred.
 * @param {Pick<Setup, 'requests' | 'roles' | 'columns'>} setup
 * @param {Situation} situation
 * @param {string} [at] - the node to ask; by default the one that is meant to get the request
 * @returns {Offer | null} null if the protocol has no example, or the node does not take it
 */
export function usualRequest(setup, situation, at) {
  const { rows, lines, parts } = situation;
  const examples = setup.requests.filter(({ example }) => example !== '');
  const request = examples.find(({ line }) => !line.includes('{node}')) ?? examples[0];
  if (!request || (at !== undefined && !takes(parts, at, request.verb))) return null;
  const pieces = piecesOf(request, situation, at);
  const asked = rows.find(({ name }) => name === pieces.at(-1)?.value);
  const refused = (/** @type {string} */ needs) => ({ title: request.title, lines: [], needs, isMain: false });
  if (!asked) return refused('No running node takes this request.');
  const awaited = at === undefined && awaitedRole(setup, { rows });
  if (awaited) return refused(`Requests need a ${awaited}.`);
  // A protocol without a log decides once, and shows its outcome as good or bad.
  const isDecided =
    asked.cells.some(({ tone, values }) => values.length > 0 && (tone === 'good' || tone === 'bad')) &&
    !setup.columns.some(({ kind }) => kind === 'sequence') &&
    targetsOf(request.verb, lines).length > 0;
  if (isDecided && at === undefined) return refused('The outcome is decided. Go back to try another request.');
  return { title: request.title, lines: [pieces.map(({ value }) => value).join('')], needs: '', isMain: false };
}

/**
 * The second side of the partition that the tools propose: a running majority, and all crashed nodes. The leader is on
 * the first side, which forces an election. If too few nodes are up for that, the first side is a single node.
 * @param {Situation['rows']} rows
 * @returns {string[] | undefined} undefined if fewer than two nodes are up
 */
export function proposedSide(rows) {
  const leader = rows.find((row) => row.status === 'running' && leadingCell(row))?.name;
  const present = rows.filter((row) => row.status !== 'left');
  const running = present.filter((row) => row.status === 'running').map((row) => row.name);
  const majority = Math.floor(present.length / 2) + 1;
  if (running.length < 2) return undefined;
  const minoritySize = Math.max(1, Math.min(Math.floor(running.length / 2), running.length - majority));
  const first = running
    .toSorted((one, other) => Number(other === leader) - Number(one === leader))
    .slice(0, minoritySize);
  return present.map((row) => row.name).filter((name) => !first.includes(name));
}
