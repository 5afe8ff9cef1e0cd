/**
 * What the runtime knows of each protocol's behaviour. It reads the `values` of their cells, which scripts rely on too,
 * and never the text of an answer.
 */

/** @import { Cells } from '../../pkg/step.js' */

/** A passing state in which a node refuses requests. @typedef {'joining' | 'leaderless'} Obstacle */

/**
 * @typedef {object} Traits
 * @property {(cells: Cells) => Obstacle | null} [obstacle]
 * @property {string[]} [reads] - the verbs of the requests that go to the leader and change nothing
 * @property {{column: string, verb: string}} [peers] - for a protocol that does not know its members from the start:
 *   the column of those that it knows, and the request that joins another
 * @property {number} [packetFormat] - in place of `PACKET_FORMAT`, because its messages have changed
 * @property {RegExp} [forwardTimer] - the timers at which a node gives up on a request that it has sent to its leader
 * @property {boolean} [mayLoseStore]
 * @property {boolean} [answersInOrder] - it answers a request at once, or after all earlier, equal ones
 * @property {boolean} [numbersRequests] - the disk's generation affects only the numbers of its forwarded requests
 * @property {{role: string, timer: string, advice: string}} [recovery] - the role in which a restarted node asks its peers for its
 *   state, again whenever the timer fires
 */

/** @param {Cells} cells @param {string} column */
export const valuesOf = (cells, column) => cells[column]?.values ?? [];

/** @type {Record<string, Traits>} */
const BUILT_IN = {
  raft: {
    obstacle: (cells) => (valuesOf(cells, 'leader').length === 0 ? 'leaderless' : null),
    reads: ['read'],
    forwardTimer: /^answer:\d+$/,
    numbersRequests: true,
  },
  watercraft: {
    obstacle(cells) {
      if (valuesOf(cells, 'role').includes('joining')) return 'joining';
      const [host = ''] = valuesOf(cells, 'host');
      return valuesOf(cells, 'closed').includes(host) ? 'leaderless' : null;
    },
    peers: { column: 'knows', verb: 'dial' },
    mayLoseStore: true,
    numbersRequests: true,
    packetFormat: 2,
    answersInOrder: true,
  },
  itchain: { peers: { column: 'peers', verb: 'join' }, answersInOrder: true, packetFormat: 2 },
  pocket: { answersInOrder: true },
};

/** @type {Traits} */
const VR = {
  recovery: {
    role: 'recovering',
    timer: 'timeout',
    advice:
      'VR keeps its log only in memory, and needs a majority that has stayed up. Without one, start all nodes with empty stores.',
  },
};

/** @param {import('./protocol.js').Program} program @returns {Traits} */
export function traitsOf({ name, plugin }) {
  if (plugin) return name === 'vr' ? VR : {};
  return BUILT_IN[name] ?? {};
}
