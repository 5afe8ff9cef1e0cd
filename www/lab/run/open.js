/**
 * Opens the run that an element's attributes, a link or a saved run describe, and seeks to the requested frame.
 */

import { lineOf } from '../engine/script.js';
import { isLesson } from '../engine/script-text.js';
import { FRAMES_MAX, isLong, runTo, withJournal } from './saved/journal.js';
import { toMoment } from './time/moment.js';
import { loadScenario } from '../engine/catalogue.js';
import { fetchFile } from '../engine/files.js';
import { readText } from '../engine/text-file.js';
import { EngineError, withTimeout } from '../engine/engine-error.js';
import { isSameCode, readPlugin, restorePlugin } from './plugin-code.js';
import { fullIds } from './saved/short-id.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/plugins.js').Plugin} Plugin */
/**
 * @typedef {(script: string, options?: {engine?: 'workers' | 'in-page', seed?: string, transport?: string, core?:
 *   string | Plugin, signal?: AbortSignal, settings?: string | null, isChecked?: boolean}) => Promise<Lab>} OpenLab
 */
/** @typedef {{id: string, title: string, protocol: string, verdict: string, text: string}} Scenario */
/**
 * @typedef {{openLab: OpenLab, listScenarios?: () => Promise<Scenario[]>,
 *   pluginSource?: (name?: string) => Promise<string>,
 *   listRuleResults?: () => Promise<Record<string, Record<string, import('../engine/messages.js').RuleResult>>>}} Engine
 */

/**
 * @typedef {object} Wanted
 * @property {string | null} text - a script; takes precedence over `scenario` and `src`
 * @property {string | null} scenario - the id of a built-in scenario
 * @property {string | null} src - the URL of a script
 * @property {string} [core] - the URL of a custom core
 * @property {Plugin} [plugin] - takes precedence over `pluginUrl` and `core`
 * @property {string} [pluginUrl]
 * @property {boolean} [allowsLinkCode] - a link may bring a plug-in of its own
 * @property {string | null} seed
 * @property {string | null} transport - overrides the scenario's transport, but not that of a link or saved run
 * @property {'workers' | 'in-page' | null} engine
 * @property {boolean} [isRealTime] - the script's cluster runs in real time; a link or a saved run is replayed anyway
 * @property {string} rules - "persist:off log_length:on"
 * @property {boolean} [allowsBrokenStory] - `rules` may choose one of the script's broken stories
 * @property {boolean} [isChecked] - a person has written the script, so a line that cannot mean what it says is an error
 * @property {number | null} frame
 * @property {string} startAt - "", "first-failure", "end", "4s", "when role some is leader"
 * @property {string} fragment - the URL fragment, which may be a link to a run
 * @property {Past | null} past - a saved run to restore; takes precedence over everything else
 * @property {(text: string) => Promise<Wanted>} [runOfLesson] - what to open if the script turns out to be a lesson
 * @property {Engine | null} opener - a replacement for lab.js
 * @property {import('./saved/journal.js').Watcher} [watcher] - receives progress while replaying to the requested frame
 */

/**
 * A saved run to be reopened.
 * @typedef {object} Past
 * @property {Promise<import('./saved/record.js').Record | null>} record - null if there is none after all
 * @property {(why: string) => void} refuse - called if it cannot be opened
 * @property {(isStopped: boolean) => void} [onDiffer] - called if it opens, but not as it was saved; `isStopped`: the
 *   user has cut its replay short
 */

/**
 * @typedef {object} Opened
 * @property {import('./saved/journal.js').JournalledLab} lab
 * @property {string[]} notices
 * @property {'key' | 'all' | null} unit
 * @property {string} tab
 * @property {boolean} isPlaced - a specific moment was requested
 * @property {boolean} isLinked - it came from a link or saved run, so it may contain user actions
 * @property {boolean} [hasLinkedSource] - its plug-in's source came in the address, and so may stay there
 * @property {boolean} [isBrokenStory] - the script has tables for the run with the wanted rules
 * @property {boolean} isFree - the cluster runs without a scenario
 * @property {import('./saved/link.js').Comparison} [comparison] - to be shown
 * @property {import('./saved/kept-cards.js').KeptCards | undefined} [cards] - what a stored run has of its author's
 * @property {import('./saved/journal.js').Traces | null} traces - the branch metadata of a restored run
 */

/**
 * @param {Wanted} given
 * @param {AbortSignal} signal
 * @returns {Promise<Opened>}
 */
export async function openWanted(given, signal) {
  const wanted = await withPlugin(given, signal);
  const engine = wanted.opener ?? (await loadEngine());
  const record = (await wanted.past?.record) ?? null;
  if (!record && !wanted.fragment) return openPlain(engine, wanted, signal);
  const [{ readLink }, { reopenLink, reopenRecord }] = await withTimeout(
    Promise.all([import('./saved/link.js'), import('./reopen.js')]),
    'The lab could not be loaded.',
  );
  /** A long run is replayed without workers, which is much faster. @param {import('./saved/record.js').Record} run */
  const replayRecord = (run) => {
    const own = isLong(run) ? { ...wanted, engine: wanted.engine ?? 'in-page' } : { ...wanted, watcher: undefined };
    return reopen(engine, own, run, signal, (lab) => reopenRecord(lab, run, signal, own.watcher));
  };
  if (record) {
    try {
      const opened = await replayRecord(record);
      if (opened.notices.length > 0) wanted.past?.onDiffer?.(wanted.watcher?.isCancelled() ?? false);
      const linked = await readLink(record.address);
      const { comparison, plugin } = linked && 'kept' in linked ? linked.kept : {};
      return { ...opened, comparison, hasLinkedSource: plugin?.from === 'link' && plugin.js !== undefined };
    } catch (error) {
      if (signal.aborted) throw error;
      wanted.past?.refuse(messageOf(error));
    }
  }
  const reading = await readLink(wanted.fragment);
  if (!reading) return openPlain(engine, wanted, signal);
  if ('error' in reading) throw linkError(reading.error);
  const link = reading.kept;
  const hasLinkedSource = link.plugin?.js !== undefined;
  if (link.plugin && hasLinkedSource && !isSameCode(link.plugin, wanted.plugin)) {
    if (!wanted.allowsLinkCode) throw linkError('This link carries code, and this page does not run code from links.');
    link.plugin.from = 'link';
  }
  try {
    const { comparison, plugin } = link;
    if (!comparison) {
      const opened = await reopen(engine, wanted, link, signal, (lab) => reopenLink(lab, link, signal, wanted.watcher));
      return { ...opened, hasLinkedSource };
    }
    const { readRecord } = await withTimeout(import('./saved/record.js'), 'The comparison could not be loaded.');
    const saved = readRecord(comparison.run);
    if ('error' in saved) throw new Error(`Its comparison cannot be opened: ${saved.error}.`);
    // Only the link's own code has been allowed.
    return { ...(await replayRecord({ ...saved.record, plugin })), comparison, hasLinkedSource };
  } catch (error) {
    // A core that failed to load says nothing about the link, and can be tried again.
    if (signal.aborted || error instanceof EngineError) throw error;
    const cause = `The run of this link cannot be played here. ${messageOf(error)}`;
    throw linkError(`${cause} The link was made with version ${link.version} of the lab.`, link.script);
  }
}

/** Fetches the plug-in. A link that may run its own code outlasts that file. @param {Wanted} given @param {AbortSignal} signal */
async function withPlugin(given, signal) {
  if (given.plugin || !given.pluginUrl) return given;
  try {
    return { ...given, plugin: await fetchAs(readPlugin, given.pluginUrl, 'plug-in', signal) };
  } catch (error) {
    if (signal.aborted || !given.fragment || !given.allowsLinkCode) throw error;
    return given;
  }
}

/**
 * The element shows this in the run's place, and leaves the address as it is.
 * @param {string} message
 * @param {string} [details] - the link's script, so that it can still be read and copied
 */
function linkError(message, details = '') {
  return Object.assign(new Error(message), { details });
}

/**
 * Loads the engine on first use.
 * @returns {Promise<typeof import('../engine/lab.js')>}
 */
export async function loadEngine() {
  return withTimeout(import('../engine/lab.js'), 'The lab could not be loaded.');
}

/**
 * Opens the script of a link or a saved run with the settings that it recorded.
 * @param {Engine} engine
 * @param {Wanted} wanted
 * @param {Pick<import('./saved/link.js').Kept, 'script' | 'settings' | 'plugin'> & {seed?: string}} stored
 * @param {AbortSignal} signal
 * @param {(lab: Opened['lab']) => Promise<Opened>} play
 */
async function reopen(engine, wanted, { script, settings, seed, plugin: stored }, signal, play) {
  const plugin = restorePlugin(stored, wanted.plugin);
  const options = { ...engineOptions({ ...wanted, plugin, seed: seed ?? null }, signal), settings };
  const lab = await engine.openLab(script, options);
  try {
    // A saved run has a seed, and the script as it was written.
    if (seed === undefined && lacksRuleSet(lab.parseScript(script))) {
      lab.setup.script = await import('./rule-set.js').then(
        ({ withRuleSet }) => withRuleSet(lab),
        () => lab.setup.script,
      );
      lab.setup.parsed = lab.parseScript(lab.setup.script);
    }
    return await play(withJournal(lab));
  } catch (error) {
    lab.dispose();
    throw error;
  }
}

/** Whether a link names every rule separately, as those of version 0.1.0 do. @param {Lab['setup']['parsed']} script */
function lacksRuleSet(script) {
  const [first = ''] = lineOf(script, 'rules')?.args ?? [];
  return ['none', '+', '-'].some((start) => first.startsWith(start));
}

/**
 * @param {Engine} engine
 * @param {Wanted} wanted
 * @param {AbortSignal} signal
 */
async function openPlain(engine, wanted, signal) {
  /** @type {string[]} */
  const notices = [];
  const text = await wantedScript(engine, wanted, signal, notices);
  if (wanted.runOfLesson && isLesson(text)) return openPlain(engine, await wanted.runOfLesson(text), signal);
  const isFromCatalogue = wanted.text === null && !wanted.src && wanted.scenario;
  // A custom core may play a built-in scenario differently.
  const script =
    isFromCatalogue && wanted.core ? await edited(text, { do: 'without', keywords: ['table'] }, wanted) : text;
  const over = wanted.transport ? { transport: wanted.transport } : {};
  const options = engineOptions({ ...wanted, engine: wanted.isRealTime ? 'in-page' : wanted.engine }, signal);
  const switches = [...wanted.rules.matchAll(/([\w-]+)(?::(on|off))?/g)];
  const off = switches.flatMap(([, id = '', state]) => (state === 'off' ? id : []));
  // Each switch is otherwise a step, which the number of a frame counts.
  const isAllowed = wanted.allowsBrokenStory && wanted.frame === null && !wanted.isRealTime;
  const mayBeStory = isAllowed && off.length > 0 && off.length === switches.length;
  const played = mayBeStory ? await edited(script, { do: 'broken-story', ids: off }, wanted) : script;
  const isBrokenStory = played !== script;
  const lab = withJournal(await engine.openLab(played, { ...options, ...over, isChecked: wanted.isChecked ?? false }));
  const isFree = script.trim() === '' || (lab.setup.endMs === null && lab.setup.verdict === null && !isBrokenStory);
  try {
    for (const [, id, state] of isBrokenStory ? [] : switches) await lab.act(`rule ${id} ${state ?? 'on'}`);
    /** @type {Opened} */
    const opened = { lab, notices, unit: null, tab: '', isPlaced: false, isLinked: false, isFree, traces: null };
    if (!wanted.isRealTime) return { ...opened, isBrokenStory, isPlaced: await place(lab, wanted, signal) };
    const { openRealTime } = await withTimeout(import('./play/real-time.js'), 'The lab could not be loaded.');
    return { ...opened, isFree: true, ...(await openRealTime(lab, (own) => engine.openLab(own, options), signal)) };
  } catch (error) {
    lab.dispose();
    throw error;
  }
}

/** @param {string} script @param {import('../engine/messages.js').ScriptEdit} edit @param {Wanted} wanted */
async function edited(script, edit, { plugin, core }) {
  return (await loadEngine()).editScript(script, [edit], plugin ?? core);
}

/**
 * @param {Lab} lab
 * @param {Wanted} wanted
 * @param {AbortSignal} signal
 */
async function place(lab, { frame, startAt, watcher }, signal) {
  if (frame !== null) {
    await runTo(lab, Math.min(frame, FRAMES_MAX), signal, watcher);
    lab.seek(frame);
    return true;
  }
  if (startAt !== '' && lab.parseMoment(startAt) === null) {
    const advice =
      Number(startAt) >= 0
        ? `write start-at="${startAt}s" for seconds, or frame="${startAt}" for a frame`
        : 'expected first-failure, end, or a time such as 4s';
    throw new Error(`Invalid start-at “${startAt}”: ${advice}.`);
  }
  await toMoment(lab, startAt || 'opening', signal);
  return startAt !== '';
}

/**
 * @param {Wanted} wanted
 * @param {AbortSignal} signal
 */
function engineOptions({ engine, core, plugin, seed }, signal) {
  return {
    signal,
    ...(engine ? { engine } : {}),
    ...(plugin || core ? { core: plugin ?? core } : {}),
    ...(seed ? { seed } : {}),
  };
}

/**
 * @param {Engine} engine
 * @param {Wanted} wanted
 * @param {AbortSignal} signal
 * @param {string[]} [notices] - receives the notices for the user
 * @returns {Promise<string>}
 */
export async function wantedScript(engine, { text, src, scenario, opener }, signal, notices = []) {
  if (text !== null) return text;
  if (src) return fetchAs(readText, src, 'scenario', signal);
  if (!scenario) return '';
  // A replacement engine has its own scenarios.
  return (opener ? null : await loadScenario(scenario)) ?? fromList(engine, scenario, notices);
}

/**
 * @template T
 * @param {(file: Blob, name: string) => Promise<T>} read
 * @param {string} url
 * @param {'scenario' | 'plug-in'} kind
 * @param {AbortSignal} signal
 */
function fetchAs(read, url, kind, signal) {
  const content = fetchFile(url, signal).then(async (response) => {
    if (response.ok) return read(await response.blob(), url);
    throw new Error(`${url} answered ${response.status}.`);
  });
  return withTimeout(content, `The ${kind} could not be loaded.`);
}

/**
 * The text of a scenario that has no file of its own, or is named by its short id.
 * @param {Engine} engine
 * @param {string} id
 * @param {string[]} notices
 */
async function fromList(engine, id, notices) {
  const all = (await engine.listScenarios?.()) ?? [];
  const ids = all.map((one) => one.id);
  const [first, ...others] = ids.includes(id) ? [id] : fullIds(id, ids);
  const found = all.find((one) => one.id === first);
  if (!found) throw await notFound('scenario', id, ids);
  if (others.length > 0) notices.push(`This is ${first}. “${id}” is also short for ${others.join(', ')}.`);
  return found.text;
}

/**
 * The error for an unknown name, with the closest known one.
 * @param {'scenario' | 'lesson'} kind
 * @param {string} name
 * @param {string[]} names
 */
export async function notFound(kind, name, names) {
  const near =
    names.find((one) => one.endsWith(`/${name}`)) ??
    // The error is still worth showing if no core can be loaded for the suggestion.
    (await import('../engine/lab.js').then(({ nearestWord }) => nearestWord(name, names)).catch(() => undefined));
  return new Error(`There is no ${kind} “${name}”.${near ? ` Did you mean “${near}”?` : ''}`);
}

/**
 * An error's message for the user, including any suggestion.
 * @param {unknown} error
 */
export function messageOf(error) {
  const message = error instanceof Error ? error.message : String(error);
  const detail = diagnosticOf(error);
  if (!detail?.nearest || message.includes(detail.nearest)) return message;
  return `${message} Did you mean “${detail.nearest}”?`;
}

/**
 * @param {unknown} error
 * @returns {import('../engine/messages.js').Diagnostic | null}
 */
export function diagnosticOf(error) {
  const detail = /** @type {{detail?: unknown}} */ (error)?.detail;
  return detail && typeof detail === 'object'
    ? /** @type {import('../engine/messages.js').Diagnostic} */ (detail)
    : null;
}
