// Written from the Rust types by a test of src/engine/lab/shapes.rs:
//   CONSENSUS_LAB_UPDATE=1 cargo test -p consensus-lab-engine shapes && npm run format

/**
 * The static description of a run, fixed when the lab opens.
 */
export type Setup = {
  /**
   * The version of the core.
   */
  version: string;
  /**
   * The scenario's title, or else the protocol's.
   */
  title: string;
  /**
   * The protocol.
   */
  protocol: ProtocolLabel;
  /**
   * The transport's keyword.
   */
  transport: string;
  /**
   * The key of the module for this protocol and transport. Workers use it to create their nodes.
   */
  module: string;
  /**
   * The seed, as a decimal string.
   */
  seed: string;
  /**
   * Whether the seed was generated because none was given.
   */
  seedWasDrawn: boolean;
  /**
   * The scenario as given.
   */
  script: string;
  /**
   * The time at which the scenario's `run` ends; `None` if it is unbounded.
   */
  endMs: number | null;
  /**
   * The scenario's declared verdict.
   */
  verdict: VerdictInfo | null;
  /**
   * The rules, in display order.
   */
  rules: Array<RuleInfo>;
  /**
   * The rule presets, selected with `rules ladder ID` in a script.
   */
  presets: Array<Preset>;
  /**
   * The columns of the table.
   */
  columns: Array<ColumnInfo>;
  /**
   * The relations between nodes that can be shown as a grid.
   */
  relations: Array<ItemInfo>;
  /**
   * Additional per-node tables, if any.
   */
  sheets: Array<SheetInfo>;
  /**
   * The requests that a user can send to a node.
   */
  requests: Array<RequestForm>;
  /**
   * The properties that are checked.
   */
  properties: Array<ItemInfo>;
  /**
   * The protocol's message kinds.
   */
  kinds: Array<string>;
};

/**
 * The name and summary of a protocol.
 */
export type ProtocolLabel = {
  /**
   * The identifier used in scripts.
   */
  key: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * A one-sentence description.
   */
  summary: string;
};

/**
 * The identifier, title and help text of a relation, property or column.
 */
export type ItemInfo = {
  /**
   * The identifier used in scripts and links.
   */
  id: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * The help text.
   */
  help: string;
};

/**
 * A column of the table.
 */
export type ColumnInfo = {
  /**
   * The identifier used in scripts.
   */
  id: string;
  /**
   * Its heading.
   */
  title: string;
  /**
   * The help text.
   */
  help: string;
  /**
   * Whether the value survives a crash.
   */
  isDurable: boolean;
  /**
   * Whether the column is hidden by default.
   */
  isDetail: boolean;
};

/**
 * What a page needs to know to draw a protocol. Start from [`Appearance::new`] and set the fields that apply.
 */
export type Appearance = {
  /**
   * The styled columns, from left to right. Other columns follow them as text.
   */
  columns: Array<ColumnStyle>;
  /**
   * The heading of the timer column; see [`TimerFormat::is_timeout`](super::TimerFormat::is_timeout).
   */
  timeoutTitle: string;
  /**
   * The rank of the timer column; with 0 the table has none.
   */
  timeoutRank: number;
  /**
   * The id of the relation whose pairs are connections. A pair's tone is `"joining"` while the connection opens and
   * `"bad"` when it is faulty.
   */
  linkRelation: string | null;
  /**
   * What precedes an index in the heading of a sequence: `"#"`, `"Block "`.
   */
  indexPrefix: string;
  /**
   * The legend's label for a committed entry.
   */
  committedLabel: string;
  /**
   * The legend's label for any other entry.
   */
  pendingLabel: string;
  /**
   * Whether [`Description::diagrams`](super::Description::diagrams) returns any.
   */
  hasDiagrams: boolean;
  /**
   * The number of past frames that are replayed to collect notes and delivered messages for the diagrams.
   */
  historyFrames: number;
  /**
   * The ids of the columns that a table of Over time has besides those of its headline, the most important first.
   */
  tableColumns: Array<string>;
  /**
   * The ids of the columns that may name the node through which a node's traffic goes. The first that does counts.
   */
  hubColumns: Array<string>;
  /**
   * The ids of the columns that never change, which a card leaves out first.
   */
  constantColumns: Array<string>;
  /**
   * The ids of the columns that are on disk only in real time. A crashed real-time node shows them too.
   */
  realTimeDurableColumns: Array<string>;
  /**
   * Whether a card's time has a third decimal where it needs one.
   */
  hasFineTimes: boolean;
};

/**
 * The kind, importance and width of a column.
 */
export type ColumnStyle = {
  /**
   * The column's id.
   */
  id: string;
  /**
   * How its cells are drawn.
   */
  kind: CellKind;
  /**
   * A column with a rank is shown from the first frame, and rank 1 is the last to be dropped from a narrow table.
   * With 0 it is shown once it holds something.
   */
  rank: number;
  /**
   * The usual length of its text in characters, to reserve its width; 0 if unknown.
   */
  chars: number;
};

/**
 * How the cells of a column are drawn.
 */
export type CellKind = 'text' | 'role' | 'term' | 'node' | 'nodes' | 'tally' | 'sequence' | 'bytes';

/**
 * The shape and colour of a message.
 */
export type MessageStyle = {
  /**
   * Its shape.
   */
  shape: MessageShape;
  /**
   * The term that it belongs to, which gives it its colour.
   */
  term: number | null;
};

/**
 * How a message is drawn in the picture.
 */
export type MessageShape = 'request' | 'reply' | 'payload' | 'heartbeat';

/**
 * A titled diagram.
 */
export type Diagram = {
  /**
   * Its heading.
   */
  title: string;
  /**
   * A short remark beside the heading.
   */
  note: string;
  /**
   * What it shows.
   */
  body: DiagramBody;
};

/**
 * The content of a [`Diagram`].
 */
export type DiagramBody =
  | {
      kind: 'blocks';
      /**
       * Oldest first.
       */
      blocks: Array<DiagramBlock>;
    }
  | {
      kind: 'phases';
      /**
       * The names of these nodes.
       */
      nodes: Array<string>;
      /**
       * The states, in order.
       */
      phases: Array<DiagramPhase>;
    }
  | {
      kind: 'wire';
      /**
       * The sender's name and state.
       */
      from: [string, string];
      /**
       * The receiver's name and state.
       */
      to: [string, string];
      /**
       * How many bytes of the record have arrived.
       */
      received: number;
      /**
       * The record's fields.
       */
      fields: Array<ByteSpan>;
      /**
       * The pieces in which it travels. Those from `received` on are in flight.
       */
      pieces: Array<ByteSpan>;
    }
  | {
      kind: 'tree';
      /**
       * The root first, and each node after its parent.
       */
      nodes: Array<TreeNode>;
    };

/**
 * A record of [`DiagramBody::Blocks`].
 */
export type DiagramBlock = {
  /**
   * Its index in the sequence.
   */
  index: number;
  /**
   * Its label, as in the table's sequence.
   */
  label: string;
  /**
   * The names and values of its fields.
   */
  fields: Array<[string, string]>;
  /**
   * What is wrong with it; empty if nothing is.
   */
  error: string;
};

/**
 * A state of [`DiagramBody::Phases`].
 */
export type DiagramPhase = {
  /**
   * Its name.
   */
  title: string;
  /**
   * What it means; may be empty.
   */
  help: string;
  /**
   * The nodes that are in it.
   */
  here: Array<string>;
  /**
   * Whether any node has been in it.
   */
  isReached: boolean;
  /**
   * When each node entered it, in milliseconds; empty if the diagram shows no times.
   */
  enteredMs: Array<number | null>;
};

/**
 * A range of bytes in the record of [`DiagramBody::Wire`].
 */
export type ByteSpan = {
  /**
   * Its name.
   */
  label: string;
  /**
   * Its offset in the record.
   */
  start: number;
  /**
   * Its length.
   */
  length: number;
  /**
   * Its first bytes, as far as they are known.
   */
  bytes: Array<number>;
  /**
   * Whether it starts in the body of the record rather than in the header.
   */
  isBody: boolean;
};

/**
 * A node of [`DiagramBody::Tree`].
 */
export type TreeNode = {
  /**
   * Its name.
   */
  name: string;
  /**
   * The node that has sent it the message; `None` for the root and if no message has been sent to it.
   */
  parent: string | null;
  /**
   * Whether it has been reached.
   */
  isReached: boolean;
};

/**
 * An additional per-node table, with one row per item.
 */
export type SheetInfo = {
  /**
   * The identifier used in links.
   */
  id: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * The help text.
   */
  help: string;
  /**
   * Whether the contents survive a crash.
   */
  isDurable: boolean;
  /**
   * The columns. The first holds the row headings.
   */
  columns: Array<ItemInfo>;
};

/**
 * A rule that can be switched.
 */
export type RuleInfo = {
  /**
   * The identifier used in scripts.
   */
  id: string;
  /**
   * A short statement of the rule.
   */
  title: string;
  /**
   * The rule's source, such as a section of a paper.
   */
  source: string;
  /**
   * What goes wrong without it.
   */
  breaksWithout: string;
  /**
   * Whether the rule is on by default.
   */
  default: boolean;
  /**
   * The title of its group; empty if the rules are not grouped.
   */
  group: string;
};

/**
 * A named selection of rules.
 */
export type Preset = {
  /**
   * The identifier used in scripts.
   */
  id: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * The enabled rules, as indices into `Setup::rules`.
   */
  rules: Array<number>;
};

/**
 * A parameter of the protocol or an option of the network, with its value at the shown frame. A page changes it with
 * the line `param ID=VALUE` or `network ID=VALUE`.
 */
export type Param = {
  /**
   * The identifier used in scripts.
   */
  id: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * The help text.
   */
  help: string;
  /**
   * The unit of its value; may be empty.
   */
  unit: string;
  /**
   * The value in script syntax.
   */
  value: string;
  /**
   * The allowed values of an enumeration; otherwise empty.
   */
  choices: Array<string>;
};

/**
 * The syntax of a request that a user can send to a node.
 */
export type RequestForm = {
  /**
   * The script text before the first placeholder: `"send"`.
   */
  verb: string;
  /**
   * The whole line, with placeholders in braces: `"send {text} to {node}"`. `{node}` takes a node's name. The target
   * node follows as `at {at}`; if the line itself contains `to {at}`, scripts may use either form.
   */
  line: string;
  /**
   * The button label.
   */
  title: string;
  /**
   * The help text.
   */
  help: string;
  /**
   * An example request, without the target node; may be empty.
   */
  example: string;
};

/**
 * The verdict that a scenario declares.
 */
export type VerdictInfo = {
  /**
   * `"holds"` or `"broken"`.
   */
  declared: 'holds' | 'broken';
  /**
   * The rules that fix the failure when switched on.
   */
  fixedBy: Array<string>;
  /**
   * The rules that fix the failure when switched off.
   */
  fixedWithout: Array<string>;
};

/**
 * The current position and status of a lab.
 */
export type Status = {
  /**
   * The branch that is shown.
   */
  branch: number;
  /**
   * The frame that is shown.
   */
  frame: number;
  /**
   * The last frame of this branch.
   */
  frames: number;
  /**
   * The time of the shown frame.
   */
  timeMs: number;
  /**
   * The time of this branch's last frame.
   */
  endMs: number;
  /**
   * Whether the run is quiescent at its last frame: no events are pending.
   */
  isQuiet: boolean;
  /**
   * How many marks this branch has so far.
   */
  marks: number;
  /**
   * How many key frames this branch has so far.
   */
  keys: number;
  /**
   * All branches, in id order.
   */
  branches: Array<Branch>;
  /**
   * The outcome of this branch so far.
   */
  outcome: Outcome;
  /**
   * One-time notices from the engine, such as a worker failure or a fallback; newest last.
   */
  notices: Array<string>;
};

/**
 * A branch.
 */
export type Branch = {
  /**
   * Its number, from 0.
   */
  id: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * The branch that it forked from; `None` for the root.
   */
  parent: number | null;
  /**
   * The last frame that it shares with its parent.
   */
  fork: number;
  /**
   * The number of its last frame.
   */
  frames: number;
  /**
   * The time of its last frame, in milliseconds.
   */
  endMs: number;
  /**
   * The results of its expectations.
   */
  outcome: Outcome;
  /**
   * Manual actions that were skipped because they became impossible, as pairs of line and reason.
   */
  skipped: Array<[string, string]>;
};

/**
 * The outcome of a run so far.
 */
export type Outcome = {
  /**
   * The status. `"open"` means that the scenario has not ended and nothing has failed yet.
   */
  status: 'open' | 'holds' | 'broken';
  /**
   * A summary: `"❌ broken at frame 37"`, `"✅ holds"`, `"… 3 of 5 expectations checked"`.
   */
  words: string;
  /**
   * The frame of the first failure.
   */
  frame: number | null;
  /**
   * The expectations, in script order.
   */
  expectations: Array<Expected>;
};

/**
 * An expectation and its result.
 */
export type Expected = {
  /**
   * Its line in the script, from 1.
   */
  line: number;
  /**
   * The text of the line.
   */
  text: string;
  /**
   * `"holds"`, `"broken"`, or `"open"` if it is not decided yet.
   */
  status: 'open' | 'holds' | 'broken';
  /**
   * A one-sentence description of the result.
   */
  words: string;
  /**
   * The frame that decided it.
   */
  frame: number | null;
};

/**
 * A snapshot of the cluster after one action.
 */
export type Frame = {
  /**
   * The number of its branch.
   */
  branch: number;
  /**
   * Its number in the branch.
   */
  frame: number;
  /**
   * The frame that `was` and `changed` compare with.
   */
  since: number;
  /**
   * The virtual time, in milliseconds.
   */
  timeMs: number;
  /**
   * Whether this is a key frame.
   */
  isKey: boolean;
  /**
   * 16 hex digits; the same in every browser, in workers, in the page and natively.
   */
  fingerprint: string;
  /**
   * The action that produced this frame, in script syntax; empty for frame 0.
   */
  line: string;
  /**
   * Whether the action came from a user or the script rather than from the scheduler.
   */
  isByHand: boolean;
  /**
   * What occurred since the previous frame.
   */
  sentence: string;
  /**
   * The explanations, most important first.
   */
  reasons: Array<Reason>;
  /**
   * The kind of its timeline mark; empty if it has none.
   */
  mark: Mark['kind'] | '';
  /**
   * How many cells changed since `since`.
   */
  changed: number;
  /**
   * One row per node.
   */
  rows: Array<Row>;
  /**
   * The status of each property, in the order of `Setup.properties`.
   */
  properties: Array<PropertyResult>;
  /**
   * Whether each rule is on, in the order of `Setup.rules`.
   */
  rules: Array<boolean>;
  /**
   * The current parameters.
   */
  params: Array<Param>;
  /**
   * The current network options.
   */
  network: Array<Param>;
  /**
   * The cut links, one entry per direction.
   */
  cuts: Array<CutLink>;
  /**
   * The active faults, other than cut links and nodes that are down.
   */
  activeFaults: Array<ActiveFault>;
  /**
   * The number of messages in flight.
   */
  inFlight: number;
};

/**
 * A fault that stays active until it is undone.
 */
export type ActiveFault = {
  /**
   * The script line that injects it, or else a description.
   */
  words: string;
  /**
   * The script line that undoes it; empty if there is none.
   */
  undo: string;
  /**
   * The affected node; empty for a network fault.
   */
  node: string;
};

/**
 * Why something happened.
 */
export type Reason = {
  /**
   * A sentence.
   */
  text: string;
  /**
   * The frame that the explanation refers to.
   */
  frame: number | null;
};

/**
 * A node’s row in the table.
 */
export type Row = {
  /**
   * The node's number.
   */
  node: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * The node's status.
   */
  status: 'running' | 'paused' | 'crashed' | 'left';
  /**
   * The previous status: empty if unchanged, `"absent"` if the node is new.
   */
  statusWas: '' | 'absent' | Row['status'];
  /**
   * Whether this node took the step that produced this frame.
   */
  acted: boolean;
  /**
   * The cells, in the order of `Setup.columns`. Their texts are empty if the node is not running.
   */
  cells: Array<Cell>;
  /**
   * The running timers.
   */
  timers: Array<Timer>;
};

/**
 * A cell of the table.
 */
export type Cell = {
  /**
   * The text of the cell.
   */
  text: string;
  /**
   * The parts of a list; empty for anything else.
   */
  values: Array<string>;
  /**
   * How the cell is coloured; empty for no colour.
   */
  tone: Content['tone'];
  /**
   * The previous text, if it was different.
   */
  was: string | null;
  /**
   * Whether the cell changed.
   */
  isChanged: boolean;
  /**
   * Whether the cell is evidence of a property violation at this frame.
   */
  isFailed: boolean;
};

/**
 * The content of a cell.
 */
export type Content = {
  /**
   * The displayed text.
   */
  text: string;
  /**
   * The individual values (names, numbers or words), used by `expect` and for comparisons.
   */
  values: Array<string>;
  /**
   * The colour of a role or status. The text must convey the same information.
   */
  tone: '' | 'leader' | 'follower' | 'candidate' | 'joining' | 'good' | 'bad';
};

/**
 * A running timer of a node.
 */
export type Timer = {
  /**
   * Its name in a script: `force WORD at NODE`, `hold WORD at NODE`, `release WORD at NODE`.
   */
  word: string;
  /**
   * The display name.
   */
  title: string;
  /**
   * The remaining time, in milliseconds.
   */
  leftMs: number;
  /**
   * The total duration, in milliseconds.
   */
  totalMs: number;
  /**
   * Whether a user has suspended it.
   */
  isHeld: boolean;
};

/**
 * The status of a property.
 */
export type PropertyResult = {
  /**
   * The identifier used in scripts.
   */
  id: string;
  /**
   * `"open"`: it does not hold, but its timeout has not expired. `"unchecked"`: it could not be checked.
   */
  status: 'holds' | 'open' | 'broken' | 'unchecked';
  /**
   * A one-sentence description of the result.
   */
  words: string;
  /**
   * The frame since which it has had this status.
   */
  frame: number | null;
};

/**
 * A link that is cut, one way.
 */
export type CutLink = {
  /**
   * The name of the sender.
   */
  from: string;
  /**
   * The name of the receiver.
   */
  to: string;
};

/**
 * A notable frame, marked on the timeline.
 */
export type Mark = {
  /**
   * The frame.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
  /**
   * The kind of event.
   */
  kind: 'leader' | 'membership' | 'commit' | 'news' | 'fault' | 'repair' | 'action' | 'failure' | 'recovered';
  /**
   * What happened, in a few words.
   */
  words: string;
  /**
   * The script line that caused it, from 1, if any.
   */
  scriptLine: number | null;
};

/**
 * Display details that supplement a [`Mark`].
 */
export type MarkLabel = {
  /**
   * Two to four words for the timeline.
   */
  label: string;
  /**
   * Whether it is a failure only because an assertion of the script fails.
   */
  isAssertion: boolean;
  /**
   * Whether an assertion about a mechanism fails here, before a graver failure.
   */
  isTurningPoint: boolean;
  /**
   * The earlier actions of the same moment, such as the other cuts of a partition.
   */
  earlier: Array<Mark>;
};

/**
 * What happened between two frames.
 */
export type Caption = {
  /**
   * The most important event, without a full stop.
   */
  headline: string;
  /**
   * What led to it, in order. It may be empty.
   */
  text: string;
  /**
   * Two to four words for the timeline.
   */
  label: string;
  /**
   * The time of the earlier frame, in milliseconds.
   */
  sinceMs: number;
  /**
   * The number of steps between the two frames.
   */
  steps: number;
  /**
   * The ids of the columns that the headline is about, the most important first.
   */
  columns: Array<string>;
  /**
   * The label of its table, unless that is an ordinary one.
   */
  highlight: Highlight | null;
  /**
   * Whether one of its steps answers a client.
   */
  hasAnswer: boolean;
  /**
   * The sentence of the text that names the property that the headline violates, or empty.
   */
  violates: string;
  /**
   * The messages that the text is about.
   */
  messages: Array<[Message, MessageStyle]>;
  /**
   * The events between the two frames, each with its time. It is empty if the caption mentions them all.
   */
  events: Array<string>;
};

/**
 * What sets a table apart from ordinary ones.
 */
export type Highlight = {
  /**
   * Its kind.
   */
  kind: 'fault' | 'recovery' | 'loss' | 'violation' | 'unavailable' | 'split';
  /**
   * The label, such as `Fault: crash`.
   */
  text: string;
  /**
   * How long a recovery took, in milliseconds.
   */
  tookMs: number | null;
  /**
   * Whether confirmed data is lost.
   */
  isDataLost: boolean;
};

/**
 * All that the card of one table shows.
 *
 * It may come from JSON, so an index may be out of range. The methods leave such items out.
 */
export type TableCard = {
  /**
   * The branch of its run.
   */
  branch: number;
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * The frame of the table before it.
   */
  since: number;
  /**
   * The time of its frame.
   */
  timeMs: number;
  /**
   * Its time or step: `12.40 s`, `Step 3`, `Start`.
   */
  when: string;
  /**
   * What sets it apart from ordinary cards.
   */
  badge: Badge | null;
  /**
   * The nodes that have started.
   */
  rows: Array<CardNode>;
  /**
   * The names of the nodes that the script names, whether or not they have started.
   */
  cast: Array<string>;
  /**
   * The number of the node whose step violates an invariant, if no cell shows that.
   */
  failingNode: number | null;
  /**
   * The groups of rows between which no message passes. There is one unless the network is partitioned.
   */
  sides: Array<Array<number>>;
  /**
   * The cut and lossy links between nodes that are up, except those that the divide of a partition stands for.
   */
  brokenLinks: Array<BrokenLink>;
  /**
   * The faults that nodes, sides and links do not show, such as a slow disk, each without a full stop.
   */
  otherFaults: Array<string>;
  /**
   * Where the picture puts the nodes. It has no seats if the card has no picture.
   */
  ring: Ring;
  /**
   * The tree of a broadcast, root first, if that shows a large cluster better than the ring. Otherwise empty.
   */
  tree: Array<CardTreeNode>;
  /**
   * The protocol's connections, and the edges of a broadcast's tree.
   */
  connections: Array<CardConnection>;
  /**
   * Whether the text is about `messages`, so that even those that have arrived are drawn.
   */
  hasNamedMessages: boolean;
  /**
   * The messages that the text is about, or else recent ones.
   */
  messages: Array<CardMessage>;
  /**
   * Those to draw.
   */
  arrows: Array<CardArrow>;
  /**
   * How many messages are in flight.
   */
  inFlight: number;
  /**
   * All columns, in the order of a row's cells.
   */
  columns: Array<CardColumn>;
  /**
   * The columns to draw, from left to right.
   */
  shown: Array<ShownColumn>;
  /**
   * What precedes an index in the heading of a sequence: `#`, `Block `.
   */
  indexPrefix: string;
  /**
   * What a solid entry of a sequence is.
   */
  committedLabel: string;
  /**
   * What an outlined one is.
   */
  pendingLabel: string;
  /**
   * `None` if the run has no request, and so no card has a line for them.
   */
  requests: ShownRequests | null;
  /**
   * Without a full stop. It may be empty.
   */
  headline: string;
  /**
   * At a turning point, what should have happened. It comes before the text.
   */
  instead: string;
  /**
   * It may be empty.
   */
  text: string;
  /**
   * Lines below the text: the messages of a turning point's step, or why the cluster does not work.
   */
  notes: Array<string>;
  /**
   * All that has happened since the table before, unless the text is an author's.
   */
  events: Array<string>;
  /**
   * How the cluster is, in the live card and in one that has to explain it.
   */
  health: Health | null;
};

/**
 * A node and its row.
 */
export type CardNode = {
  /**
   * Its number.
   */
  node: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * `running`, `paused`, `crashed` or `left`.
   */
  status: Row['status'];
  /**
   * The previous status: empty if unchanged, `absent` if the node is new.
   */
  statusWas: Row['statusWas'];
  /**
   * Whether the frame's step is this node's.
   */
  acted: boolean;
  /**
   * In the order of [`TableCard::columns`].
   */
  cells: Array<CardCell>;
  /**
   * The timer that the picture draws as a ring.
   */
  timeout: CardTimeout | null;
};

/**
 * A [`Timer`](crate::view::Timer).
 */
export type CardTimeout = { title: string; leftMs: number; totalMs: number; isHeld: boolean };

/**
 * A node of a tree.
 */
export type CardTreeNode = { name: string; parent: string | null };

/**
 * A [`Cell`](crate::view::Cell) with its drawings.
 */
export type CardCell = {
  text: string;
  values: Array<string>;
  tone: string;
  was: string | null;
  isChanged: boolean;
  isFailed: boolean;
  /**
   * In a comparison, whether the other side has another text.
   */
  isDifferent: boolean;
  drawing: CardDrawing | null;
  /**
   * Those of a sequence, in the order of their indices.
   */
  changes: Array<EntryChange>;
};

/**
 * The fields of all variants of [`Drawing`]. The column's kind says which apply.
 */
export type CardDrawing = {
  granted: Array<string>;
  refused: Array<string>;
  voters: number;
  quorum: number;
  first: number;
  compacted: number;
  entries: Array<CardEntry>;
  peer: string;
  label: string;
  fields: Array<number>;
  read: number;
};

/**
 * A [`SequenceEntry`].
 */
export type CardEntry = { label: string; term: number | null; isCommitted: boolean };

/**
 * An index at which an entry was added, committed, replaced or removed.
 */
export type EntryChange = {
  /**
   * That of the entry.
   */
  index: number;
  /**
   * The entry that was replaced or removed.
   */
  struck: CardEntry | null;
};

/**
 * The indices that a column of sequences has to show. A painter adds them in this order while they fit, with the last
 * few entries after `important`.
 */
export type LogFocus = {
  /**
   * The one that tells most about a violation, or else the first at which the rows differ.
   */
  difference: number | null;
  /**
   * The last one, the first at which the rows differ, and the first that was overwritten.
   */
  important: Array<number>;
  /**
   * The last that has changed, and the end of the shortest sequence.
   */
  further: Array<number>;
  /**
   * What the violated cells contradict.
   */
  conflict: LogConflict | null;
};

/**
 * An index, and the entry that should be there.
 */
export type LogConflict = { index: number; entry: CardEntry };

/**
 * A column of the protocol, or one that the reader or an explanation has added.
 */
export type CardColumn = {
  id: string;
  title: string;
  help: string;
  /**
   * `text`, `role`, `term`, `node`, `nodes`, `tally`, `sequence` or `bytes`. A `timer` has no cells, and shows each
   * row's timeout.
   */
  kind: CellKind | 'timer';
  isDurable: boolean;
  isDetail: boolean;
  rank: number;
  chars: number;
  /**
   * Orders the columns from left to right. It is negative for a computed one.
   */
  place: number;
  /**
   * What a column of sequences has to show.
   */
  focus: LogFocus | null;
};

/**
 * A column that a card shows if it has room.
 */
export type ShownColumn = {
  /**
   * Its index in [`TableCard::columns`].
   */
  index: number;
  /**
   * With 0 it is always shown. The others are tried in ascending order, and each is shown if it still fits.
   */
  rank: number;
  /**
   * Whether the reader has added it to a large card, where it takes no room from the others.
   */
  isAdded: boolean;
};

/**
 * A line between two nodes.
 */
export type CardConnection = {
  /**
   * The index of one row.
   */
  a: number;
  /**
   * The index of the other.
   */
  b: number;
  /**
   * How it is drawn.
   */
  look: ConnectionLook;
};

/**
 * The state of a [`CardConnection`].
 */
export type ConnectionLook = 'open' | 'opening' | 'faulty' | 'closed' | 'tree' | 'idle' | 'lost';

/**
 * An [`EnvelopeInfo`](crate::view::EnvelopeInfo) with its style.
 */
export type CardMessage = {
  id: number;
  kind: string;
  label: string;
  words: string;
  from: string;
  to: string;
  sentFrame: number;
  sentMs: number;
  dueMs: number | null;
  fate: Message['fate'];
  fateFrame: number | null;
  cause: string;
  shape: MessageShape;
  term: number | null;
};

/**
 * A message in the picture.
 */
export type CardArrow = {
  /**
   * Its index in [`TableCard::messages`].
   */
  message: number;
  /**
   * The index of the sender's row.
   */
  from: number;
  /**
   * The index of the receiver's row.
   */
  to: number;
  /**
   * A word or two: `vote?`, `lost`, `3 lost`. It is empty for routine traffic, which is a dot.
   */
  label: string;
  /**
   * Whether it never arrives.
   */
  isLost: boolean;
};

/**
 * A link within one side that is cut or loses messages.
 */
export type BrokenLink = {
  /**
   * The index of the sender's row.
   */
  from: number;
  /**
   * The index of the receiver's row.
   */
  to: number;
  /**
   * Whether the other direction is the same. It is then not listed.
   */
  isBothWays: boolean;
  /**
   * The share of messages that it loses, such as `50%`. `None` if it is cut.
   */
  loss: string | null;
};

/**
 * The places of a picture. No node moves when another one joins.
 */
export type Ring = {
  /**
   * Clockwise. Each row has one.
   */
  seats: Array<Seat>;
  /**
   * Places for newcomers that the nodes leave room for, but that are no part of the ring yet.
   */
  spare: Array<Seat>;
  /**
   * Whether its corners are free even if it takes the whole width.
   */
  isWide: boolean;
};

/**
 * A place in a box from 0 to 1, whose origin is at the top left.
 */
export type Seat = {
  x: number;
  y: number;
  /**
   * The index of its node's row. `None` until that node has started.
   */
  row: number | null;
};

/**
 * What to append.
 */
export type NewTables = {
  /**
   * In ascending order.
   */
  frames: Array<number>;
  /**
   * For the next request.
   */
  judged: number | null;
};

/**
 * A table of a failure, or its counterpart in a replay.
 */
export type ReplayedTable = { frame: number; since: number; timeMs: number; columns: Array<string> };

/**
 * The low byte of the fingerprint of every `step`-th frame of a branch and of its last frame.
 */
export type Trail = {
  /**
   * The distance between two of those frames.
   */
  step: number;
  /**
   * The bytes, in hexadecimal.
   */
  hex: string;
};

/**
 * What a replay has found.
 */
export type Replayed = {
  /**
   * For each action that was repeated, its line in the current words. It is empty for one that has no line.
   */
  lines: Array<string>;
  /**
   * Why the others could not be.
   */
  obstacle: string | null;
  /**
   * The branches that those actions have made.
   */
  forks: Array<Fork>;
  /**
   * Deleted branches are not compared, and a replay that was stopped compares none.
   */
  differences: Array<BranchDifference>;
};

/**
 * The start of a branch.
 */
export type Fork = {
  /**
   * Its id.
   */
  branch: number;
  /**
   * When it leaves its parent.
   */
  timeMs: number;
  /**
   * The action that it leaves out, if it is such a replay.
   */
  struck: Struck | null;
};

/**
 * An action, and the branch and frame that still have it.
 */
export type Struck = { line: string; name: string; branch: number; frame: number };

/**
 * A replayed branch that is not known to be the saved one.
 */
export type BranchDifference = {
  /**
   * Its id.
   */
  branch: number;
  /**
   * The first frame at which the first difference can lie.
   */
  first: number;
  /**
   * The last such frame.
   */
  last: number;
  /**
   * Why it cannot be compared. The frames then mean nothing.
   */
  error: string | null;
};

/**
 * What sets a card apart from ordinary ones.
 */
export type Badge = {
  /**
   * How it is drawn.
   */
  kind: BadgeKind;
  /**
   * Its words, such as `Fault: crash`.
   */
  text: string;
};

/**
 * The kind of a [`Badge`].
 */
export type BadgeKind = 'fault' | 'recovery' | 'loss' | 'outage' | 'turn' | 'violation' | 'violated' | 'progress';

/**
 * A table of a script, at its place in the script's own run.
 */
export type WrittenTable = {
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * The frame of the table before it, or 0.
   */
  since: number;
  /**
   * The author's headline.
   */
  headline: string;
  /**
   * The author's text. It may be empty.
   */
  text: string;
  /**
   * The ids of its columns; empty for the usual ones.
   */
  columns: Array<string>;
  /**
   * The ids of the messages in its picture.
   */
  messages: Array<number>;
  /**
   * If its author makes it red, the id of a column and the nodes whose cells are marked in it.
   */
  failed: [string, Array<string>] | null;
  /**
   * The time that heads it, in milliseconds, if its `when` line names one. Its frame may be earlier.
   */
  timeMs: number | null;
  /**
   * Why it may not be at the moment that its author meant.
   */
  warnings: Array<Diagnostic>;
};

/**
 * Whether the cluster can serve requests at a frame, and why.
 */
export type Health = {
  /**
   * What a client can expect.
   */
  status: HealthStatus;
  /**
   * The status as readers see it. A working cluster is `Unsafe` while it violates an invariant, and `Uncertain`
   * while every message of a kind is dropped or delayed.
   */
  label: string;
  /**
   * A few words, without a full stop.
   */
  headline: string;
  /**
   * The reason, what is lost, and what would help.
   */
  text: string;
  /**
   * When this status began, in milliseconds.
   */
  sinceMs: number;
  /**
   * The frame at which it began.
   */
  sinceFrame: number;
  /**
   * Whether it is recovering only in that it has not begun to work yet.
   */
  isStarting: boolean;
  /**
   * The first of the repairs that would help.
   */
  remedy: Remedy | null;
};

/**
 * What a client can expect if no fault is added and none is repaired.
 */
export type HealthStatus = 'working' | 'recovering' | 'unavailable' | 'split';

/**
 * A repair that the user can make.
 */
export type Remedy = {
  /**
   * Its kind.
   */
  kind: 'restart' | 'resume' | 'heal';
  /**
   * The name of its node; empty for the network.
   */
  node: string;
  /**
   * The action in script syntax.
   */
  line: string;
};

/**
 * The requests of a table.
 */
export type ShownRequests = {
  /**
   * Those that have changed or are waiting, and then the latest as room allows; in the order in which they were sent.
   */
  listed: Array<ShownRequest>;
  /**
   * How many others have been sent by then.
   */
  omitted: number;
};

/**
 * A request on a table.
 */
export type ShownRequest = {
  /**
   * A few characters: `x=1`, `read x`.
   */
  label: string;
  /**
   * What has become of it.
   */
  state: RequestState;
  /**
   * That in a word or two: `stored`, `at B`, or the result.
   */
  word: string;
  /**
   * The whole request and its outcome, as a sentence.
   */
  text: string;
  /**
   * Whether its state has changed since the previous table.
   */
  isChanged: boolean;
};

/**
 * What has become of a request.
 */
export type RequestState = 'waiting' | 'done' | 'answered' | 'refused' | 'lost' | 'unknown';

/**
 * What is wrong at a frame, and how it happened.
 */
export type Explanation = {
  /**
   * The frame of the failure.
   */
  frame: number;
  /**
   * When it is established, in milliseconds. A deadline, or the end of the run, can be later than its frame.
   */
  timeMs: number;
  /**
   * Whether only an assertion of the script fails there, and no invariant.
   */
  isAssertion: boolean;
  /**
   * What is wrong with the cluster, without a full stop.
   */
  headline: string;
  /**
   * What should be so, after the invariant's own sentence if that is not the headline.
   */
  requirement: string;
  /**
   * The events that led to the failure, in the order of time: eight at most. The last is the failure.
   */
  chain: Array<ChainEvent>;
  /**
   * About five of those events, in fewer words: the turning point, the witnesses and the faults that they need.
   */
  shortChain: Array<ChainEvent>;
  /**
   * The set-up, the turning point and the failure, which is last. A very short run has fewer than three. A rival that
   * has lost its role by the failure gets the table of the set-up.
   */
  tables: Array<FailureTable>;
  /**
   * The faults that the failure needs, as sentences. Empty if that is not known.
   */
  needs: string;
  /**
   * The ids of the rules that prevent the failure when they are switched.
   */
  rules: Array<string>;
  /**
   * The parameters and network options that it needs as well, such as `spread=0s`.
   */
  settings: Array<string>;
  /**
   * The same in sentences. Empty if there are none.
   */
  settingsSummary: string;
  /**
   * The names of the nodes that the chain is about, the most important first.
   */
  nodes: Array<string>;
  /**
   * The ids of the columns that it is about, the most important first.
   */
  columns: Array<string>;
  /**
   * The frames of all steps that the failure needs, of its events, and of the steps that sent their messages.
   */
  frames: Array<number>;
  /**
   * The steps that the failure needs, in order. The chain is drawn from them.
   */
  steps: Array<FailureStep>;
  /**
   * How those steps were chosen.
   */
  stepsKind: StepsKind;
  /**
   * What the property reads and what the steps are, in sentences. Empty if there are no steps.
   */
  stepsSummary: string;
  /**
   * The columns that the property reads, as far as they are known.
   */
  reads: Array<ColumnRead>;
  /**
   * The requests without which the property would not fail, if an answer is among its witnesses.
   */
  requests?: Array<RequestWitness>;
  /**
   * The frame of the step at which a stuck plug-in has dropped its work, if a rerun has established one.
   */
  droppedFrame?: number;
};

/**
 * How the steps of an explanation were chosen.
 */
export type StepsKind = 'needed' | 'unreduced' | 'liveness';

/**
 * One step of a failing run.
 */
export type FailureStep = {
  /**
   * Its frame in the run.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
  /**
   * The node that takes it, or that a fault affects. Empty if there is none.
   */
  node: string;
  /**
   * What causes it.
   */
  input: StepInput;
  /**
   * The cells of its node that it changes.
   */
  changes: Array<StepChange>;
  /**
   * Its notes, as sentences.
   */
  notes: Array<string>;
  /**
   * What it sends.
   */
  messages: Array<StepMessage>;
  /**
   * Its answers to clients, each after its request.
   */
  replies: Array<string>;
  /**
   * How many more times it happens, if it is part of the exchange that repeats; otherwise 0.
   */
  repeats: number;
  /**
   * The lines of a JavaScript plug-in that it runs, counted from 1. The handler's is first.
   */
  lines: Array<number>;
  /**
   * What it does on those lines.
   */
  source: Array<SourceLine>;
};

/**
 * What kind of event causes a step.
 */
export type InputKind = 'message' | 'timer' | 'request' | 'fault' | 'other';

/**
 * The event that causes a step.
 */
export type StepInput = {
  /**
   * Its kind.
   */
  kind: InputKind;
  /**
   * The kind of a message, the name of a timer, or a request with its arguments. Otherwise empty.
   */
  name: string;
  /**
   * The sender of a message. Otherwise empty.
   */
  from: string;
  /**
   * The fields of a message. One that has its own text has that as a single field without a name.
   */
  fields: Array<Field>;
  /**
   * The frame that sent a message.
   */
  sentFrame: number | null;
  /**
   * The event without its fields: "Grant from c", "Timer give_up", "Request lock", "a crashes".
   */
  text: string;
};

/**
 * A cell that a step changes.
 */
export type StepChange = {
  /**
   * The id of its column.
   */
  column: string;
  /**
   * The title of its column.
   */
  title: string;
  /**
   * Its text before the step. For a restart, that is its text before the crash.
   */
  before: string;
  /**
   * Its text after the step.
   */
  after: string;
  /**
   * Whether the new value violates the property.
   */
  isViolating: boolean;
};

/**
 * A message that a step sends to one or more nodes.
 */
export type StepMessage = {
  /**
   * Its kind.
   */
  kind: string;
  /**
   * Its receivers.
   */
  to: Array<string>;
  /**
   * Its content. It may be empty.
   */
  text: string;
};

/**
 * A line of a plug-in that a step runs.
 */
export type SourceLine = {
  /**
   * Its number, counted from 1.
   */
  line: number;
  /**
   * What the step does there. A `call` leads to an effect in another function, and a `return` has none.
   */
  kind: 'handler' | 'write' | 'save' | 'send' | 'reply' | 'timer' | 'call' | 'return' | 'throw';
  /**
   * The values involved.
   */
  text: string;
  /**
   * Its file, if the plug-in is a bundle with a source map.
   */
  file?: string;
  /**
   * With a file, the number of the line in the bundle.
   */
  bundleLine?: number;
};

/**
 * A column that the violated property reads.
 */
export type ColumnRead = {
  /**
   * Its id, or `state.FIELD` for a field that has no column.
   */
  column: string;
  /**
   * Its title.
   */
  title: string;
  /**
   * The nodes whose value violates the property.
   */
  nodes: Array<string>;
  /**
   * For a field that has no column: its value at each running node, after each step and at the failure.
   */
  values: Array<FieldValue>;
};

/**
 * The value of a node's field at a frame.
 */
export type FieldValue = {
  /**
   * The frame.
   */
  frame: number;
  /**
   * The node's name.
   */
  node: string;
  /**
   * The value, as a cell would show it.
   */
  text: string;
};

/**
 * A field of a message.
 */
export type Field = {
  /**
   * Its name in the message.
   */
  name: string;
  /**
   * Its value as a cell would show it: `2`, `(1,b)`, `(1,x) (2,y)`. It is empty for an empty list.
   */
  value: string;
};

/**
 * One line of an [`Explanation`].
 */
export type ChainEvent = {
  /**
   * The frame at which it happens, or begins.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
  /**
   * The frame of its last step. It is `frame` unless the line covers several steps.
   */
  lastFrame: number;
  /**
   * The time of its last step, in milliseconds.
   */
  lastTimeMs: number;
  /**
   * What happens, in sentences.
   */
  text: string;
  /**
   * The message that caused it and the cells that it changed, as they are. It may be empty.
   */
  detail: string;
  /**
   * What would have happened instead in a run that holds. Empty except at the turning point.
   */
  instead: string;
};

/**
 * One of the tables of an [`Explanation`](super::Explanation).
 */
export type FailureTable = {
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * The frame that it is compared with.
   */
  since: number;
  /**
   * Its time, in milliseconds. That of a deadline can be later than its frame.
   */
  timeMs: number;
  /**
   * Its event, or at the turning point what is wrong, without a full stop. It is empty if the chain has no line for
   * this table.
   */
  headline: string;
  /**
   * The events of the chain since the previous table, in sentences. It may be empty.
   */
  text: string;
  /**
   * What would have happened instead in a run that holds. Empty except at the turning point.
   */
  instead: string;
  /**
   * The message or timer that the turning point's step handles, what it sends, and what it fails to send. Empty
   * elsewhere.
   */
  messages: Array<string>;
  /**
   * The ids of the columns that the headline is about, the most important first.
   */
  columns: Array<string>;
};

/**
 * A request, or its answer, that a failure needs.
 */
export type RequestWitness = {
  /**
   * The frame of the answer, or else of the request.
   */
  frame: number;
  /**
   * The node that was asked.
   */
  node: string;
  /**
   * The request in script syntax, without the node.
   */
  words: string;
};

/**
 * A node × node grid.
 */
export type Grid = {
  /**
   * The relation's id.
   */
  relation: string;
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * The nodes, in the order of rows and columns.
   */
  nodes: Array<GridNode>;
  /**
   * `pairs[i][j]` is node i's view of node j.
   */
  pairs: Array<Array<Pair>>;
};

/**
 * A row or column heading of a grid.
 */
export type GridNode = {
  /**
   * The node's number.
   */
  node: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * The node's status.
   */
  status: Row['status'];
};

/**
 * A cell of a grid, with its change since the earlier frame.
 */
export type Pair = {
  /**
   * The previous value, if it was different.
   */
  was: string | null;
  /**
   * Whether the cell changed.
   */
  isChanged: boolean;
  /**
   * Whether the relation holds.
   */
  holds: boolean;
  /**
   * The cell's text, a few characters at most; empty if the relation does not hold.
   */
  mark: string;
  /**
   * A description for screen readers and tooltips: "b accepts c as host".
   */
  words: string;
  /**
   * As in [`Content::tone`].
   */
  tone: Content['tone'];
};

/**
 * The contents of a sheet at one frame.
 */
export type Listing = {
  /**
   * The sheet's id.
   */
  sheet: string;
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * The frame that it is compared with.
   */
  since: number;
  /**
   * The number of added, removed and changed rows.
   */
  changed: number;
  /**
   * All nodes, or only the requested one.
   */
  nodes: Array<ListedNode>;
};

/**
 * A node and its rows.
 */
export type ListedNode = {
  /**
   * The node's number.
   */
  node: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * The node's status.
   */
  status: Row['status'];
  /**
   * The rows. Removed rows keep their former positions.
   */
  rows: Array<ListedRow>;
  /**
   * The number of omitted rows. All nodes of a listing share one row limit.
   */
  more: number;
};

/**
 * A row of a sheet.
 */
export type ListedRow = {
  /**
   * Identifies the row within its node, and is stable across frames.
   */
  key: string;
  /**
   * `"new"`, `"changed"`, `"gone"`, or empty.
   */
  turn: '' | 'new' | 'gone';
  /**
   * In the order of the sheet's columns.
   */
  cells: Array<Cell>;
};

/**
 * The narration of one frame.
 */
export type StoryLine = {
  /**
   * The frame.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
  /**
   * The node that took the step, if one did.
   */
  node: number | null;
  /**
   * What happened.
   */
  sentence: string;
  /**
   * The explanations.
   */
  reasons: Array<Reason>;
  /**
   * The kind of its mark; empty without one.
   */
  mark: Mark['kind'] | '';
};

/**
 * One row of "Over time": a key frame and what it changed.
 */
export type Moment = {
  /**
   * The frame.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
  /**
   * What happened.
   */
  sentence: string;
  /**
   * The kind of its mark; empty without one.
   */
  mark: Mark['kind'] | '';
  /**
   * The changes, per node.
   */
  cells: Array<MomentCell>;
};

/**
 * What changed in a node’s row.
 */
export type MomentCell = {
  /**
   * The node's number.
   */
  node: number;
  /**
   * What changed in its row.
   */
  changes: Array<Change>;
  /**
   * `"crashed"`, `"left"`, `"started"`, if that changed; else empty.
   */
  status: string;
};

/**
 * A cell that changed.
 */
export type Change = {
  /**
   * The column's id.
   */
  column: string;
  /**
   * The previous text.
   */
  was: string;
  /**
   * The current text.
   */
  now: string;
  /**
   * Whether the cell is evidence of a property violation.
   */
  isFailed: boolean;
};

/**
 * A message and its fate as known at the shown frame.
 */
export type Message = {
  /**
   * The message's id. Ids increase in sending order.
   */
  id: number;
  /**
   * The message kind, such as `"WC_PING"`. Connection events are `"connect"`, `"accept"`, `"refuse"` and `"close"`.
   */
  kind: string;
  /**
   * A word or two for its arrow: `"vote?"`.
   */
  label: string;
  /**
   * A description of its contents.
   */
  words: string;
  /**
   * The name of the sender.
   */
  from: string;
  /**
   * The name of the receiver.
   */
  to: string;
  /**
   * The frame in which it was sent.
   */
  sentFrame: number;
  /**
   * When it was sent, in milliseconds.
   */
  sentMs: number;
  /**
   * The scheduled arrival time, if it is in flight.
   */
  dueMs: number | null;
  /**
   * The delivery status. `"waiting"` means that the receiver is paused.
   */
  fate: 'in flight' | 'delivered' | 'lost' | 'waiting';
  /**
   * The frame in which it arrived or was lost.
   */
  fateFrame: number | null;
  /**
   * Why it was lost, if it was.
   */
  cause: string;
  /**
   * How a script names it, `"WC_PING b -> c"`: `drop NAME`, `delay NAME by 2s`, `duplicate NAME`, `deliver NAME`.
   */
  name: string;
};

/**
 * A client request and its result.
 */
export type ClientCall = {
  /**
   * The node that received the request.
   */
  node: string;
  /**
   * The client that sent it, if the request names one.
   */
  client?: string;
  /**
   * The request in script syntax, without the node.
   */
  words: string;
  /**
   * The frame of the request.
   */
  askedFrame: number;
  /**
   * Its time, in milliseconds.
   */
  askedMs: number;
  /**
   * The frame of the answer; `None` while it is pending.
   */
  answeredFrame: number | null;
  /**
   * Its time, in milliseconds.
   */
  answeredMs: number | null;
  /**
   * The answer; empty while it is pending.
   */
  answer: string;
  /**
   * `"open"`: no answer yet. `"refused"`: definitely not done. `"unknown"`: answered, but it may or may not take
   * effect. `"unheard"`: the node was down.
   */
  status: 'open' | 'done' | 'refused' | 'unknown' | 'unheard';
  /**
   * Its position in the longest valid linearization, from 1.
   */
  place: number | null;
  /**
   * Whether its answer is consistent with that linearization.
   */
  fits: boolean;
};

/**
 * Something that can happen next.
 */
export type Choice = {
  /**
   * The script line that triggers it immediately.
   */
  line: string;
  /**
   * A description of the event.
   */
  title: string;
  /**
   * The name of the node at which it would happen.
   */
  node: string;
  /**
   * When it is due, in milliseconds.
   */
  dueMs: number;
  /**
   * Whether the scheduler would pick it next.
   */
  isNext: boolean;
};

/**
 * An error or warning about a script, a line or a link. Nothing was run or changed.
 */
export type Diagnostic = {
  /**
   * A sentence that describes the problem and what was expected.
   */
  message: string;
  /**
   * The 1-based line number; `None` for a standalone line.
   */
  line: number | null;
  /**
   * The 1-based column where the problem starts, in characters.
   */
  column: number | null;
  /**
   * The column where the problem ends (exclusive).
   */
  to: number | null;
  /**
   * A suggested replacement for the text from `column` to `to`.
   */
  nearest: string | null;
  /**
   * Whether this is only a warning: the script runs, but may not do what was intended.
   */
  isWarning: boolean;
};

/**
 * A completion suggestion for a position in a script.
 */
export type Completion = {
  /**
   * The label, used for filtering.
   */
  word: string;
  /**
   * A short description. Empty if the label is self-explanatory.
   */
  help: string;
  /**
   * The text to insert, which may be longer than the label, as in `loss=1%`.
   */
  insert: string;
};

/**
 * The point at which two branches diverge.
 */
export type Difference = {
  /**
   * The first frame that differs in any way.
   */
  frame: number | null;
  /**
   * The frame in each branch at which the nodes first behave differently.
   */
  conduct: [number, number] | null;
  /**
   * A one-sentence description of the difference.
   */
  words: string;
};

/**
 * A frame that matches a query.
 */
export type Hit = {
  /**
   * The frame.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
};

/**
 * A query to the checker. Empty fields mean the defaults.
 */
export type SearchQuery = {
  /**
   * The protocol's name; empty if the script names it.
   */
  protocol: string;
  /**
   * The transport's name; empty for the default.
   */
  transport: string;
  /**
   * A script at whose end the search starts. If empty, it starts at one of the protocol's start states.
   */
  script: string;
  /**
   * Starts at this moment of the script instead of at its end.
   */
  moment: FrameTime | null;
  /**
   * The id of a start state, `first`, or `any`, which tries all of them in turn when rules are switched. Empty means
   * `any` with the default scope and `first` with another.
   */
  startState: string;
  /**
   * The ids of rules that are switched off.
   */
  off: Array<string>;
  /**
   * The ids of rules that are switched on.
   */
  on: Array<string>;
  /**
   * How the user's other rules differ from the defaults, such as `-pre_vote`. These switches are not under test.
   * A start state's own switches override them, and a script has none of them.
   */
  ownRules: Array<string>;
  /**
   * The ids of the properties to check; empty for all.
   */
  properties: Array<string>;
  /**
   * Conditions to reach at the same time, written as after `expect`; empty in a search for a violation.
   */
  reach: Array<string>;
  /**
   * Facts for the knowledge table in addition to the protocol's own, written as after `expect`.
   */
  facts: Array<string>;
  /**
   * The requests that clients send, in this order, without the target node; empty for the start state's, in any
   * order.
   */
  requests: Array<string>;
  /**
   * The most steps of each kind other than deliveries, by budget name; empty for the default scope.
   */
  steps: Array<[string, number]>;
  /**
   * The maximum length of a schedule.
   */
  lines: number | null;
  /**
   * The memory limit for states, in MiB.
   */
  megabytes: number | null;
  /**
   * The most states to visit.
   */
  states: number | null;
  /**
   * The most moves of random walks, per start state.
   */
  moves: number | null;
  /**
   * The most events of timed runs with injected faults, per start state.
   */
  events: number | null;
  /**
   * For how long faults are injected, in milliseconds.
   */
  windowMs: number | null;
};

/**
 * A moment of a run: a frame and its time.
 */
export type FrameTime = {
  /**
   * The frame's number.
   */
  frame: number;
  /**
   * Its time, in milliseconds.
   */
  timeMs: number;
};

/**
 * The results of a search so far.
 */
export type SearchStatus = {
  /**
   * The protocol's name.
   */
  protocol: string;
  /**
   * The conclusion if the search ended now.
   */
  ending: SearchEnding;
  /**
   * Whether the search has ended.
   */
  isOver: boolean;
  /**
   * There is no counterexample of up to this many steps within the scope.
   */
  provedLines: number;
  /**
   * There is none with up to this many steps other than deliveries either; `None` if that adds nothing.
   */
  provedSteps: number | null;
  /**
   * The number of distinct states visited.
   */
  states: number;
  /**
   * The number of states reached within 1, 2, 3 … steps.
   */
  statesByLine: Array<number>;
  /**
   * The number of successors generated, including duplicates.
   */
  generated: number;
  /**
   * The memory in use, in bytes.
   */
  bytes: number;
  /**
   * What occurred in the visited states.
   */
  met: SearchCoverage;
  /**
   * The scope, such as `"timers 3 crashes 1"`.
   */
  scope: string;
  /**
   * Whether that is only the part of the scope that the counterexample uses, so that the whole scope may have a
   * shorter one.
   */
  isPart: boolean;
  /**
   * The only requests that the exhaustive search tries.
   */
  requests: Array<string>;
  /**
   * The number of runs with systematically injected faults.
   */
  runs: number;
  /**
   * All runs with up to this many injected steps have been tried.
   */
  interventions: number;
  /**
   * How many of the runs fail with the rule on as well.
   */
  others: number;
  /**
   * The first of those.
   */
  other: Counterexample | null;
  /**
   * The number of moves in random walks.
   */
  moves: number;
  /**
   * A description of the start state; empty if it is the end of the user's script.
   */
  startTitle: string;
  /**
   * The number of further start states that were searched. Nothing is proved about those.
   */
  laterStarts: number;
  /**
   * Whether the memory limit was reached.
   */
  isFull: boolean;
  /**
   * The shortest schedule so far.
   */
  found: Counterexample | null;
};

/**
 * A result and everything that it depends on.
 */
export type SearchReport = {
  /**
   * The result in one or two sentences.
   */
  summary: string;
  /**
   * `held` within the bounds, `violated` or `undecided`.
   */
  outcome: SearchVerdict;
  /**
   * The other fields as text, each as `Label: sentence`.
   */
  details: Array<string>;
  /**
   * The state from which steps are counted.
   */
  start: StartState;
  /**
   * Every rule that the result has switched although the query has not, such as `-redial`.
   */
  otherRules: Array<string>;
  /**
   * The parameters and network options that the counterexample needs, such as `spread=0s`.
   */
  settings: Array<string>;
  /**
   * The exhaustive search, if the result rests on it.
   */
  bounds: SearchBounds | null;
  /**
   * The systematic fault injection, if the result rests on it.
   */
  injection: SearchInjection | null;
  /**
   * The random timed runs, if the result rests on them.
   */
  sampling: SearchSampling | null;
  /**
   * Without a counterexample, the kinds of faults that no strategy has tried, by their words in scripts.
   */
  untried: Array<string>;
  /**
   * The index of the detail about a violation that also occurs with the rules restored.
   */
  unrelatedDetail?: number;
};

/**
 * Where a search starts.
 */
export type StartState = {
  /**
   * Its name for `--from`; empty if the protocol does not declare it.
   */
  id: string;
  /**
   * A description; empty for the end of the user's script.
   */
  title: string;
  /**
   * The script that leads to it.
   */
  script: string;
};

/**
 * What an exhaustive search covers.
 */
export type SearchBounds = {
  /**
   * The size of the cluster.
   */
  nodes: number;
  /**
   * The most steps of each kind. Deliveries are not limited.
   */
  budgets: Array<[string, number]>;
  /**
   * The only requests that clients send.
   */
  requests: Array<string>;
  /**
   * Whether they come once each and in this order. Otherwise they come in any order and may repeat.
   */
  isOrdered: boolean;
  /**
   * The invariants that are checked.
   */
  properties: Array<string>;
  /**
   * The conditions to reach; empty in a search for a violation.
   */
  reach: Array<string>;
};

/**
 * What systematic fault injection covers.
 */
export type SearchInjection = {
  /**
   * For how long after the start faults are injected.
   */
  windowMs: number;
  /**
   * The only requests that clients send, in any order.
   */
  requests: Array<string>;
  /**
   * The properties that are checked.
   */
  properties: Array<string>;
};

/**
 * What random timed runs have covered.
 */
export type SearchSampling = {
  /**
   * How many runs were played.
   */
  runs: number;
  /**
   * How they have ended.
   */
  outcomes: Tally;
  /**
   * How many runs are kept for later ones to continue, because the rule under test has an effect in them.
   */
  startStates: number;
  /**
   * Whether the runs use other clusters than that of the start state too.
   */
  variesCluster: boolean;
  /**
   * The properties that a decided run has checked.
   */
  properties: Array<string>;
};

/**
 * Counts outcomes. Only one with evidence counts as passed.
 */
export type Tally = {
  passed: number;
  failed: number;
  undecided: number;
  /**
   * The undecided ones by their reason.
   */
  reasons: Array<[string, number]>;
};

/**
 * What a run or a search has shown.
 */
export type SearchVerdict = 'held' | 'violated' | 'undecided';

/**
 * What to do from the run's shown frame on.
 */
export type FaultTask =
  | { do: 'judge'; seed: number; forMs: number }
  | { do: 'find'; seed: number; count: number; faults: string; forMs: number; timeMs: number }
  | { do: 'minimise'; from: number; failure: FaultFailure };

/**
 * What a task has found so far. Each field belongs to one kind of task.
 */
export type FaultFindings = {
  /**
   * What the runs have shown.
   */
  conclusion: SearchConclusion;
  /**
   * The run that is being played, or was played last.
   */
  run: FaultRun | null;
  /**
   * Its seed. `None` for the run without faults, with which a search begins.
   */
  seed: number | null;
  /**
   * The fewest faults that are known to be enough.
   */
  minimal: MinimalFaults | null;
};

/**
 * What has happened in a run so far.
 */
export type FaultRun = {
  /**
   * The frame from which it was played.
   */
  from: number;
  /**
   * Its last frame.
   */
  frames: number;
  /**
   * The time until the violation, or else for how long the faults have lasted.
   */
  passedMs: number;
  /**
   * The violation, once the session has found one.
   */
  failure: FaultFailure | null;
  /**
   * How many faults were injected before that.
   */
  faults: number;
  /**
   * How often a node has become leader before that. It is counted at the end.
   */
  elections: number;
};

/**
 * A violation under random faults.
 */
export type FaultFailure = {
  /**
   * Where it begins.
   */
  frame: number;
  /**
   * The time of that frame.
   */
  timeMs: number;
  /**
   * The id of the property.
   */
  property: string;
  /**
   * If it counts only because it has outlasted the healing, the time of that.
   */
  healedMs: number | null;
};

/**
 * The best result so far.
 */
export type MinimalFaults = {
  /**
   * How many faults the run had.
   */
  all: number;
  /**
   * How many of them are left.
   */
  left: number;
  /**
   * The run with only those. `None` unless the faults alone reproduce the violation.
   */
  script: string | null;
};

/**
 * The verdict of a search, with what it rests on.
 */
export type SearchConclusion = {
  verdict: SearchVerdict;
  /**
   * What is violated, what has held, or why nothing is decided.
   */
  summary: string;
  /**
   * What was searched and what was not, or what the failure depends on.
   */
  details: Array<string>;
  /**
   * The id of the violated property, or for a request that is not served `proof` if it is the proof's, and else
   * `progress`.
   */
  property: string | null;
  /**
   * The failing run as a regression test, which holds once the code is fixed. Absent if the caller played that run.
   */
  script: string | null;
};

/**
 * What a search has established.
 */
export type SearchEnding = 'shortest' | 'fewest' | 'short' | 'none' | 'none up to' | 'nothing to see' | 'fault';

/**
 * What occurred in the states of a search. If no node ever became leader, invariants about leaders hold vacuously.
 */
export type SearchCoverage = {
  /**
   * Whether some node considered itself the leader or host.
   */
  leaders: boolean;
  /**
   * The highest term, round or epoch.
   */
  termMax: number;
  /**
   * The most that any node considered committed.
   */
  committedMax: number;
  /**
   * Whether some node crashed.
   */
  crashes: boolean;
  /**
   * Whether some node restarted.
   */
  restarts: boolean;
};

/**
 * A schedule that violates a property or reaches a condition.
 */
export type Counterexample = {
  /**
   * The violated property; `None` in a search for a condition.
   */
  property: string | null;
  /**
   * The steps that would not happen by themselves.
   */
  lines: Array<ScheduleLine>;
  /**
   * A scenario that plays it.
   */
  script: string;
};

/**
 * A step of a schedule.
 */
export type ScheduleLine = {
  /**
   * The step as a line of a script.
   */
  words: string;
  /**
   * What it does, in a sentence.
   */
  sentence: string;
  /**
   * How the run changes without it, in a sentence.
   */
  without: string;
  /**
   * The frame before it; `None` in a timed run.
   */
  before: BranchPoint | null;
};

/**
 * The frame before a step, with the rest of the schedule's budgets and requests: enough to search the alternatives
 * there.
 */
export type BranchPoint = {
  /**
   * The frame's number.
   */
  frame: number;
  /**
   * The time of the step, in milliseconds.
   */
  timeMs: number;
  /**
   * The remaining steps of each kind, by budget name.
   */
  steps: Array<[string, number]>;
  /**
   * The remaining requests.
   */
  requests: Array<string>;
};

/**
 * A possible next step.
 */
export type Alternative = {
  /**
   * The step as a line of a script.
   */
  words: string;
  /**
   * What it does, in a sentence.
   */
  sentence: string;
  /**
   * The result of the search after it; `None` until that has ended.
   */
  ending: SearchEnding | null;
  /**
   * No schedule of up to this many steps that starts with it fails.
   */
  provedLines: number;
  /**
   * A failing schedule that starts with it.
   */
  found: Counterexample | null;
};

/**
 * The results for all alternatives so far.
 */
export type AlternativeList = {
  /**
   * The possible next steps.
   */
  alternatives: Array<Alternative>;
  /**
   * The scope, which includes the first step, such as `"timers 3 crashes 1"`.
   */
  scope: string;
  /**
   * Whether all searches have ended.
   */
  isOver: boolean;
};

/**
 * What the nodes know at a frame.
 */
export type KnowledgeTable = {
  /**
   * The frame that the table is about.
   */
  frame: number;
  /**
   * The names of the running nodes.
   */
  nodes: Array<string>;
  /**
   * One row for each fact.
   */
  facts: Array<FactRow>;
  /**
   * Alternative runs branch off at every frame from this one on.
   */
  fromFrame: number;
  /**
   * All such runs of up to this many steps were searched; `None` if all within the scope were.
   */
  lines: number | null;
  /**
   * Their scope, such as `"timers 3 crashes 1"`.
   */
  scope: string;
  /**
   * The number of distinct states visited.
   */
  states: number;
  /**
   * Whether the search has ended.
   */
  isOver: boolean;
};

/**
 * A fact, and which nodes know it.
 */
export type FactRow = {
  /**
   * The fact, as a clause to follow “knows that”.
   */
  title: string;
  /**
   * Whether it is true at the frame. A false fact cannot be known.
   */
  isTrue: boolean;
  /**
   * For each node, why it does not know the fact; `None` if it does.
   */
  doubts: Array<Doubt | null>;
};

/**
 * A state that a node cannot tell from the present one, and in which a fact is false.
 */
export type Doubt = {
  /**
   * The frame of the run from which that state is reached.
   */
  frame: number;
  /**
   * The number of steps from there; 0 if it is that frame itself.
   */
  lines: number;
};

/**
 * The lines of a script, and what its title and comments say about it.
 */
export type ParsedScript = {
  /**
   * All lines, including blank ones and comments.
   */
  lines: Array<ScriptLine>;
  /**
   * The names in the `nodes` line.
   */
  nodes: Array<string>;
  /**
   * The id of the rule set with which the `rules` line starts.
   */
  ruleSet: string | null;
  /**
   * The number of lines of the leading comment.
   */
  commentLines: number;
  /**
   * The text of the leading comment.
   */
  description: string;
  /**
   * Whether the description says that it is about the run from which this one was derived.
   */
  describesOriginal: boolean;
  /**
   * The parts of the title between its colons.
   */
  title: Array<TitleClause>;
  /**
   * Present if a search wrote the script.
   */
  finding: Finding | null;
  /**
   * Present for a counterexample in which time stands still.
   */
  steps: CountedSteps | null;
  /**
   * The frame from which the sender of a link changed the run.
   */
  changedFrom: number | null;
};

/**
 * A lesson. A plain story is a lesson of one part.
 */
export type Lesson = {
  /**
   * Empty if the text has no `lesson` line.
   */
  title: string;
  /**
   * What follows the last card. It may be empty.
   */
  summary: string;
  /**
   * The runs of each story: its own, and then its replays.
   */
  parts: Array<Array<LessonRun>>;
};

/**
 * One run of a lesson.
 */
export type LessonRun = {
  /**
   * Its script, with a blank line for each other line of the lesson before its end.
   */
  script: string;
  /**
   * One for each of its tables, up to a `without` line.
   */
  prompts: Array<Prompt>;
};

/**
 * What a table has for its reader, besides its card. A text that it lacks is empty.
 */
export type Prompt = {
  /**
   * With answers it precedes the card. With a goal it is the task.
   */
  question: string;
  /**
   * In the author's order.
   */
  answers: Array<LessonAnswer>;
  /**
   * The label of the button that reveals the card.
   */
  action: string;
  /**
   * What the reader has to reach from this table on.
   */
  goal: LessonGoal | null;
  /**
   * Whether the picture plays the time since the previous table.
   */
  isAnimated: boolean;
};

/**
 * An answer to a question.
 */
export type LessonAnswer = {
  /**
   * A reader's progress stores the answer by it.
   */
  label: string;
  /**
   * Exactly one answer of a question is.
   */
  isRight: boolean;
  /**
   * Why it is wrong.
   */
  why: string;
};

/**
 * A goal.
 */
export type LessonGoal = {
  /**
   * A condition, as in a search.
   */
  condition: string;
  /**
   * For how long it has to stay true.
   */
  forMs: number;
  /**
   * Verbs, each with how often it may be used. Without any, all actions are allowed.
   */
  allowed: Array<[string, number]>;
  /**
   * From the vaguest on.
   */
  hints: Array<string>;
  /**
   * Script lines that reach it. Their number is its par.
   */
  solution: Array<string>;
  /**
   * Whether every step counts, and not only the reader's actions.
   */
  countsEvents: boolean;
  /**
   * What a reader is told who has reached it at par.
   */
  solved: string;
};

/**
 * A line of a script, or consecutive lines of a recording.
 */
export type ScriptLine = {
  /**
   * Its number, from 1.
   */
  number: number;
  /**
   * The line as written.
   */
  text: string;
  /**
   * Its first word: empty for a blank line or a comment, and `>` for a recording.
   */
  keyword: string;
  /**
   * The other words, without a comment. A recording has none.
   */
  args: Array<string>;
  /**
   * The time of an `at` or `run` line, or of the last step of a recording.
   */
  timeMs: number | null;
  /**
   * The frame of an `at frame` line.
   */
  frame: number | null;
  /**
   * The action of an `at` or `every` line.
   */
  action: ScriptAction | null;
};

/**
 * An action. A part that it does not have is empty.
 */
export type ScriptAction = {
  /**
   * Its words, with single spaces.
   */
  text: string;
  /**
   * Its first word.
   */
  verb: string;
  /**
   * The word after the verb, such as the node of `spawn`, the timer of `force` or the sender of `link`.
   */
  subject: string;
  /**
   * The node or role after the last `at`, `to` or `->`.
   */
  target: string;
  /**
   * The verb of the request that it sends, once or periodically.
   */
  request: string;
  /**
   * The key and the value of each word with a `=`.
   */
  settings: Array<[string, string]>;
  /**
   * The id of each rule that it switches, with `on` or `off`.
   */
  switches: Array<[string, string]>;
};

/**
 * A part of a title, with the ids that the checker has written into it.
 */
export type TitleClause = {
  /**
   * The clause as written.
   */
  text: string;
  /**
   * What it says the run is without.
   */
  without: Array<string>;
  /**
   * What it says is violated.
   */
  property: string | null;
};

/**
 * The description of a script that a search wrote.
 */
export type Finding = {
  /**
   * What was found.
   */
  summary: string;
  /**
   * What was searched.
   */
  bounds: string;
};

/**
 * The steps that the checker counted. The actions before them lead to the start state.
 */
export type CountedSteps = {
  /**
   * Their number, or 0 if it is unknown.
   */
  count: number;
  /**
   * The line of the first.
   */
  line: number;
};

/**
 * An index or a count. Any number is accepted: it is rounded down and clamped, and NaN is 0.
 */
export type Clamped = number;

/**
 * The data that `Core.view` returns. By default, `frame` is the current frame and `since` the one before it. `count`
 * limits a list; it is also the number of frames of a trail, and of the switched rules of a replay.
 */
export type ViewRequest =
  | { of: 'caption'; frame?: Clamped; since?: Clamped }
  | { of: 'health'; frame?: Clamped }
  | { of: 'failure'; frame?: Clamped }
  | { of: 'diagrams'; frame?: Clamped }
  | { of: 'columns' }
  | { of: 'grid'; id: string; frame?: Clamped; since?: Clamped }
  | { of: 'sheet'; id: string; node?: Clamped; frame?: Clamped; since?: Clamped }
  | { of: 'over-time'; from: Clamped; count: Clamped }
  | { of: 'story'; from: Clamped; count: Clamped }
  | { of: 'marks'; from: Clamped }
  | { of: 'messages'; count: Clamped; frame?: Clamped }
  | { of: 'choices'; count: Clamped }
  | { of: 'replayed-tables'; tables: Array<ReplayedTable>; count: Clamped }
  | { of: 'script' }
  | { of: 'fingerprint'; branch?: Clamped; frame?: Clamped }
  | { of: 'trail'; branch: Clamped; count: Clamped; sliceMs?: number }
  | { of: 'taken' }
  | { of: 'is-recorded' }
  | { of: 'plan' }
  | { of: 'order'; line: string; nth?: number };

/**
 * The frame that `Core.locate` finds. `opening` is the frame to show first, `start` the last frame of a
 * counterexample's start state, and `failure` the failure that the branch is about.
 */
export type Place =
  | { at: 'neighbour'; by: number; unit?: Unit }
  | { at: 'time'; timeMs: number; unit?: Unit }
  | { at: 'opening' }
  | { at: 'start' }
  | { at: 'failure' };

/**
 * What `Core.change` applies, without taking a step. The text of `compute` has a condition on each line.
 */
export type RunChange =
  | { do: 'compute'; text: string }
  | { do: 'watch'; text: string }
  | { do: 'unwatch' }
  | { do: 'rename'; branch: Clamped; text: string }
  | { do: 'record'; text: string }
  | { do: 'add-frames'; text: string }
  | { do: 'notice'; text: string }
  | { do: 'run-ahead' }
  | { do: 'spare-workers' }
  | { do: 'answer'; node: number; ticket: number; bytes: Uint8Array }
  | { do: 'fail'; node: number; text: string }
  | { do: 'rest' };

/**
 * The job that `Core.begin` starts. `strike` replays the run without the action of a frame.
 */
export type JobRequest =
  | { kind: 'strike'; frame: Clamped }
  | { kind: 'compare'; one: Clamped; other: Clamped }
  | { kind: 'chain' }
  | { kind: 'clients' }
  | { kind: 'search'; words: string }
  | { kind: 'restore'; saved: SavedRun }
  | { kind: 'written-tables' }
  | { kind: 'explain'; frame?: Clamped };

/**
 * The unit of a step through the history.
 */
export type Unit = 'key' | 'all';

/**
 * The default is an ordinary card, with a generated caption.
 */
export type CardRequest = {
  /**
   * Where it is shown.
   */
  kind: CardKind;
  /**
   * The frame of the table before it.
   */
  since: number;
  /**
   * The frame that it shows.
   */
  frame: number;
  /**
   * Its time, if that is later than the frame's.
   */
  timeMs: number | null;
  /**
   * With this, it is headed by its step, counted from that frame, and otherwise by its time.
   */
  startFrame: number | null;
  /**
   * Leaves out the ring, the connections and the messages.
   */
  omitsPicture: boolean;
  /**
   * The ratio of width to height of a large card's picture.
   */
  aspect: number | null;
  /**
   * Whether the run plays, so that a large card also has the messages that have just arrived.
   */
  isPlaying: boolean;
  /**
   * The earlier frame that the text beside a large card is about. Its node is marked as the one that has acted.
   */
  narratedFrame: number | null;
  /**
   * A later frame, whose tree of a broadcast keeps the nodes in place while this one's grows.
   */
  treeFrame: number | null;
  /**
   * The headline that goes with `text`.
   */
  headline: string;
  /**
   * An author's or an explanation's text, which replaces the caption.
   */
  text: string | null;
  /**
   * At a turning point, what should have happened.
   */
  instead: string;
  /**
   * The messages of a turning point's step, in words.
   */
  notes: Array<string>;
  /**
   * If an author has written this table, the frames of all their tables. Otherwise empty.
   */
  storyFrames: Array<number>;
  /**
   * The ids of the messages that the author shows.
   */
  messageIds: Array<number>;
  /**
   * Whether it is one of the tables that explain a failure.
   */
  isExplained: boolean;
  /**
   * Whether it is the last of those.
   */
  isFailure: boolean;
  /**
   * What the violated property reads.
   */
  reads: Array<Partial<ReadColumn>>;
  /**
   * Whether the violators of `reads` replace the protocol's own marks. Otherwise they count only if it has none.
   */
  replacesMarks: boolean;
  /**
   * The other side of a comparison. The cells that differ from it are marked, and their columns are shown.
   */
  counterpart: Counterpart | null;
  /**
   * Which columns it has.
   */
  columns: Partial<ColumnRequest>;
};

/**
 * Where a card is shown.
 */
export type CardKind = 'table' | 'live' | 'large';

/**
 * A frame of another branch.
 */
export type Counterpart = { branch: number; frame: number };

/**
 * What has a say in a card's columns, besides its own table.
 */
export type ColumnRequest = {
  /**
   * Those that an explanation's headline is about.
   */
  own: Array<string>;
  /**
   * Those that all tables of an explanation share, the most important first.
   */
  shared: Array<string>;
  /**
   * Whether they are the protocol's usual ones, as in the live card, and do not follow the caption.
   */
  areUsual: boolean;
  /**
   * The page's columns for all its tables, which replace the card's own.
   */
  fixed: Array<string>;
  /**
   * The author's, from left to right, which replace all of those.
   */
  named: Array<string>;
  /**
   * Those that the reader has turned on.
   */
  turnedOn: Array<string>;
  /**
   * Those that the reader has turned off.
   */
  turnedOff: Array<string>;
  /**
   * Those that a request has changed.
   */
  preferred: Array<string>;
  /**
   * Those that are worth showing, because they have had content.
   */
  used: Array<string>;
  /**
   * Those that have had a value other than zero, in the order in which they got it.
   */
  nonzero: Array<string>;
  /**
   * Whether even an author's columns give way, as on a phone.
   */
  isNarrow: boolean;
};

/**
 * A column that a property reads, or a field of the state that has no column.
 */
export type ReadColumn = {
  /**
   * The id of the column.
   */
  id: string;
  /**
   * The names of the nodes whose values violate the property at this frame.
   */
  violators: Array<string>;
  /**
   * If this is a field without a column, its heading. The card then gets one.
   */
  title: string | null;
  /**
   * That field's value at each node where it is known.
   */
  values: Array<FieldValue>;
};

/**
 * How far a row of cards has come.
 */
export type TablesRequest = {
  /**
   * The frame of its last table.
   */
  last: number | null;
  /**
   * No other frame up to this one gets a table.
   */
  judged: number | null;
  /**
   * Whether the run has stopped growing, so that its last frame gets a table if it shows anything new.
   */
  isEnded: boolean;
  /**
   * If all cards have the same columns, their ids. A table that would look like the one before is then left out.
   */
  columns: Array<string>;
};

/**
 * What a replay needs of a saved run, besides the lab that its script has opened. A link is one without actions.
 */
export type SavedRun = {
  /**
   * In the order in which the user took them.
   */
  actions: Array<SavedAction>;
  /**
   * By id.
   */
  branches: Array<SavedBranch>;
  /**
   * The branch that was shown.
   */
  branch: number;
  /**
   * The frame that was shown.
   */
  frame: number;
  /**
   * The ids of the columns that the fingerprints cover. `None` if there are none to compare.
   */
  columns: Array<string> | null;
  /**
   * That of the shown frame, in hexadecimal.
   */
  fingerprint: string;
  /**
   * The branches that were deleted.
   */
  removed?: Array<number>;
};

/**
 * What a user has done at `frame` of a branch that had `frames` frames then.
 */
export type SavedAction =
  | { do: 'act'; branch: number; frame: number; frames: number; line: string; timeMs: number | null }
  | { do: 'strike'; branch: number; frame: number; frames: number }
  | { do: 'rename'; branch: number; name: string };

/**
 * A branch as it was saved.
 */
export type SavedBranch = {
  /**
   * Its length.
   */
  frames: number;
  /**
   * Whether all its expectations were decided.
   */
  isDecided: boolean;
  /**
   * Its fingerprints.
   */
  trail?: Trail | null;
};

/**
 * A change of a script.
 */
export type ScriptEdit =
  | { do: 'line'; keyword: string; argument: string }
  | { do: 'without'; keywords: Array<string> }
  | { do: 'transport'; word: string }
  | { do: 'comment'; text: string }
  | { do: 'rules-off'; ids: Array<string> }
  | { do: 'broken-story'; ids: Array<string> };

/** The noun for each word of a fault. */
export type FaultNouns = {
  crash: 'crash';
  pause: 'pause';
  cut: 'cut';
  partition: 'partition';
  drop: 'lost message';
  delay: 'delayed message';
  duplicate: 'duplicated message';
  clock: 'drifting clock';
  wipe: 'disk failure';
  corrupt: 'disk failure';
};
