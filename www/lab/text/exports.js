/**
 * Formats that other tools read: a log for ShiViz, a sequence diagram for Mermaid, and JSON lines.
 */

/** @typedef {import('../engine/messages.js').StoryLine} StoryLine */
/** @typedef {import('../engine/messages.js').Message} Message */
/** @typedef {import('../engine/messages.js').Row} Row */

/**
 * ShiViz takes a file's first line for the expression that parses it, and the second for a separator of executions.
 * It anchors this expression to whole lines, unlike its default, so no sentence can be mistaken for a clock.
 */
const SHIVIZ_HEADER = [String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`, ''];

/** Text on one line, without control characters. @param {string} text */
function oneLine(text) {
  return text
    .replace(/\s+/g, ' ')
    .replace(/\p{Cc}/gu, '\uFFFD')
    .trim();
}

/**
 * Distinct host names without blanks. ShiViz uses them as keys of plain objects, so `constructor` is taken too.
 * @param {Pick<Row, 'name'>[]} nodes
 */
function hostsOf(nodes) {
  /** @type {Map<string, string>} */
  const hosts = new Map();
  for (const { name } of nodes) {
    let host = oneLine(name).replaceAll(' ', '_') || '_';
    while (host in {} || [...hosts.values()].includes(host)) host += '_';
    hosts.set(name, host);
  }
  return hosts;
}

/**
 * A log with vector clocks for ShiViz. Throws if there is no event, because ShiViz refuses such a file.
 * @param {Pick<StoryLine, 'frame' | 'node' | 'sentence'>[]} story - in order
 * @param {Message[]} messages
 * @param {Pick<Row, 'node' | 'name'>[]} nodes
 */
export function toShiViz(story, messages, nodes) {
  const nameOf = new Map(nodes.map(({ node, name }) => [node, name]));
  const hosts = hostsOf(nodes);
  /** The messages that arrived, by the frames in which they did. @type {Map<number | null, Message[]>} */
  const arrivals = new Map();
  for (const message of messages.filter(({ fate }) => fate === 'delivered')) {
    arrivals.set(message.fateFrame, [...(arrivals.get(message.fateFrame) ?? []), message]);
  }
  /** The latest clock of each node. @type {Map<string, Map<string, number>>} */
  const clocks = new Map();
  /** The clock of each event, by frame and node. @type {Map<string, Map<string, number>>} */
  const sent = new Map();
  const lines = story.flatMap(({ frame, node, sentence }) => {
    const name = node === null ? undefined : nameOf.get(node);
    if (name === undefined) return [];
    const clock = new Map(clocks.get(name));
    for (const { from, sentFrame } of arrivals.get(frame)?.filter(({ to }) => to === name) ?? []) {
      for (const [other, count] of sent.get(`${sentFrame} ${from}`) ?? [])
        clock.set(other, Math.max(count, clock.get(other) ?? 0));
    }
    const host = hosts.get(name) ?? name;
    clock.set(host, (clock.get(host) ?? 0) + 1);
    clocks.set(name, clock);
    sent.set(`${frame} ${name}`, clock);
    return [oneLine(sentence) || `Frame ${frame}`, `${host} ${JSON.stringify(Object.fromEntries(clock))}`];
  });
  if (lines.length === 0) throw new Error('There is nothing to save: no node has taken a step up to this frame.');
  return [...SHIVIZ_HEADER, ...lines, ''].join('\n');
}

/**
 * Writes as entity codes whatever Mermaid would read as syntax, HTML, a comment, a directive or a formula.
 * @param {string} text
 */
function escapeMermaid(text) {
  return (oneLine(text) || '–').replace(/[#;:<>&%$`"\\]/g, (sign) => `#${sign.charCodeAt(0)};`);
}

/**
 * A sequence diagram: arrows in the order in which messages arrive or are lost, those in flight last.
 * @param {StoryLine[]} story - in order
 * @param {Message[]} messages
 * @param {Pick<Row, 'node' | 'name'>[]} nodes
 */
export function toMermaid(story, messages, nodes) {
  const idOf = new Map(nodes.map(({ node, name }) => [name, `n${node}`]));
  const [first, last] = [story[0]?.frame ?? 0, story.at(-1)?.frame ?? 0];
  const arrows = messages.flatMap(({ from, to, kind, fate, fateFrame }) => {
    const [one, other] = [idOf.get(from), idOf.get(to)];
    if (!one || !other || (fateFrame !== null && (fateFrame < first || fateFrame > last))) return [];
    const arrow = fate === 'delivered' ? '->>' : fate === 'lost' ? '-x' : '--)';
    return [{ frame: fateFrame ?? Infinity, line: `${one}${arrow}${other}: ${escapeMermaid(kind)}` }];
  });
  // A marked step becomes a note, after the message that caused it.
  const notes = story
    .filter(({ node, mark }) => node !== null && mark !== '')
    .map(({ frame, node, sentence }) => ({ frame, line: `Note over n${node}: ${escapeMermaid(sentence)}` }));
  const lines = [...arrows, ...notes].sort((one, other) => (one.frame === other.frame ? 0 : one.frame - other.frame));
  return [
    'sequenceDiagram',
    ...nodes.map(({ node, name }) => `  participant n${node} as ${escapeMermaid(name)}`),
    ...lines.map(({ line }) => `  ${line}`),
    '',
  ].join('\n');
}

/**
 * One object per moment, with every node's cells.
 * @param {{frame: number, timeMs: number | null, sentence: string, rows: Row[]}[]} moments
 * @param {string[]} columns - their keys
 */
export function toJsonLines(moments, columns) {
  const nodeOf = (/** @type {Row} */ { name, status, cells }) => [
    name,
    { status, ...Object.fromEntries(cells.map(({ text }, index) => [columns[index] ?? '', text])) },
  ];
  return moments
    .map(({ rows, ...moment }) => `${JSON.stringify({ ...moment, nodes: Object.fromEntries(rows.map(nodeOf)) })}\n`)
    .join('');
}
