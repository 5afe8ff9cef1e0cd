/**
 * A run in the forms that other tools read: what its frames say and its messages come in, a log for ShiViz, a sequence
 * diagram for Mermaid or lines of JSON go out.
 */

/** @typedef {import('../engine/messages.js').StoryLine} StoryLine */
/** @typedef {import('../engine/messages.js').Message} Message */
/** @typedef {import('../engine/messages.js').Row} Row */

/**
 * A log with vector clocks, as ShiViz reads it without being told how: two lines an event, the clock behind the node.
 * @param {StoryLine[]} story - in order
 * @param {Message[]} messages
 * @param {Pick<Row, 'node' | 'name'>[]} nodes
 */
export function toShiViz(story, messages, nodes) {
  const nameOf = new Map(nodes.map(({ node, name }) => [node, name]));
  /** The messages that arrived, by the frames in which they did. @type {Map<number | null, Message[]>} */
  const arrivals = new Map();
  for (const message of messages.filter(({ fate }) => fate === 'delivered')) {
    arrivals.set(message.fateFrame, [...(arrivals.get(message.fateFrame) ?? []), message]);
  }
  /** What each node knew last, and what it knew at its frames. @type {Map<string, Map<string, number>>} */
  const clocks = new Map();
  /** @type {Map<string, Map<string, number>>} */
  const sent = new Map();
  const lines = story.flatMap(({ frame, node, sentence }) => {
    const name = node === null ? undefined : nameOf.get(node);
    if (name === undefined) return [];
    const clock = new Map(clocks.get(name));
    for (const { from, sentFrame } of arrivals.get(frame)?.filter(({ to }) => to === name) ?? []) {
      for (const [other, count] of sent.get(`${sentFrame} ${from}`) ?? [])
        clock.set(other, Math.max(count, clock.get(other) ?? 0));
    }
    clock.set(name, (clock.get(name) ?? 0) + 1);
    clocks.set(name, clock);
    sent.set(`${frame} ${name}`, clock);
    return [sentence.replace(/\s+/g, ' '), `${name} ${JSON.stringify(Object.fromEntries(clock))}`];
  });
  return lines.map((line) => `${line}\n`).join('');
}

/** Text in which Mermaid sees no sign of its own. @param {string} text */
function plainly(text) {
  return text.replace(/[#;]/g, (sign) => `#${sign.charCodeAt(0)};`).replace(/\s+/g, ' ');
}

/**
 * A sequence diagram: arrows in the order in which messages arrive or are lost, those under way last.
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
    return [{ frame: fateFrame ?? Infinity, line: `${one}${arrow}${other}: ${plainly(kind)}` }];
  });
  // What was worth a mark stands over its node, after the message that has led to it.
  const notes = story
    .filter(({ node, mark }) => node !== null && mark !== '')
    .map(({ frame, node, sentence }) => ({ frame, line: `Note over n${node}: ${plainly(sentence)}` }));
  const lines = [...arrows, ...notes].sort((one, other) => (one.frame === other.frame ? 0 : one.frame - other.frame));
  return [
    'sequenceDiagram',
    ...nodes.map(({ node, name }) => `  participant n${node} as ${plainly(name)}`),
    ...lines.map(({ line }) => `  ${line}`),
    '',
  ].join('\n');
}

/**
 * An object a moment, with what every node shows then.
 * @param {{frame: number, timeMs: number, sentence: string, rows: Row[]}[]} moments
 * @param {{id: string}[]} columns
 */
export function toJsonLines(moments, columns) {
  const nodeOf = (/** @type {Row} */ { name, status, cells }) => [
    name,
    { status, ...Object.fromEntries(cells.map(({ text }, index) => [columns[index]?.id ?? '', text])) },
  ];
  return moments
    .map(({ rows, ...moment }) => `${JSON.stringify({ ...moment, nodes: Object.fromEntries(rows.map(nodeOf)) })}\n`)
    .join('');
}
