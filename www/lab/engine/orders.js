/** What the core gives a real-time cluster. `src/engine/scenario/real_time.rs` documents the fields. */

/** @typedef {{latencyMs: number, jitterMs: number, loss: number}} Conditions */

/**
 * @typedef {object} Plan
 * @property {string} story
 * @property {string} head
 * @property {string[]} members
 * @property {{name: string, contact: string | null, configured: string[] | null}[]} starts
 * @property {{dueMs: number, line: string, isStart: boolean}[]} agenda
 * @property {Conditions} bus
 * @property {boolean} hasEnd
 */

/**
 * @typedef {{kind: 'spawn', node: string, contact: string | null, configured: string[]}
 *   | {kind: 'restart', node: string, contact: string | null}
 *   | {kind: 'node', verb: 'crash' | 'leave' | 'pause' | 'resume', node: string}
 *   | {kind: 'timer', verb: 'force' | 'hold' | 'release', node: string, timer: string}
 *   | {kind: 'request', node: string, request: string} | {kind: 'unheard', line: string}
 *   | {kind: 'links', verb: 'cut' | 'heal', groups: [string, string][]}
 *   | {kind: 'links', verb: 'partition', groups: string[][]} | {kind: 'links', verb: 'merge'}
 *   | {kind: 'network', conditions: Conditions}
 *   | {kind: 'settings', rules: [string, boolean][], params: [string, string][], line: string}
 *   | {kind: 'repeat', request: string, everyMs: number, count: number, line: string}
 *   | {kind: 'cancel', only: [everyMs: number, request: string] | null, line: string}
 *   | {kind: 'simulated', reason: string}} Order
 */

export {};
