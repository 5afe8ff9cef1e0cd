/**
 * The page's interface to a running cluster: opens a run, drives its nodes over the bus, and answers queries with the
 * types in messages.js. It is protocol-independent.
 */

import { inPage, inWorkers, reserveWorkers } from './bus.js';
import { cards, cardsWith, isForCustomCore, isShipped, loadCore, loadCustomCore, resetCore } from './cores.js';
import {
  abandon,
  createDrive,
  dispose,
  eventsFor,
  inTurn,
  mapFrames,
  restore,
  returnToOrigin,
  runJob,
  rest,
  run,
  sameTurn,
  statusOf,
  takeTurn,
} from './drive.js';
import { LabError, guarded } from './error.js';
import { explaining } from './explaining.js';
import { LESSONS, RULE_RESULTS, SCENARIOS, fetchFile } from './files.js';
import { pluginFor } from './plugins.js';
import { hasRecording, isScript, nodesOf, whatRuns } from './script-text.js';
import { DEFAULT_SEED, linesWithout, parserOf, textOf } from './script.js';
import { withTimeout } from './engine-error.js';
import { withCrashGuard } from './crash-guard.js';

export { LabError };
export { loadTools } from './cores.js';
export { pluginSource } from './plugins.js';

/** @typedef {import('./messages.js').Lab} Lab */
/** @typedef {import('./drive.js').Drive} Drive */
/** @typedef {import('./bus.js').Reserve} Reserve */

/**
 * @typedef {object} Options
 * @property {'workers' | 'in-page'} [engine] - by default workers, except in a long jump
 * @property {string | import('./plugins.js').Plugin} [core] - the URL of the glue of a module that was built with
 *   `export_wasm!`, or a plug-in
 * @property {string} [seed] - used unless the script sets one
 * @property {string} [transport] - overrides the script's transport
 * @property {string | null} [settings] - the settings recorded in a link or saved run
 * @property {boolean} [isChecked] - a line that cannot mean what it says is an error, unless the lab has written the
 *   script itself, as a saved failure or a recording
 * @property {AbortSignal} [signal]
 * @property {URL | string} [workerUrl]
 */

/**
 * Lists the built-in scenarios.
 * @param {URL | string} [url]
 * @returns {Promise<{id: string, title: string, protocol: string, verdict: string, text: string}[]>}
 */
export async function listScenarios(url = SCENARIOS) {
  return withTimeout(listAt(url), 'The library could not be loaded.');
}

/**
 * Lists the counterexample for each rule, by protocol and rule id.
 * @param {URL | string} [url]
 * @returns {Promise<Record<string, Record<string, import('./messages.js').RuleResult>>>}
 */
export async function listRuleResults(url = RULE_RESULTS) {
  return withTimeout(listAt(url), 'The counterexamples could not be loaded.');
}

/** @returns {Promise<import('./messages.js').ListedLesson[]>} */
export async function listLessons() {
  return withTimeout(listAt(LESSONS), 'The lessons could not be loaded.');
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
  const response = await fetchFile(url);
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
  const custom = options.core && typeof options.core === 'string' ? await loadCustomCore(options.core) : null;
  const own = custom && isForCustomCore(custom, script) ? custom : null;
  const plugin = own ? null : await pluginFor(script, options.core);
  const loaded = own ?? plugin ?? (await loadCore(script, options.transport));
  const text = options.transport ? overTransport(loaded.glue, script, options.transport) : script;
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
  if (isTrusted) core.change({ do: 'run-ahead' });
  if (isTrusted && !options.engine) core.change({ do: 'spare-workers' });
  const protocols = custom ? cardsWith(custom) : cards;
  const parser = parserOf(loaded.glue);
  const given = core.setup();
  const parsed = parser.parseScript(given.script);
  const setup = /** @type {import('./messages.js').Setup} */ ({ ...given, parsed, cast: parsed.nodes, protocols });
  if (own) setup.core = own.url;
  if (plugin) Object.assign(setup, { core: plugin.source }, JSON.parse(plugin.glue.pluginMembers(setup.cast)));
  if (plugin && !plugin.source.shipped) {
    setup.protocols = [...protocols, plugin.card];
    setup.protocol.title = plugin.card.title;
  }
  const endMs = setup.endMs ?? recordingEndMs(setup);
  drive = createDrive(core);
  const bus = await createBus(drive, loaded, setup, options);
  drive.bus = bus;
  options.signal?.addEventListener('abort', () => dispose(drive), { once: true });
  if (options.signal?.aborted) dispose(drive);
  const writtenTables = await findWrittenTables(drive, isChecked);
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
    parseMoment: (text) => loaded.glue.parseMoment(text),
    editScript: (script, edits) => loaded.glue.editScript(script, edits),
    ...queries(drive),
    writtenTables,
    ...explaining(core, setup, plugin?.tools),
    ...actions(drive, endMs),
    ...changesOfSetup(core, setup),
    rest: () => {
      bus.endSpare?.();
      return rest(drive);
    },
    dispose: () => dispose(drive),
  };
}

/**
 * @param {import('./drive.js').Core} core
 * @param {import('./messages.js').Setup} setup
 * @returns {Pick<Lab, 'compute' | 'addFrames'>}
 */
function changesOfSetup(core, setup) {
  return {
    compute(conditions) {
      guarded(() => core.change({ do: 'compute', text: conditions.join('\n') }));
      setup.columns = core.view({ of: 'columns' });
    },
    addFrames(text) {
      guarded(() => core.change({ do: 'add-frames', text }));
      const { columns, kinds, endMs, hasTimes, appearance } = core.setup();
      Object.assign(setup, { columns, kinds, endMs, hasTimes, appearance });
    },
  };
}

/** @param {import('./cores.js').LoadedCore['glue']} glue @param {string} script @param {string} transport */
function overTransport(glue, script, transport) {
  if (script.trim() === '') return glue.protocols().find((one) => one.transport === transport)?.script ?? script;
  const usual = cards.find(({ key }) => key === whatRuns(script).protocol)?.transports[0];
  return glue.editScript(script, [{ do: 'transport', word: transport === usual ? '' : transport }]);
}

/**
 * Edits a script for which no lab is open yet. It loads the core that the script will need.
 * @param {string} script
 * @param {import('./messages.js').ScriptEdit[]} edits
 * @param {Options['core']} [core]
 * @returns {Promise<string>}
 */
export async function editScript(script, edits, core) {
  return (await glueFor(script, core)).editScript(script, edits);
}

/**
 * Splits a lesson into its runs. It loads the core that the first one will need.
 * @param {string} text
 * @param {Options['core']} [core]
 * @returns {Promise<import('./shapes.js').Lesson>}
 */
export async function readLesson(text, core) {
  const glue = await glueFor(text, core);
  return guarded(() => glue.readLesson(text));
}

/**
 * Rejects if a run of a lesson contradicts a claim, an answer or the solution of a goal.
 * @param {string} text
 * @param {Options['core']} [core]
 */
export async function checkLesson(text, core) {
  const { parts } = await readLesson(text, core);
  for (const [index, { script }] of parts.flat().entries()) {
    const glue = await glueFor(script, core);
    guarded(() => glue.checkLessonRun(text, index, Number(DEFAULT_SEED)));
    // The page gets its turn between two runs.
    await new Promise((resolve) => setTimeout(resolve));
  }
}

/** @param {string} script @param {Options['core']} core */
async function glueFor(script, core) {
  const custom = core && typeof core === 'string' ? await loadCustomCore(core) : null;
  const own = custom && isForCustomCore(custom, script) ? custom : null;
  return (own ?? (await pluginFor(script, core)) ?? (await loadCore(script))).glue;
}

/**
 * Finds a script's own tables, once and without blocking the page.
 * @param {Drive} drive
 * @param {boolean} isChecked - it is an error if a table is not at the moment that its `when` line says
 * @returns {Promise<Lab['writtenTables']>} an error is thrown only at those who ask for the tables
 */
async function findWrittenTables(drive, isChecked) {
  try {
    /** @type {import('./shapes.js').WrittenTable[]} */
    const tables = (await inTurn(drive, () => runJob(drive, { kind: 'written-tables' }))) ?? [];
    const [warning] = isChecked ? tables.flatMap(({ warnings }) => warnings) : [];
    if (warning) throw new LabError({ ...warning, isWarning: false });
    return () => tables;
  } catch (error) {
    return () => {
      throw error;
    };
  }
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
    record: (line) => guarded(() => core.change({ do: 'record', text: line })),
    isRecorded: () => core.view({ of: 'is-recorded' }),
    plan: () => guarded(() => core.view({ of: 'plan' })),
    order: (line, nth) => guarded(() => core.view({ of: 'order', line, nth })),
    plugin: program && { engine: program.engine, code: program.code },
  };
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
    drive.core.change({ do: 'notice', text: `The nodes run in the page and not in workers of their own: ${why}.` });
    return inPage(glue, key, events);
  }
}

/** Omits the fields without a value, because the core gives a default only to a missing one. @param {object} [request] */
function defined(request = {}) {
  return Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined && value !== null));
}

/**
 * The read-only methods of a lab.
 * @param {Drive} drive
 * @returns {Omit<Lab, 'setup' | 'engine' | 'rest' | 'dispose' | 'compute' | 'addFrames' | 'parseMoment' | 'editScript' |
 *   'parseScript' | 'parseAction' | 'writtenTables' | 'settingsOf' | 'warnings' |
 *   keyof ReturnType<typeof explaining> | keyof ReturnType<typeof actions>>}
 */
function queries(drive) {
  const { core } = drive;
  return {
    status: () => statusOf(drive),
    frame: ({ since, frame } = {}) => core.frame(since, frame),
    card: (request) => core.card(defined({ ...request, columns: defined(request.columns) })),
    tables: () => core.tables({}).frames,
    newTables: (request) => core.tables(defined(request)),
    replayedTables: (tables, switches) => core.view({ of: 'replayed-tables', tables, count: switches }),
    caption: ({ since, frame } = {}) => core.view({ of: 'caption', since, frame }),
    health: (frame) => core.view({ of: 'health', frame }),
    grid: (id, { frame, since } = {}) => guarded(() => core.view({ of: 'grid', id, frame, since })),
    sheet: (id, { node, frame, since } = {}) => guarded(() => core.view({ of: 'sheet', id, node, frame, since })),
    overTime: (from, count) => core.view({ of: 'over-time', from, count }),
    story: (from, count) => core.view({ of: 'story', from, count }),
    messages: (count, { frame } = {}) => core.view({ of: 'messages', count, frame }),
    diagrams: ({ frame } = {}) => core.view({ of: 'diagrams', frame }),
    choices: (count) => core.view({ of: 'choices', count }),
    marks: (from) => core.view({ of: 'marks', from }),
    script: () => core.view({ of: 'script' }),
    fingerprint: (branch, frame) => guarded(() => core.view({ of: 'fingerprint', branch, frame })),
    trail: (branch, frames, sliceMs) => guarded(() => core.view({ of: 'trail', branch, count: frames, sliceMs })),
    neighbour: (by, unit) => core.locate({ at: 'neighbour', by, unit }) ?? 0,
    frameAt: (timeMs, unit) => core.locate({ at: 'time', timeMs, unit }) ?? 0,
    initialFrame: () => core.locate({ at: 'opening' }) ?? 0,
    startFrame: () => core.locate({ at: 'start' }) ?? Infinity,
  };
}

/**
 * The methods that seek, advance or branch a run.
 * @param {Drive} drive
 * @param {number | null} endMs - the scenario's end time
 * @returns {Pick<Lab, 'seek' | 'act' | 'advance' | 'watch' | 'search' | 'clients' | 'finish' | 'strike' | 'rename' |
 *   'compare' | 'chain' | 'mapFrames' | 'restore'>}
 */
function actions(drive, endMs) {
  const { core } = drive;
  const status = () => statusOf(drive);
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
        if (limits.returns && isWanted()) {
          const { frame, timeMs } = status();
          drive.origin = { frame, timeMs };
        }
        const isFound = await run(drive, limits, isWanted).finally(() => returnToOrigin(drive));
        return { ...status(), isFound, ...(limits.returns && { isCancelled: !isWanted() }) };
      });
    },
    watch: (words) => guarded(() => core.change(words === null ? { do: 'unwatch' } : { do: 'watch', text: words })),
    mapFrames: (frames, read) => inTurn(drive, () => mapFrames(drive, frames, read)),
    async clients() {
      return (await inTurn(drive, () => runJob(drive, { kind: 'clients' }))) ?? [];
    },
    async search(words) {
      return (await inTurn(drive, () => runJob(drive, { kind: 'search', words }))) ?? [];
    },
    finish() {
      const isWanted = takeTurn(drive);
      return afterwards(async () => {
        if (endMs !== null) await run(drive, { untilMs: endMs, eventsMax: Infinity }, isWanted);
      });
    },
    strike(frame) {
      const isWanted = takeTurn(drive);
      return afterwards(() => runJob(drive, { kind: 'strike', frame }, isWanted));
    },
    restore(run, watcher) {
      takeTurn(drive);
      return inTurn(drive, () => restore(drive, run, watcher));
    },
    rename(branch, name) {
      guarded(() => core.change({ do: 'rename', branch, text: name }));
      return status();
    },
    async compare(a, b) {
      const found = await inTurn(drive, () => runJob(drive, { kind: 'compare', one: a, other: b }));
      return found ?? { frame: null, conduct: null, words: '' };
    },
    async chain() {
      return (await inTurn(drive, () => runJob(drive, { kind: 'chain' }))) ?? '';
    },
  };
}
