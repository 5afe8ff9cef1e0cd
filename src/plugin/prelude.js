// Runs inside QuickJS before an author's module, and turns the API of plugin.d.ts into the JSON interface of
// docs/wasm-plugins.md. Its value is the function that the host calls. The host trusts nothing that it returns.

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is the scope that hides these names from the author
(() => {
  // biome-ignore lint/suspicious/noRedundantUseStrict: QuickJS runs this file as a script
  'use strict';
  const { parse } = JSON;
  // The native program has a faster one, which writes the same text.
  const stringify = globalThis.hostStringify ?? JSON.stringify;
  delete globalThis.hostStringify;
  const { eventLoop } = globalThis;
  delete globalThis.eventLoop;
  const { entries, keys, freeze, isFrozen, hasOwn } = Object;
  const TONES = ['leader', 'follower', 'candidate', 'joining'];
  const COLUMNS_MAX = 32;
  const TUPLE_PARTS_MAX = 5;
  const CONTEXTS_MAX = 256;
  const HEADS_MAX = 2048;
  const LOGS_MAX = 50;
  const QUOTATIONS_MAX = 1024;
  const WORD_CHARS_MAX = 40;
  /** How the disk, which is JSON, holds a key that was saved as `undefined`. */
  const UNDEFINED = { $undefined: true };
  const MEMORY_ADVICE = "To keep one in the state, add state: 'memory' to the protocol";

  /** The module's default export, and its requests in the order of the description. */
  let plugin;
  let forms;
  /** The nodes of a protocol whose state is of the kind `memory`. */
  const slots = [];
  /** The `ctx` with which each of those has started, and which it may have kept. */
  const firstContexts = [];
  /** The invariants and liveness properties by their ids. */
  let properties;
  /** The `ctx` of the present call, and the last name that it was asked for in vain. */
  let current;
  let missingName;

  // A library that asks for these while it loads takes its fallback.
  for (const name of ['WeakRef', 'FinalizationRegistry']) {
    const get = () => {
      if (plugin) throw new Error(`${name} is not available: keep an ordinary reference`);
    };
    Object.defineProperty(globalThis, name, { get });
  }
  for (const type of [Map, Set, Promise, RegExp]) {
    type.prototype.toJSON = () => {
      const advice = plugin?.state === 'memory' ? 'Write [...set] or Object.fromEntries(map)' : MEMORY_ADVICE;
      throw new TypeError(`a ${type.name} is not JSON: use an array or a plain object. ${advice}`);
    };
  }

  const isObject = (value) => typeof value === 'object' && value !== null;

  /** `copies` has the objects that are copied already, so that shared and circular references stay so. */
  function clone(value, copies) {
    if (typeof value === 'function') throw new TypeError('structuredClone cannot copy a function');
    if (!isObject(value)) return value;
    if (copies.has(value)) return copies.get(value);
    if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return value.slice();
    if (value instanceof RegExp) return new RegExp(value);
    if (value instanceof Date) return new Date(value.getTime());
    const Type = [Array, Map, Set].find((type) => value instanceof type) ?? Object;
    const copy = Type === Array ? new Array(value.length) : new Type();
    copies.set(value, copy);
    if (Type === Map) for (const [key, item] of value) copy.set(clone(key, copies), clone(item, copies));
    if (Type === Set) for (const item of value) copy.add(clone(item, copies));
    for (const key of keys(value)) copy[key] = clone(value[key], copies);
    return copy;
  }
  globalThis.structuredClone = (value) => clone(value, new Map());

  /** What to do instead, by the names that other JavaScript hosts define. */
  const ADVICE = {
    'requestAnimationFrame requestIdleCallback': 'use setTimeout or ctx.setTimer',
    'require module exports': 'a plug-in is one ES module: export default { name, init, … }',
    'fetch WebSocket XMLHttpRequest': 'use ctx.send(to, kind, body)',
    'localStorage process window document': 'a node has only ctx, its state and the disk of ctx.save',
    crypto: "make ids from ctx.me and a counter, or with state: 'memory' from Math.random",
    'EventTarget Event CustomEvent TextEncoder TextDecoder AbortController': 'import a polyfill before your own code',
  };

  /** The output of `console`, and the likely mistakes, in the present call. */
  let logs = [];
  let warnings = [];

  // The author's own line may be far below those of a package.
  Error.stackTraceLimit = 50;

  /** The author's line that has thrown an error, and then those that have called it. */
  function linesOf(error) {
    return [...new Set(Array.from(String(error?.stack).matchAll(/plugin:(\d+)/g), ([, line]) => Number(line)))];
  }
  const lineOf = (error) => linesOf(error)[0];

  function warn(text, line) {
    const warning = `${line ? `line ${line}: ` : ''}${text}`.replaceAll('\n', ' ').toWellFormed();
    if (warnings.length < LOGS_MAX && !warnings.includes(warning)) warnings.push(warning);
  }

  /** Whether a mistake leaves the present call to run on. */
  let isForgiving = false;

  /**
   * Reports code that cannot do what it says. A step still has its effects, and the host blames it. In a column it is only
   * a warning. Anything else fails, since no run depends on it.
   */
  function mistake(text, line) {
    if (!isForgiving) throw new TypeError(text);
    warn(text, line);
  }

  function printed(value) {
    try {
      if (value instanceof Map || value instanceof Set) return stringify([...value]);
      return typeof value === 'object' && !(value instanceof Error) ? stringify(value) : String(value);
    } catch {
      return '(an object that is not JSON)';
    }
  }

  function log(...values) {
    if (logs.length < LOGS_MAX) logs.push(values.map(printed).join(' ').slice(0, 1000).toWellFormed());
    else logs[LOGS_MAX] = `… and more: a step shows ${LOGS_MAX} lines`;
  }
  function assert(condition, ...values) {
    if (condition) return;
    const text = values.map(printed).join(' ').slice(0, 1000);
    mistake(text ? `console.assert failed: ${text}` : 'console.assert failed', lineOf(new Error()));
  }
  globalThis.console = { log, debug: log, info: log, warn: log, error: log, trace: log, dir: log, table: log, assert };

  /** What libraries read of any object, to tell its kind. */
  const PROBED_NAMES = ['toJSON', 'length', 'then'];
  /** The prototypes of `ctx.rules` and `ctx.params`, which only a name that is not declared reaches. */
  const UNDECLARED = ['rules', 'params'].map(
    (table) =>
      new Proxy(
        {},
        {
          get(inherited, id) {
            if (typeof id === 'string' && !(id in inherited) && !PROBED_NAMES.includes(id)) {
              const known = keys(plugin[table] ?? {}).join(', ') || 'none';
              mistake(`${table}.${id} is undefined (declared: ${known})`, lineOf(new Error()));
            }
            return inherited[id];
          },
        },
      ),
  );

  /** Freezes the fields of a `ctx`, and makes it a mistake to read a rule or parameter that is not declared. */
  function seal(fields) {
    Object.setPrototypeOf(fields.rules, UNDECLARED[0]);
    Object.setPrototypeOf(fields.params, UNDECLARED[1]);
    deepFreeze(fields);
  }

  const contains = (whole, part) =>
    whole === part ||
    (typeof whole === 'object' && whole !== null && Object.values(whole).some((it) => contains(it, part)));

  /** Checks what a handler returns. An arrow function may return any part of the state by accident. */
  function checkResult(result, state, name) {
    if (typeof result !== 'object' || result === null) return;
    if (result instanceof Promise) throw new TypeError('a handler cannot be async: remove “async” and “await”');
    if (plugin.state === 'memory' || Array.isArray(result)) return;
    const [own, wanted] = [keys(result), keys(state)];
    const isAlike = own.every((key) => wanted.includes(key)) || wanted.every((key) => own.includes(key));
    if (isAlike && own.some((key) => result[key] !== state[key]) && !contains(state, result)) {
      mistake(`the handler of ${name} returns a new state, which is ignored. Change the state in place`);
    }
  }

  function deepFreeze(value) {
    if (typeof value !== 'object' || value === null || isFrozen(value) || ArrayBuffer.isView(value)) return;
    Object.values(freeze(value)).forEach(deepFreeze);
  }

  /** A replacer that refuses what JSON would silently change. It is slow, so only audits use it. */
  function strictly(key, value) {
    const refuse = (what, advice) => {
      throw new TypeError(`${key ? `“${key}”` : 'the state or a message'} is ${what}, which is not JSON. ${advice}`);
    };
    if (value === Infinity || value === -Infinity) refuse(value, 'Use null, or a large number');
    if (Number.isNaN(value)) refuse(value, 'Look for arithmetic on undefined or on a text');
    if (typeof value === 'function') refuse('a function', MEMORY_ADVICE);
    if (isObject(value) && !Array.isArray(value)) {
      const isPlain = [Object.prototype, null, ...UNDECLARED].includes(Object.getPrototypeOf(value));
      if (!isPlain) refuse(`an instance of ${value.constructor?.name || 'a class'}`, MEMORY_ADVICE);
    }
    return value;
  }

  /** An entry that may be written as its main field alone. */
  const full = (entry, main) => (typeof entry === 'object' && entry !== null ? entry : { [main]: entry });
  const spaced = (id) =>
    id.replaceAll('_', ' ').replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (it) => ` ${it.toLowerCase()}`);
  const titled = (id) => id[0].toUpperCase() + spaced(id).slice(1);
  const handlerOf = (entry) => entry.run ?? entry;

  /** The JSON of the names and ids that effects repeat. */
  const quotations = new Map();

  function quoted(word) {
    let json = quotations.get(word);
    if (json === undefined) {
      json = stringify(word);
      const isWord = typeof word === 'string' && word.length <= WORD_CHARS_MAX;
      if (isWord && quotations.size < QUOTATIONS_MAX) quotations.set(word, json);
    }
    return json;
  }

  function checkTimer(name) {
    if (hasOwn(plugin.timers ?? {}, name)) return;
    const known = keys(plugin.timers ?? {}).find((timer) => name.startsWith(timer));
    const advice = known ? `. For one timer with each key, write '${known}:' + key` : '';
    throw new Error(`there is no handler timers.${name}${advice}`);
  }

  function checkKind(kind) {
    if (typeof kind !== 'string') throw new TypeError("a message's kind comes before its body, as in 'Vote', { term }");
    if (!hasOwn(plugin.on ?? {}, kind)) throw new Error(`there is no handler on.${kind}`);
  }

  /** The simulator counts whole milliseconds, and time has to pass before a timer fires. */
  function wholeMs(ms) {
    if (!(Number.isFinite(ms) && ms >= 0)) throw new RangeError(`a timer runs for a number of milliseconds, not ${ms}`);
    return Math.ceil(ms) || 1;
  }

  /** Takes the keys that were saved as `undefined` off a disk. */
  function readDisk(disk) {
    for (const key in disk) if (disk[key]?.$undefined === true) delete disk[key];
    return disk;
  }

  /**
   * What a handler gets as `ctx`. Effects become JSON at once, so a later change of the state does not reach them. The
   * methods act on the present step, so they also work when they are taken out of `ctx`, or when a node has kept that.
   */
  class Context {
    // These are declared so that assigning them does not reach the proxy below, which is slow.
    me;
    nodes;
    rules;
    params;
    diskGeneration;
    #effects;
    #replacer;
    /** The messages that the node has told itself and not handled yet. */
    #own;

    constructor(fields, effects, replacer, now) {
      if (now !== undefined) this.now = now;
      if (fields.parts) {
        this.parts = fields.parts;
        this.part = keys(fields.parts).find((part) => fields.parts[part].includes(fields.me));
      }
      this.me = fields.me;
      this.nodes = fields.nodes;
      this.rules = fields.rules;
      this.params = fields.params;
      this.diskGeneration = fields.diskGeneration;
      this.#effects = effects;
      this.#replacer = replacer;
      current = this;
    }
    /** A step of a protocol that declares a clock does not reach this: its context has a field of its own. */
    get now() {
      const cause = this.#effects
        ? 'declare timing: { clock: true }'
        : 'a column has no clock. Keep the time in the state, or show the deadline itself';
      mistake(`ctx.now is undefined: ${cause}`, lineOf(new Error()));
      return undefined;
    }
    set now(value) {
      Object.defineProperty(this, 'now', { value, writable: true });
    }
    get peers() {
      return this.nodes.filter((node) => node !== this.me);
    }
    get majority() {
      return (this.nodes.length >> 1) + 1;
    }
    static handleOwn(ctx, state) {
      if (!ctx.#own) return;
      for (const { kind, json } of ctx.#own) {
        checkResult(handlerOf(plugin.on[kind]).call(plugin.on, ctx, state, parse(json), ctx.me), state, kind);
      }
    }
    /** Effects are put together as text, which is faster than stringifying objects. */
    #add(json) {
      if (!this.#effects) throw new Error('only init and handlers can have effects');
      this.#effects.push(json);
    }
    #post(nodes, kind, body, handlesOwn) {
      checkKind(kind);
      const { label, term = plugin.termOf } = plugin.on[kind];
      const json = stringify(body, this.#replacer);
      const text = label?.(body);
      const number = term?.(body);
      let rest = `,"kind":"${kind}","body":${json}`;
      if (text !== undefined) rest += `,"label":${stringify(text)}`;
      if (number !== undefined) rest += `,"term":${stringify(number)}`;
      // An iterator would cost as much as the rest of the loop.
      for (let index = 0; index < nodes.length; index++) {
        const to = nodes[index];
        if (typeof to !== 'string') throw new TypeError(`cannot send to ${to}: expected a node's name`);
        if (handlesOwn && to === this.me) {
          this.#own ??= [];
          this.#own.push({ kind, json });
        } else {
          this.#add(`{"send":{"to":${quoted(to)}${rest}}}`);
        }
      }
    }
    send(to, kind, body = {}) {
      current.#post([to], kind, body, false);
    }
    broadcast(kind, body = {}) {
      current.#post(current.peers, kind, body, false);
    }
    tell(to, kind, body = {}) {
      current.#post([to], kind, body, true);
    }
    tellAll(kind, body = {}) {
      current.#post(current.nodes, kind, body, true);
    }
    setTimer(id, minMs, maxMs = minMs) {
      const word = String(id);
      const isKeyed = !hasOwn(plugin.timers ?? {}, word);
      if (isKeyed) checkTimer(word.split(':', 1)[0]);
      current.#add(`{"setTimer":{"id":${quoted(word)},"minMs":${wholeMs(minMs)},"maxMs":${wholeMs(maxMs)}}}`);
    }
    cancelTimer(id) {
      current.#add(`{"cancelTimer":{"id":${quoted(id)}}}`);
    }
    save(values) {
      if (!isObject(values)) throw new TypeError('ctx.save takes an object, as in ctx.save({ term: s.term })');
      const saved = Object.values(values).includes(undefined)
        ? Object.fromEntries(entries(values).map(([key, value = UNDEFINED]) => [key, value]))
        : values;
      current.#add(`{"save":${stringify(saved, current.#replacer)}}`);
    }
    reply(request, text = 'ok', status = 'done') {
      if (typeof request !== 'string') {
        throw new TypeError(`cannot reply to ${printed(request)}: expected the fourth argument of a request's handler`);
      }
      current.#add(
        `{"reply":{"request":${quoted(request)},"status":${quoted(status)},"text":${quoted(String(text))}}}`,
      );
    }
    note(text, options) {
      const { kind, importance, column } = typeof options === 'string' ? { importance: options } : (options ?? {});
      let json = `{"note":{"text":${stringify(String(text))}`;
      if (kind !== undefined) json += `,"kind":${stringify(kind)}`;
      if (column !== undefined) json += `,"column":${stringify(column)}`;
      if (importance !== undefined) json += `,"importance":${stringify(importance)}`;
      current.#add(`${json}}}`);
    }
  }

  const CONTEXT_NAMES = Object.getOwnPropertyNames(Context.prototype).filter((it) => !/constructor|now/.test(it));
  const noteMissing = (inherited, name) => {
    if (!(name in inherited)) missingName = String(name);
    return inherited[name];
  };
  Object.setPrototypeOf(Context.prototype, new Proxy({}, { get: noteMissing }));

  const isOfLab = (value) => value instanceof Context || eventLoop.isTimer(value);

  /** The public data of any object, with an array for a Set and an object for a Map. */
  function plainOf(value, outer = []) {
    if (!isObject(value)) return typeof value === 'bigint' ? String(value) : value;
    if (outer.includes(value) || isOfLab(value)) return undefined;
    if (value instanceof Date) return value.toJSON();
    const plain = (item) => plainOf(item, [...outer, value]);
    if (Array.isArray(value) || value instanceof Set) return Array.from(value, plain);
    const fields = (value instanceof Map ? [...value] : entries(value)).map(([key, item]) => [key, plain(item)]);
    return Object.fromEntries(fields.filter(([key, item]) => typeof item !== 'function' && !isOfLab(value[key])));
  }

  function view(state) {
    if (plugin.state !== 'memory') return state;
    return plugin.view ? plugin.view(state) : plainOf(state);
  }

  /** `before` is the JSON of the state before the step, if it is known. */
  function stepped(state, effects, { slot }, replacer, before) {
    if (slot !== undefined) slots[slot] = state;
    const shown = view(state);
    const json = stringify(shown, replacer);
    const isUnchanged = before !== undefined && json === before;
    const watched =
      plugin.watch && !isUnchanged ? `"watched":${stringify(plugin.watch(shown) ?? null, replacer)},` : '';
    if (logs.length + warnings.length > 0) {
      effects.push(...logs.splice(0).map((log) => stringify({ log })));
      effects.push(...warnings.splice(0).map((warn) => stringify({ warn })));
    }
    return `{"state":${json},${watched}"effects":[${effects.length > 1 ? effects.join() : (effects[0] ?? '')}]}`;
  }

  function init(ctx, disk, seed) {
    const state = plugin.init(ctx, readDisk(disk), seed);
    if (typeof state !== 'object' || state === null) throw new TypeError('init must return the state, an object');
    Context.handleOwn(ctx, state);
    return state;
  }

  const textOf = (value) => {
    if (typeof value !== 'object' || value === null) return String(value);
    return Array.isArray(value) ? value.map(textOf).join(':') : Object.values(value).map(textOf).join(':');
  };

  /** A short array of mixed types, such as `[3, 'a']`, is one value and not a list. */
  const isTuple = (array) =>
    array.length <= TUPLE_PARTS_MAX && array.some((part) => part === null || typeof part !== typeof array[0]);
  /** So is a field that starts as several numbers, such as a vector clock. These are the ids of those fields. */
  let vectors = [];

  /** A nested value for readers. It adds no spaces, at which a table would split it into items. */
  function shortly(value) {
    if (typeof value !== 'object' || value === null) return String(value ?? '–');
    const parts = Object.values(value).map(shortly).join();
    return Array.isArray(value) && !isTuple(value) ? `[${parts}]` : `(${parts})`;
  }

  /** The cell of an array or an object. Scripts compare its `values`, and readers see its `text`. */
  function compound(id, value, { nodes }) {
    const isArray = Array.isArray(value);
    const items = (write) => (isArray ? value.map(write) : entries(value).map(([key, it]) => `${key}:${write(it)}`));
    const values = items(textOf);
    const isVector = isArray && vectors.includes(id) && value.length > 0 && value.length <= TUPLE_PARTS_MAX;
    if (isVector || (isArray && isTuple(value))) return { values, text: `(${items(shortly)})` };
    // A table draws these from the values, each beside its node.
    if (!isArray && keys(value).every((key) => nodes.includes(key))) return { values };
    const texts = items(shortly);
    return { values, text: texts.join(texts.some((text) => text.includes(' ')) ? ', ' : ' ') };
  }

  function toneOf({ tone }, value, state, ctx) {
    if (typeof tone === 'function') return tone(state, ctx);
    return typeof tone === 'object' ? (hasOwn(tone, value) ? tone[value] : undefined) : tone;
  }

  function cell(id, column, state, disk, ctx) {
    const value = column.value ? column.value(state, ctx, disk) : state[id];
    if (value === null || value === undefined) return { values: [] };
    const tone = toneOf(column, value, state, ctx) ?? (id === 'role' && TONES.includes(value) ? value : undefined);
    if (column.kind === 'tally') {
      const tally = {
        voters: ctx.nodes.length,
        quorum: ctx.majority,
        ...(Array.isArray(value) ? { granted: value } : value),
      };
      return { values: tally.granted, tone, tally: tally.granted.length > 0 ? tally : undefined };
    }
    if (column.kind === 'sequence') {
      const all = value.map((entry) => (entry?.label === undefined ? { label: textOf(entry) } : entry));
      const drawn = all.map(({ label, term, committed }) => ({ label: String(label), term, committed }));
      return { values: drawn.map((entry) => entry.label), tone, sequence: { entries: drawn } };
    }
    return typeof value === 'object' ? { ...compound(id, value, ctx), tone } : { values: [String(value)], tone };
  }

  /** Each column's id with its options; without a declaration, the fields of a fresh node's state. */
  let columns;

  function show({ ctx: fields, state, disk, only }) {
    const ctx = new Context(fields);
    readDisk(disk);
    return columns.map(([id, column]) => (only && id !== only ? { values: [] } : cell(id, column, state, disk, ctx)));
  }

  /** Whether the handler of one kind of message sends another kind back to its sender, judging by its source. */
  function answersWith(kind, other) {
    const source = String(handlerOf(plugin.on[kind]));
    const from = /,\s*(\w+)\s*\)\s*(=>|\{)/.exec(source)?.[1];
    const sends = [...source.matchAll(/\.(?:send|tell)\(\s*(\w+),\s*['"`](\w+)/g)];
    return sends.some(([, to, sent]) => to === from && sent === other);
  }

  /** The shape of a message in a protocol that declares none. Of two that answer each other, the later is the reply. */
  function guessShape(id) {
    const kinds = keys(plugin.on);
    if (plugin.shapes || kinds.some((kind) => plugin.on[kind].shape)) return undefined;
    const asks = (kind, index) => answersWith(kind, id) && (index < kinds.indexOf(id) || !answersWith(id, kind));
    if (/(Ack|Nack|Ok|Reply|Resp|Response)$/.test(id) || kinds.some(asks)) return 'reply';
    return /^heartbeat$/i.test(id) ? 'heartbeat' : undefined;
  }

  function describeModel() {
    if (!plugin.linearizable) return undefined;
    const { apply, initial, ...rest } = full(plugin.linearizable, 'model');
    if (!apply && !['register', 'kv'].includes(rest.model)) {
      throw new TypeError(
        "linearizable must be 'register', 'kv', { model, … } with one of those, or { initial, apply }",
      );
    }
    if (!apply) return { ...rest, initial: initial === undefined ? undefined : String(initial) };
    if (typeof initial !== 'object' || initial === null) {
      throw new TypeError('linearizable.initial must be an object or an array, which apply changes in place');
    }
    return { ...rest, model: 'custom' };
  }

  function applyToModel({ event, state = parse(stringify(plugin.linearizable.initial)) }) {
    const answer = plugin.linearizable.apply(state, event.request.split(' ')[0], event.args);
    return { state, answer: answer === undefined ? undefined : String(answer) };
  }

  function titlesOf(id, { sometimes }) {
    if (sometimes === undefined) return undefined;
    if (sometimes?.constructor !== Object || Object.values(sometimes).some((it) => typeof it !== 'function')) {
      throw new TypeError(`${id}.sometimes must be like { 'some node leads': (states) => … }`);
    }
    return keys(sometimes);
  }

  /** A property may be named in words. Scripts need one word. */
  const idOf = (name) => name.replaceAll(/\W+/g, '_');

  /** A request that names no receiver may go to any node. */
  function describeProof() {
    const proof = plugin.proof && full(plugin.proof, 'request');
    const words = String(proof?.request).split(' ');
    const isBare = (line) => line.split(' ')[0] === words[0] && line.split(' ').length === words.length;
    const lacksNode = keys(plugin.requests ?? {}).some(isBare) && !['at', 'to'].includes(words.at(-2));
    return lacksNode ? { ...proof, request: `${proof.request} at {node}` } : proof;
  }

  /** `usesTime`: the source may have timers, read the clock or draw numbers. */
  function describe({ usesTime }) {
    const hasEventLoop = (usesTime && plugin.state === 'memory') || undefined;
    const { name, title, summary, welcome, state, convergenceMs, workload, notes, members } = plugin;
    const proof = describeProof();
    const list = (table, main, make) => entries(table ?? {}).map(([id, entry]) => make(id, full(entry, main)));
    const property = (id, { check, ...rest }) => ({
      id: idOf(id),
      title: titled(id),
      ...rest,
      sometimes: titlesOf(id, rest),
    });
    return {
      ...{ interface: 1, name, title, summary, welcome, state, convergenceMs, workload, proof, notes, members },
      rules: list(plugin.rules, 'title', (id, rule) => ({ id, source: plugin.source, ...rule })),
      params: list(plugin.params, 'default', (id, param) => ({ id, title: titled(id), ...param })),
      columns: columns.map(([id, { value, tone, ...rest }]) => ({ id, title: titled(id), ...rest })),
      roles: entries(plugin.roles ?? {}).map(([id, count]) => ({ id, unique: count === 'unique' })),
      messages: list(plugin.on, 'run', (id, { shape }) => ({
        id,
        shape: shape ?? plugin.shapes?.[id] ?? guessShape(id),
      })),
      timers: list(plugin.timers, 'run', (id, { run, ...rest }) => ({ id, ...rest })).filter(
        ({ id }) => hasEventLoop || id !== eventLoop.TIMER,
      ),
      hasEventLoop,
      requests: list(plugin.requests, 'run', (line, { run, ...rest }) => {
        const example = line.includes('{node}') ? '' : line.replaceAll(/\{\w+\}/g, 'x');
        return { line, title: titled(line.split(' ')[0]), example, sent: rest.example === undefined, ...rest };
      }),
      properties: [
        ...list(plugin.invariants, 'check', property),
        ...list(plugin.liveness, 'check', (id, entry) => ({
          withinMs: convergenceMs ?? 10000,
          ...property(id, entry),
          ...(typeof entry.withinMs === 'function' && { withinMs: convergenceMs ?? 10000, computesDeadline: true }),
        })),
      ],
      observes: plugin.observe !== undefined,
      observesDurable: plugin.observesDurable,
      linearizable: describeModel(),
      timing: plugin.timing,
      links: plugin.links,
      recovery: plugin.recovery ? true : undefined,
      parts: list(plugin.parts, 'count', (id, part) => ({ id, ...part })),
      hasHealth: plugin.health === undefined ? undefined : true,
      warns: plugin.warnings !== undefined,
      starts: list(plugin.starts, 'script', (id, start) => ({ id, ...start })),
    };
  }

  const FIELDS = `name title summary source welcome state view rules params init on shapes termOf timers requests watch
    history observe observesDurable invariants liveness columns roles notes starts workload proof convergenceMs members
    warnings linearizable timing links parts health recovery`.split(/\s+/);

  /** A cluster with the default rules and parameters, in which code can be tried. Parts decide its size themselves. */
  function sampleSettings(size) {
    const mapped = (table, make) => Object.fromEntries(entries(table ?? {}).map(([id, entry]) => [id, make(entry)]));
    const names = [...'abcdefghijklmnopqrstuvwxyz'];
    const parts = plugin.parts && mapped(plugin.parts, (part) => names.splice(0, full(part, 'count').count || 3));
    return {
      parts,
      nodes: parts ? Object.values(parts).flat() : names.slice(0, size),
      rules: mapped(plugin.rules, (rule) => rule.default ?? true),
      params: mapped(plugin.params, (param) => full(param, 'default').default),
    };
  }

  function load(module) {
    eventLoop.begin(module?.default);
    freeze(globalThis);
    plugin = module?.default;
    if (typeof plugin?.init !== 'function' || typeof plugin.name !== 'string') {
      throw new TypeError('expected: export default { name, init, … }');
    }
    const unknown = keys(plugin).find((key) => !FIELDS.includes(key));
    if (unknown) {
      const advice = 'Helpers and constants go outside the export';
      throw new TypeError(`a protocol has no field “${unknown}”: expected ${FIELDS.join(', ')}. ${advice}`);
    }
    deepFreeze(plugin);
    plugin = eventLoop.around(plugin);
    forms = Object.values(plugin.requests ?? {});
    const listed = (table, isInvariant) =>
      entries(table ?? {}).map(([name, entry]) => [idOf(name), { ...full(entry, 'check'), isInvariant }]);
    properties = new Map([...listed(plugin.invariants, true), ...listed(plugin.liveness, false)]);
    if (plugin.columns) {
      columns = entries(plugin.columns).map(([id, column]) => [id, full(column, 'value')]);
      return;
    }
    const { nodes, parts, rules, params } = sampleSettings(3);
    // Each part may have a state of its own.
    const fresh = {};
    for (const me of parts ? Object.values(parts).map((names) => names[0]) : ['a']) {
      const fields = { me, nodes, parts, rules, params, diskGeneration: 0 };
      const now = plugin.timing?.clock || plugin.state === 'memory' ? 0 : undefined;
      Object.assign(fresh, view(init(new Context(fields, [], undefined, now), {})));
    }
    const ids = keys(fresh).filter((id) => /^\w+$/.test(id));
    vectors = ids.filter((id) => Array.isArray(fresh[id]) && fresh[id].length > 1 && fresh[id].every(Number.isFinite));
    const kinds = { role: 'role', term: 'term', leader: 'node', host: 'node', primary: 'node' };
    columns = ids.slice(0, COLUMNS_MAX).map((id) => [id, { kind: kinds[id] }]);
  }

  function fire(ctx, state, id) {
    const colon = id.indexOf(':');
    if (colon < 0) return handlerOf(plugin.timers[id]).call(plugin.timers, ctx, state);
    return handlerOf(plugin.timers[id.slice(0, colon)]).call(plugin.timers, ctx, state, id.slice(colon + 1));
  }

  /** Brings a `ctx` that a node may have kept up to date. */
  function refresh(kept, ctx, now) {
    for (const key of keys(ctx)) Reflect.set(kept, key, ctx[key]);
    if (now !== undefined) Reflect.set(kept, 'now', now);
  }

  function step(request, state, body, before) {
    const replacer = request.audit ? strictly : undefined;
    const { event } = request;
    const effects = [];
    const ctx = new Context(request.ctx, effects, replacer, request.now);
    if (request.slot !== undefined) refresh(firstContexts[request.slot], ctx, request.now);
    let result;
    if (event.type === 'message')
      result = handlerOf(plugin.on[event.kind]).call(plugin.on, ctx, state, body, event.from);
    else if (event.type === 'timer') result = fire(ctx, state, event.id);
    else result = handlerOf(forms[event.form]).call(plugin.requests, ctx, state, { ...event.args }, event.request);
    if (result !== undefined) checkResult(result, state, event.kind ?? event.id ?? event.request.split(' ')[0]);
    Context.handleOwn(ctx, state);
    return stepped(state, effects, request, replacer, before);
  }

  /** The host leaves the states out of a request until the function has asked for them, and then repeats the call. */
  let needsStates = false;

  function demandStates() {
    needsStates = true;
    throw new Error('the states were left out');
  }

  /** Any use of this array looks up a trap. */
  const OMITTED_STATES = new Proxy([], new Proxy({}, { get: demandStates }));
  const OMITTED_STATE = { get: demandStates, set: demandStates, enumerable: true, configurable: true };

  function observe({ history: given, event }) {
    const history = given ?? parse(stringify(plugin.history ?? {}));
    if (event.type === 'state' && event.state === undefined) Object.defineProperty(event, 'state', OMITTED_STATE);
    plugin.observe(history, event);
    return `{"history":${stringify(history)}}`;
  }

  function judge({ property, condition, ctx, running, states = OMITTED_STATES, groups, reaches, history }) {
    const entry = properties.get(property);
    const check = condition === undefined ? entry.check : entry.sometimes[condition];
    const majority = (ctx.nodes.length >> 1) + 1;
    const found = check(states, {
      ...ctx,
      majority,
      running,
      groups,
      reaches,
      history: history ?? plugin.history ?? {},
    });
    if (condition !== undefined && typeof found !== 'boolean') {
      throw new TypeError(`“${condition}” must return true or false`);
    }
    return found === true ? '{"holds":true}' : stringify(violation(property, found));
  }

  function health({ ctx, running, states, hears, inFlight, timeouts, history }) {
    const linked = (node) => hears[node].filter((other) => hears[other].includes(node));
    const reaches = Object.fromEntries(running.map((node) => [node, linked(node)]));
    const cluster = { ...ctx, majority: (ctx.nodes.length >> 1) + 1, running, reaches, hears, inFlight, timeouts };
    const found = plugin.health(states, { ...cluster, history: history ?? plugin.history ?? {} });
    if (typeof found?.status !== 'string') throw new TypeError('health must return { status, headline, why }');
    return found;
  }

  function violation(property, found) {
    if (found === false) return { holds: false };
    if (typeof found === 'string') return { holds: false, why: found };
    if (typeof found?.why === 'string') return { holds: false, ...found };
    const advice = found === undefined || found === null ? '. If it holds, end it with “return true”' : '';
    throw new TypeError(`${property} must return true, false, an explanation, or { why, nodes }${advice}`);
  }

  function answer(request, value) {
    const replacer = request.audit ? strictly : undefined;
    switch (request.op) {
      case 'step':
        return step(request, request.slot === undefined ? request.state : slots[request.slot], request.event.body);
      case 'start': {
        const effects = [];
        const ctx = new Context(request.ctx, effects, replacer, request.now);
        if (request.slot !== undefined) firstContexts[request.slot] = ctx;
        return stepped(init(ctx, request.disk, request.seed), effects, request, replacer);
      }
      case 'judge':
      case 'sometimes':
        return judge(request);
      case 'health':
        return stringify(health(request));
      case 'observe':
        return observe(request);
      case 'apply':
        return stringify(applyToModel(request));
      case 'show':
        return stringify({ cells: show(request) });
      case 'warn': {
        const [majorityMs, allMs] = [request.majorityMs ?? Infinity, request.allMs ?? Infinity];
        return stringify({ warnings: plugin.warnings({ ...request, majorityMs, allMs }).filter(Boolean) });
      }
      case 'deadline': {
        const ms = properties.get(request.property).withinMs({ nodes: request.nodes, params: request.params });
        if (!(Number.isFinite(ms) && ms >= 0)) throw new TypeError(`withinMs must return milliseconds, not ${ms}`);
        return stringify({ withinMs: Math.min(Math.ceil(ms), 2 ** 32 - 1) });
      }
      case 'describe':
        return stringify(describe(request));
      case 'load':
        load(value);
        return '{"loaded":true}';
      default:
        throw value ?? new Error('the module did not finish loading');
    }
  }

  /** Parsed `ctx` fields by their text. A run has few, and parsing is most of a step's time. */
  const contexts = new Map();

  function read(text) {
    // Only ids precede `ctx`, and it ends with the parameters. An observation and the model have none.
    const start = text.startsWith('{"op":"observe"') || text.startsWith('{"op":"apply"') ? -1 : text.indexOf('"ctx":');
    if (start < 0) return parse(text);
    const end = text.indexOf('}},', start) + 2;
    const json = text.slice(start + '"ctx":'.length, end);
    let ctx = contexts.get(json);
    if (!ctx) {
      if (contexts.size >= CONTEXTS_MAX) contexts.clear();
      ctx = parse(json);
      seal(ctx);
      contexts.set(json, ctx);
    }
    const request = parse(text.slice(0, start) + text.slice(end + 1));
    request.ctx = ctx;
    return request;
  }

  /** The parsed first lines of steps: `ctx`, and the event without its body. */
  const heads = new Map();

  /** Takes a step whose state, and the body of whose message, are on lines of their own. */
  function stepByLines(lines) {
    const hasBody = lines.length > 3;
    let request = heads.get(lines[0]);
    if (!request) {
      if (heads.size >= HEADS_MAX) heads.clear();
      request = read(lines[0] + (hasBody ? 'null}}' : 'null}'));
      heads.set(lines[0], request);
    }
    // A body that came from another host may have line breaks itself.
    const body = lines.length > 5 ? lines.slice(1, -3).join('\n') : lines[1];
    const json = lines[lines.length - 2];
    return step(request, parse(json), hasBody ? parse(body) : undefined, json);
  }

  /** What the engine's own message leaves the author to guess; undefined for nothing. */
  function adviceFor(message, text) {
    const missing = /^ReferenceError: (\w+) is not defined/.exec(message)?.[1];
    if (missing) return entries(ADVICE).find(([names]) => names.split(' ').includes(missing))?.[1];
    if (/^TypeError: .*(is read-only|not extensible)/.test(message)) {
      return 'only the state may change. Copy the value first, as in [...ctx.nodes].sort()';
    }
    if (!/^TypeError: (.*not a function|.*not iterable|cannot read)/.test(message)) return undefined;
    if (missingName) return `ctx has no “${missingName}”. It has me, nodes, rules, params, ${CONTEXT_NAMES.join(', ')}`;
    if (plugin?.state === 'memory' && /^{"op":"(judge|sometimes|show|observe)"/.test(text)) {
      return 'outside the handlers, a state is its view: JSON without methods, where a Set is an array and a Map an object';
    }
    return undefined;
  }

  function errorOf(error, text) {
    let message = String(error).slice(0, 1000);
    const advice = adviceFor(message, text);
    if (advice) message += `: ${advice}`;
    // A step that fails has no effects, so its output would be lost.
    if (logs.length > 0) message += `, after logging “${logs.slice(-3).join('”, “')}”`;
    const [line, ...callers] = linesOf(error);
    return { message: message.toWellFormed(), line, callers };
  }

  const JUDGING_OPS = ['judge', 'sometimes', 'observe', 'apply', 'deadline'];

  function respond(text, value) {
    if (logs.length + warnings.length > 0) [logs, warnings] = [[], []];
    missingName = undefined;
    try {
      const request = text[text.length - 2] === '\n' ? undefined : read(text);
      isForgiving = !JUDGING_OPS.includes(request?.op);
      const json = request ? answer(request, value) : stepByLines(text.split('\n'));
      if (logs.length + warnings.length === 0 || ['load', 'describe'].includes(request?.op)) return json;
      if (logs.length > 0) warn('console.log shows nothing outside init and the handlers');
      return [json, ...warnings].join('\n');
    } catch (error) {
      return stringify({ error: errorOf(error, text) });
    } finally {
      isForgiving = false;
    }
  }

  // Only the guests of inspector/, walks/ and rehearsal.rs have an extension.
  const shared = { respond, stringify, Context, cell, compound, deepFreeze, handlerOf, judge, linesOf, titled, view };
  const serve =
    globalThis.extendPrelude?.({
      ...shared,
      seal,
      sampleSettings,
      eventLoop,
      plugin: () => plugin,
      columns: () => columns,
      properties: () => properties,
    }) ?? respond;

  return (text, value) => {
    needsStates = false;
    const response = serve(text, value);
    return needsStates ? '' : response;
  };
})();
