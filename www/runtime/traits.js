/** What a protocol declares to the runtime. `src/api/view/runtime.rs` explains the fields. */

/** A passing state in which a node refuses requests. @typedef {'joining' | 'leaderless'} Obstacle */

/**
 * @typedef {object} Traits
 * @property {string[]} reads
 * @property {string[]} textVerbs
 * @property {string[]} rawVerbs
 * @property {string | null} membersColumn
 * @property {{verb: string, charsMax: number} | null} textLimit
 * @property {{column: string, verb: string} | null} peers
 * @property {string | null} forwardTimer
 * @property {boolean} numbersRequests
 * @property {boolean} recoversFromPeers
 */

/** @param {import('./types/step.js').Cells} cells @param {string} column */
export const valuesOf = (cells, column) => cells[column]?.values ?? [];

/** @param {string} request @param {string[]} verbs */
export const hasVerb = (request, verbs) => verbs.some((verb) => request.startsWith(`${verb} `));
