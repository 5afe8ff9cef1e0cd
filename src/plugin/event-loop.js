// Gives each node of a plug-in with `state: 'memory'` what ordinary JavaScript expects: timers, a clock and random
// numbers. It runs before prelude.js, which takes it off the global object again.
//
// All timers of a node share one of the lab's, which is due with the first of them. So they keep their order. If a search
// fires that one early, the node's clock jumps ahead to its time, and the code still sees no timer before it is due.

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is the scope that hides these names from the author
globalThis.eventLoop = (() => {
  // biome-ignore lint/suspicious/noRedundantUseStrict: QuickJS runs this file as a script
  'use strict';
  const TIMER = 'js_timer';
  /** Keys on the disk: the number of starts in which a node has drawn numbers, and how far its clock has jumped. */
  const STARTS = '$starts';
  const AHEAD = '$ahead';
  /** The lab rounds the timers of a drifting clock down, so they may be this early without a jump. */
  const ROUNDING_MS = 2;
  /** 2026-01-01, as for a WASI program. Code often takes a time of 0 for “never”. */
  const EPOCH_MS = 1_767_225_600_000;
  const TIMERS_MAX = 10_000;
  /** As in Node.js, a longer delay, or one below 1, is 1. */
  const DELAY_MS_MAX = 2 ** 31 - 1;
  const WRAPPED = Symbol('wrapped');

  /**
   * What one node has had since its start.
   * @typedef {object} Loop
   * @property {number} nowMs  its clock, which is `aheadMs` beyond the lab's
   * @property {number} aheadMs
   * @property {Timer[]} timers  in the order in which they fire
   * @property {number} lastId
   * @property {number | undefined} armedMs  when the lab's timer is due
   * @property {(() => void)[]} microtasks
   * @property {string} seed
   * @property {number} starts
   * @property {number | undefined} random  the generator's state, once it has been used
   */

  /** By the node's state. @type {WeakMap<object, Loop>} */
  const loops = new WeakMap();
  /** The loop of the node whose code runs, and its `ctx` unless that code only shows the node. */
  let loop;
  let context;
  /** Libraries look at the clock and seed their hashes while they load. */
  let isLoaded = false;
  let drawsWhileLoading = 0;
  let isMemory = false;

  /** @param {string} what @param {string} advice - for a plug-in whose state is a value */
  function forbid(what, advice) {
    if (isMemory) throw new Error(`${what} is not available here. Use it in init, a handler or a timer's callback`);
    if (!isLoaded) throw new Error(`${what} is not available while the module loads. Call it from init`);
    throw new Error(`${what} is not available: ${advice}, or add state: 'memory' to the protocol`);
  }

  /** The loop of a step, which may change it. */
  const acting = (what, advice) => (context ? loop : forbid(what, advice));

  // ---- timers ----

  /** A number in browsers, and an object in Node.js. This serves as both. */
  class Timer {
    #loop;
    #run;
    #delayMs;
    #repeats;
    #id;
    /** Undefined while it is not running. */
    #dueMs;

    constructor(owner, run, delayMs, repeats) {
      this.#loop = owner;
      this.#run = run;
      this.#delayMs = delayMs >= 1 && delayMs <= DELAY_MS_MAX ? Math.trunc(delayMs) : 1;
      this.#repeats = repeats;
      this.#id = ++owner.lastId;
      this.refresh();
    }
    static dueMs(timer) {
      return timer?.#dueMs;
    }
    static fire(timer) {
      if (timer.#repeats) timer.refresh();
      else timer.close();
      timer.#run();
    }
    refresh() {
      const { timers } = this.close().#loop;
      if (timers.length >= TIMERS_MAX) throw new RangeError(`a node has at most ${TIMERS_MAX} running timers`);
      this.#dueMs = this.#loop.nowMs + this.#delayMs;
      timers.splice(timers.findLastIndex((other) => other.#dueMs <= this.#dueMs) + 1, 0, this);
      return this;
    }
    close() {
      if (this.#loop !== acting('A timer', ''))
        throw new Error('this timer belongs to another node: keep none in a global');
      if (this.#dueMs !== undefined) this.#loop.timers.splice(this.#loop.timers.indexOf(this), 1);
      this.#dueMs = undefined;
      return this;
    }
    ref() {
      return this;
    }
    unref() {
      return this;
    }
    hasRef() {
      return true;
    }
    [Symbol.toPrimitive]() {
      return this.#id;
    }
    toJSON() {
      return this.#id;
    }
  }

  /** The callback with its arguments. Nothing would run what an async one awaits, or report what it throws. */
  function bound(name, callback, args) {
    if (typeof callback !== 'function')
      throw new TypeError(`${name} takes a function, as in ${name}(() => this.step())`);
    const refuse = () => {
      throw new TypeError(`a callback of ${name} cannot be async: remove “async” and “await”`);
    };
    // At once, while the stack has the author's line.
    if (callback[Symbol.toStringTag] === 'AsyncFunction') refuse();
    return () => {
      if (callback(...args) instanceof Promise) refuse();
    };
  }

  function start(name, callback, delayMs, args) {
    const owner = acting(name, 'use ctx.setTimer(id, ms) with a handler in timers');
    return new Timer(owner, bound(name, callback, args), Number(delayMs), name === 'setInterval');
  }

  function clear(name, id) {
    const { timers } = acting(name, 'use ctx.cancelTimer(id)');
    (id instanceof Timer ? id : timers.find((timer) => Number(timer) === Number(id)))?.close();
  }

  function runMicrotasks() {
    while (loop.microtasks.length > 0) loop.microtasks.shift()();
  }

  function fireDue() {
    loop.armedMs = undefined;
    loop.nowMs = Math.max(loop.nowMs, Timer.dueMs(loop.timers[0]) ?? 0);
    const aheadMs = loop.nowMs - clockOf(context);
    if (aheadMs > loop.aheadMs + ROUNDING_MS) {
      loop.aheadMs = aheadMs;
      // A restart must not set the clock back.
      context.save({ [AHEAD]: aheadMs });
    }
    while (Timer.dueMs(loop.timers[0]) <= loop.nowMs) {
      Timer.fire(loop.timers[0]);
      runMicrotasks();
    }
  }

  function arm() {
    const dueMs = Timer.dueMs(loop.timers[0]);
    if (dueMs === loop.armedMs) return;
    loop.armedMs = dueMs;
    if (dueMs === undefined) context.cancelTimer(TIMER);
    else context.setTimer(TIMER, Math.max(1, dueMs - loop.nowMs));
  }

  // ---- the clock and random numbers ----

  const ONLY_STATE = 'keep a step to its state and event';

  /** Only the context of a protocol with a clock has this field. */
  const clockOf = (ctx) => (Object.hasOwn(ctx, 'now') && ctx.now) || 0;

  function elapsedMs(what) {
    if (!isLoaded) return 0;
    return loop ? loop.nowMs : forbid(what, ONLY_STATE);
  }
  const unixMs = () => (isLoaded ? EPOCH_MS : 0) + elapsedMs('Date');

  /** A restarted node must not draw the numbers of its last life again, such as an id. */
  function seeded() {
    context.save({ [STARTS]: loop.starts + 1 });
    const words = `${loop.seed} ${context.me} ${context.diskGeneration} ${loop.starts}`;
    let hash = 0;
    for (let index = 0; index < words.length; index++) hash = mixed(hash + words.charCodeAt(index));
    return hash;
  }

  /** The finaliser of MurmurHash3, in which each bit changes about half of the others. */
  function mixed(number) {
    const once = Math.imul(number ^ (number >>> 16), 0x85eb_ca6b);
    const twice = Math.imul(once ^ (once >>> 13), 0xc2b2_ae35);
    return (twice ^ (twice >>> 16)) >>> 0;
  }

  function draw() {
    loop.random = ((loop.random ?? seeded()) + 0x9e37_79b9) >>> 0;
    return mixed(loop.random);
  }

  Math.random = () => {
    // The multiples of the golden ratio are spread evenly.
    if (!isLoaded) return (++drawsWhileLoading * 0.6180339887498949) % 1;
    acting('Math.random', 'give a timer a range instead');
    return ((draw() >>> 11) * 2 ** 32 + draw()) / 2 ** 53;
  };

  /** Every node is in UTC, since the engine's own time zone is that of the machine. */
  function installDate() {
    const Native = Date;
    const { prototype } = Native;
    const parseNative = Native.parse;
    const parse = (given) => {
      const text = String(given).trim();
      if (/^\d{4}(-\d\d){0,2}$|(Z|GMT|UTC|:\d\d(\.\d+)? ?[+-]\d\d:?\d\d)$|(GMT|UTC)[+-]/i.test(text))
        return parseNative(text);
      return parseNative(/^\d{4}-/.test(text) ? `${text.replace(' ', 'T')}Z` : `${text} UTC`);
    };
    for (const name of Object.getOwnPropertyNames(prototype)) {
      const universal = prototype[name.replace(/^[gs]et(?!UTC)/, '$&UTC')];
      if (universal && name !== 'constructor') prototype[name] = universal;
    }
    const parts = { '': [0, 29], Date: [0, 16], Time: [17, 25] };
    for (const [part, [from, to]] of Object.entries(parts)) {
      prototype[`to${part}String`] = function () {
        return this.toUTCString().slice(from, to);
      };
      prototype[`toLocale${part}String`] = prototype[`to${part}String`];
    }
    prototype.getTimezoneOffset = () => 0;
    globalThis.Date = function (...args) {
      // In a state that is JSON, a date would silently become a text.
      if (isLoaded && !isMemory) forbid('Date', ONLY_STATE);
      if (!new.target) return String(new Native(unixMs()));
      const [first] = args;
      let value = args.length === 0 ? unixMs() : first;
      if (args.length > 1) value = Native.UTC(...args);
      else if (typeof first === 'string') value = parse(first);
      return Reflect.construct(Native, [value], new.target);
    };
    Object.assign(Date, { prototype, now: unixMs, parse, UTC: Native.UTC });
    prototype.constructor = Date;
  }
  installDate();

  const globals = {
    setTimeout: (callback, ms, ...args) => start('setTimeout', callback, ms, args),
    setInterval: (callback, ms, ...args) => start('setInterval', callback, ms, args),
    setImmediate: (callback, ...args) => start('setImmediate', callback, 1, args),
    clearTimeout: (id) => clear('clearTimeout', id),
    clearInterval: (id) => clear('clearInterval', id),
    clearImmediate: (id) => clear('clearImmediate', id),
    queueMicrotask(callback) {
      acting('queueMicrotask', 'call the function').microtasks.push(bound('queueMicrotask', callback, []));
    },
    performance: { now: () => elapsedMs('performance'), timeOrigin: EPOCH_MS },
  };
  // A module may replace them while it loads.
  Object.assign(globalThis, globals);

  // ---- around a plug-in's functions ----

  /** Runs a node's code in its loop. @param {Loop} own */
  function inStep(own, ctx, run) {
    loop = own;
    context = ctx;
    own.nowMs = Math.max(own.nowMs, clockOf(ctx) + own.aheadMs);
    try {
      const result = run();
      runMicrotasks();
      arm();
      return result;
    } finally {
      loop = undefined;
      context = undefined;
    }
  }

  /** The lab reads a handler's source and its line. */
  const standingFor = (own, wrapper) =>
    Object.defineProperties(wrapper, { lineNumber: { value: own.lineNumber }, toString: { value: () => String(own) } });

  function wrappedTable(table) {
    const wrapped = ([id, entry]) => {
      const own = entry.run ?? entry;
      const run = (ctx, state, ...input) => inStep(loops.get(state), ctx, () => own.call(table, ctx, state, ...input));
      return [id, { ...entry, run: standingFor(own, run) }];
    };
    return Object.fromEntries(Object.entries(table ?? {}).map(wrapped));
  }

  /** The plug-in with a loop for each node, and the timer that drives it. Its `init` also takes the seed of the run. */
  function around(plugin) {
    if (plugin?.state !== 'memory' || typeof plugin.init !== 'function' || plugin[WRAPPED]) return plugin;
    const init = (ctx, { [STARTS]: starts = 0, [AHEAD]: aheadMs = 0, ...disk }, seed) => {
      const clock = { nowMs: 0, aheadMs, armedMs: undefined };
      const own = { ...clock, timers: [], lastId: 0, microtasks: [], seed, starts, random: undefined };
      const state = inStep(own, ctx, () => plugin.init(ctx, disk));
      if (typeof state === 'object' && state !== null) loops.set(state, own);
      return state;
    };
    const view = (state) => {
      const outer = [loop, context];
      [loop, context] = [loops.get(state), undefined];
      try {
        return plugin.view(state);
      } finally {
        [loop, context] = outer;
      }
    };
    const fire = standingFor({}, (ctx, state) => inStep(loops.get(state), ctx, fireDue));
    return {
      ...plugin,
      [WRAPPED]: true,
      init: standingFor(plugin.init, init),
      ...(plugin.view && { view }),
      on: wrappedTable(plugin.on),
      requests: wrappedTable(plugin.requests),
      timers: { ...wrappedTable(plugin.timers), [TIMER]: { run: fire, title: 'timeout or interval', routine: true } },
    };
  }

  return {
    TIMER,
    around,
    isTimer: (value) => value instanceof Timer,
    /** Whether the first argument of a method of `ctx` is this file's, and not the author's. */
    isOwnEffect: (first) => first === TIMER || (first?.[STARTS] ?? first?.[AHEAD]) !== undefined,
    /** The author's module has run. */
    begin(plugin) {
      isLoaded = true;
      isMemory = plugin?.state === 'memory';
      // Code for a browser calls `window.setTimeout`. A library that had seen it while loading would expect a page.
      if (isMemory) Object.assign(globalThis, { window: globalThis, self: globalThis, global: globalThis });
    },
  };
})();
