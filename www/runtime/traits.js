/**
 * All that the runtime knows of particular protocols. It reads the `values` of their cells, which scripts rely on too,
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
 * @property {boolean} [mayLoseStore]
 */

/** @param {Cells} cells @param {string} column */
export const valuesOf = (cells, column) => cells[column]?.values ?? [];

/** @type {Record<string, Traits>} */
const BUILT_IN = {
  raft: {
    obstacle: (cells) => (valuesOf(cells, 'leader').length === 0 ? 'leaderless' : null),
    reads: ['read'],
  },
  watercraft: {
    obstacle(cells) {
      if (valuesOf(cells, 'role').includes('joining')) return 'joining';
      const [host = ''] = valuesOf(cells, 'host');
      return valuesOf(cells, 'closed').includes(host) ? 'leaderless' : null;
    },
    peers: { column: 'knows', verb: 'dial' },
    mayLoseStore: true,
  },
  itchain: { peers: { column: 'peers', verb: 'join' } },
};

/** @param {import('./protocol.js').Program} program @returns {Traits} */
export function traitsOf({ name, plugin }) {
  return plugin ? {} : (BUILT_IN[name] ?? {});
}
