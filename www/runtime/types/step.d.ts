/**
 * `consensus-lab/step`: one node of a protocol as a step function. It has no clock, randomness or I/O: you give it
 * events, and perform the effects that it returns.
 */

export type ProtocolName = 'raft' | 'watercraft' | 'itchain' | 'pocket' | 'paxos' | '2pc' | 'vr';

/** A protocol of the lab, or the source text of a JavaScript plug-in. */
export type ProtocolSource = ProtocolName | { js: string };

/** Loads a protocol's WebAssembly. With `sockets`, its messages travel as bytes over Pocket-style sockets. */
export function loadProtocol(source: ProtocolSource, options?: { sockets?: boolean }): Promise<Protocol>;

export interface Protocol {
  /** Its name in scripts, followed by `-sockets` if it runs over them. */
  readonly name: string;
  /** The lab's version, followed by a checksum of the code for a plug-in. */
  readonly version: string;
  /** Starts a node, or restarts it from its disk. Throws if an option is invalid. */
  start(options: StartOptions): { node: StepNode; effects: Effect[] };
}

export interface Settings {
  /** The names of all nodes, in the same order at each of them. */
  members: readonly string[];
  /** The rules that differ from their defaults: `{ vote_once: false }`. */
  rules?: Readonly<Record<string, boolean>>;
  /** The parameters that differ from their defaults, as in a script: `{ heartbeat: '50ms', batch: 8 }`. */
  params?: Readonly<Record<string, string | number>>;
}

export interface StartOptions extends Settings {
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

export interface StepNode {
  /** Handles an event. Throws a `StepError` if it is invalid or the step fails, and the node is then unchanged. */
  step(event: NodeEvent): Effect[];
  /** The node's row of the lab's table. */
  cells(): Cells;
  /** Records that can replace all that the node has saved so far. */
  disk(): string[];
  /** An independent node in the same state. */
  copy(): StepNode;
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
export type Cells = Record<string, { text: string; values: string[] }>;

/** The same at both ends. `attempt` counts the dialler's dials to that peer, modulo 65,536. */
export interface Connection {
  dialler: string;
  attempt: number;
}

export type NodeEvent = (
  | { type: 'message'; from: string; message: string; connection?: Connection }
  | { type: 'timer'; timer: string }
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
export type Effect =
  | { type: 'send'; to: string; kind: string; message: string; connection?: Connection }
  | { type: 'setTimer'; timer: string; minMs: number; maxMs: number }
  | { type: 'cancelTimer'; timer: string }
  | { type: 'save'; record: string }
  | ({ type: 'reply'; request: string } & Answer)
  | { type: 'connect'; peer: string }
  | { type: 'disconnect'; peer: string; connection: Connection }
  | { type: 'apply'; value: string }
  | { type: 'note'; kind: string; text: string };
