/**
 * The diagrams that a protocol declares: linked blocks, the phases of a state machine, a record on a wire, and a tree.
 */

import { h, icon, keep, once, svg } from '../../../viewer/dom.js';
import { SLOTS_MAX, chip, chipLabels } from '../../../viewer/parts/chip.js';
import { textWidth } from '../../../viewer/parts/text-width.js';
import { wireDiagram } from '../parts/wire.js';
import { placeTree } from '../../../viewer/picture/tree.js';

/** @typedef {import('../../engine/messages.js').Diagram} Diagram */
/** @template K @typedef {Extract<Diagram['body'], {kind: K}>} Body */

/**
 * @typedef {object} DiagramData
 * @property {Diagram[]} diagrams
 * @property {import('../../../viewer/shapes.js').Row[]} rows - those of the large card, to mark what is new
 * @property {string} indexPrefix - "Block "
 */

/** A tree of more nodes than this grows from left to right, where its leaves need less space. */
const UPRIGHT_MAX = 12;

/**
 * @param {HTMLElement} host
 * @param {DiagramData} data
 */
export function renderDiagrams(host, { diagrams, rows, indexPrefix }) {
  const labels = chipLabels(rows.map(({ name }) => name));
  const fresh = newlyCommitted(rows);
  keep(
    host,
    diagrams,
    ({ body }, place) => `${body.kind} ${diagrams.slice(0, place).filter((one) => one.body.kind === body.kind).length}`,
    ({ body }) => h('figure', { class: `card diagram diagram-${body.kind}` }),
    (figure, { title, note, body }) =>
      once(figure, JSON.stringify([title, note, body, fresh, [...labels.values()]]), () => {
        const caption = h('figcaption', {}, h('b', { text: title }), ' ', h('span', { text: note }));
        if (body.kind === 'blocks') figure.replaceChildren(caption, blocks(body, indexPrefix, fresh));
        else if (body.kind === 'phases') figure.replaceChildren(caption, phases(body, labels));
        else if (body.kind === 'tree') figure.replaceChildren(caption, tree(body), unreached(body, labels));
        else if (body.kind === 'wire') figure.replaceChildren(...wireDiagram(body), caption);
      }),
  );
}

/**
 * The labels of the entries that some node has committed since the compared frame.
 * @param {DiagramData['rows']} rows
 */
function newlyCommitted(rows) {
  return rows.flatMap(({ cells }) =>
    cells.flatMap(({ drawing, changes }) =>
      changes.flatMap(({ index }) => {
        const entry = drawing?.entries[index - drawing.first];
        return entry?.isCommitted ? [entry.label] : [];
      }),
    ),
  );
}

/** @param {Body<'blocks'>} body @param {string} prefix @param {string[]} fresh */
function blocks(body, prefix, fresh) {
  const items = body.blocks.map(({ index, label, fields, error }) => {
    const state = error ? 'violated' : fresh.includes(label) ? 'changed' : '';
    return h(
      'li',
      {},
      index > 0 && icon('arrow'),
      h(
        'div',
        { class: `block t${Math.min(index, 1)} ${state}` },
        h('p', {}, h('b', { text: `${prefix}${index}` }), ' ', h('code', { text: label })),
        h('dl', {}, ...fields.map(([name, value]) => h('div', {}, h('dt', { text: name }), h('dd', { text: value })))),
        error !== '' && h('strong', { text: error }),
      ),
    );
  });
  return h('ol', { class: 'blocks' }, ...items);
}

/** @param {Body<'phases'>} body @param {Map<string, string>} labels */
function phases({ nodes, phases: all }, labels) {
  const hasTimes = all.some(({ enteredMs }) => enteredMs.length > 0);
  const rows = all.map(({ title, help, here, isReached, enteredMs }, place) => {
    const state = [
      here.length > 0 && 'here',
      isReached && 'reached',
      isReached && all[place + 1]?.isReached && 'passed',
    ];
    const time = (/** @type {string} */ name, /** @type {number} */ column) => {
      const ms = enteredMs[column] ?? null;
      const text =
        ms === null ? (here.includes(name) ? 'now' : '–') : ms < 10_000 ? `${ms} ms` : `${(ms / 1000).toFixed(2)} s`;
      return h('td', { class: here.includes(name) && 'now', text });
    };
    const count = h('span', {
      title: here.join(', '),
      text: here.length > 0 ? `${here.length} of ${nodes.length}` : '–',
    });
    const cells = hasTimes
      ? nodes.map(time)
      : [h('td', {}, nodes.length > SLOTS_MAX ? count : nodeSet(labels, new Set(here)))];
    const heading = h('th', { scope: 'row' }, h('b', { text: title }), help !== '' && h('small', { text: ` ${help}` }));
    return h(
      'tr',
      { class: state.filter(Boolean).join(' '), 'aria-current': here.length > 0 && 'step' },
      heading,
      ...cells,
    );
  });
  const heads = hasTimes
    ? nodes.map((name) => chip(name, labels))
    : [h('span', { class: 'visually-hidden', text: 'Nodes' })];
  const corner = h('span', { class: 'visually-hidden', text: 'Phase' });
  const head = h('tr', {}, ...[corner, ...heads].map((content) => h('th', { scope: 'col' }, content)));
  const look = { class: hasTimes ? 'phases timed' : 'phases', 'data-is-all': nodes.length === labels.size };
  return h('table', look, h('thead', {}, head), h('tbody', {}, ...rows));
}

/** Lengths are pixels at the tree's natural size. @param {Body<'tree'>} body */
function tree({ nodes }) {
  const places = placeTree(nodes);
  const isUpright = nodes.length <= UPRIGHT_MAX;
  const ry = isUpright ? 16 : 8;
  const rx = Math.max(16, ...nodes.map(({ name }) => 6 * textWidth(name) + 5));
  const at = (/** @type {string} */ name) => {
    const { lane = 0, level = 0 } = places.get(name) ?? {};
    const [column, row] = isUpright ? [lane, level] : [level, lane];
    return {
      x: 2 + rx + column * (2 * rx + (isUpright ? 10 : 56)),
      y: 2 + ry + row * (2 * ry + (isUpright ? 26 : 2.5)),
    };
  };
  const placed = nodes.filter(({ name }) => places.has(name));
  const width = Math.max(...placed.map(({ name }) => at(name).x)) + rx + 2;
  const height = Math.max(...placed.map(({ name }) => at(name).y)) + ry + 2;
  const words = placed.map(({ name, parent, isReached }) =>
    parent ? `${name} ${isReached ? 'got' : 'awaits'} it from ${parent}` : `${name} started it`,
  );
  const drawing = svg('svg', {
    viewBox: `0 0 ${width} ${height}`,
    class: 'tree t1',
    role: 'img',
    'aria-label': words.join('; '),
  });
  drawing.style.maxWidth = `${width / 13}em`;
  for (const { name, parent, isReached } of placed) {
    const { x, y } = at(name);
    const group = svg('g', { class: parent ? (isReached ? 'reached' : 'waiting') : 'root' });
    if (parent) {
      const from = at(parent);
      const d = isUpright
        ? `M${from.x} ${from.y + ry}v10H${x}V${y - ry - 2}m-3.5-4.5 3.5 4.5 3.5-4.5`
        : `M${from.x + rx} ${from.y}h24V${y}H${x - rx - 2}m-4.5-3.5 4.5 3.5-4.5 3.5`;
      group.append(svg('path', { d }));
    }
    const label = svg('text', { x, y });
    label.textContent = name;
    group.append(svg('rect', { x: x - rx, y: y - ry, width: 2 * rx, height: 2 * ry, rx: ry }), label);
    drawing.append(group);
  }
  return drawing;
}

/** @param {Body<'tree'>} body @param {Map<string, string>} labels */
function unreached({ nodes }, labels) {
  const chips = nodes.flatMap(({ name, parent, isReached }) => (parent || isReached ? [] : chip(name, labels)));
  return h('p', { class: 'unreached', hidden: chips.length === 0 }, 'Not reached: ', ...chips);
}

/** One fixed slot per node: a chip if it is in the set, and otherwise a dot. @param {Map<string, string>} labels @param {Set<string>} members */
function nodeSet(labels, members) {
  const slotOf = (/** @type {string} */ name) =>
    members.has(name) ? chip(name, labels) : h('i', { class: 'node-chip empty' });
  return h('span', { class: 'node-set' }, ...[...labels.keys()].map(slotOf));
}
