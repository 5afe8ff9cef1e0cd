/**
 * The diagrams that a protocol declares: linked blocks, the phases of a state machine, a record on a wire, and a tree.
 */

import { h, icon, keep, once, svg } from './dom.js';
import { nodeSet } from './parts/cells.js';
import { chip, chipLabels } from './parts/chip.js';
import { SLOTS_MAX, textWidth } from './parts/column-plan.js';
import { wireDiagram } from './parts/wire.js';

/** @typedef {import('../engine/messages.js').Diagram} Diagram */
/** @template K @typedef {Extract<Diagram['body'], {kind: K}>} Body */

/**
 * @typedef {object} DiagramData
 * @property {Diagram[]} diagrams
 * @property {import('../engine/messages.js').Frame} frame - to mark what is new
 * @property {string} indexPrefix - "Block "
 */

/** The distances in a tree, in pixels at its natural size. */
const TREE = { level: 64, gap: 8, radius: 17 };

/**
 * @param {HTMLElement} host
 * @param {DiagramData} data
 */
export function renderDiagrams(host, { diagrams, frame, indexPrefix }) {
  const labels = chipLabels(frame.rows.map(({ name }) => name));
  const fresh = newlyCommitted(frame);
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
        else if (body.kind === 'tree') figure.replaceChildren(caption, tree(body));
        else if (body.kind === 'wire') figure.replaceChildren(...wireDiagram(body), caption);
      }),
  );
}

/** The labels of the entries that some node has committed since the compared frame. @param {DiagramData['frame']} frame */
function newlyCommitted({ rows }) {
  const committed = (/** @type {import('../engine/messages.js').Cell['drawing']} */ drawing) =>
    drawing?.kind === 'sequence'
      ? drawing.entries.flatMap(({ label, isCommitted }) => (isCommitted ? [label] : []))
      : [];
  const changed = rows.flatMap(({ cells }) => cells.filter(({ drawingWas }) => drawingWas));
  return changed.flatMap(({ drawing, drawingWas }) =>
    committed(drawing).filter((one) => !committed(drawingWas).includes(one)),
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
        h('dl', {}, ...fields.flatMap(([name, value]) => [h('dt', { text: name }), h('dd', { text: value })])),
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
  return h('table', { class: hasTimes ? 'phases timed' : 'phases' }, h('thead', {}, head), h('tbody', {}, ...rows));
}

/**
 * Places a tree: leaves from left to right, and each parent above the middle of its children. Nodes that are not
 * connected to the root follow in a row of their own.
 * @param {Body<'tree'>['nodes']} nodes
 * @returns {Map<string, {column: number, level: number}>}
 */
export function placeTree(nodes) {
  /** @type {ReturnType<typeof placeTree>} */
  const places = new Map();
  let leaves = 0;
  /** @param {string} name @param {number} level @returns {number} */
  const place = (name, level) => {
    places.set(name, { column: 0, level });
    const children = nodes.filter((node) => node.parent === name && !places.has(node.name));
    const columns = children.map((child) => place(child.name, level + 1));
    const column = columns.length > 0 ? (Math.min(...columns) + Math.max(...columns)) / 2 : leaves++;
    places.set(name, { column, level });
    return column;
  };
  if (nodes[0]) place(nodes[0].name, 0);
  const rest = nodes.filter(({ name }) => !places.has(name));
  const width = Math.max(leaves, Math.min(rest.length, 13));
  const level = Math.max(0, ...[...places.values()].map((one) => one.level)) + 1;
  for (const one of places.values()) one.column += (width - leaves) / 2;
  for (const [index, { name }] of rest.entries()) {
    const line = Math.floor(index / width);
    const margin = (width - Math.min(width, rest.length - line * width)) / 2;
    places.set(name, { column: margin + (index % width), level: level + 0.7 * line });
  }
  return places;
}

/** @param {Body<'tree'>} body */
function tree({ nodes }) {
  const places = placeTree(nodes);
  const half = Math.max(TREE.radius, ...nodes.map(({ name }) => 6 * textWidth(name) + 5));
  const at = (/** @type {string} */ name) => {
    const { column = 0, level = 0 } = places.get(name) ?? {};
    return { x: (column + 0.5) * (2 * half + TREE.gap), y: TREE.radius + 4 + level * TREE.level };
  };
  const points = nodes.map(({ name }) => at(name));
  const width = Math.max(...points.map(({ x }) => x)) + half + TREE.gap / 2;
  const height = Math.max(...points.map(({ y }) => y)) + TREE.radius + 4;
  const words = nodes.slice(1).map(({ name, parent, isReached }) => {
    if (isReached) return `${name} from ${parent}`;
    return parent ? `${name} awaits it from ${parent}` : `${name} not reached`;
  });
  const drawing = svg('svg', {
    viewBox: `0 0 ${width} ${height}`,
    class: 'tree t1',
    role: 'img',
    'aria-label': words.join('; '),
  });
  drawing.style.maxWidth = `${width / 13}em`;
  for (const [index, { name, parent, isReached }] of nodes.entries()) {
    const { x, y } = at(name);
    const group = svg('g', { class: index === 0 ? 'root' : isReached ? 'reached' : 'waiting' });
    if (parent) {
      const from = at(parent);
      const [x1, y1, y2] = [from.x, from.y + TREE.radius, y - TREE.radius - 2];
      const middle = (y1 + y2) / 2;
      group.append(svg('path', { d: `M${x1} ${y1}C${x1} ${middle} ${x} ${middle - 6} ${x} ${y2}m-3.5-5 3.5 5 3.5-5` }));
    }
    const label = svg('text', { x, y });
    label.textContent = name;
    group.append(
      svg('rect', { x: x - half, y: y - TREE.radius, width: 2 * half, height: 2 * TREE.radius, rx: TREE.radius }),
      label,
    );
    drawing.append(group);
  }
  return drawing;
}
