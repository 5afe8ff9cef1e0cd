// Extends the prelude to find the fields that a violated property reads, and the values that violate it.
//
// A field is read if the check gets it by name. One that only reaches the check through `watch`, `observe` or a copy of
// the whole state counts unless the finding is the same when that field never changes. A value violates the property if
// that holds with another value of the run in its place. Where the check names a column and its nodes, those stand.
//
//   reads {check, states, history, events}  begins, and answers with what is known so far
//   resume                                  goes on, with new fuel

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is the scope that hides these names from the author
globalThis.extendPrelude = ({ respond, stringify, Context, judge, titled, columns }) => {
  const { parse } = JSON;
  /** The bytes that all variations, and those of one request, may pass to the plug-in. A call adds `CALL_BYTES`. */
  const WORK_BYTES_MAX = 3_000_000;
  const REQUEST_BYTES_MAX = 100_000;
  const CALL_BYTES = 200;
  /** How many of a node's own earlier values are tried, and how many of the others' values. */
  const VALUES_MAX = 4;
  const HOLDS = '{"holds":true}';

  /**
   * An event for the observer, or with the type `final` a state for the check. `watched` and `history` are the JSON of
   * what they see of the state, and of the history before the event in the real run.
   * @typedef {{type: string, node: string, state?: object, watched?: string, history?: string}} Entry
   */

  let plugin;
  /** The request of the failing check. */
  let check;
  /** @type {Entry[]} */
  let run;
  let readsHistory = false;
  /** @type {{field: string, title: string, column?: number, nodes: string[], isDeclared?: boolean}[]} */
  let fields = [];
  let work = 0;
  let search;

  const isObject = (value) => typeof value === 'object' && value !== null;
  const isSame = (one, other) => one === other || (isObject(one) && stringify(one) === stringify(other));
  const copy = (value) => parse(stringify(value));
  const statesOf = (entries, node) => entries.filter((it) => it.state && (node === undefined || it.node === node));
  const withState = ({ type, node }, state) => ({ type, node, state });

  /** What code has read of some objects. It has read the whole if it has listed the keys, or if there are none. */
  class Reading {
    keys = new Set();
    isWhole = false;
    isUsed = false;

    spy(value) {
      if (!isObject(value)) {
        this.isWhole = true;
        return value;
      }
      const noting = (trap) => (target, key) => {
        this.isUsed = true;
        if (typeof key === 'string' && key !== 'toJSON' && !(key in Object.getPrototypeOf(target))) this.keys.add(key);
        return trap(target, key);
      };
      const ownKeys = (target) => {
        this.isWhole = true;
        return Reflect.ownKeys(target);
      };
      const getOwnPropertyDescriptor = noting(Reflect.getOwnPropertyDescriptor);
      return new Proxy(value, {
        get: noting(Reflect.get),
        has: noting(Reflect.has),
        getOwnPropertyDescriptor,
        ownKeys,
      });
    }
  }

  /** Returns undefined if the author's code throws, as it may on a state that never occurred. */
  function attempt(call) {
    try {
      return call();
    } catch {
      return undefined;
    }
  }

  /** A fresh copy of what a property sees of a state. @param {Entry} entry */
  function watched(entry) {
    entry.watched ??= stringify(plugin.watch ? (plugin.watch(copy(entry.state)) ?? null) : entry.state);
    work += CALL_BYTES + entry.watched.length;
    return parse(entry.watched);
  }

  /** @param {Entry} entry */
  function eventOf(entry) {
    const { type, node, request, status, text } = entry;
    return entry.state ? { type, node, state: watched(entry) } : { type, node, request, status, text };
  }

  /** The check's answer after a variation of the run. @param {Entry[]} entries */
  function findingOf(entries) {
    const first = entries.findIndex((entry, index) => entry !== run[index]);
    const json = run[first]?.history ?? stringify(check.history);
    work += CALL_BYTES + json.length;
    return attempt(() => {
      const history = parse(json);
      if (readsHistory && first >= 0) {
        for (const entry of entries.slice(first)) if (entry.type !== 'final') plugin.observe(history, eventOf(entry));
      }
      return judge({ ...check, history, states: entries.filter((it) => it.type === 'final').map(watched) });
    });
  }

  /** Passes the run to the observer, and keeps each history. Returns what it reads of the states. */
  function observeRun(initial) {
    const reading = new Reading();
    const history = initial ?? copy(plugin.history ?? {});
    for (const entry of run.filter((it) => it.type !== 'final')) {
      entry.history = stringify(history);
      const event = eventOf(entry);
      plugin.observe(history, entry.state ? { ...event, state: reading.spy(event.state) } : event);
    }
    return reading;
  }

  /** The fields of the state behind a reading: `all`, and those that it has `named`. @param {Reading} reading */
  function sourcesOf({ keys, isWhole, isUsed }) {
    const states = statesOf(run).slice(-2 * check.ctx.nodes.length);
    const isField = (key) => states.every((entry) => isSame(entry.state[key], watched(entry)?.[key]));
    const kept = [...keys].filter(isField);
    const byWatch = new Reading();
    if (plugin.watch && (kept.length < keys.size || ((isWhole || isUsed) && keys.size === 0))) {
      for (const { state } of states) stringify(plugin.watch(byWatch.spy(copy(state))));
    }
    return { named: isWhole ? [] : kept, all: [...kept, ...byWatch.keys] };
  }

  /** The index of the column that is named after a field and made from it, or that has just its value. */
  function columnOf(field) {
    const states = statesOf(run).slice(-2 * check.ctx.nodes.length);
    const shows = ([id, { value }]) => {
      if (!value) return id === field;
      const reading = new Reading();
      const equal = states.filter(({ node, state }) =>
        attempt(() =>
          isSame(value(reading.spy(copy(state)), new Context({ ...check.ctx, me: node }), {}), state[field]),
        ),
      );
      return reading.keys.has(field) && (id === field || (reading.keys.size === 1 && equal.length === states.length));
    };
    const column = columns().find((it) => it[0] === field && shows(it)) ?? columns().find(shows);
    return column && columns().indexOf(column);
  }

  /** A heading that no column has. */
  function titleOf(field) {
    const isTaken = columns().some(([id, { title = titled(id) }]) => title === titled(field));
    return isTaken ? `state.${field}` : titled(field);
  }

  /** The run in which each node keeps its first value of a field. */
  function frozen(field) {
    return run.map((entry) => {
      if (!entry.state) return entry;
      const first = run.find((it) => it.state && it.node === entry.node).state[field];
      return isSame(first, entry.state[field]) ? entry : withState(entry, { ...entry.state, [field]: first });
    });
  }

  /** The run in which these nodes keep their first states. */
  function withoutSteps(nodes) {
    const firsts = new Map(nodes.map((node) => [node, statesOf(run, node)[0].state]));
    return run.map((it) => (it.state && firsts.has(it.node) ? withState(it, firsts.get(it.node)) : it));
  }

  /** The latest values of a field in these entries and the first, each once, and none that is `known`. */
  function valuesOf(entries, field, known) {
    const values = new Map(entries.toReversed().map(({ state }) => [stringify(state[field]), state[field]]));
    for (const value of known) values.delete(stringify(value));
    return [...values.values()].filter((_, index) => index < VALUES_MAX - 1 || index === values.size - 1);
  }

  /** Whether the property holds if a node has kept an earlier value of a field, or ends with another node's. */
  function* violates(entries, node, field) {
    const own = statesOf(entries, node);
    const value = own.at(-1).state[field];
    const since = own.slice(own.findLastIndex(({ state }) => !isSame(state[field], value)) + 1);
    const earlier = valuesOf(own, field, [value]);
    const others = typeof value === 'boolean' ? [!value] : valuesOf(statesOf(run), field, [value, ...earlier]);
    for (const other of new Set([...earlier, ...others])) {
      // The last two are the state as it was observed, and as it is checked.
      const varied = earlier.includes(other) && readsHistory ? since : since.slice(-2);
      const vary = (entry) => (varied.includes(entry) ? withState(entry, { ...entry.state, [field]: other }) : entry);
      if (findingOf(entries.map(vary)) === HOLDS) return true;
      yield;
    }
    return false;
  }

  function* markValues(entries, node) {
    for (const { field, nodes, isDeclared } of fields) {
      if (!isDeclared && (yield* violates(entries, node, field))) nodes.push(node);
    }
  }

  /** Marks the cells that the check names. Their column may be computed from the fields that it reads. */
  function markDeclared({ nodes, column: id }) {
    const column = columns().findIndex((it) => it[0] === id);
    if (column < 0 || !nodes?.length) return;
    const declared = fields.find((it) => it.column === column);
    if (declared) Object.assign(declared, { nodes, isDeclared: true });
    else fields.push({ field: id, title: titled(id), column, nodes, isDeclared: true });
  }

  /** Fills `fields`, and yields wherever it can pause. */
  function* findReads(initialHistory) {
    const [ofStates, ofHistory] = [new Reading(), new Reading()];
    const states = copy(check.states).map((state) => ofStates.spy(state));
    attempt(() => judge({ ...check, states, history: ofHistory.spy(copy(check.history ?? plugin.history ?? {})) }));
    readsHistory = Boolean(plugin.observe) && (ofHistory.isUsed || ofHistory.isWhole);
    const direct = sourcesOf(ofStates);
    const observed = readsHistory ? sourcesOf(observeRun(initialHistory)).all : [];
    const all = [...new Set([...direct.all, ...observed])].filter(Boolean);
    const candidates = all.map((field) => ({ field, title: titleOf(field), column: columnOf(field), nodes: [] }));
    fields = candidates;
    yield;

    // Variations prove nothing unless a copy of the run fails as the run does.
    const finding = findingOf(run.map((entry) => ({ ...entry })));
    if (finding === undefined || finding === HOLDS) return;
    for (const field of all.filter((it) => !direct.named.includes(it))) {
      if (findingOf(frozen(field)) === finding) fields = fields.filter((it) => it.field !== field);
      yield;
    }
    // A liveness property may wait for a field that has never changed.
    if (fields.length === 0) fields = candidates.filter((it) => direct.all.includes(it.field));
    markDeclared(parse(finding));
    for (const node of check.running) yield* markValues(run, node);

    // If a and b both contradict c, each hides the other's part.
    const unmarked = check.running.filter((node) => fields.every((it) => !it.nodes.includes(node)));
    if (unmarked.length < 2 || findingOf(withoutSteps(unmarked)) !== HOLDS) return;
    for (const node of unmarked) {
      const alone = withoutSteps(unmarked.filter((other) => other !== node));
      if (![undefined, HOLDS].includes(findingOf(alone))) yield* markValues(alone, node);
      yield;
    }
  }

  /** Goes on until the work has reached this amount. */
  function advance(workMax) {
    let isDone;
    do isDone = search.next().done || work > WORK_BYTES_MAX;
    while (!isDone && work < workMax);
    const inOrder = (it) => ({ ...it, nodes: check.running.filter((node) => it.nodes.includes(node)) });
    return stringify({ isDone, fields: fields.map(inOrder) });
  }

  function begin(request) {
    check = request.check;
    const finals = request.states.map((state, index) => ({ type: 'final', node: check.running[index], state }));
    run = [...request.events, ...finals];
    work = 0;
    search = findReads(request.history);
    return advance(0);
  }

  return (text, module) => {
    if (text === 'resume') return advance(work + REQUEST_BYTES_MAX);
    if (text.startsWith('reads ')) return begin(parse(text.slice('reads '.length)));
    plugin = module?.default;
    return respond(text, module);
  };
};
