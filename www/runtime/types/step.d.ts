/**
 * `consensus-lab/step`: one node of a protocol as a step function. It has no clock, randomness or I/O: you give it
 * events, and perform the effects that it returns.
 */

import type { Vocabularies } from './protocols.js';

/** `raft`, `watercraft`, `itchain`, `pocket`, `paxos`, `2pc` or `vr`. */
export type ProtocolName = keyof Vocabularies;

/** The ids of a protocol's rules, parameters and columns, and the words of its timers. */
export interface Vocabulary {
  rule: string;
  param: string;
  timer: string;
  column: string;
}

/** The words of a protocol or its name. A plug-in of your own, and a protocol over sockets, may have any. */
export type VocabularyOf<P> = P extends ProtocolName ? Vocabularies[P] : P extends Protocol<infer V> ? V : Vocabulary;

/** A protocol of the lab, or the source text of a JavaScript plug-in. */
export type ProtocolSource = ProtocolName | { js: string };

/** Loads a protocol's WebAssembly. With `sockets`, its messages travel as bytes over Pocket-style sockets. */
export function loadProtocol<P extends ProtocolSource, Sockets extends boolean = false>(
  source: P,
  options?: { sockets?: Sockets },
): Promise<Protocol<Sockets extends true ? Vocabulary : VocabularyOf<P>>>;

export interface Protocol<V extends Vocabulary = Vocabulary> {
  /** Its name in scripts, followed by `-sockets` if it runs over them. */
  readonly name: string;
  /** The lab's version, followed by a checksum of the code for a plug-in. */
  readonly version: string;
  /** Starts a node, or restarts it from its disk. Throws if an option is invalid. */
  start(options: StartOptions<V>): { node: StepNode<V>; effects: Effect<V>[] };
}

export interface Settings<V extends Vocabulary = Vocabulary> {
  /** The names of all nodes, in the same order at each of them. */
  members: readonly string[];
  /** The rules that differ from their defaults: `{ vote_once: false }`. */
  rules?: { readonly [Id in V['rule']]?: boolean };
  /** The parameters that differ from their defaults, as in a script: `{ heartbeat: '50ms', batch: 8 }`. */
  params?: { readonly [Id in V['param']]?: string | number };
}

export interface StartOptions<V extends Vocabulary = Vocabulary> extends Settings<V> {
  name: string;
  /** The member through which a node of WaterCraft or it-chain joins. Without one, a new node founds a network. */
  contact?: string | null;
  /** The records of all `save` effects so far, or those of `disk()` and of the `save` effects after it. */
  disk?: readonly string[];
  /** Give a node that has lost its disk a number that it has not had before. The default is 0. */
  diskGeneration?: number;
  /** The node's clock, for a plug-in that reads it. The default is 0. */
  nowMs?: number;
}

export interface StepNode<V extends Vocabulary = Vocabulary> {
  /** Handles an event. Throws a `StepError` if it is invalid or the step fails, and the node is then unchanged. */
  step(event: NodeEvent<V>): Effect<V>[];
  /** The node's row of the lab's table. */
  cells(): Cells<V>;
  /** Records that can replace all that the node has saved so far. */
  disk(): string[];
  /** An independent node in the same state. */
  copy(): StepNode<V>;
  /** Releases the node's memory now, instead of when it is garbage-collected. */
  free(): void;
}

export interface StepError extends Error {
  /**
   * `plugin`: the plug-in has thrown, or exceeded a limit of one step. `limit`: its disk would exceed 1 MiB. `panic`: a
   * bug in the lab. An invalid event has no kind. Later versions may add kinds.
   */
  kind?: 'plugin' | 'limit' | 'panic';
}

/** By the column's id. `text` is for people: it may have a symbol, or be shortened. Programs compare `values`. */
export type Cells<V extends Vocabulary = Vocabulary> = Record<V['column'], { text: string; values: string[] }>;

/** The same at both ends. `attempt` counts the dialler's dials to that peer, modulo 65,536. */
export interface Connection {
  dialler: string;
  attempt: number;
}

export type NodeEvent<V extends Vocabulary = Vocabulary> = (
  | { type: 'message'; from: string; message: string; connection?: Connection }
  | { type: 'timer'; timer: V['timer'] }
  | { type: 'request'; request: string }
  | { type: 'connected' | 'disconnected'; peer: string; connection: Connection }
) & {
  /** The node's clock, for a plug-in that reads it. Without it, the clock stays where it was. */
  nowMs?: number;
};

export interface Answer {
  /** `failed`: it has had no effect and never will. `unknown`: it may have, or may later. */
  status: 'done' | 'failed' | 'unknown';
  /** The result, or the reason. */
  text: string;
}

/**
 * Make a step's `save` effects durable before you perform any other. `message`, `record` and `value` are JSON text,
 * whose fields belong to the protocol. Pass them on as text, because their digests do not fit a JavaScript number.
 */
export type Effect<V extends Vocabulary = Vocabulary> =
  | { type: 'send'; to: string; kind: string; message: string; connection?: Connection }
  | { type: 'setTimer'; timer: V['timer']; minMs: number; maxMs: number }
  | { type: 'cancelTimer'; timer: V['timer'] }
  | { type: 'save'; record: string }
  | ({ type: 'reply'; request: string } & Answer)
  | { type: 'connect'; peer: string }
  | { type: 'disconnect'; peer: string; connection: Connection }
  | { type: 'apply'; value: string }
  | { type: 'note'; kind: string; text: string };

/**
 * The `value` of Raft's `apply` effects, after `JSON.parse`. A snapshot replaces all keys. It comes first at each start,
 * and when the node has fallen behind the leader's log. A change says what a key holds after a committed command for it,
 * with null for a missing key. A command that fails or is repeated leaves that as it was.
 */
export type RaftApplied =
  | { snapshot: { index: number; entries: [key: string, value: string][] } }
  | { change: { index: number; key: string; value: string | null } };
