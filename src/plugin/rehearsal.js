// Extends the prelude to watch what the checks read and compare during a short run without faults. See rehearsal.rs.
//
//   rehearse {size, requests}  begins. `requests` are events
//   resume                     goes on, with new fuel
//
// Both answer with null, and at last with a list of [property, need].

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is the scope that hides these names from the author
globalThis.extendPrelude = ({ respond, stringify, judge, sampleSettings, properties }) => {
  const { parse } = JSON;
  const STEPS_MAX = 300;
  /** A client asks this often, so that some requests come after an election. */
  const REQUEST_PERIOD_MS = 300;
  /** The bytes of state that the run, the experiments, and one request may pass. A call adds `CALL_BYTES`. */
  const PHASE_BYTES_MAX = 400_000;
  const REQUEST_BYTES_MAX = 20_000;
  const CALL_BYTES = 100;
  /** For each type, a value that means nothing to any check. */
  const MEANINGLESS = { string: '?!', number: 987_654, boolean: false };
  const ENUM_VALUES = [1, 2, 3, 4];
  /** The most texts that are tried in a field. */
  const WORDS_MAX = 64;

  let plugin;
  let settings;
  let history;
  let work = 0;
  let rehearsal;
  /** The latest answer of each node. @type {{state: object, watched?: unknown}[]} */
  const nodes = [];
  /** The JSON of all that the checks have been given. */
  const seen = new Set();
  const stateFields = new Set();
  /**
   * For each property: the fields that it has read of a state, those that it has not found at any depth, and the texts
   * that it has compared.
   * @type {Map<string, {fields: Set<string>, missing: Set<string>, words: Set<string>}>}
   */
  const reads = new Map();
  /** The `words` of the check that is being watched. @type {Set<string> | undefined} */
  let compared;

  const isObject = (value) => typeof value === 'object' && value !== null;
  const watchedOf = (node) => (plugin.watch ? node.watched : node.state);
  const wasSeen = (piece) => [...seen].some((json) => json.includes(piece));

  /** @template T @param {T} value @returns {T} */
  function noted(value) {
    if (typeof value === 'string' && compared?.size < WORDS_MAX && /^[\w-]+$/.test(value)) compared.add(value);
    return value;
  }

  /** The right side of an equality in the source of comparisons.rs. Nothing runs between its two calls. */
  const equality = {
    operator: '===',
    right: undefined,
    [Symbol.hasInstance](left) {
      const { operator, right } = this;
      if (compared) [left, right].forEach(noted);
      // biome-ignore lint/suspicious/noDoubleEquals: it is the author's operator
      const isEqual = operator.length === 3 ? left === right : left == right;
      return isEqual === (operator[0] === '=');
    },
  };
  globalThis.$compared = {
    value: noted,
    by(operator, right) {
      equality.operator = operator;
      equality.right = right;
      return equality;
    },
  };

  /** Makes built-in methods note what they look for, and among which items or keys. */
  function watchLookups({ prototype }, names, itemsOf = () => []) {
    for (const name of names) {
      const method = prototype[name];
      prototype[name] = function (...args) {
        if (compared?.size < WORDS_MAX) [args[0], ...itemsOf(this)].forEach(noted);
        return method.apply(this, args);
      };
    }
  }
  watchLookups(Array, ['includes', 'indexOf'], Array.from);
  watchLookups(Set, ['has'], Array.from);
  watchLookups(Map, ['has', 'get'], (map) => map.keys());

  function ask(request) {
    const [answer] = respond(stringify(request)).split('\n');
    work += CALL_BYTES + answer.length;
    return parse(answer);
  }

  /** Replaces all objects in a copy by proxies that record what is read. */
  function spied(value, missing, fields) {
    if (!isObject(value)) return value;
    for (const key of Object.keys(value)) value[key] = spied(value[key], missing);
    const get = (target, key) => {
      if (typeof key === 'string' && key !== 'toJSON') {
        fields?.add(key);
        if (!(key in target) && /^[a-z_$]/i.test(key)) missing.add(key);
      }
      return target[key];
    };
    return new Proxy(value, { get });
  }

  /** Whether a property holds; undefined if it throws. */
  function holds(property, states, history) {
    const running = settings.nodes;
    const reaches = Object.fromEntries(running.map((node) => [node, running]));
    try {
      return parse(judge({ property, ctx: settings, running, groups: [running], reaches, states, history })).holds;
    } catch {
      return undefined;
    }
  }

  function watchChecks() {
    const json = stringify([nodes.map(watchedOf), history ?? plugin.history ?? {}]);
    if (seen.has(json)) return;
    seen.add(json);
    for (const [id, { missing, fields, words }] of reads) {
      const [states, past] = parse(json);
      const spies = states.map((state) => spied(state, missing, fields));
      work += CALL_BYTES + json.length;
      compared = words;
      holds(id, spies, spied(past, missing));
      // A check may use a value as a key, as when it counts the nodes of each role.
      for (const state of states.filter(isObject)) for (const field of fields) noted(state[field]);
      compared = undefined;
    }
  }

  function observe(event) {
    if (plugin.observe) history = ask({ op: 'observe', history, event }).history;
  }

  /** Takes a step, or starts the node if there is no event. Returns the effects. */
  function take({ me, atMs, event }) {
    const index = settings.nodes.indexOf(me);
    const answer = ask({
      op: event ? 'step' : 'start',
      ctx: { me, diskGeneration: 0, ...settings },
      now: plugin.timing?.clock || plugin.state === 'memory' ? atMs : undefined,
      slot: plugin.state === 'memory' ? index : undefined,
      state: nodes[index]?.state,
      disk: {},
      event,
    });
    if (answer.error) return [];
    nodes[index] = answer;
    for (const field of Object.keys(answer.state ?? {})) stateFields.add(field);
    if (event?.type === 'request') observe({ type: 'request', node: me, request: event.request });
    observe({ type: 'state', node: me, state: watchedOf(answer) });
    for (const { reply } of answer.effects) if (reply) observe({ type: 'reply', node: me, ...reply });
    return answer.effects;
  }

  /** The queue after an effect. A message takes 1 ms, and each node draws another time from a timer's range. */
  function scheduled(queue, { me, atMs }, { send, setTimer, cancelTimer }) {
    if (send && settings.nodes.includes(send.to)) {
      const event = { type: 'message', from: me, kind: send.kind, body: send.body };
      return [...queue, { me: send.to, atMs: atMs + 1, event }];
    }
    const { id, minMs, maxMs } = setTimer ?? cancelTimer ?? {};
    const rest = queue.filter((it) => !id || it.me !== me || it.event?.id !== id);
    if (!setTimer) return rest;
    const afterMs = minMs + Math.floor(((maxMs - minMs) * settings.nodes.indexOf(me)) / settings.nodes.length);
    return [...rest, { me, atMs: atMs + afterMs, event: { type: 'timer', id } }];
  }

  function* play(requests) {
    const asked = [...requests, ...requests].flatMap((event) => settings.nodes.map((me) => ({ me, event })));
    let queue = [
      ...settings.nodes.map((me) => ({ me, atMs: 0 })),
      ...asked.map((it, index) => ({ ...it, atMs: (index + 1) * REQUEST_PERIOD_MS })),
    ];
    for (let step = 1; step <= STEPS_MAX && queue.length > 0 && work < PHASE_BYTES_MAX; step++) {
      const next = queue.sort((one, other) => one.atMs - other.atMs).shift();
      for (const effect of take(next)) queue = scheduled(queue, next, effect);
      if (step >= settings.nodes.length) watchChecks();
      yield;
    }
  }

  /** Whether a property lets one node of a fresh cluster have a value, and not two, and that is due to the value. */
  function isExclusive(id, field, value) {
    const [json] = seen;
    const holdsWith = (tried, count) => {
      const [states, past] = parse(json);
      for (const state of states.slice(-count)) state[field] = tried;
      work += CALL_BYTES + json.length;
      return holds(id, states, past);
    };
    return holdsWith(value, 2) === false && holdsWith(value, 1) && holdsWith(MEANINGLESS[typeof value], 2);
  }

  /** The values that a field of this type may have. If the author has chosen the goals, only texts that were not seen. */
  function candidates(type, words, hasGoals) {
    if (type !== 'string') return (!hasGoals && { boolean: [true], number: ENUM_VALUES }[type]) || [];
    return [...words].filter((word) => !settings.nodes.includes(word) && !(hasGoals && wasSeen(stringify(word))));
  }

  function* exclusiveValues(id, words) {
    const { sometimes = {}, isInvariant } = properties().get(id);
    const [fresh] = parse([...seen][0]);
    const needs = [];
    if (!isInvariant || !fresh.every(isObject)) return needs;
    for (const field of reads.get(id).fields) {
      for (const value of candidates(typeof (fresh.at(-1)[field] ?? ''), words, Object.keys(sometimes).length > 0)) {
        if (work < 2 * PHASE_BYTES_MAX && field in fresh.at(-1) && isExclusive(id, field, value)) {
          needs.push({ value: { field, json: stringify(value) } });
        }
        yield;
      }
    }
    return needs;
  }

  function* rehearse({ size, requests }) {
    settings = sampleSettings(size);
    for (const id of properties().keys()) reads.set(id, { fields: new Set(), missing: new Set(), words: new Set() });
    yield* play(requests);
    const found = [];
    for (const [id, { fields, missing, words }] of reads) {
      // A node's name, or a value of the run, is a key of some table and no field.
      for (const field of [...missing].filter((it) => !settings.nodes.includes(it) && !wasSeen(stringify(it)))) {
        found.push([id, fields.has(field) && stateFields.has(field) ? { watched: field } : { field }]);
      }
      for (const need of yield* exclusiveValues(id, words)) found.push([id, need]);
    }
    return found;
  }

  return (text, module) => {
    if (text.startsWith('{')) {
      plugin = module?.default;
      return respond(text, module);
    }
    rehearsal ??= rehearse(parse(text.slice('rehearse '.length)));
    const workMax = work + REQUEST_BYTES_MAX;
    let result;
    do result = rehearsal.next();
    while (!result.done && work < workMax);
    return stringify(result.value ?? null);
  };
};
