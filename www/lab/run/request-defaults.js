/**
 * Fills in a request so that it can be sent as it is: to a node that takes it, about another node that exists, and with
 * a value that the run has not used. The forms and the actions above the cards both start from these.
 */

/** @typedef {import('../engine/shapes.js').RequestForm} RequestForm */
/** @typedef {import('../engine/messages.js').Row} Row */
/** @typedef {import('../engine/messages.js').Setup} Setup */
/** @typedef {import('../engine/messages.js').ScriptAction} ScriptAction */
/** `lines` are the script's actions and those so far. @typedef {{rows: Row[], lines: ScriptAction[], parts?: Setup['parts']}} Situation */

/** The placeholders that take a node's name. */
const NODE_BLANKS = ['node', 'at', 'to', 'from', 'peer'];
/** The roles without which a cluster refuses requests. */
const LEADING_ROLES = ['leader', 'host', 'primary'];

/**
 * Values for a request without an example, by placeholder or by verb and placeholder. Any other gets "1".
 * @type {Map<string, string>}
 */
const SAMPLES = new Map([
  ['text', 'hello'],
  ['key', 'x'],
  ['expected', 'nothing'],
  ['bytes', '5000'],
  ['count', '3'],
  ['hex', '00ff'],
  ['tamper part', 'seal'],
  ['forge what', 'proposal'],
  ['fail what', 'write'],
]);

/** @param {Row} row */
export const leadingCell = ({ cells }) => cells.find(({ tone }) => tone === 'leader');

/** @param {Partial<Pick<Setup, 'roles'>>} setup */
export const leadingRole = ({ roles = [] }) => roles.find((one) => LEADING_ROLES.includes(one));

/**
 * The leading role of the protocol, if no running node has it.
 * @param {Partial<Pick<Setup, 'roles'>>} setup
 * @param {{rows: Row[]}} frame
 */
export function awaitedRole(setup, { rows }) {
  const role = leadingRole(setup);
  const leads = (/** @type {Row} */ row) => leadingCell(row) || row.cells.some(({ values }) => values[0] === role);
  return rows.some((row) => row.status === 'running' && leads(row)) ? undefined : role;
}

/** Whether a node's part takes a request. @param {Setup['parts']} parts @param {string} name @param {string} verb */
export function takes(parts, name, verb) {
  return (
    !parts?.length || parts.some(({ nodes, refusedVerbs }) => nodes.includes(name) && !refusedVerbs.includes(verb))
  );
}

/** The nodes or roles to which lines send a request. @param {string} verb @param {ScriptAction[]} lines */
export function targetsOf(verb, lines) {
  return lines.filter(({ request }) => request === verb).map(({ target }) => target);
}

/**
 * The fixed texts and the placeholders of a request, in order. The last is the node that is asked.
 * @param {RequestForm} request
 * @param {Situation} situation
 * @param {string} [asked] - by default, the node that is meant to get it
 * @returns {{value: string, blank?: string, isNode?: boolean}[]}
 */
export function piecesOf({ verb, line, example }, { rows, lines, parts: played }, asked) {
  const running = rows.filter(({ status }) => status === 'running');
  const names = running.map(({ name }) => name);
  const takers = names.filter((name) => takes(played, name, verb));
  // Without parts, the script shows which nodes are meant to get a request.
  const preferred = [...running.filter(leadingCell).map(({ name }) => name), ...targetsOf(verb, lines), ...takers];
  const at = asked ?? preferred.find((name) => takers.includes(name)) ?? '';
  const others = names.filter((name) => name !== at);
  const parts = (line.endsWith('{at}') ? line : `${line} at {at}`).split(/\{(\w+)\}/).slice(0, -1);
  const pattern = line
    .replace(/ \S+ \{at\}$/, '')
    .replace(/\{\w+\}|[^\w ]/g, (found) => (found[1] ? '(.+?)' : `\\${found}`));
  const shown = new RegExp(`^${pattern}$`).exec(example);
  return parts.map((blank, index) => {
    if (index % 2 === 0) return { value: blank };
    if (blank === 'at') return { blank, value: at, isNode: true };
    if (NODE_BLANKS.includes(blank)) return { blank, value: others.at(-1) ?? at, isNode: true };
    if (blank === 'absent') return { blank, value: rows.findLast(({ status }) => status !== 'running')?.name ?? at };
    if (blank === 'members') return { blank, value: [at, ...others.slice(0, -1)].join(' ') };
    if (blank === 'transaction') return { blank, value: `${at}#1` };
    const value = shown?.[(index + 1) / 2] ?? SAMPLES.get(`${verb} ${blank}`) ?? SAMPLES.get(blank) ?? '1';
    return { blank, value: unused(value, lines) };
  });
}

/**
 * Replaces the number in a value like `x=1` by one that no line has used, so that two writes can be told apart.
 * @param {string} value
 * @param {ScriptAction[]} lines
 */
function unused(value, lines) {
  const key = /(\w+)=\d+$/.exec(value)?.[1];
  if (key === undefined) return value;
  const used = lines.flatMap(({ settings }) => settings).filter(([id, text]) => id === key && /^\d{1,9}$/.test(text));
  return value.replace(/\d+$/, String(used.reduce((most, [, number]) => Math.max(most, Number(number)), 0) + 1));
}
