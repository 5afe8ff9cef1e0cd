/**
 * Every shape that crosses the wasm wall or a thread: one place, no code. Times are virtual milliseconds, frames are
 * counted from 0 (the moment before the first action), nodes are numbers in the order of first start.
 *
 * What the core tells stands in shapes.d.ts, which is written from the Rust types; the rest is the page's own.
 */

/** @typedef {import('./shapes.js').Branch} Branch */
/** @typedef {import('./shapes.js').Caption} Caption */
/** @typedef {import('./shapes.js').Choice} Choice */
/** @typedef {import('./shapes.js').ClientCall} ClientCall */
/** @typedef {import('./shapes.js').Diagnostic} Diagnostic */
/** @typedef {import('./shapes.js').Completion} Completion */
/** @typedef {import('./shapes.js').Difference} Difference */
/** @typedef {import('./shapes.js').Diagram} Diagram */
/** @typedef {import('./shapes.js').Drawing} Drawing */
/** @typedef {import('./shapes.js').Grid} Grid */
/** @typedef {import('./shapes.js').Message & import('./shapes.js').MessageStyle} Message */
/** @typedef {import('./shapes.js').ListedNode} ListedNode */
/** @typedef {import('./shapes.js').ListedRow} ListedRow */
/** @typedef {Partial<import('./shapes.js').HuntAsked>} HuntAsked */
/** @typedef {import('./shapes.js').RoadMap & {requests?: string[]}} RoadMap */
/** @typedef {import('./shapes.js').Road} Road */
/** @typedef {import('./shapes.js').KnowledgeTable} KnowledgeTable */
/** @typedef {import('./shapes.js').FactRow} FactRow */
/** @typedef {import('./shapes.js').Doubt} Doubt */
/** @typedef {import('./shapes.js').HuntFound} HuntFound */
/** @typedef {import('./shapes.js').HuntKnown & {summary: string, report: HuntReport}} HuntKnown */
/** @typedef {import('./shapes.js').HuntReport} HuntReport */
/** @typedef {import('./shapes.js').Listing} Listing */
/** @typedef {import('./shapes.js').Mark & import('./shapes.js').MarkLabel} Mark */
/** @typedef {import('./shapes.js').Moment} Moment */
/** @typedef {import('./shapes.js').Outcome} Outcome */
/** @typedef {import('./shapes.js').Pair} Pair */
/** @typedef {import('./shapes.js').Param} Param */
/** @typedef {import('./shapes.js').Reason} Reason */
/** @typedef {import('./shapes.js').RuleCard} RuleCard */
/** @typedef {import('./shapes.js').SheetCard} SheetCard */
/** @typedef {import('./shapes.js').Standing} Standing */
/** @typedef {import('./shapes.js').StandingFault} StandingFault */
/** @typedef {import('./shapes.js').Status} Status */
/** @typedef {import('./shapes.js').StoryLine} StoryLine */
/** @typedef {import('./shapes.js').Content['tone']} Tone */

/**
 * The core's shapes with what appearance.js merges into them. `place` orders the columns from left to right.
 * `drawingWas` is the drawing at the frame that is compared with, if it differs. At most one timer of a row
 * `isTimeout`.
 * @typedef {import('./shapes.js').ColumnCard & import('./shapes.js').ColumnStyle & {place: number}} Column
 * @typedef {import('./shapes.js').Cell & {drawing?: Drawing | null, drawingWas?: Drawing | null}} Cell
 * @typedef {import('./shapes.js').Timer & {isTimeout?: boolean}} Timer
 * @typedef {Omit<import('./shapes.js').Row, 'cells' | 'timers'> & {cells: Cell[], timers: Timer[]}} Row
 * @typedef {Omit<import('./shapes.js').Frame, 'rows'> & {rows: Row[]}} Frame
 */

/**
 * What is fixed when a lab opens. `protocols`: all that there are, and what each can run over, the usual transport
 * first; the page's own to say, because a core knows its own. `live`: the lines that make a live cluster of it slow
 * enough to watch, with `{node}` for its first node.
 * `core`: the absolute URL of the custom core that runs it, if one does.
 * `linkRelation`: the id of the relation whose pairs are connections. `cast`: the nodes that the script names.
 * @typedef {Omit<import('./shapes.js').Setup, 'columns'> & {columns: Column[], protocols: ProtocolCard[],
 *   core?: string, appearance: import('./shapes.js').Appearance, linkRelation: string | null, cast: string[],
 *   roles: string[]}} Setup
 * @typedef {import('./shapes.js').Card & {transports: string[], live: string}} ProtocolCard
 */

/**
 * The one door of the page to a running cluster. Made by `openLab` in lab.js. Nothing of it throws on bad input but
 * with a LabError whose message is a sentence; the lab is unchanged then.
 * @typedef {object} Lab
 * @property {Setup} setup
 * @property {'workers' | 'in-page'} engine
 * @property {() => Status} status
 * @property {(options?: {since?: number, frame?: number, isTextOnly?: boolean}) => Frame} frame - the shown frame, or
 *   another of the branch; `since` defaults to the frame before it; `isTextOnly` leaves out drawings and `isTimeout`
 * @property {(options?: {since?: number, frame?: number}) => Caption} caption - what happened after `since` up to
 *   `frame`, which default as for `frame`
 * @property {() => number[]} tables - the key frames of the branch that deserve a table of their own
 * @property {() => Diagram[]} diagrams - the protocol's diagrams of the shown frame
 * @property {(conditions: string[]) => void} compute - columns that are conditions: from here on they stand behind the
 *   others in `setup`, and each row of a frame says whether they are so; a mistake changes nothing
 * @property {(relation: string, options?: {frame?: number, since?: number}) => Grid} grid
 * @property {(sheet: string, options?: {node?: number, frame?: number, since?: number}) => Listing} sheet - of all
 *   nodes or of one
 * @property {(from: number, count: number) => Moment[]} overTime - from the from-th key frame of the branch on
 * @property {(from: number, count: number) => StoryLine[]} story - what so many frames of the branch have to say,
 *   from frame `from` on, 1 being the first
 * @property {(count: number, options?: {frame?: number}) => Message[]} messages - the last messages up to the shown
 *   frame or another, newest last
 * @property {(count: number) => Choice[]} choices - what can happen next at the shown frame, soonest first
 * @property {(from: number) => Mark[]} marks - of the branch, from the from-th on
 * @property {(frame: number, branch?: number) => Status} seek - clamps to the branch; cheap
 * @property {(by: number, unit: 'key' | 'all') => number} neighbour - the frame so many (key) frames away from the
 *   shown one
 * @property {(timeMs: number, unit: 'key' | 'all') => number} frameAt - the last (key) frame of the branch not later
 *   than this
 * @property {(text: string) => NamedMoment | null} parseMoment - a number without a unit means seconds
 * @property {() => number} opening - the frame of the branch with which a reader begins: the first at which all nodes
 *   of the script run and somebody leads, or else that of their last start; it may not be recorded yet
 * @property {(line: string, at?: {timeMs?: number}) => Promise<Status>} act - one line of a script, done at the shown
 *   frame, or so much later if nothing else comes between; at a past frame it makes a branch
 * @property {(limits: {untilMs: number, eventsMax: number}) => Promise<Status & {isFound?: boolean}>} advance - runs on
 *   from the last frame of the branch (seeks there first); resolves when a limit is reached or nothing is left to
 *   happen, or at a frame that is looked for
 * @property {(words: string | null) => void} watch - from here on `advance` stops at the next frame that is looked for,
 *   in the words of a search
 * @property {() => Promise<ClientCall[]>} clients - what clients asked on the branch, and the longest order that
 *   explains the answers
 * @property {(words: string) => Promise<Hit[]>} search - the frames of the branch that are looked for: conditions, as a
 *   script expects them, and words that a frame says, with `and` and `or` between them
 * @property {() => Promise<Status>} finish - runs to the scenario's end and measures the verdict
 * @property {(frame: number) => Promise<Status>} strike - the run without the action that made this frame: a branch,
 *   which is shown when it is there; nothing changes if something else is done meanwhile
 * @property {(branch: number, name: string) => Status} rename
 * @property {(a: number, b: number) => Promise<Difference>} compare - where two branches part
 * @property {() => Promise<string>} chain - a fingerprint of all frames of the shown branch, 16 hex digits: the same
 *   natively, in the page and in workers, in every browser
 * @property {() => string} script - the shown branch as a scenario text that plays it again
 * @property {(script: string) => string} [settingsOf] - all rules and parameters with which a script of this protocol
 *   starts, for a link or a saved run to record
 * @property {(branch: number, columns: string[], frames: number[]) => number[]} [viewFingerprints] - a hash of what
 *   each of these frames shows in these columns; the same in every version
 * @property {string[]} [warnings] - what could not be restored of the link or saved run that was opened
 * @property {() => Promise<void>} rest - ends the workers until a node takes its next step
 * @property {() => void} dispose - ends all workers and timers
 */

/** @typedef {import('./shapes.js').Hit} Hit */

/**
 * A point in a run, as Rust's `lab::Moment`. A time is in milliseconds.
 * @typedef {{kind: 'opening'} | {kind: 'first-failure'} | {kind: 'end'} | {kind: 'frame', value: number}
 *   | {kind: 'time', value: number} | {kind: 'when', value: string}} NamedMoment
 */

/**
 * A chapter of a tour; xtask/build/tours.mjs describes the fields.
 * @typedef {{scenario: string, at: string, rules: string, part: string, title: string, text: string, button: string,
 *   tries: string[], see: string, result: string, say: string}} Chapter
 */
/**
 * @typedef {{id: string, title: string, level: 'first' | 'regular' | 'deep', minutes: number, next: string, chapters:
 *   Chapter[]}} Tour
 */

/**
 * Something to bring about. `from`: when it is the reader's turn; `allowed`: what may be done by hand, and how often;
 * `goal`: `broken` and a property, or a condition; `par`: with how many actions it can be done, and how sure that is;
 * `show`: lines of a script that do it so; `after`: behind this frame every event counts, whatever the proof.
 * @typedef {{id: string, title: string, text: string, from: string, allowed: Record<string, number>, goal: string,
 *   par: number, proof: 'shortest' | 'fewest' | 'short', because: string, hints: string[], show: string[], script:
 *   string, after?: number}} Mission
 */

/**
 * What is known of a rule before anybody searches: the shortest way to break the cluster without it, or where one sees
 * what the rule is for. Written from docs/harms.
 * @typedef {{property: string, lines: number, proof: string, script: string}
 *   | {reason: string, measured: string, scenario: string | null}} Harm
 */

export {};
