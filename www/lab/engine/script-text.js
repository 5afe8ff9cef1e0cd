/**
 * Reads a script as text, where there is no core to ask: none is loaded yet, or a value is stored or given only as text.
 * Nothing is validated here. The rest of the page uses the core's data (script.js), and only the core edits a script.
 */

// Before a core is loaded: listing a script, and choosing its module.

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

/** @param {string} script */
export const hasRecording = (script) => script.includes('\n> recording ');

/** Whether the caret is at a protocol's name. @param {string} script @param {number} line @param {number} column */
export function isAtProtocol(script, line, column) {
  const before = script.split('\n')[line - 1]?.slice(0, column - 1) ?? '';
  // A letter stands for the name that is still to be typed.
  const words = wordsOf(`${before}x`);
  return words[0] === 'protocol' && words.length === 2;
}

/** The lines of a script's leading comment, without their signs. @param {string} script */
function commentOf(script) {
  const lines = script.split('\n');
  const end = lines.findIndex((line) => !line.trim().startsWith('#'));
  return lines.slice(0, end < 0 ? undefined : end).map((line) => line.trim().slice(1).trim());
}

/** A script's leading comment. @param {string} script */
export const descriptionOf = (script) => commentOf(script).filter(Boolean).join(' ');

/** The keywords of a script's own tables. */
export const TABLE_KEYWORDS =
  `table when columns show text failed without claim animate question right wrong why try goal
  allow hint solution count solved`.split(/\s+/);

/** A line that makes a script a lesson. `(?=.)\s` is a blank within a line. */
const LESSON_LINE = /^(?:(?=.)\s)*(lesson|story|replay|question|try|goal|animate)(?!\S)/m;

/** Whether a text is a lesson, or a story that addresses its reader. @param {string} text */
export const isLesson = (text) => LESSON_LINE.test(text) && HEAD_LINE.test(text);

/** The headlines and texts of a script's tables. @param {string} script */
export const tableTextOf = (script) =>
  script
    .split('\n')
    .flatMap((line) => (['table', 'text'].includes(keywordOf(line)) ? wordsOf(line).slice(1) : []))
    .join(' ');

/** The rules of each `without` line, which begins a broken story. @param {string} script */
export const brokenStoriesOf = (script) =>
  script.split('\n').flatMap((line) => (keywordOf(line) === 'without' ? [wordsOf(line).slice(1)] : []));

/** @param {string} script */
export const isDeclaredBroken = (script) => argumentOf(script, 'verdict')?.startsWith('broken') ?? false;

/** The ids of the rules that a script's verdict names. @param {string} script */
export function fixOf(script) {
  const words = argumentOf(script, 'verdict')?.split(/[ ,]+/) ?? [];
  return words.slice(1).filter((word) => !['fixed', 'by', 'without'].includes(word));
}

/** The keywords that a script can begin with. */
const KEYWORDS =
  `title protocol transport nodes seed rules params network run at every expect verdict table when columns
  show text without`.split(/\s+/);
/** The first word outside a comment. `(?=.)\s` is a blank within a line. */
const FIRST_WORD = /^(?:(?=.)\s)*([^\s#]+)/m;
/** A line that names a protocol or nodes. In a trace, a variable with such a name is followed by a sign. */
const HEAD_LINE = /^(?:(?=.)\s)*(protocol|nodes)[ \t]+[\p{L}\p{N}(]/mu;

/**
 * Whether a text is a script, even an empty or invalid one. Any other text goes to the trace module, which knows the
 * formats of other tools and says what is wrong.
 * @param {string} text
 */
export function isScript(text) {
  const first = FIRST_WORD.exec(text)?.[1];
  return first === undefined || KEYWORDS.includes(first) || HEAD_LINE.test(text);
}

// Links and saved runs.

/** Whether a branch replays a step of a ladder. Only its name is stored. @param {string} name @param {string} id */
export const isBranchOfStep = (name, id) => name.startsWith(`${id}: `);

// Values that a core gives or takes only as text.

/** @param {import('./shapes.js').Reason} reason */
export const withoutFrameNumber = ({ text, frame }) => ({ text: text.replace(` (frame ${frame})`, ''), frame });

/** @param {{module: string, title: string}} setup */
export const isUntitledTrace = ({ module, title }) =>
  module === 'trace' && ['A trace', 'Client history'].includes(title);

/** Each `or` between terms that are joined by `and` multiplies the clauses of a negation. */
const CLAUSES_MAX = 64;

/** The opposite of a search query, in which `and` binds tighter than `or`. @param {string} condition */
export function negated(condition) {
  /** @type {string[][]} */
  let clauses = [[]];
  for (const clause of condition.split(' or ')) {
    const terms = clause.split(' and ').map((term) => (term.startsWith('not ') ? term.slice(4) : `not ${term}`));
    if (clauses.length * terms.length > CLAUSES_MAX) throw new Error('This condition has too many “and” and “or”.');
    clauses = clauses.flatMap((before) => terms.map((term) => [...before, term]));
  }
  return clauses.map((terms) => terms.join(' and ')).join(' or ');
}

/** A panic has a location and a message; running out of memory has neither. @param {Error} error */
export const isPanic = ({ message }) => message.includes('panicked at');
