/** A protocol's step function over the bindings of `src/wasm/step`. It checks the types of all that it passes on. */

import { createGlue } from '../../pkg/runtime/glue.js';
import { createGlue as createLabGlue } from '../../pkg/wasm/lab/glue.js';
import { crc32 } from './crc32.js';
import { runtime } from './plugin-runtime.js';
import { checkNumber, checkObject, checkText, checkTexts, checkWhole, invalid, messageOf } from './checks.js';
import { plainRequest } from './request-text.js';
import { readOutput } from './step-output.js';

/** @import { Cells, Effect, NodeEvent, StartOptions, StepNode } from './types/step.js' */
/** @typedef {InstanceType<ReturnType<typeof createGlue>['Step']>} Binding */

/**
 * A protocol's compiled code, which can be posted to a worker. A plug-in's name comes from its code.
 * @typedef {{name: string, sockets: boolean, module: WebAssembly.Module,
 *   plugin?: {engine: WebAssembly.Module | null, code: Uint8Array}}} Program
 */
/** @import { Output } from './step-output.js' */
/** @import { Obstacle, Traits } from './traits.js' */
/** `output` is that of a plug-in's failed step. @typedef {import('./types/step.js').StepError & {output?: Output}} StepError */
/** `src/wasm/step/wire.rs` explains these. @typedef {{hasChecksums: boolean, hasNotes: boolean, isInPlace: boolean}} Mode */
/** @typedef {Awaited<ReturnType<typeof instantiate>>} LoadedProtocol */
/**
 * Where a node stands in a cluster that can grow.
 * @typedef {object} Seat
 * @property {readonly string[]} [added] - the names after the first members
 * @property {readonly string[]} [configured] - the node's initial membership, unless that is the first members
 */

/** @type {Mode} */
const PUBLIC_MODE = { hasChecksums: false, hasNotes: true, isInPlace: false };
const START_OPTIONS = ['name', 'members', 'contact', 'rules', 'params', 'disk', 'diskGeneration', 'nowMs'];

/** A new instance. @param {WebAssembly.Module} module @param {string} key - that of its protocol */
export async function glueOf(module, key) {
  const glue = key === 'raft' ? createGlue() : createLabGlue();
  await glue.default({ module_or_path: module });
  return glue;
}

/** @param {Program} program */
export async function instantiate(program) {
  const { module, plugin, sockets } = program;
  const keyOf = (/** @type {string} */ name) => (sockets ? `${name}-sockets` : name);
  const glue = await glueOf(module, plugin ? 'plugin' : keyOf(program.name));
  const name = plugin
    ? inWasm(() => glue.loadPlugin(runtime, plugin.engine, plugin.code), 'The plug-in cannot be loaded: ')
    : program.name;
  const key = keyOf(name);
  return {
    name: key,
    version: glue.stepVersion() + (plugin ? `+${crc32(plugin.code).toString(16)}` : ''),
    program: { ...program, name },
    /** @param {StartOptions} options @param {Seat} [seat] */
    start(options, seat = {}, mode = PUBLIC_MODE) {
      const config = configOf(options, seat, mode);
      const binding = inWasm(() => new glue.Step(key, config));
      const node = new WasmNode(binding, JSON.parse(binding.traits()));
      return { node, effects: node.output().effects };
    },
  };
}

/** @template T @param {() => T} call */
function inWasm(call, lead = '') {
  try {
    return call();
  } catch (thrown) {
    // The bindings throw plain values, so an `Error` is a panic or a trap.
    if (thrown instanceof Error)
      throw Object.assign(new Error(`The protocol cannot handle this input: ${thrown.message}`), { kind: 'panic' });
    throw new Error(lead + messageOf(thrown));
  }
}

/** @param {StartOptions} options @param {Seat} seat @returns {string} JSON */
function configOf(options, { added = [], configured }, mode = PUBLIC_MODE) {
  checkObject('options', options, START_OPTIONS);
  const { name, members, contact = null, rules = {}, params = {}, disk = [], diskGeneration = 0, nowMs = 0 } = options;
  checkObject('rules', rules);
  checkObject('params', params);
  for (const [id, isOn] of Object.entries(rules)) {
    if (typeof isOn !== 'boolean') throw invalid(`rule ${id}`, 'true or false', isOn);
  }
  for (const member of [...checkTexts('members', members), ...added]) {
    if (member !== member.normalize()) throw invalid('member', 'a name in Unicode’s composed form (NFC)', member);
  }
  if (members.length === 0) throw new TypeError('Invalid members: expected at least one name.');
  const textOf = (/** @type {string} */ id, /** @type {unknown} */ value) =>
    typeof value === 'number' ? String(value) : checkText(`parameter ${id}`, value);
  return JSON.stringify({
    ...mode,
    name: checkText('name', name),
    members,
    added,
    configured,
    contact: contact === null ? null : checkText('contact', contact),
    rules: Object.entries(rules),
    params: Object.entries(params).map(([id, value]) => [id, textOf(id, value)]),
    disk: checkTexts('disk', disk),
    diskGeneration: checkWhole('diskGeneration', diskGeneration, 2 ** 32 - 1),
    nowMs: Math.floor(checkNumber('nowMs', nowMs, Number.MAX_SAFE_INTEGER)),
  });
}

/** @param {NodeEvent} event @returns {{text?: string, peer?: string, dialler?: string, attempt?: number}} */
function fieldsOf(event) {
  switch (event.type) {
    case 'message': {
      const connection = event.connection === undefined ? {} : connectionOf(event.connection);
      return { text: checkText('message', event.message), peer: checkText('from', event.from), ...connection };
    }
    case 'timer':
      return { text: checkText('timer', event.timer) };
    case 'request':
      return { text: event.request };
    case 'connected':
    case 'disconnected':
      return { peer: checkText('peer', event.peer), ...connectionOf(event.connection) };
    default:
      throw invalid('type of event', 'message, timer, request, connected or disconnected', Object(event).type);
  }
}

/** @param {import('./types/step.js').Connection} connection */
function connectionOf(connection) {
  checkObject('connection', connection);
  return {
    dialler: checkText('dialler', connection.dialler),
    attempt: checkWhole('attempt', connection.attempt, 0xffff),
  };
}

/**
 * The methods beyond those of `StepNode` are for the runtime.
 * @implements {StepNode}
 */
export class WasmNode {
  /** @type {Binding | null} */
  #binding;

  /** @param {Binding} binding @param {Traits} traits */
  constructor(binding, traits) {
    this.traits = traits;
    this.#binding = binding;
  }

  /** @template T @param {(binding: Binding) => T} call */
  #call(call, lead = '') {
    const binding = this.#binding;
    if (!binding) throw new Error('The node has been freed.');
    return inWasm(() => call(binding), lead);
  }

  /** @param {NodeEvent} event */
  step(event) {
    checkObject('event', event);
    if (event.nowMs !== undefined) checkNumber('nowMs', event.nowMs, Number.MAX_SAFE_INTEGER);
    if (event.type !== 'request') return this.advance(event).effects;
    return this.advance({ ...event, request: plainRequest(event.request, this.traits) }).effects;
  }

  /** As `step`, with the whole output. A request must be plain. @param {NodeEvent} event */
  advance(event, requestId = 0) {
    const { text = '', peer = '', dialler, attempt = 0 } = fieldsOf(event);
    if (requestId) this.#call((binding) => binding.request(text, requestId, event.nowMs));
    else this.#call((binding) => binding.step(event.type, text, peer, dialler, attempt, event.nowMs));
    return this.output();
  }

  /** Fires a timer before its time. Throws for a measured one. @param {string} timer @param {number} nowMs */
  force(timer, nowMs) {
    this.#call((binding) => binding.step('force', timer, '', undefined, 0, nowMs));
    return this.output();
  }

  /**
   * Takes over other names, rules and parameters. The effects start and stop the timers that depend on a rule.
   * @param {StartOptions} options
   * @param {Seat} seat
   */
  reconfigure(options, seat) {
    const config = configOf(options, seat);
    this.#call((binding) => binding.step('configure', config, '', undefined, 0, undefined));
    return this.output();
  }

  /** Throws if the step has failed. @returns {Output} of the latest step */
  output() {
    return readOutput(this.#call((binding) => binding.output()));
  }

  /** @returns {Cells} */
  cells() {
    return Object.fromEntries(JSON.parse(this.#call((binding) => binding.cells())));
  }

  obstacle() {
    return /** @type {Obstacle | undefined} */ (this.#call((binding) => binding.obstacle())) ?? null;
  }

  disk() {
    return [this.#call((binding) => binding.snapshot())];
  }

  copy() {
    return new WasmNode(
      this.#call((binding) => binding.copy()),
      this.traits,
    );
  }

  /** All rules and parameters, as the lines of a script. */
  settings() {
    return this.#call((binding) => binding.settings());
  }

  /** A request as its `reply` will name it. @param {string} request */
  canonical(request) {
    return this.#call(
      (binding) => binding.canonical(request),
      `Invalid request “${request.length > 80 ? `${request.slice(0, 80)}…` : request}”. `,
    );
  }

  free() {
    try {
      this.#binding?.free();
    } catch {
      // A call that has trapped still counts as using the node, whose memory then stays.
    }
    this.#binding = null;
  }
}
