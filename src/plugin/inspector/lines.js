// Extends the prelude with a tracer, for a source with the probes of probes.rs. Besides the usual requests it answers:
//
//   trace REQUEST        takes a step, and records what it does at each line
//   lines                those lines; null if the step was too long to trace
//   handler REQUEST      only the line of a step's handler, without taking it
//   text {field, event}  the text of a field of the event's state
//   keyed {column, show} the text of a cell with the keys of its nested objects; null if it has none

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is the scope that hides these names from the author
globalThis.extendPrelude = (prelude) => {
  const { respond, stringify, Context, compound, deepFreeze, handlerOf, linesOf, columns, eventLoop } = prelude;
  const { entries, keys, fromEntries } = Object;
  /** The bytes of state that one step, and all steps, may compare. A probe counts as at least `PROBE_BYTES`. */
  const STEP_BYTES_MAX = 8_000_000;
  const TOTAL_BYTES_MAX = 200_000_000;
  const PROBE_BYTES = 400;
  const TEXTS_PER_LINE_MAX = 8;
  const VALUE_CHARS_MAX = 80;
  /** How deep in the state an assignment that changes nothing is recognised. */
  const DEPTH_MAX = 3;

  /**
   * What happens at a line. A write has its field and values, and a send its kind of message and its receiver.
   * @typedef {{line: number, kind: string, text: string, field?: string, before?: unknown, after?: unknown,
   *   message?: string, to?: string, isExit?: boolean}} Mark
   */
  /**
   * A running function. It, or its present line, is idle until it has written or had an effect.
   * @typedef {{firstLine: number, line: number, name: string, isHandler: boolean, isIdle: boolean, isLineIdle: boolean,
   *   hasReturned: boolean}} Frame
   */

  let plugin;
  let totalBytes = 0;
  /** The step that is being traced. @type {{marks: Mark[], bytesLeft: number} | undefined} */
  let step;
  /** @type {Mark[] | null} */
  let lastMarks = null;
  /**
   * The running handler, unless the probes are off. `json` is its state at the latest probe. `init` has no state at
   * first, but may have a `variable` in which it builds one.
   * @type {{id: string, mark: Mark, frames: Frame[], isInit: boolean, state?: object, json?: string,
   *   variable?: () => unknown} | undefined}
   */
  let handler;

  const isObject = (value) => typeof value === 'object' && value !== null;
  const isRecord = (value) => isObject(value) && !Array.isArray(value);

  /** Runs code that may call the author's getters or labels, which are no part of the step's logic. */
  function unprobed(run) {
    const running = handler;
    handler = undefined;
    try {
      return run();
    } finally {
      handler = running;
    }
  }

  /** Any value as JSON data. It calls no getters. */
  function dataOf(value, outer = []) {
    if (typeof value === 'bigint') return String(value);
    if (!isObject(value)) return typeof value === 'function' ? undefined : value;
    if (outer.includes(value) || value instanceof Context || eventLoop.isTimer(value)) return undefined;
    if (value instanceof Date) return value.toJSON();
    const path = [...outer, value];
    if (Array.isArray(value) || value instanceof Set || ArrayBuffer.isView(value)) {
      return Array.from(value, (item) => dataOf(item, path));
    }
    const own = (key) => [key, Object.getOwnPropertyDescriptor(value, key).value];
    const fields = value instanceof Map ? [...value] : keys(value).map(own);
    return fromEntries(fields.map(([key, item]) => [key, dataOf(item, path)]));
  }

  function jsonOf(state) {
    try {
      // Only its view shows what a node keeps in closures or private fields.
      return stringify(plugin.state === 'memory' ? { ...plugin.view?.(state), ...dataOf(state) } : state);
    } catch {
      return stringify(dataOf(state));
    }
  }

  const holdsRecord = (value) => isObject(value) && Object.values(value).some((it) => isRecord(it) || holdsRecord(it));

  function keyedItems(value) {
    const write = (item) => {
      if (!isObject(item)) return String(item ?? '–');
      return isRecord(item) ? `{${keyedItems(item)}}` : `[${keyedItems(item)}]`;
    };
    return isRecord(value) ? entries(value).map(([key, item]) => `${key}:${write(item)}`) : value.map(write);
  }

  /** A value as its cell would show it, except that nested objects keep their keys. */
  function textOf(value, field) {
    if (holdsRecord(value)) return keyedItems(value).join(' ');
    return (isObject(value) ? compound(field, value, { nodes: [] }).text : String(value ?? '')) || '–';
  }

  const cut = (text) => (text.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX)}…` : text);

  function fieldsText(value) {
    const data = dataOf(value);
    if (!isRecord(data)) return cut(textOf(data));
    const fields = entries(data).map(([key, item]) => `${key}: ${cut(textOf(item, key))}`);
    return fields.join(', ');
  }

  function changedKeys(before, after) {
    return keys({ ...before, ...after }).filter((key) => stringify(before[key]) !== stringify(after[key]));
  }

  function changeText(field, before, after) {
    const changed = isRecord(before) && isRecord(after) ? changedKeys(before, after) : [];
    if (changed.length === 1) return changeText(`${field}.${changed[0]}`, before[changed[0]], after[changed[0]]);
    let texts = [textOf(before, field), textOf(after, field)];
    if (texts[0] === texts[1]) texts = [before, after].map((value) => String(stringify(value)));
    if (texts.some((text) => text.length > VALUE_CHARS_MAX)) {
      let common = 0;
      while (common < texts[0].length && texts[0][common] === texts[1][common]) common++;
      const start = Math.max(texts[0].lastIndexOf(' ', common - 1), common - VALUE_CHARS_MAX / 2);
      if (start > 0) texts = texts.map((text) => `…${text.slice(start)}`);
    }
    return `${field}: ${texts.map(cut).join(' → ')}`;
  }

  /** Marks the lines that have called the running function, which has an effect. Returns its own line. */
  function markCallers() {
    const { frames } = handler;
    frames.forEach((frame, depth) => {
      const callee = frames[depth + 1];
      if (callee?.name && callee.isIdle && !callee.isHandler) {
        step.marks.push({ line: frame.line, kind: 'call', text: `calls ${callee.name}` });
      }
      frame.isIdle = false;
      frame.isLineIdle = false;
    });
    return frames.at(-1)?.line ?? handler.mark.line;
  }

  /** Evaluates a probe's expression. Its variable may not be declared yet, or may have changed. */
  function evaluated(expression) {
    try {
      return unprobed(expression);
    } catch {
      return undefined;
    }
  }

  function markNewState(state) {
    if (!isObject(state) || state === handler.state) return;
    const line = markCallers();
    const json = unprobed(() => jsonOf(state));
    Object.assign(handler, { state, json });
    step.marks.push({ line, kind: 'write', text: fieldsText(JSON.parse(json)) });
  }

  /** Marks what has been written since the latest probe. Returns whether the probes are on. */
  function markWrites() {
    if (!handler) return false;
    const bytes = Math.max(PROBE_BYTES, handler.json?.length ?? 0);
    totalBytes += bytes;
    step.bytesLeft -= bytes;
    if (step.bytesLeft < 0) {
      handler = undefined;
      return false;
    }
    if (handler.variable) markNewState(evaluated(handler.variable));
    const { state } = handler;
    const json = state && unprobed(() => jsonOf(state));
    if (json === handler.json) return true;
    const [before, after] = [JSON.parse(handler.json), JSON.parse(json)];
    handler.json = json;
    for (const field of changedKeys(before, after)) {
      const line = markCallers();
      // The rounds of a loop are one change.
      const latest = step.marks.findLast((mark) => mark.field === field);
      if (latest?.line === line) latest.after = after[field];
      else step.marks.push({ line, kind: 'write', text: '', field, before: before[field], after: after[field] });
    }
    return true;
  }

  /** The keys that lead from a value to an object within it. */
  function pathTo(object, value, depth = 0) {
    if (value === object) return [];
    if (!isObject(value) || depth === DEPTH_MAX) return undefined;
    for (const [key, item] of entries(value)) {
      const rest = pathTo(object, item, depth + 1);
      if (rest) return [key, ...rest];
    }
    return undefined;
  }

  /** Marks an assignment that leaves a field of the state as it was, which may be the very bug. */
  function markUnchanged(target) {
    const { state } = handler;
    const text = evaluated(() => {
      const [object, key] = target();
      const path = Object.hasOwn(object, key) && pathTo(object, state);
      return path && `${[...path, key].join('.')} stays ${cut(textOf(dataOf(object[key]), key))}`;
    });
    if (!text) return;
    const line = markCallers();
    step.marks.push({ line, kind: 'write', text });
  }

  /** Marks a `return` that has no effect of its own: a guard, or the result of a comparison. */
  function markResult(value) {
    const frame = handler.frames.at(-1);
    const { line, name } = frame;
    if (frame.isHandler && handler.isInit) {
      handler.variable = undefined;
      markNewState(value);
    } else if (frame.isLineIdle && (frame.isHandler ? line !== handler.mark.line : name)) {
      const data = unprobed(() => dataOf(value));
      const result = data === undefined ? ' here' : ` ${cut(textOf(data))}`;
      step.marks.push({ line, kind: 'return', text: frame.isHandler ? 'returns here' : `${name} returns${result}` });
    }
    frame.hasReturned = true;
  }

  globalThis.$probe = {
    enter(line, name) {
      if (!markWrites()) return;
      const { frames, id, mark } = handler;
      // A wrapper has no name, and the function within it is named after its event.
      const isWrapped = [id, 'run'].includes(name) && frames.every((frame) => !frame.name);
      const isHandler = frames.length === 0 || isWrapped;
      if (isHandler) mark.line = line;
      frames.push({ firstLine: line, line, name, isHandler, isIdle: true, isLineIdle: true, hasReturned: false });
    },
    builds(variable) {
      if (handler?.isInit && handler.frames.at(-1).isHandler) handler.variable = variable;
    },
    at(line) {
      if (!markWrites()) return;
      const frame = handler.frames.at(-1);
      frame.isLineIdle ||= line !== frame.line;
      frame.line = line;
    },
    assigned(target) {
      if (markWrites() && handler.frames.at(-1).isLineIdle) markUnchanged(target);
    },
    result(value) {
      if (markWrites()) markResult(value);
      return value;
    },
    jumps(keyword) {
      if (handler) step.marks.push({ line: handler.frames.at(-1).line, kind: 'return', text: `${keyword}s here` });
    },
    leave() {
      if (!markWrites()) return;
      const { firstLine, name, isHandler, isIdle, hasReturned } = handler.frames.pop();
      if (name && isIdle && !isHandler && !hasReturned) {
        step.marks.push({ line: firstLine, kind: 'return', text: `${name} runs`, isExit: true });
      }
    },
  };

  const sending = (to, message, body = {}) => ({ kind: 'send', to, message, text: fieldsText(body) });

  /** The mark of each method of `ctx`, without its line. */
  const EFFECTS = {
    send: sending,
    tell: sending,
    broadcast: (message, body) => sending('the others', message, body),
    tellAll: (message, body) => sending('all', message, body),
    save: (values) => ({ kind: 'save', text: `saves ${fieldsText(values) || 'nothing'}` }),
    reply: (_, text = 'ok', status = 'done') => ({
      kind: 'reply',
      text: `replies ${text}${status === 'done' ? '' : ` (${status})`}`,
    }),
    setTimer: (id, min, max = min) => ({
      kind: 'timer',
      text: `sets ${id} to ${min === max ? min : `${min}–${max}`} ms`,
    }),
    cancelTimer: (id) => ({ kind: 'timer', text: `cancels ${id}` }),
  };

  for (const [name, markOf] of entries(EFFECTS)) {
    const method = Context.prototype[name];
    Context.prototype[name] = function (...args) {
      unprobed(() => method.apply(this, args));
      if (eventLoop.isOwnEffect(args[0]) || !markWrites()) return;
      const line = markCallers();
      step.marks.push({ line, ...unprobed(() => markOf(...args)) });
    };
  }

  /** The text of a handler's line, from its arguments after the state. */
  const INPUTS = {
    on: (body, from) => [fieldsText(body), `from: ${from}`].filter(Boolean).join(', '),
    timers: (key) => (key === undefined ? '' : `key: ${key}`),
    requests: fieldsText,
  };
  const diskText = (disk) => (keys(disk).length > 0 ? `on disk: ${fieldsText(disk)}` : 'the disk is empty');

  /** Calls a handler with the probes on. @param {Mark} mark - for its first line */
  function handle(id, mark, state, call) {
    step.marks.push(mark);
    handler = { id, mark, frames: [], isInit: !state, state, json: state && jsonOf(state) };
    try {
      return call();
    } catch (error) {
      // The functions that the error has left have not returned.
      while (step.marks.at(-1).isExit) step.marks.pop();
      const [line, ...callers] = linesOf(error);
      for (const caller of callers.reverse()) step.marks.push({ line: caller, kind: 'call', text: 'this call throws' });
      step.marks.push({ line, kind: 'throw', text: String(error) });
      throw error;
    } finally {
      handler = undefined;
    }
  }

  const handlerMark = (run, text) => ({ line: run.lineNumber, kind: 'handler', text });

  function tracedEntry(table, id, entry) {
    const own = handlerOf(entry);
    const run = (ctx, state, ...input) => {
      const call = () => own.call(plugin[table], ctx, state, ...input);
      return step ? handle(id, handlerMark(own, INPUTS[table](...input)), state, call) : call();
    };
    return { ...entry, run };
  }

  /** The plug-in as the prelude gets it. The author's own object stays as it is. */
  function tracedPlugin() {
    const traced = {
      init(ctx, disk, seed) {
        const call = () => plugin.init(ctx, disk, seed);
        return step ? handle('init', handlerMark(plugin.init, diskText(disk)), undefined, call) : call();
      },
    };
    for (const table of keys(INPUTS)) {
      traced[table] = fromEntries(entries(plugin[table] ?? {}).map(([id, it]) => [id, tracedEntry(table, id, it)]));
    }
    return Object.setPrototypeOf(traced, plugin);
  }

  const markText = ({ field, before, after, text }) => (field === undefined ? text : changeText(field, before, after));

  /** One text for all receivers of a message. @param {Mark[]} marks */
  function sendTexts(marks) {
    return [...Map.groupBy(marks, ({ message, text }) => `${message} ${text}`).values()].map((same) => {
      const { message, text } = same[0];
      return `sends ${message} to ${same.map(({ to }) => to).join(', ')}${text && ` (${text})`}`;
    });
  }

  /** One entry for each line and kind, in the order of their first marks. @param {Mark[]} marks */
  function merged(marks) {
    const groups = Map.groupBy(
      marks.filter(({ line }) => line > 0),
      ({ line, kind }) => `${line} ${kind}`,
    );
    return [...groups.values()].map((group) => {
      const texts = [...new Set(group[0].kind === 'send' ? sendTexts(group) : group.map(markText))];
      const rest = texts.splice(TEXTS_PER_LINE_MAX);
      if (rest.length > 0) texts.push(`and ${rest.length} more`);
      return { line: group[0].line, kind: group[0].kind, text: texts.join('; ').toWellFormed() };
    });
  }

  function trace(request) {
    step = { marks: [], bytesLeft: Math.min(STEP_BYTES_MAX, TOTAL_BYTES_MAX - totalBytes) };
    const answer = respond(request);
    lastMarks = step.bytesLeft < 0 ? null : step.marks;
    step = undefined;
    return answer;
  }

  function entryOf({ event }) {
    if (!event) return plugin.init;
    if (event.type === 'message') return plugin.on[event.kind];
    return event.type === 'timer' ? plugin.timers[event.id.split(':')[0]] : Object.values(plugin.requests)[event.form];
  }

  function keyedText({ column, show: { ctx, state, disk } }) {
    const [id, { value: compute, kind }] = columns()[column];
    const value = evaluated(() => (compute ? compute(state, new Context(ctx), disk) : state[id]));
    return holdsRecord(value) && !['tally', 'sequence'].includes(kind) ? textOf(value).toWellFormed() : null;
  }

  return (text, module) => {
    if (text.startsWith('keyed ')) return stringify(keyedText(JSON.parse(text.slice('keyed '.length))));
    if (text === 'lines') return stringify(lastMarks && merged(lastMarks));
    if (text.startsWith('trace ')) return trace(text.slice('trace '.length));
    if (text.startsWith('handler ')) {
      const run = handlerOf(entryOf(JSON.parse(text.slice('handler '.length))));
      return stringify(merged([handlerMark(run, 'the rest of this step could not be traced')]));
    }
    if (text.startsWith('text ')) {
      const { field, event } = JSON.parse(text.slice('text '.length));
      return stringify(textOf(event.state[field], field).toWellFormed());
    }
    if (!module?.default) return respond(text, module);
    deepFreeze(module.default);
    plugin = eventLoop.around(module.default);
    return respond(text, { default: tracedPlugin() });
  };
};
