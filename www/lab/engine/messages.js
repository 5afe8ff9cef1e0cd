/**
 * The types that cross the wasm boundary or a thread boundary. Times are virtual milliseconds. Frame 0 is the state
 * before the first action. Nodes are numbered in the order of their first start.
 *
 * The core's types are in shapes.d.ts, which is generated from Rust; the rest are defined here.
 */

/** @typedef {import('./shapes.js').Branch} Branch */
/** @typedef {import('./shapes.js').Caption} Caption */
/** @typedef {import('./shapes.js').Health} Health */
/** @typedef {import('./shapes.js').Choice} Choice */
/** @typedef {import('./shapes.js').ClientCall} ClientCall */
/** @typedef {import('./shapes.js').Completion} Completion */
/** @typedef {import('./shapes.js').Difference} Difference */
/** @typedef {import('./shapes.js').Diagram} Diagram */
/** @typedef {import('./shapes.js').Grid} Grid */
/** @typedef {import('./shapes.js').Message & import('./shapes.js').MessageStyle} Message */
/** @typedef {import('./shapes.js').ListedNode} ListedNode */
/** @typedef {import('./shapes.js').ListedRow} ListedRow */
/** @typedef {Partial<import('./shapes.js').SearchQuery>} SearchQuery */
/** @typedef {Partial<import('./shapes.js').CardRequest> & {since: number, frame: number}} CardRequest */
/** @typedef {Partial<import('./shapes.js').ColumnRequest>} ColumnRequest */
/** @typedef {Partial<import('./shapes.js').TablesRequest>} TablesRequest */
/** @typedef {import('./shapes.js').ScriptEdit} ScriptEdit */
/** @typedef {import('./shapes.js').SavedRun} SavedRun */
/** @typedef {import('./shapes.js').SavedAction} Action */
/**
 * Receives progress during a long replay, and can stop it.
 * @typedef {{onProgress: (frames: number, target: number) => void, isCancelled: () => boolean}} Watcher
 */
/** @typedef {import('./shapes.js').AlternativeList & {requests?: string[]}} AlternativeList */
/** @typedef {import('./shapes.js').Alternative} Alternative */
/** @typedef {import('./shapes.js').KnowledgeTable} KnowledgeTable */
/** @typedef {import('./shapes.js').FactRow} FactRow */
/** @typedef {import('./shapes.js').Doubt} Doubt */
/** @typedef {import('./shapes.js').Counterexample} Counterexample */
/**
 * @typedef {import('./shapes.js').SearchStatus & {summary: string, report: SearchReport,
 *   conclusion: import('./shapes.js').SearchConclusion}} SearchStatus
 */
/** @typedef {import('./shapes.js').SearchReport} SearchReport */
/** @typedef {import('./shapes.js').Listing} Listing */
/** @typedef {import('./shapes.js').Mark & import('./shapes.js').MarkLabel} Mark */
/** @typedef {import('./shapes.js').Moment} Moment */
/** @typedef {import('./shapes.js').Outcome} Outcome */
/** @typedef {import('./shapes.js').Pair} Pair */
/** @typedef {import('./shapes.js').Param} Param */
/** @typedef {import('./shapes.js').Reason} Reason */
/** @typedef {import('./shapes.js').RuleInfo} RuleInfo */
/** @typedef {import('./shapes.js').ScriptAction} ScriptAction */
/** @typedef {import('./shapes.js').SheetInfo} SheetInfo */
/** @typedef {import('./shapes.js').PropertyResult} PropertyResult */
/** @typedef {import('./shapes.js').ActiveFault} ActiveFault */
/** @typedef {import('./shapes.js').Status} Status */
/** @typedef {import('./shapes.js').StoryLine} StoryLine */
/** @typedef {import('./shapes.js').Content['tone']} Tone */

/**
 * For an unknown protocol, `found` is its name and `expected` has those of the module.
 * @typedef {import('./shapes.js').Diagnostic & {kind?: 'unknown-protocol' | 'script' | 'action' | 'input',
 *   found?: string, expected?: string[]}} Diagnostic
 */

/** @typedef {Pick<Lab, 'parseScript' | 'parseAction'>} Parser */

/** @typedef {import('./shapes.js').CardColumn} Column */
/** @typedef {import('./shapes.js').Cell} Cell */
/** @typedef {import('./shapes.js').Timer} Timer */
/** @typedef {import('./shapes.js').Row} Row */
/**
 * `past` has the ids of the violated properties that its cells no longer show.
 * @typedef {import('./shapes.js').Frame & {past: string[]}} Frame
 */

/**
 * The data that is fixed when a lab opens. `protocols` lists all available protocols and their transports, default
 * first; the page supplies it, because a core only knows its own. `live` holds script lines that slow a live cluster
 * down enough to watch, with `{node}` for its first node. `core` is the custom core's absolute URL, or the plug-in.
 * `cast` lists the nodes that the script names. `roles` are those that an action can name in place of a node,
 * `toleratedFaults` the words of a `chaos` line that the protocol allows for, and `requirements` what each `expect` line
 * requires. Unless `explains` is true, another module computes the chain of a failure.
 * @typedef {Omit<import('./shapes.js').Setup, 'columns'> & {columns: Column[], protocols: ProtocolEntry[],
 *   core?: string | Plugin, appearance: import('./shapes.js').Appearance, parsed: import('./shapes.js').ParsedScript,
 *   cast: string[], roles: string[], toleratedFaults: string[], requirements: string[], explains: boolean,
 *   hasTimes: boolean, hasFixedMembers?: boolean, parts?: Part[]}} Setup
 * @typedef {{id: string, nodes: string[], refusedVerbs: string[]}} Part
 * @typedef {import('./shapes.js').ProtocolLabel & {transports: string[], live: string}} ProtocolEntry
 */

/**
 * A running cluster, as returned by `openLab`. On invalid input, methods throw a `LabError` and leave the lab
 * unchanged.
 * @typedef {object} Lab
 * @property {Setup} setup
 * @property {'workers' | 'in-page'} engine
 * @property {() => {message: string, line: number | null} | null} [pluginFailure] - the plug-in's first failure
 * @property {() => string[]} [pluginWarnings] - the likely errors in the plug-in's calls so far
 * @property {() => Status} status
 * @property {(options?: {since?: number, frame?: number}) => Frame} frame - the current frame,
 *   or another one of the branch; `since` defaults to the previous frame
 * @property {(options?: {since?: number, frame?: number}) => Caption} caption - describes what happened after
 *   `since`, up to `frame`; the defaults are those of `frame()`
 * @property {() => import('./shapes.js').WrittenTable[]} writtenTables - the script's own; throws if one never comes
 * @property {(request: CardRequest) => import('./shapes.js').TableCard} card - of any frame of the branch
 * @property {(frame: number) => Health | null} health - how the cluster is; null if its protocol does not say
 * @property {(request: TablesRequest) => import('./shapes.js').NewTables} newTables - those that a row of cards lacks
 * @property {(tables: import('./shapes.js').ReplayedTable[], switches: number) => import('./shapes.js').ReplayedTable[]}
 *   replayedTables - the moments of a failure's tables on a branch that switches so many rules at the start
 * @property {() => number[]} tables - the frames of the branch that Over time shows as tables; only ever appended to
 * @property {() => number | undefined} mainFailure - the frame of the failure that the branch is about
 * @property {(frame: number) => import('./shapes.js').Explanation | null} failure - what is wrong at the latest failure
 *   up to a frame, or else at the main one; it has no chain
 * @property {(frame: number) => Promise<import('./shapes.js').Explanation | null>} explain - the same with its chain,
 *   computed in slices; null if the branch is left before the work starts
 * @property {(by?: {frame?: number}) => Diagram[]} diagrams - the protocol's diagrams, by default of the current frame
 * @property {(conditions: string[]) => void} compute - sets the computed columns, which are appended to
 *   `setup.columns` and show whether a condition holds at each node; an invalid condition changes nothing
 * @property {(relation: string, options?: {frame?: number, since?: number}) => Grid} grid
 * @property {(sheet: string, options?: {node?: number, frame?: number, since?: number}) => Listing} sheet - a sheet's
 *   rows, for all nodes or for one
 * @property {(from: number, count: number) => Moment[]} overTime - `count` key frames of the branch, starting at
 *   index `from`
 * @property {(from: number, count: number) => StoryLine[]} story - the narration of `count` frames, starting at frame
 *   `from` (the first is 1)
 * @property {(count: number, options?: {frame?: number}) => Message[]} messages - the latest messages up to the
 *   current or given frame, newest last
 * @property {(count: number) => Choice[]} choices - the events that can happen next, soonest first
 * @property {(from: number) => Mark[]} marks - the branch's marks, starting at index `from`
 * @property {(frame: number, branch?: number) => Status} seek - moves to a frame, clamped to the branch; cheap
 * @property {(by: number, unit: 'key' | 'all') => number} neighbour - the frame that is `by` frames or key frames
 *   away from the current one
 * @property {(timeMs: number, unit: 'key' | 'all') => number} frameAt - the last frame or key frame at or before a
 *   time
 * @property {(script: string) => import('./shapes.js').ParsedScript} parseScript - `setup.parsed` is the run's own
 * @property {(line: string) => ScriptAction} parseAction
 * @property {() => number} startFrame - the last frame of a counterexample's start state: Infinity until the branch has
 *   left it, and 0 for any other run
 * @property {(text: string) => NamedMoment | null} parseMoment - null for anything else, such as a number without a unit
 * @property {(script: string, edits: ScriptEdit[]) => string} editScript
 * @property {() => number} initialFrame - the frame to show first: the first in which all the script's nodes are up and
 *   there is a leader, or else that of the last node start; it may not be recorded yet
 * @property {(line: string, at?: {timeMs?: number}) => Promise<Status>} act - runs one script line at the current
 *   frame, or at `timeMs` if no event comes first; acting in the past creates a branch
 * @property {(limits: {untilMs: number, eventsMax: number, returns?: boolean}) =>
 *   Promise<Status & {isFound?: boolean, isCancelled?: boolean}>} advance - seeks to the end of the branch and
 *   continues the run; resolves at a limit, when no events remain, or at a frame that matches the watched query. With
 *   `returns` it goes back to the current frame afterwards, or at once if `seek`, `act` or `finish` cancels it.
 * @property {(words: string | null) => void} watch - sets a search query at whose next match `advance` stops
 * @property {(frames: number[]) => Promise<import('./shapes.js').Explanation | null>} [rowsAt] - only the steps at these
 *   sorted frames, of a plug-in's run that need not fail
 * @property {() => Promise<ClientCall[]>} clients - the branch's client history, with the longest order that explains
 *   the responses
 * @property {(words: string) => Promise<Hit[]>} search - the frames of the branch that match a query: script
 *   conditions or narration text, combined with `and` and `or`
 * @property {() => Promise<Status>} finish - runs to the end of the scenario and evaluates the verdict
 * @property {<T>(frames: readonly number[], read: (frame: Frame) => T) => Promise<T[]>} mapFrames - reads many frames
 *   of the shown branch, without blocking the page
 * @property {(frame: number) => Promise<Status>} strike - replays the run without the action that produced a frame,
 *   and switches to the new branch; another operation cancels it
 * @property {(text: string) => void} addFrames - to a run that was opened from frames; invalid ones change nothing
 * @property {(branch: number, name: string) => Status} rename
 * @property {(a: number, b: number) => Promise<Difference>} compare - finds where two branches diverge
 * @property {() => Promise<string>} chain - a fingerprint of all frames of the current branch, as 16 hex digits;
 *   identical natively, in the page and in workers, in every browser
 * @property {() => string} script - a script that reproduces the current branch
 * @property {(script: string) => string} settingsOf - the initial rules and parameters of a script, for a link or
 *   saved run to record
 * @property {(branch: number, frame: number) => string} fingerprint - a hash of a frame's cells; stable across versions
 * @property {(branch: number, frames: number, sliceMs?: number) => import('./shapes.js').Trail | null} trail - those of a
 *   branch's first frames; null if that takes longer than `sliceMs`, and then another call goes on
 * @property {(saved: SavedRun, watcher: Watcher) => Promise<import('./shapes.js').Replayed>} restore - replays and
 *   verifies a run in a lab that was newly opened with its script and seed
 * @property {string[]} warnings - the parts of an opened link or saved run that could not be restored
 * @property {Follower} [follower] - for the element's own use; a trace, a custom core and a wasm plug-in have none
 * @property {() => Promise<void>} rest - terminates the workers; each is respawned on its node's next step
 * @property {() => void} dispose - terminates all workers and timers
 */

/**
 * How a lab follows a real-time cluster.
 * @typedef {object} Follower
 * @property {string} recording - the recording that the lab was opened with, which `setup.script` leaves out; or empty
 * @property {(line: string) => void} record - appends a line to it
 * @property {() => boolean} isRecorded - whether the current frame is one of the recording
 * @property {() => import('./orders.js').Plan} plan - how the script plays in real time
 * @property {(line: string, nth?: number) => import('./orders.js').Order} order - checks and reads an action
 * @property {{engine: WebAssembly.Module | null, code: Uint8Array}} [plugin] - what a worker needs to run the plug-in
 */

/** @typedef {import('./shapes.js').Hit} Hit */

/**
 * A point in a run, as Rust's `lab::Moment`. A time is in milliseconds.
 * @typedef {{kind: 'opening'} | {kind: 'first-failure'} | {kind: 'end'} | {kind: 'frame', value: number}
 *   | {kind: 'time', value: number} | {kind: 'when', value: string}} NamedMoment
 */

/**
 * A built-in lesson; xtask/build/lessons.mjs describes the fields.
 * @typedef {{id: string, title: string, about: string, level: 'first' | 'regular' | 'deep' | 'talk' | 'goal',
 *   course?: string, minutes?: number, handbook?: string[], covers?: string[], formerly?: string, note: string,
 *   next: string, cards: number[], switches: string[], text: string}} ListedLesson
 */

/**
 * The precomputed result for a rule, generated from docs/counterexamples: the shortest counterexample without the
 * rule, or a scenario that shows its purpose. `missed` is a property that only the scenario violates, and `messages` are
 * the numbers that it sends without and with the rule. `needs` are the counterexample's other switches and settings.
 * @typedef {{property: string, lines: number, proof: string, isMinimal: boolean, script: string, needs?: string[]}
 *   | {reason: string, measured: string, scenario: string | null, missed?: string, messages?: number[]}} RuleResult
 */

export {};

/**
 * The code of a plug-in: one of `js`, `wasm`, and `shipped`, the name of one that comes with the lab. `from` is set for
 * a stranger's code, which a link or a saved run has brought.
 * @typedef {{js?: string, wasm?: Uint8Array, shipped?: string, from?: 'link' | 'file'}} Plugin
 */
