/**
 * The page's interface to a running cluster: opens a run, drives its nodes over the bus, and answers queries with the
 * types in messages.js. It is protocol-independent.
 */

import { drawnFrame, styledSetup } from './appearance.js';
import { inPage, inWorkers, reserveWorkers } from './bus.js';
import {
  cards,
  cardsWith,
  isForCustomCore,
  isShipped,
  loadCore,
  loadCustomCore,
  outlineOf,
  overTransport,
  resetCore,
} from './cores.js';
import {
  abandon,
  createDrive,
  dispose,
  eventsFor,
  inTurn,
  mapFrames,
  returnToOrigin,
  runJob,
  rest,
  run,
  sameTurn,
  takeTurn,
} from './drive.js';
import { LabError, guarded } from './error.js';
import { explaining } from './explaining.js';
import { RULE_RESULTS, SCENARIOS, TOURS, fetchFile } from './files.js';
import { pluginFor } from './plugins.js';
import { hasRecording, isScript, nodesOf } from './script-text.js';
import { DEFAULT_SEED, linesWithout, parserOf, textOf } from './script.js';
import { LOAD_TIMEOUT_MS, withTimeout } from './engine-error.js';
import { withCrashGuard } from './crash-guard.js';

export { LabError };
export { loadBuiltIn as loadChecker } from './explaining.js';
export { pluginSource } from './plugins.js';

/** @typedef {import('./messages.js').Lab} Lab */
/** @typedef {import('./drive.js').Drive} Drive */
/** @typedef {import('./bus.js').Reserve} Reserve */

/**
 * @typedef {object} Options
 * @property {'workers' | 'in-page'} [engine]
 * @property {string | import('./plugins.js').Plugin} [core] - the URL of the glue of a module that was built with
 *   `export_wasm!`, or a plug-in
 * @property {string} [seed] - used unless the script sets one
 * @property {string} [transport] - overrides the script's transport
 * @property {string | null} [settings] - the settings recorded in a link or saved run
 * @property {boolean} [isChecked] - a line that cannot mean what it says is an error, unless the lab has written the
 *   script itself, as a saved failure or a recording
 * @property {AbortSignal} [signal]
 * @property {URL | string} [workerUrl]
 * @property {(outline: import('./cores.js').Outline) => void} [onOutline] - called before the core is loaded
 */

/**
 * Lists the built-in scenarios.
 * @param {URL | string} [url]
 * @returns {Promise<{id: string, title: string, protocol: string, verdict: string, text: string}[]>}
 */
export async function listScenarios(url = SCENARIOS) {
  return withTimeout(listAt(url), 'The list of scenarios could not be loaded.');
}

/**
 * Lists the counterexample for each rule, by protocol and rule id.
 * @param {URL | string} [url]
 * @returns {Promise<Record<string, Record<string, import('./messages.js').RuleResult>>>}
 */
export async function listRuleResults(url = RULE_RESULTS) {
  return withTimeout(listAt(url), 'The counterexamples could not be loaded.');
}

/** @returns {Promise<import('./messages.js').Tour[]>} */
export async function listTours() {
  return withTimeout(listAt(TOURS), 'The tour could not be loaded.');
}

/**
 * The word of `words` that `word` is probably a misspelling of. Loads the default protocol's core.
 * @param {string} word
 * @param {string[]} words
 */
export async function nearestWord(word, words) {
  return (await loadCore('')).glue.nearestWord(word, words);
}

/**
 * Adds the shipped plug-ins, which no module lists, to a diagnostic about an unknown protocol.
 * @param {import('./messages.js').Diagnostic} diagnostic
 */
export async function withShipped(diagnostic) {
  const { kind, found = '', expected: own = [] } = diagnostic;
  if (kind !== 'unknown-protocol') return diagnostic;
  const shipped = cards.map(({ key }) => key).filter(isShipped);
  const expected = [...new Set([...own, ...shipped])];
  const message = `There is no protocol “${found}”: expected ${expected.slice(0, -1).join(', ')} or ${expected.at(-1)}.`;
  const nearest = diagnostic.nearest ?? (await nearestWord(found, shipped).catch(() => null));
  return { ...diagnostic, message, expected, nearest: nearest ?? null };
}

/**
 * The exports of a custom core or of a plug-in's tools, or null if a built-in core reads the script.
 * @param {string} script
 * @param {Options['core']} core
 */
export async function customGlueFor(script, core) {
  const custom = core && typeof core === 'string' ? await loadCustomCore(core) : null;
  if (custom && isForCustomCore(custom, script)) return custom.glue;
  return (await pluginFor(script, core))?.tools() ?? null;
}

/** @param {URL | string} url */
async function listAt(url) {
  const response = await fetchFile(url, { signal: AbortSignal.timeout(LOAD_TIMEOUT_MS) });
  if (response.ok) return response.json();
  throw new Error(`${url} answered ${response.status}.`);
}

/**
 * Opens a run. Rejects with a `LabError` if the script is invalid; in that case only a spare worker for the next run
 * has been started.
 * @param {string} script - a scenario, or empty for the default protocol's default script
 * @param {Options} [given]
 * @returns {Promise<Lab & {alive: () => number}>}
 */
export async function openLab(script, given = {}) {
  // A trace or a recording has no nodes to run, so it needs no workers.
  const options =
    !isScript(script) || hasRecording(script)
      ? { ...given, engine: /** @type {const} */ ('in-page'), transport: '' }
      : given;
  if (options.engine === 'in-page') return openWith(script, options);
  const nodes = nodesOf(script).length;
  const reserve = reserveWorkers(nodes > WORKERS_MAX ? 0 : nodes, options.workerUrl);
  options.signal?.addEventListener('abort', reserve.end, { once: true });
  return openWith(script, { ...options, reserve }).catch((error) => {
    reserve.end();
    throw error;
  });
}

/**
 * @param {string} script
 * @param {Options & {reserve?: Reserve}} options
 * @returns {ReturnType<typeof openLab>}
 */
async function openWith(script, options) {
  const text = options.transport && script.trim() !== '' ? overTransport(script, options.transport) : script;
  const custom = options.core && typeof options.core === 'string' ? await loadCustomCore(options.core) : null;
  const own = custom && isForCustomCore(custom, text) ? custom : null;
  const plugin = own ? null : await pluginFor(text, options.core);
  const outline = own || plugin ? null : outlineOf(text);
  if (outline) options.onOutline?.(outline);
  const loaded = own ?? plugin ?? (await loadCore(text, options.transport));
  /** @type {Drive | null} */
  let drive = null;
  const onBreak = () => {
    if (drive) abandon(drive);
    // Give the next run a fresh instance.
    if (plugin) plugin.forget();
    else resetCore(loaded);
  };
  const { settings } = options;
  const isStored = settings !== undefined && settings !== '' && isScript(text);
  const plain = () => (plugin && !plugin.source.shipped ? guarded(() => loaded.glue.restoreFailure(text)) : text);
  /** @type {{script: string, warnings: string[]}} */
  const restored = isStored
    ? guarded(() => loaded.glue.restoreScript(text, settings, options.seed))
    : { script: plain(), warnings: [] };
  // A custom core may panic or hang, and a stranger's plug-in may be slow on purpose, so their hosts always take a step
  // first. Other protocols run ahead of their workers, and need no hosts without them.
  const isTrusted = !own && !plugin?.source.from;
  const isRemote = !isTrusted || (options.engine !== 'in-page' && nodesOf(text).length <= WORKERS_MAX);
  let isChecked = false;
  const create = () => {
    if (options.isChecked && isScript(text)) isChecked = loaded.glue.checkScript(restored.script);
    return new loaded.glue.Core(restored.script, options.seed?.trim() || DEFAULT_SEED, isRemote);
  };
  const core = await (async () => guarded(() => withCrashGuard(create, onBreak)))().catch(async (error) => {
    throw error instanceof LabError ? new LabError(await withShipped(error.detail)) : error;
  });
  if (isTrusted) core.runAhead();
  const protocols = custom ? cardsWith(custom) : cards;
  const roles = core.roles();
  const parser = parserOf(loaded.glue);
  const setup = /** @type {import('./messages.js').Setup} */ ({ ...styledSetup(core, parser), protocols, roles });
  if (own) setup.core = own.url;
  if (plugin) Object.assign(setup, { core: plugin.source }, JSON.parse(plugin.glue.pluginMembers(setup.cast)));
  if (plugin && !plugin.source.shipped) {
    setup.protocols = [...protocols, plugin.card];
    setup.protocol.title = plugin.card.title;
  }
  const { columns } = setup;
  const endMs = setup.endMs ?? recordingEndMs(setup);
  drive = createDrive(core);
  const bus = await createBus(drive, loaded, setup, options);
  drive.bus = bus;
  options.signal?.addEventListener('abort', () => dispose(drive), { once: true });
  if (options.signal?.aborted) dispose(drive);
  return {
    setup,
    engine: bus.engine,
    alive: bus.alive,
    warnings: restored.warnings,
    ...(!own &&
      !plugin?.source.wasm &&
      setup.module !== 'trace' && { follower: followerOf(core, setup, plugin?.program) }),
    ...(plugin && { pluginFailure: plugin.glue.pluginFailure, pluginWarnings: plugin.glue.pluginWarnings }),
    settingsOf: (script) => (isScript(script) ? guarded(() => loaded.glue.settingsOf(script)) : ''),
    ...parser,
    startFrame: () => core.startFrame(),
    parseMoment: (text) => loaded.glue.parseMoment(text),
    nextTrial: loaded.glue.nextTrial,
    ...queries(core),
    ...(isChecked ? { writtenTables: () => checkedTables(core) } : {}),
    ...explaining(core, plugin?.tools),
    ...actions(drive, endMs),
    compute(conditions) {
      guarded(() => core.compute(conditions.join('\n')));
      setup.columns = [...columns, ...conditions.map(computedColumn)];
    },
    rest: () => {
      options.reserve?.end();
      return rest(drive);
    },
    dispose: () => dispose(drive),
  };
}

/**
 * A script's own tables. Throws if one is not at the moment that its `when` line says.
 * @param {import('./drive.js').Core} core
 */
function checkedTables(core) {
  const tables = queries(core).writtenTables();
  const [warning] = tables.flatMap(({ warnings }) => warnings);
  if (warning) throw new LabError({ ...warning, isWarning: false });
  return tables;
}

/**
 * The time of a recording's last step, which stands for its `run` line; null if no time was recorded.
 * @param {import('./messages.js').Setup} setup
 */
function recordingEndMs({ parsed }) {
  return parsed.lines.findLast(({ keyword, timeMs }) => keyword === '>' && timeMs)?.timeMs ?? null;
}

/**
 * Also moves a recording out of `setup.script`, which the editor shows.
 * @param {import('./drive.js').Core} core
 * @param {import('./messages.js').Setup} setup
 * @param {import('./plugin-host.js').Program} [program]
 * @returns {import('./messages.js').Follower}
 */
function followerOf(core, setup, program) {
  const recording = setup.parsed.lines.map(({ keyword, text }) => (keyword === '>' ? `\n${text}` : '')).join('');
  setup.parsed.lines = linesWithout(setup.parsed, ['>']);
  setup.script = textOf(setup.parsed.lines);
  return {
    recording,
    record: (line) => guarded(() => core.record(line)),
    isRecorded: () => core.isRecorded(),
    plan: () => guarded(() => core.realTimePlan()),
    order: (line, nth) => guarded(() => core.realTimeOrder(line, nth)),
    plugin: program && { engine: program.engine, code: program.code },
  };
}

/** @param {string} condition @returns {import('./messages.js').Setup['columns'][number]} */
function computedColumn(condition) {
  const column = { id: condition, title: condition, help: 'Whether the condition holds at each node.' };
  return { ...column, isDurable: false, isDetail: false, kind: 'text', rank: 0, chars: 1, place: -1 };
}

/** Starting more workers than this takes a browser many seconds. */
const WORKERS_MAX = 100;

/**
 * Creates the bus: workers, or the main thread if workers are disabled or unavailable.
 * @param {Drive} drive
 * @param {import('./cores.js').LoadedCore} loaded
 * @param {import('./messages.js').Setup} setup
 * @param {Options & {reserve?: Reserve}} options
 * @returns {Promise<import('./bus.js').Bus>}
 */
async function createBus(
  drive,
  { glue, module, url: core, program },
  { module: key, cast },
  { engine, workerUrl, reserve },
) {
  const events = eventsFor(drive);
  if (engine === 'in-page') return inPage(glue, key, events);
  try {
    if (cast.length > WORKERS_MAX) throw new Error(`there are more than ${WORKERS_MAX}`);
    return await inWorkers(module, key, events, { workerUrl, reserve, core, plugin: program });
  } catch (error) {
    reserve?.end();
    const why = error instanceof Error ? error.message : String(error);
    drive.core.notice(`The nodes run in the page and not in workers of their own: ${why}.`);
    return inPage(glue, key, events);
  }
}

/**
 * The read-only methods of a lab.
 * @param {import('./drive.js').Core} core
 * @returns {Omit<Lab, 'setup' | 'engine' | 'rest' | 'dispose' | 'compute' | 'parseMoment' | 'nextTrial' |
 *   'parseScript' | 'parseAction' | 'startFrame' | 'settingsOf' | 'warnings' |
 *   keyof ReturnType<typeof explaining> | keyof ReturnType<typeof actions>>}
 */
function queries(core) {
  /**
   * Reads at another frame, then seeks back. Unlike `seek`, this does not cancel a running `advance`.
   * @template T
   * @param {number | undefined} frame
   * @param {() => T} read
   */
  const at = (frame, read) => {
    if (frame === undefined) return read();
    const here = core.neighbour(0, 'all');
    core.seek(frame, undefined);
    const found = read();
    core.seek(here, undefined);
    return found;
  };
  return {
    status: () => core.status(),
    frame: ({ since, frame, isTextOnly = false } = {}) =>
      at(frame, () => (isTextOnly ? core.frame(since) : drawnFrame(core, since))),
    caption: ({ since, frame = core.neighbour(0, 'all') } = {}) => core.caption(since ?? Math.max(0, frame - 1), frame),
    card: (request) => core.card(request),
    tables: () => [...core.tables()],
    writtenTables: () => guarded(() => core.writtenTables()),
    health: (frame) => core.health(frame),
    requests: ({ since, frame }) => core.requests(since, frame),
    grid: (relation, by = {}) => guarded(() => core.grid(relation, by.frame, by.since)),
    sheet: (sheet, by = {}) => guarded(() => core.sheet(sheet, by.node, by.frame, by.since)),
    overTime: (from, count) => core.overTime(from, count),
    story: (from, count) => core.story(from, count),
    messages: (count, { frame } = {}) => at(frame, () => core.messages(count)),
    diagrams: ({ frame } = {}) => at(frame, () => core.diagrams()),
    choices: (count) => core.choices(count),
    marks: (from) => core.marks(from),
    neighbour: (by, unit) => core.neighbour(by, unit),
    frameAt: (timeMs, unit) => core.frameAt(timeMs, unit),
    initialFrame: () => core.initialFrame(),
    script: () => core.script(),
    tolerates: (word) => core.tolerates(word),
    restoreAction: (line) => guarded(() => core.restoreAction(line)),
    viewFingerprints: (branch, columns, frames) => [
      ...guarded(() => core.viewFingerprints(branch, columns, Uint32Array.from(frames))),
    ],
  };
}

/**
 * The methods that seek, advance or branch a run.
 * @param {Drive} drive
 * @param {number | null} endMs - the scenario's end time
 * @returns {Pick<Lab, 'seek' | 'act' | 'advance' | 'watch' | 'search' | 'clients' | 'finish' | 'strike' | 'rename' |
 *   'compare' | 'chain' | 'mapFrames'>}
 */
function actions(drive, endMs) {
  const { core } = drive;
  const status = () => /** @type {import('./messages.js').Status} */ (core.status());
  /** Queues an operation, and resolves with the status after it. @param {() => Promise<unknown>} work */
  const afterwards = (work) => inTurn(drive, () => work().then(status));
  return {
    seek(frame, branch) {
      takeTurn(drive); // Cancel a running `advance`, which would move away from this frame.
      guarded(() => core.seek(frame, branch));
      return status();
    },
    async act(line, at = {}) {
      takeTurn(drive);
      guarded(() => core.enqueue(line, at.timeMs));
      return afterwards(() => run(drive, { untilMs: 0, eventsMax: 0 }, () => true));
    },
    advance(limits) {
      const isWanted = sameTurn(drive);
      return inTurn(drive, async () => {
        if (limits.returns && isWanted()) drive.origin = status().frame;
        const isFound = await run(drive, limits, isWanted).finally(() => returnToOrigin(drive));
        return { ...status(), isFound, ...(limits.returns && { isCancelled: !isWanted() }) };
      });
    },
    watch: (words) => guarded(() => core.watch(words ?? undefined)),
    mapFrames: (frames, read) => inTurn(drive, () => mapFrames(drive, frames, read)),
    async clients() {
      return (await inTurn(drive, () => runJob(drive, () => core.clients()))) ?? [];
    },
    async search(words) {
      return (await inTurn(drive, () => runJob(drive, () => core.search(words)))) ?? [];
    },
    finish() {
      const isWanted = takeTurn(drive);
      return afterwards(async () => {
        if (endMs !== null) await run(drive, { untilMs: endMs, eventsMax: Infinity }, isWanted);
      });
    },
    strike(frame) {
      const isWanted = takeTurn(drive);
      return afterwards(() => runJob(drive, () => core.strike(frame), isWanted));
    },
    rename(branch, name) {
      guarded(() => core.rename(branch, name));
      return status();
    },
    async compare(a, b) {
      const found = await inTurn(drive, () => runJob(drive, () => core.compare(a, b)));
      return found ?? { frame: null, conduct: null, words: '' };
    },
    async chain() {
      return (await inTurn(drive, () => runJob(drive, () => core.chain()))) ?? '';
    },
  };
}
