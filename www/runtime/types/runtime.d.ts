/** `consensus-lab/runtime`: runs the nodes of `consensus-lab/step` on real timers, with a transport and a store. */

import type {
  Answer,
  Cells,
  Effect,
  NodeEvent,
  Protocol,
  ProtocolSource,
  RaftApplied,
  Settings,
  Vocabulary,
  VocabularyOf,
} from './step.js';

export type {
  Answer,
  Cells,
  Effect,
  NodeEvent,
  Protocol,
  ProtocolSource,
  RaftApplied,
  Settings,
  Vocabulary,
  VocabularyOf,
};
export { loadProtocol } from './step.js';

/**
 * Carries packets between named nodes. A packet is one line of text. It may be lost, but the packets from one node to
 * another must keep their order and arrive at most once. A node also sends packets to its own name.
 */
export interface Transport {
  /** Starts to pass the packets for `name` to `receive`. It should throw if that name is in use. */
  open(name: string, receive: (packet: string) => void): Endpoint | Promise<Endpoint>;
}

export interface Endpoint {
  /** Sends a packet or drops it, without waiting. */
  send(to: string, packet: string): void;
  close(): void;
}

/**
 * One node's list of entries, each one line of text. A write must happen whole or not at all, and return only when it
 * is durable. A node makes one call at a time, and its first write after `read` is a `replace`.
 */
export interface Store {
  read(): readonly string[] | Promise<readonly string[]>;
  append(entry: string): void | Promise<void>;
  /** Replaces all entries by this one. */
  replace(entry: string): void | Promise<void>;
  /** Called when the node of `runNode`, or the whole cluster, has stopped. A later start calls `read` again. */
  close?(): void | Promise<void>;
}

/** A store that outlives a node and its worker, but not the page. */
export function memoryStore(): Store;
/** A store in the IndexedDB database of this name. A node does not start while another, in any tab, uses it. */
export function indexedDbStore(database: string): Store;
/** A transport between the tabs and workers of one origin that use this channel. */
export function broadcastTransport(channel: string): Transport;
/** A bus for nodes in this thread. */
export function createBus(conditions?: BusConditions): Bus;

/** All are 0 at first. */
export interface BusConditions {
  latencyMs?: number;
  /** The most that is added to the latency at random. */
  jitterMs?: number;
  /** The probability that a packet is lost, from 0 to 1. */
  loss?: number;
}

export interface Bus extends Transport {
  /** Changes the conditions that are given. */
  configure(conditions: BusConditions): void;
  /** Lets packets pass only within each group. A node in no group is alone. */
  partition(groups: readonly (readonly string[])[]): void;
  /** Cuts the links from the first node of each pair to the second. */
  cut(links: readonly (readonly [from: string, to: string])[]): void;
  /** Heals these links, or all. */
  heal(links?: readonly (readonly [from: string, to: string])[]): void;
}

/** A step whose writes are durable. `event` is null for the node's start. */
export interface Step<V extends Vocabulary = Vocabulary> {
  name: string;
  event: NodeEvent<V> | null;
  effects: Effect<V>[];
  cells: Cells<V>;
}

export interface Problem {
  /** The node that reports it; empty for the cluster. */
  name: string;
  /**
   * `malformed` and `overflow` are dropped packets, and `refused` is a peer of another cluster or version, one with
   * other rules or parameters, or one that has lost its store. `store` is a store that does not answer.
   * `plugin` is a failed step of a plug-in. `discarded` is a group's confirmed value that
   * has lost a conflict, after `takeOver` or between groups that were founded apart. Later versions may add kinds.
   */
  kind:
    | 'malformed'
    | 'overflow'
    | 'refused'
    | 'store'
    | 'plugin'
    | 'transport'
    | 'stopped'
    | 'discarded'
    | 'recording-full';
  message: string;
  /** With `discarded`: the key. */
  key?: string;
  /** With `discarded`: the value that the key no longer has. */
  value?: Json;
}

export interface RunOptions<P extends Protocol | ProtocolSource = Protocol | ProtocolSource>
  extends Settings<VocabularyOf<P>> {
  protocol: P;
  onStep?: (step: Step<VocabularyOf<P>>) => void;
  /** The default writes a warning to the console. */
  onProblem?: (problem: Problem) => void;
}

export interface NodeOptions<P extends Protocol | ProtocolSource = Protocol | ProtocolSource> extends RunOptions<P> {
  name: string;
  transport: Transport;
  store: Store;
  /** How long the node listens for its peers before it starts. The default is 500. */
  joinMs?: number;
  /** The default is a peer that has answered in that time, and the node then also joins those that answer later. */
  contact?: string | null;
}

export interface RequestOptions {
  /** The default is 10,000. It includes the wait for a node that is still starting or joining, and in WaterCraft for a majority. */
  timeoutMs?: number;
  /**
   * Also waits, within the timeout, while a node of Raft has no leader, or one of WaterCraft no connection to its
   * host. Only what certainly had no effect is repeated: a request that `failed` in that state, and a read.
   */
  waitForLeader?: boolean;
}

/** Runs one node in this thread. Rejects for VR, and if an option is invalid, its store is damaged or known to be lost, or its peers refuse it. */
export function runNode<P extends Protocol | ProtocolSource>(
  options: NodeOptions<P>,
): Promise<RunningNode<VocabularyOf<P>>>;

export interface RunningNode<V extends Vocabulary = Vocabulary> {
  readonly name: string;
  /**
   * Rejects, without any effect, if the request is invalid or a plug-in's handler of it fails. After a timeout or a
   * stop, the answer is `failed` or `unknown`.
   */
  request(request: string, options?: RequestOptions): Promise<Answer>;
  /** The cells after the latest step whose writes are durable. */
  cells(): Cells<V>;
  /** Resolves once the store and the name are free for another node. */
  stop(): Promise<void>;
  /** Resolves with the error that has stopped the node, or with null after `stop`. */
  readonly stopped: Promise<Error | null>;
}

export interface ClusterOptions<P extends Protocol | ProtocolSource = Protocol | ProtocolSource> extends RunOptions<P> {
  /** To continue from the stores of a cluster that has grown: the names that `add` has given it, in their order. */
  added?: readonly string[];
  /** To continue without the nodes that have left. They stay down, and their stores are read only by a `restart`. */
  left?: readonly string[];
  bus?: BusConditions;
  /** Called once for each node. The default is `memoryStore`. Only a store of your own makes a node wait for this thread. */
  store?: (name: string) => Store;
  /** Records the run, up to a million characters by default. The stores must be empty. */
  record?: boolean | { charsMax: number };
}

/** Starts one worker for each member, and one for the bus that connects them. */
export function startCluster<P extends Protocol | ProtocolSource>(
  options: ClusterOptions<P>,
): Promise<Cluster<VocabularyOf<P>>>;

export interface Cluster<V extends Vocabulary = Vocabulary> {
  /** All names so far, also those of nodes that were added or have left. */
  readonly members: readonly string[];
  readonly bus: Bus;
  /** As the `request` of a single node. At a node that is down or paused, the answer is `failed`. */
  request(name: string, request: string, options?: RequestOptions): Promise<Answer>;
  /** Resolves with null if the node is down. */
  cells(name: string): Promise<Cells<V> | null>;
  isUp(name: string): boolean;
  /** Terminates the node's worker. */
  crash(name: string): Promise<void>;
  /** Starts a new worker from the node's store. */
  restart(name: string, options?: { contact?: string }): Promise<void>;
  /**
   * Starts a node with a new name and an empty store. It joins through `contact`: by default the first node that is
   * up, and nobody for null. Raft makes it a member only at the request `add NAME`.
   */
  add(name: string, options?: { contact?: string | null }): Promise<void>;
  /** As `crash`, but the node is not expected back: nodes that are added later are not configured with it. */
  leave(name: string): Promise<void>;
  /** The node keeps its state and stays up, but takes no step. Its packets and timers wait. */
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
  /** Fires a running timer now. Rejects for one that measures time which others rely on, such as a lease. */
  force(name: string, timer: V['timer']): Promise<void>;
  /** Switches a rule at all nodes at once, and for those that start later. Stores do not keep it. */
  switchRule(id: V['rule'], isOn: boolean): Promise<void>;
  /**
   * The run so far, as a script that the lab's page and `consensus-lab run` replay. It needs the option `record`. It
   * has all that led to an answer which you have awaited, and after `stop` the whole run.
   */
  recording(): string;
  /** Terminates all workers for good. */
  stop(): Promise<void>;
}

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json | undefined };

export interface GroupOptions {
  /** The default connects the tabs of this origin. */
  transport?: Transport;
  /**
   * Connects devices over WebRTC, in place of a transport: the class `Peer` of the package `peerjs`, and its options.
   * `host` is the signalling server, and is required. Without `config`, no STUN or TURN server is used. `token` is refused.
   */
  peerjs?: {
    Peer: new (id: string, options: never) => object;
    options: { host: string; config?: object; [option: string]: unknown } | { host?: string; config?: object };
  };
  /**
   * A peer is dropped after this much silence, plus three measured round trips. With a transport, a starting peer waits
   * twice as long for a first answer. From 500 to 20,000; the default is 1,500, and 4,000 with `peerjs`.
   */
  timeoutMs?: number;
  /**
   * Unless a peer is running or a store has the group's values, `true` makes joining reject, and `false` founds the group.
   * The default is `true` with `peerjs` or a transport. Pass `false` there only for a new id.
   */
  joinOnly?: boolean;
  /** Only with a transport, which needs it: this peer's name, one of `members`. */
  name?: string;
  /** Only with a transport: the names that peers may have, the same list at each. The default is `a` to `p`. */
  members?: readonly string[];
  /**
   * Keeps the values while no peer runs. It must return a separate store for each name, and a tab calls it for several.
   * The default is IndexedDB on a page with HTTPS or on localhost. Elsewhere it is required. `memoryStore` keeps nothing.
   */
  store?: (name: string) => Store;
  /** The default writes a warning to the console. After the kind `stopped`, the peer has left. */
  onProblem?: (problem: Problem) => void;
}

/** Joins or founds the group with this id. Resolves once it has the values of its stores and of the peers that it reaches. The types are not checked. */
export function joinGroup<Value = Json, Presence = Json>(
  id: string,
  options?: GroupOptions,
): Promise<Group<Value, Presence>>;

/** Its arrays and values are frozen, and stay the same objects until they change. Its methods need no `this`. */
export interface Group<Value = Json, Presence = Json> {
  /** A tab that returns from a freeze or the back/forward cache gets another if its own has been taken. */
  readonly name: string;
  /** Null while no host decides this peer's changes. */
  readonly host: string | null;
  readonly isHost: boolean;
  /**
   * `online`: changes are decided. `no-server`: they are, but this device does not reach the signalling server.
   * `offline`: this peer's side of the group may not decide, or it is joining again, and its changes wait. `left`: it has left for good.
   */
  readonly status: 'online' | 'no-server' | 'offline' | 'left';
  /** Sorted, and with this peer. */
  readonly peers: readonly string[];
  /** What each of `peers` has published, by its name. */
  readonly presence: Readonly<Record<string, Presence>>;
  /** Publishes a value until this peer leaves; `undefined` withdraws it. Throws if it is not JSON or too large. */
  setPresence(value: Presence | undefined): void;
  get(key: string): Value | undefined;
  /** Sorted by key. */
  entries(): readonly (readonly [key: string, value: Value])[];
  /**
   * Resolves when the change is confirmed: the deciding side has stored it, and this peer has it. Rejects with a
   * `TypeError` if the value is not JSON, and otherwise with a `GroupError`.
   */
  set(key: string, value: Value): Promise<void>;
  /** As `set`. The key need not exist. */
  delete(key: string): Promise<void>;
  /**
   * Sets a key to the result of `fn`, which gets a copy of the value, and runs again if the host has another version. If it returns
   * `undefined`, the key stays as it is, and it must not have changed the copy. Resolves with the key's value right after the update. Rejects as `set` does,
   * or with what `fn` throws.
   */
  update(key: string, fn: (value: Value | undefined) => Value | undefined): Promise<Value | undefined>;
  /**
   * Lets an `offline` peer, and those that it reaches, go on without the others. Call it only if they will not return:
   * this side lacks what they have confirmed without it. Resolves once it has a host, and does nothing if it has one.
   */
  takeOver(): Promise<void>;
  /** Calls the listener after each change of the values, the peers, their presence, the host, the name or the status. The result unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** Rejects the unconfirmed changes. The values stay readable. */
  leave(): Promise<void>;
}

export interface GroupError extends Error {
  /** `failed`: the change has no effect, as beyond a limit. `unknown`: it was not confirmed, but may take effect. */
  status: 'failed' | 'unknown';
}
