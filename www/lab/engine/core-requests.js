/**
 * The requests that the methods of `Core` take, and the type of a core with them. `Lab` in messages.js describes each
 * result, under the method of the same name.
 */

/**
 * `frame` is by default the current one. `count` limits a list; it is also the number of frames of a trail, and of the
 * switched rules of a replay.
 * @typedef {{of: 'caption' | 'health' | 'failure' | 'diagrams', frame?: number | undefined, since?: number | undefined}
 *   | {of: 'grid' | 'sheet', id: string, node?: number | undefined, frame?: number | undefined, since?: number | undefined}
 *   | {of: 'over-time' | 'story' | 'marks', from: number, count?: number}
 *   | {of: 'messages' | 'choices', count: number, frame?: number | undefined}
 *   | {of: 'replayed-tables', tables: import('./shapes.js').ReplayedTable[], count: number}
 *   | {of: 'fingerprint', branch: number, frame: number}
 *   | {of: 'trail', branch: number, count: number, sliceMs?: number | undefined}
 *   | {of: 'order', line: string, nth?: number | undefined}
 *   | {of: 'columns' | 'script' | 'taken' | 'is-recorded' | 'plan'}} ViewRequest
 */

/**
 * @typedef {{at: 'neighbour', by: number, unit: 'key' | 'all'} | {at: 'time', timeMs: number, unit: 'key' | 'all'}
 *   | {at: 'opening' | 'start' | 'failure'}} Place
 */

/**
 * `compute` takes a condition on each line. The last five are about the workers: `Lab` in src/engine/lab/mod.rs describes
 * them.
 * @typedef {{do: 'compute' | 'watch' | 'record' | 'add-frames' | 'notice', text: string} | {do: 'unwatch'}
 *   | {do: 'rename', branch: number, text: string}
 *   | {do: 'answer', node: number, ticket: number, bytes: Uint8Array} | {do: 'fail', node: number, text: string}
 *   | {do: 'run-ahead' | 'spare-workers' | 'rest'}} Change
 */

/**
 * @typedef {{kind: 'strike' | 'explain', frame: number} | {kind: 'compare', one: number, other: number}
 *   | {kind: 'search', words: string} | {kind: 'restore', saved: import('./messages.js').SavedRun}
 *   | {kind: 'chain' | 'clients' | 'written-tables'}} Job
 */

/**
 * @typedef {Omit<InstanceType<import('./cores.js').LoadedCore['glue']['Core']>, 'view' | 'locate' | 'change' | 'begin'>
 *   & {view: (request: ViewRequest) => any, locate: (place: Place) => number | undefined,
 *   change: (change: Change) => void, begin: (job: Job) => void}} Core
 */

export {};
