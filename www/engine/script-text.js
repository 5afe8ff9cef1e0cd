/**
 * Takes scripts and our own sentences apart where there is no core to ask: none is loaded yet, a stored or released
 * value is only text, or a custom core was built before cores had a parser. Nothing is validated here. The rest of the
 * page uses the core's data (script.js).
 */

/** @typedef {import('./shapes.js').ScriptLine} ScriptLine */

// Before a core is loaded: listing a script, choosing its module, and preparing it to be opened.

/** The words of a line, without its comment. @param {string} line @returns {string[]} */
const wordsOf = (line) => line.replace(/(^|\s)#.*/s, '').match(/\S+/g) ?? [];

/** @param {string} line */
const keywordOf = (line) => /\S+/.exec(line)?.[0] ?? '';

/**
 * The rest of the first line that starts with a keyword, without its comment. Works line by line, because a regular
 * expression over the whole script would take minutes on a million empty lines.
 * @param {string} script
 * @param {string} keyword
 * @returns {string | undefined}
 */
export function argumentOf(script, keyword) {
  const line = script.split('\n').find((one) => keywordOf(one) === keyword);
  return line && wordsOf(line).slice(1).join(' ');
}

/** The protocol and the transport that a script names, if it does. @param {string} script */
export function whatRuns(script) {
  const [protocol, transport] = ['protocol', 'transport'].map((word) => wordsOf(argumentOf(script, word) ?? '')[0]);
  return { protocol, transport };
}

/** The names in a script's `nodes` line. @param {string} script @returns {string[]} */
export function nodesOf(script) {
  return argumentOf(script, 'nodes')?.match(/[^\s|()]+/g) ?? [];
}

/** The same without those in parentheses, which start later. @param {string} script */
export const firstNodesOf = (script) => nodesOf(script.replace(/\([^()\n]*\)/g, ''));

/** @param {string} script */
export const hasRecording = (script) => script.includes('\n> recording ');

/** Whether the caret is at a protocol's name. @param {string} script @param {number} line @param {number} column */
export function isAtProtocol(script, line, column) {
  return /^\s*protocol\s+\S*$/.test(script.split('\n')[line - 1]?.slice(0, column - 1) ?? '');
}

/** The lines of a script's leading comment, without their signs. @param {string} script */
function commentOf(script) {
  const lines = script.split('\n');
  const end = lines.findIndex((line) => !line.trim().startsWith('#'));
  return lines.slice(0, end < 0 ? undefined : end).map((line) => line.trim().slice(1).trim());
}

/** A script's leading comment. @param {string} script */
export const descriptionOf = (script) => commentOf(script).filter(Boolean).join(' ');

/**
 * Replaces the line with a keyword, or adds one after the `protocol` line.
 * @param {string} script
 * @param {string} keyword
 * @param {string} argument
 */
export function withLine(script, keyword, argument) {
  const lines = script.split('\n');
  const keywords = lines.map(keywordOf);
  const line = `${keyword.padEnd(10)} ${argument}`;
  if (keywords.includes(keyword)) lines[keywords.indexOf(keyword)] = line;
  else lines.splice(keywords.indexOf('protocol') + 1, 0, line);
  return lines.join('\n');
}

/** @param {string} script @param {string[]} keywords */
export function withoutLines(script, keywords) {
  return script.replace(/[^\n]+\n?/g, (line) => (keywords.includes(keywordOf(line)) ? '' : line));
}

/** The keywords of a script's own tables. */
export const TABLE_KEYWORDS = ['table', 'when', 'columns', 'show', 'text', 'without'];

/** A script's tables describe one run, so a script that plays differently has to drop them. @param {string} script */
export function withoutTables(script) {
  const rest = withoutLines(script, TABLE_KEYWORDS);
  return rest === script ? script : `${rest.trimEnd()}\n`;
}

/** The headlines and texts of a script's tables. @param {string} script */
export const tableTextOf = (script) =>
  [...script.matchAll(/^(?:table|text) +(.*)/gm)].map(([, text]) => text).join(' ');

/** @param {string} script @param {string} word - the transport, or empty for the default */
export function withTransport(script, word) {
  const kept = (whatRuns(script).transport ?? 'direct') === (word || 'direct') ? script : withoutTables(script);
  return word === '' ? withoutLines(kept, ['transport']) : withLine(kept, 'transport', word);
}

/** Replaces a script's leading comment. @param {string} script @param {string} text */
export const withComment = (script, text) => script.replace(/^(#.*\n)*/, () => `# ${text}\n`);

/** The rules of each `without` line, which begins a broken story. @param {string} script */
export const brokenStoriesOf = (script) =>
  script.split('\n').flatMap((line) => (keywordOf(line) === 'without' ? [wordsOf(line).slice(1)] : []));

/** @param {string} script @param {string[]} ids */
export const hasStoryWithout = (script, ids) =>
  brokenStoriesOf(script).some((own) => own.every((id) => ids.includes(id)) && ids.every((id) => own.includes(id)));

/** The tables stay only if the script tells the story without just these rules. @param {string} script @param {string[]} ids */
export function withRulesOff(script, ids) {
  const kept = wordsOf(argumentOf(script, 'rules') ?? 'default').filter((word) => !ids.some((id) => word === `+${id}`));
  const told = hasStoryWithout(script, ids) ? script : withoutTables(script);
  return withLine(told, 'rules', [...kept, ...ids.map((id) => `-${id}`)].join(' '));
}

/**
 * The script of one of its broken stories. It has no verdict, which is about the working one, and its lines keep their
 * numbers.
 * @param {string} script @param {string[]} ids
 */
export function asBrokenStory(script, ids) {
  const ruled = argumentOf(script, 'rules') === undefined ? `${script}\nrules default\n` : script;
  return withRulesOff(ruled, ids).replace(/^[ \t]*verdict[ \t].*|^([ \t]*expect[ \t]+)broken[ \t]/gm, '$1');
}

/** @param {string} script */
export const isDeclaredBroken = (script) => argumentOf(script, 'verdict')?.startsWith('broken') ?? false;

/** The ids of the rules that a script's verdict names. @param {string} script */
export function fixOf(script) {
  const words = argumentOf(script, 'verdict')?.split(/[ ,]+/) ?? [];
  return words.slice(1).filter((word) => !['fixed', 'by', 'without'].includes(word));
}

/** Replaces the rule of a verdict that names a single one. @param {string} script @param {string[]} rules */
export const withFix = (script, rules) => script.replace(/^(verdict .*fixed by )\w+$/m, `$1${rules.join(', ')}`);

/** Blanks, and comments that start with `//`, `#`, `\*`, `/*` or `(*`. */
const COMMENTS = /(?:\s|(?:\/\/|#|\\\*)[^\n]*\n|\/\*(?:(?!\*\/).)*\*\/|\(\*(?:(?!\*\)).)*\*\))*/s.source;
/** A line of TLC behind a logger's prefix. */
const LOGGED_TLC = /^[^"\r\n]*(@!@!@|State \d+: +<| is violated by the initial state:)/m;

/** JSON or a TLA+ sequence, also in a Markdown fence; an event of etcd's raft; a state of TLC; Quint's or Apalache's text. */
const TRACE_SIGNS = [
  new RegExp(`(^|(^|[\\r\\n])[ \\t\\ufeff]*(\`\`\`|~~~)[^\\r\\n]*[\\r\\n])${COMMENTS}([{[]|<<)`, 's'),
  /^[^#{\r\n]*\{(?=.*"event":).*"nid":/m,
  /^[ \t\ufeff]*((State )?\d+: +<|(Error: )?(Invariant|Property) .* is violated by the initial state:[ \t]*$)/m,
  /^[ \t\ufeff]*(\[State \d+\]|State\d+ ==|Check the trace in:|---- MODULE .*_TE?Trace)/m,
];

/**
 * Whether a text is another tool's trace or a history, and not a script. Rust's `is_trace` has the same rule.
 * @param {string} script
 */
export function isTrace(script) {
  if (LOGGED_TLC.test(script) && !/^[ \t\ufeff]*(protocol|nodes)(?!\S)/m.test(script)) return true;
  return TRACE_SIGNS.some((sign) => sign.test(script)) || isHistory(script);
}

/** Whether a text that is not JSON is one of Jepsen's histories, like `is_history` in Rust. @param {string} text */
function isHistory(text) {
  return /(^|[\s{]):(invoke|nemesis|process)/.test(text) && !/^[ \t\ufeff]*protocol(?!\S)/m.test(text);
}

// Links and saved runs.

/** Whether a branch replays a step of a ladder. Only its name is stored. @param {string} name @param {string} id */
export const isBranchOfStep = (name, id) => name.startsWith(`${id}: `);

/** The property that a mission's goal is to violate, or null if it is a condition. @param {string} goal */
export const propertyOfGoal = (goal) => /^broken (\S+)$/.exec(goal)?.[1] ?? null;

/** Whether a link names every rule separately, as those of version 0.1.0 do. @param {string} script */
export const lacksRuleSet = (script) => /^rules +(none|[+-])/m.test(script);

// Values that every release gives or takes only as text.

/** @param {import('./shapes.js').Reason} reason */
export const withoutFrameNumber = ({ text, frame }) => ({ text: text.replace(` (frame ${frame})`, ''), frame });

/** @param {{module: string, title: string}} setup */
export const isUntitledTrace = ({ module, title }) => module === 'trace' && title === 'A trace';

/** @param {string} condition */
export const negated = (condition) => (condition.startsWith('not ') ? condition.slice(4) : `not ${condition}`);

// Custom cores of earlier releases. Their language no longer changes, so new syntax is not added here.

/** A panic has a location and a message; running out of memory has neither. @param {Error} error */
export const isPanic = ({ message }) => message.includes('panicked at');

/** @type {Record<string, number>} */
const UNITS_MS = { '': 1, ms: 1, s: 1000, min: 60_000, h: 3_600_000 };
/** The verbs that may name a target, and are no requests. */
const NO_REQUEST = /^(cut|heal|link|drop|duplicate|deliver|delay|pass|force|hold|release|param|disk|cancel every) /;
const ORIGINAL = 'In the original run:';

function durationMs(word = '') {
  const [, number, unit = ''] = /^([\d.]+)([a-z]*)$/.exec(word) ?? [];
  const ms = Math.round(Number(number) * Number(UNITS_MS[unit]));
  return Number.isNaN(ms) ? null : ms;
}

/** @param {string[]} words @returns {import('./shapes.js').ScriptAction} */
function actionOf(words) {
  const [verb = '', subject = '', third = ''] = words;
  const text = words.join(' ');
  const target = words.findLast((_, at) => /^(at|to|->)$/.test(words[at - 1] ?? '')) ?? '';
  const sent = verb === 'every' && durationMs(subject) !== null ? third : verb;
  const pairs = (/** @type {RegExp} */ pattern) =>
    [...text.matchAll(pattern)].map(([, key, value]) => /** @type {[string, string]} */ ([key, value]));
  return {
    text,
    verb,
    subject,
    target,
    request: target === '' || NO_REQUEST.test(text) ? '' : sent,
    settings: pairs(/(?:^| )([^ =]*)=(\S*)/g),
    switches: verb === 'rule' ? pairs(/ (?!on |off )(\S+)(?=.*? (on|off)(?: |$))/g) : [],
  };
}

/** @param {string} text @param {number} index @returns {ScriptLine} */
function parseLine(text, index) {
  const [keyword = '', ...args] = wordsOf(text);
  const timeMs = ['at', 'run', '>'].includes(keyword) ? durationMs(args[0]) : null;
  const frame = keyword === 'at' && args[0] === 'frame' ? Number(args[1]) : null;
  /** @type {ScriptLine} */
  const line = { number: index + 1, text, keyword, args, timeMs, frame, action: null };
  if (keyword === 'at') line.action = actionOf(args.slice(frame === null ? 1 : 2));
  if (keyword === 'every') line.action = actionOf([keyword, ...args]);
  return line;
}

/** @param {ScriptLine[]} lines @param {string} description */
function countedSteps(lines, description) {
  const steps = / is violated after (\d+) step/.exec(description)?.[1];
  if (!steps && !/^title +Without .* breaks$/.test(lines[0]?.text ?? '')) return null;
  const isExact = steps && !description.startsWith(ORIGINAL);
  const endMs = lines.find(({ keyword }) => keyword === 'run')?.timeMs;
  const actions = lines.filter(
    ({ keyword, action }) => keyword === 'at' && (isExact || !/^(rule|spawn)$/.test(action?.verb ?? '')),
  );
  const before = isExact ? actions.length - Number(steps) : Number(/reaches it with (\d+)/.exec(description)?.[1] ?? 0);
  const first = steps ? actions[before] : actions.find(({ timeMs }) => timeMs === endMs);
  return first && first.timeMs === endMs ? { count: isExact ? Number(steps) : 0, line: first.number } : null;
}

/** @param {string} script @returns {import('./shapes.js').ParsedScript} */
function parseScript(script) {
  const lines = script.split('\n').map(parseLine);
  const description = descriptionOf(script);
  const written = (argumentOf(script, 'title') ?? '').replace(/^Untitled: /, '');
  const title = written.split(': ').map((text, at, { length }) => ({
    text,
    without: (at === 0 && length > 1 && /^Without (.*)/.exec(text)?.[1]?.split(', ')) || [],
    property: (at === length - 1 && /^(\w+) breaks$/.exec(text)?.[1]) || null,
  }));
  const isFinding = title.at(-1)?.property || /, violated by \d+ fault/.test(written);
  const [summary = '', ...bounds] = description.split(/(?<=\.) /);
  const changed = /\n# Changed by hand from frame (\d+) [^\n]*\n?$/.exec(script);
  return {
    lines,
    nodes: nodesOf(script),
    ruleSet: /^ladder (\S+)/.exec(argumentOf(script, 'rules') ?? '')?.[1] ?? null,
    commentLines: commentOf(script).length,
    description,
    describesOriginal: description.startsWith(ORIGINAL),
    title,
    finding: isFinding ? { summary, bounds: bounds.join(' ') } : null,
    steps: countedSteps(lines, description),
    changedFrom: changed && Number(changed[1]),
  };
}

/** Gives the same results as a core's parser, for valid scripts. @type {import('./messages.js').Parser} */
export const OLD_CORE_PARSER = { parseScript, parseAction: (line) => actionOf(wordsOf(line)) };

/** What a core's `startFrame` returns. @param {{line: number}} steps @param {import('./messages.js').Mark[]} marks */
export function oldCoreStartFrame({ line }, marks) {
  const first = marks.flatMap((mark) => [...mark.earlier, mark]).find((mark) => (mark.scriptLine ?? 0) >= line);
  return (first?.frame ?? Infinity) - 1;
}
