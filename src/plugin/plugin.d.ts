// biome-ignore-all lint/suspicious/noExplicitAny: an author in plain JavaScript declares no types for states and messages
/** The types of a protocol in JavaScript. The handbook's page "Plug-in API" is generated from this file. */

/** Rules, parameters and the cluster as they stand. */
export interface Settings {
  /** The names of the cluster's nodes. */
  readonly nodes: readonly string[];
  /** The size of the smallest majority. */
  readonly majority: number;
  readonly rules: Record<string, boolean>;
  /** A number, or for a parameter with `choices` a word. Times are in milliseconds. */
  readonly params: Record<string, any>;
  /** The nodes that play each part. Only a protocol with `parts` has this. */
  readonly parts: Record<string, readonly string[]>;
}

/** What a column may look at. */
export interface NodeView extends Settings {
  readonly me: string;
  /** The other nodes. */
  readonly peers: string[];
  /** The part that this node plays. Only a protocol with `parts` has this. */
  readonly part: string;
}

export type Importance = 'trivial' | 'routine' | 'detail' | 'key' | 'major';
export type Shape = 'request' | 'reply' | 'payload' | 'heartbeat';
export type Tone = 'leader' | 'follower' | 'candidate' | 'joining' | 'good' | 'bad';

/** What a step may look at and do. Its writes reach the disk before its messages leave. */
export interface Context extends NodeView {
  /** How often this node's disk was wiped or lost writes. Use it where a real node would draw a random boot id. */
  readonly diskGeneration: number;
  /** What this node's clock shows, in milliseconds. It needs `timing: { clock: true }`. */
  readonly now: number;
  /** `kind` is a key of `on`. A message to a node that has not started yet is lost. */
  send(to: string, kind: string, body?: unknown): void;
  /** Sends to all peers. */
  broadcast(kind: string, body?: unknown): void;
  /** Like `send`, but a message to this node is handled in the same step, after the current handler. */
  tell(to: string, kind: string, body?: unknown): void;
  /** Tells every node, this one included. */
  tellAll(kind: string, body?: unknown): void;
  /**
   * Starts or restarts a timer; the lab draws the time from the range. `id` is a
   * name in `timers`. With a key after a colon, as in `lease:b`, it is one of several timers with that handler. A key
   * has up to 64 bytes of letters, digits and `_-.:'`.
   */
  setTimer(id: string, minMs: number, maxMs?: number): void;
  cancelTimer(id: string): void;
  /** Writes these keys to the disk, and leaves the others as they are. */
  save(values: Record<string, unknown>): void;
  /** Answers a request, now or later. `failed` promises that it has no effect, and `unknown` leaves that open. */
  reply(request: string, text?: string | number, status?: 'done' | 'failed' | 'unknown'): void;
  /**
   * Says what the node does, in words that follow its name: `refuses b: it has voted`. Captions inflect the first verb,
   * and one after `: it`. `kind` is one of `notes`. The importance `key` makes a key frame, and `major` a headline,
   * whose table has the `column`, or else the columns that the step changed. A `detail` of the kind `OwnRequest`
   * replaces “A client sends …”, for a node that is itself a client.
   */
  note(text: string, options?: Importance | { kind?: string; importance?: Importance; column?: string }): void;
}

/** What a property may look at besides the states. */
export interface Cluster<History> extends Settings {
  /** The names of the running nodes, in the order of the states. */
  readonly running: string[];
  /** For liveness only: the groups of nodes that reach each other. */
  readonly groups: string[][];
  /** For liveness and health: for each running node, those that it has a two-way link to, itself included. */
  readonly reaches: Record<string, string[]>;
  readonly history: History;
}

/** `true` if it holds; otherwise `false`, an explanation, or one with the cells that show it. */
export type Finding = boolean | string | { why: string; nodes?: string[]; column?: string };

export type Observation<Watched> = { node: string } & (
  | { type: 'state'; state: Watched }
  | { type: 'request'; request: string }
  | { type: 'reply'; request: string; status: 'done' | 'failed' | 'unknown'; text: string }
  | { type: 'stop' }
);

export interface Described {
  title?: string;
  help?: string;
}

/** A function alone, or under the key `Key` with options beside it. */
type With<Key extends string, F, Options> = F | (Record<Key, F> & Options);
type Check<Watched, History> = (states: Watched[], cluster: Cluster<History>) => Finding;
type PropertyOptions<Watched, History> = Described & {
  /** The states that a search has to reach, with each size of cluster, before the property counts as tested. */
  sometimes?: Record<string, (states: Watched[], cluster: Cluster<History>) => boolean>;
};
type Value<State> = (state: State, node: NodeView, disk: Record<string, any>) => unknown;

export interface Column<State> extends Described {
  /** By default the state's field of this name. */
  value?: Value<State>;
  /**
   * A tally's value is a list of nodes or `{ granted, refused?, voters?, quorum? }`. A sequence's is a list of values
   * or of `{ label, term?, committed? }`.
   */
  kind?: 'text' | 'role' | 'term' | 'node' | 'nodes' | 'tally' | 'sequence';
  /** The colour: one for all values, one for each value, or a function. */
  tone?: Tone | Record<string, Tone> | ((state: State, node: NodeView) => Tone | undefined);
  /** A crash leaves it. */
  durable?: boolean;
  /** Hidden until the reader asks for it. */
  detail?: boolean;
}

/** Where a search begins, and how far it goes. */
export interface Start {
  title?: string;
  /** A script without its `protocol` line; by default a fresh cluster. */
  script?: string;
  /** What clients ask, in any order and without the receiver. `{n}` is a new number each time, and `{node}` any node. */
  requests?: string[];
  /** How many steps of each kind the exhaustive search may take. A kind that is left out has none. */
  steps?: Partial<Record<'timers' | 'crashes' | 'restarts' | 'requests' | 'duplicates' | 'links', number>>;
  /** For how long timed runs inject faults. */
  windowMs?: number;
}

export interface Part {
  /** How many nodes play it. One part may leave this out, and takes the nodes that are left. */
  count?: number;
  /** The verbs of the requests that go to it. A verb that no part lists goes to all. */
  requests?: string[];
  /** The faults that never happen to its nodes. */
  excludedFaults?: ('crash' | 'pause' | 'force' | 'wipe')[];
}

/** The sequential object that the requests are about. */
export type Model = {
  /** The invariant's id; by default `linearizable`. */
  id?: string;
  /** The verb of the request that changes nothing; for a register or store by default `read` or `get`. */
  read?: string;
  /** The verbs of the requests that neither change nor show the object. A search refuses any other that the model lacks. */
  ignore?: string[];
} & (
  | {
      /** With `kv`, the first blank of each request is its key. */
      model: 'register' | 'kv';
      /** What a read answers before the first write. */
      initial?: string | number | null;
      /** By default `write`, `put` or `set`. */
      write?: string;
      /** The verb of a request with the old and the new value, which is `done` only if it has replaced the old one. */
      cas?: string;
      /** The verb of a request after which the value reads as before the first write; by default `delete`, `del` or `remove`. */
      delete?: string;
      /** The verb of a request that adds its value to the end of the old one, without a separator. */
      append?: string;
    }
  | {
      initial: object;
      /** Changes the object in place. Returns the answer that the request must get, or nothing if any will do. */
      apply(object: any, verb: string, blanks: Record<string, string>): unknown;
    }
);

/** The default export of a plug-in. States, messages, the disk and the history are JSON. */
export interface Protocol<State = any, Watched = any, History = any> {
  /** The word after `protocol` in a script. */
  name: string;
  /** The name that readers see. */
  title?: string;
  /** A short description for readers. */
  summary?: string;
  /** The source of each rule that names none. */
  source?: string;
  /** The script that a page opens with, without its `protocol` line. */
  welcome?: string;
  /**
   * With `fixed` the members are the nodes of the `nodes` line. Any other takes no steps, and properties do not see it.
   */
  members?: 'open' | 'fixed';
  /** The nodes of the `nodes` line play these parts in turn, and are fixed members. A number is a part's count. */
  parts?: Record<string, number | Part>;
  /** With `ordered`, the messages from one node to another keep their order, and none arrives twice. */
  links?: 'unordered' | 'ordered';
  /** The switches of `ctx.rules`. A string is the title. */
  rules?: Record<string, string | { title?: string; source?: string; breaksWithout?: string; default?: boolean }>;
  /** The values of `ctx.params`. A number is the default. With `unit: 'ms'`, scripts write `2s`. */
  params?: Record<
    string,
    number | (Described & { default: number | string; min?: number; max?: number; unit?: string; choices?: string[] })
  >;
  /** Returns the state of a node that starts or restarts. */
  init(ctx: Context, disk: Record<string, any>): State;
  /** A handler for each kind of message. Handlers change the state in place. */
  on?: Record<
    string,
    With<
      'run',
      (ctx: Context, state: State, body: any, from: string) => void,
      { shape?: Shape; label?(body: any): string; term?(body: any): number }
    >
  >;
  /** How each kind of message is drawn; by default as a reply if a handler sends it back, or else as a request. */
  shapes?: Record<string, Shape>;
  /** The term, ballot or view of any message, which gives it its colour. */
  termOf?(body: any): number | undefined;
  /** A handler gets the key of a timer that has one. A `routine` timer is not drawn as a timeout. */
  timers?: Record<
    string,
    With<'run', (ctx: Context, state: State, key: string) => void, { title?: string; routine?: boolean }>
  >;
  /**
   * Each key is a line with blanks, such as `write {key}={value}`. The blank `{node}` takes a node's name. A request
   * may have the verb of a script's action, such as `release`; a line that is valid as that action means the action.
   */
  requests?: Record<
    string,
    With<
      'run',
      (ctx: Context, state: State, blanks: Record<string, string>, request: string) => void,
      Described & { example?: string }
    >
  >;
  /**
   * The part of a state that properties and `observe` get; by default all of it. A change of it makes a key frame.
   * Results are cached, so less makes searches faster.
   */
  watch?(state: State): Watched;
  /** What `observe` starts from. */
  history?: History;
  /** Changes the history in place. Seeing the same state twice must change nothing the second time. */
  observe?(history: History, event: Observation<Watched>): void;
  /** `observe` sees a state only once the node's writes up to it are on its disk, and never if a crash comes first. */
  observesDurable?: boolean;
  /** Each gets the states of the running nodes, and must hold after every step. */
  invariants?: Record<string, With<'check', Check<Watched, History>, PropertyOptions<Watched, History>>>;
  /** Adds the invariant that the requests and their answers are linearizable. */
  linearizable?: 'register' | 'kv' | Model;
  /**
   * Safety assumes that these timers, by default all, run on clocks that are at most this much fast or slow. With
   * `clock`, steps can read `ctx.now`.
   */
  timing?: { driftPercent?: number; timers?: string[]; clock?: boolean };
  /** Each must hold again within `withinMs` of the last fault; by default `convergenceMs`. A slow network adds to it. */
  liveness?: Record<
    string,
    With<
      'check',
      Check<Watched, History>,
      PropertyOptions<Watched, History> & {
        withinMs?: number | ((settings: { nodes: string[] } & Pick<Settings, 'params'>) => number);
      }
    >
  >;
  /** By default, one for each field of the state. */
  columns?: Record<string, Value<State> | Column<State>>;
  /** A script can name any value of the column `role` in place of a node. These are offered, and may be unique. */
  roles?: Record<string, 'unique' | 'shared'>;
  /** The kinds of notes, for `expect count note`. */
  notes?: string[];
  /** Where searches begin; by default in a fresh cluster, with generated requests. */
  starts?: Record<string, string | Start>;
  /**
   * Declares that a restarted node gets its state from its peers, and not from its disk. Such a protocol does not run
   * in real time, where all nodes may stop together.
   */
  recovery?: boolean;
  /** What random runs do. The texts are templates of script lines. */
  workload?: {
    /**
     * The sizes of the clusters that searches generate, up to 16. The default start state has the one nearest to three.
     */
    nodes?: [min: number, max: number];
    /** The parameters to vary. */
    params?: string;
    /** What clients do, drawn by weight. */
    actions?: [weight: number, line: string][];
    /** Lines that follow the last fault. One with `{node}` is written for every node. */
    recovery?: string[];
    /** Rules that affect only performance. Runs switch them off and on at random. */
    optionalRules?: string[];
    /**
     * No search and no random run injects these: `crash`, `restart`, `pause`, `cut`, `partition`, `drop`, `delay`,
     * `duplicate`, `force` or `clock`.
     */
    excludedFaults?: string[];
    /** The most disks that a run loses; by default none. */
    lostDisks?: number;
    /** The properties that random runs do not expect. */
    excludedProperties?: string[];
    /** The time to converge after the last fault; by default twice `convergenceMs`. */
    settleMs?: number;
    /** With `false`, a random run does not end with `proof`, because its faults may stop the cluster for good. */
    endsWithProof?: boolean;
    /** The first request decides the outcome, so every run has its faults during that request. */
    oneShot?: boolean;
    /**
     * With `unique`, no two generated requests have the same value. It does not apply to your own templates, where `{n}`
     * is always unique.
     */
    values?: 'repeated' | 'unique';
    /** A request may stay unanswered after a loss, a race or a change of leader, as long as sending it again helps. */
    clientsRetry?: boolean;
    /** The verbs of the requests that may wait for ever, whatever other requests come. */
    mayBlock?: string[];
    /** The verbs of the requests that all nodes may keep refusing. They still have to be answered. */
    mayRefuse?: string[];
    /** Other configurations to try. `faults` are the only kinds that one tolerates. */
    variants?: { params?: string; network?: string; faults?: string[] }[];
  };
  /** What shows that the cluster works. Long random runs end with it, and the progress test checks its effect. */
  proof?: {
    /** A template, such as `write k{n}=1 at {node}`. */
    request?: string;
    /** What the nodes must show afterwards, such as `store everyone has k{n}:1`. */
    expect?: string;
    /** The smallest cluster that can serve it. */
    nodesMin?: number;
    /**
     * How many nodes may stay down while the request still succeeds; `third` means fewer than a third. Declaring it
     * turns the recovery test on.
     */
    down?: 'none' | 'third' | 'minority' | 'allButOne';
  };
  /** The longest time to converge after the last fault; by default 10,000. */
  convergenceMs?: number;
  /**
   * Whether the cluster can serve requests. It gets the whole states of the nodes that are neither down nor paused;
   * there may be none. `lost` is a sentence for as long as confirmed data is gone. The lab asks whenever it checks the
   * properties, and after each `key` or `major` note. An error is shown in its place, and changes no verdict.
   */
  health?(
    states: State[],
    cluster: Omit<Cluster<History>, 'groups'> & {
      /** For each running node, those whose messages reach it, itself included. */
      readonly hears: Record<string, string[]>;
      /** The messages that will arrive. */
      readonly inFlight: { from: string; to: string; kind: string }[];
      /** The node of each running timer, earliest first. */
      readonly timeouts: string[];
    },
  ): { status: 'working' | 'recovering' | 'unavailable' | 'split'; headline: string; why: string; lost?: string };
  /**
   * A sentence for each setting that prevents progress. `majorityMs` and `allMs` are round trips with both disk writes.
   * Over sockets, `dialsMs` has the duration of each dial to the slowest node. All but the last lose their messages.
   */
  warnings?(
    settings: Pick<Settings, 'rules' | 'params'> & { majorityMs: number; allMs: number; dialsMs: number[] },
  ): (string | false)[];
  /**
   * With `memory` the state may be any object, and `view` returns the JSON that columns and `watch` get. Its code may use
   * `setTimeout`, `setInterval`, `Date` and `Math.random`.
   */
  state?: 'value' | 'memory';
  /** By default, the state's public fields. */
  view?(state: State): any;
}
