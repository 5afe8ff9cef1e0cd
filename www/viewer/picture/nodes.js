/**
 * The nodes of the picture: a disc with name and term, a timeout ring, a badge, and the role or the first values.
 */

import { roleIcon } from '../parts/role-icon.js';
import { button, h, icon, keep, once, setAttribute, setText, svg } from '../dom.js';
import { chipLabels, termClass } from '../parts/chip.js';
import { textWidth } from '../parts/text-width.js';

/** @typedef {import('../shapes.js').Row} Row */
/** @typedef {import('./cluster.js').ClusterData} ClusterData */
/** @typedef {import('./layout.js').Layout} Layout */

const ROLE_TONES = ['leader', 'follower', 'candidate', 'joining'];
/** From this radius on, in em, a disc has room for the term below the name. */
const TWO_LINES_RADIUS = 1.9;
/** The width that the term may take, in radii, and its font size. Where it would be smaller, only its number is shown. */
const TERM_CHORD = 1.2;
const TERM_SIZE = { usual: 0.8, least: 0.62 };
/** A longer role is set smaller. */
export const ROLE_CHARS_MAX = 10;
/** Smaller discs are too small as touch targets; the table has the same menus. */
const BUTTON_RADIUS = 0.85;

/** Identifies what each node's element shows. @type {WeakMap<Element, string>} */
const drawnNodes = new WeakMap();

/** The first cell that holds a role. @param {Pick<Row, 'cells'>} row */
function roleCell({ cells }) {
  return cells.find(({ tone }) => ROLE_TONES.includes(tone));
}

/**
 * A node's status if it is down, otherwise its role.
 * @param {Pick<Row, 'status' | 'cells'>} row
 * @returns {{word: string, tone: string}}
 */
export function roleOf({ status, cells }) {
  const cell = roleCell({ cells });
  if (status === 'crashed' || status === 'left') return { word: status, tone: '' };
  const role = cell === undefined ? '' : cell.values.length === 1 ? (cell.values[0] ?? '') : cell.text;
  return { word: status === 'running' ? role : [status, role].filter(Boolean).join(', '), tone: cell?.tone ?? '' };
}

/** The colour class of a term; the first colour if there are no terms. @param {number | null} [term] */
export function colourOf(term) {
  return termClass(term ?? 1);
}

/**
 * @param {Element} list
 * @param {ClusterData} data
 * @param {Layout} layout
 * @param {import('../dom.js').Send} send
 */
export function drawNodes(list, data, layout, send) {
  const { card, large } = data;
  const isCompact = !large;
  const isButton = data.isInteractive && layout.radius >= BUTTON_RADIUS;
  const termAt = card.columns.findIndex(({ kind }) => kind === 'term');
  const termWord = card.columns[termAt]?.title.toLowerCase() ?? '';
  const labels = chipLabels(card.rows.map(({ name }) => name));
  /** @type {HTMLElement} */ (list).style.setProperty('--radius-node', `${layout.radius}em`);
  // In a card, either all nodes have their names or all have their short labels.
  const isAbbreviated = isCompact && card.rows.some(({ name }) => fitName(name, '', layout.radius).text !== name);
  keep(
    list,
    card.rows,
    (row) => `${row.node}.${isButton}`,
    (row) => {
      const parts = nodeParts();
      const attributes = { class: 'cluster-node', 'data-node': row.node, 'aria-haspopup': 'dialog' };
      const node = isButton
        ? button(send, { do: 'node-menu', node: row.node }, attributes, ...parts)
        : h('span', { role: 'img', tabindex: isCompact || data.isInteractive ? null : 0 }, ...parts);
      return h('li', {}, node);
    },
    (item, row, index) => {
      const { x = 0, y = 0, isLabelAbove = false } = layout.places[index] ?? {};
      const node = /** @type {HTMLElement} */ (item.firstElementChild);
      const [, disc, badge, role] = /** @type {HTMLElement[]} */ ([...node.children]);
      const [name, sub] = disc?.children ?? [];
      if (!name || !sub || !badge || !role) return;
      const { word: roleWord, tone } = roleOf(row);
      const word = roleWord || (large?.summaryOf(row, layout, index) ?? '');
      const number = Number(row.cells[termAt]?.values[0]);
      const term = termAt < 0 ? null : Number.isFinite(number) ? number : 0;
      const termText = Number.isFinite(number) ? `${termWord} ${number}` : '';
      const isFailed = row.node === card.failingNode || row.cells.some((cell) => cell.isFailed);
      const flags = { failed: isFailed, timed: hasRings(data) && row.timeout, above: isLabelAbove };
      const classes = Object.entries(flags).flatMap(([flag, isSet]) => (isSet ? flag : []));
      const signature = [x, y, layout.radius, layout.hasLabels, row.name, labels.size, row.status, word, tone, term];
      const hasActed = row.acted && !data.isSkimmed;
      const drawn = [...signature, termText, hasActed, classes].join();
      if (drawnNodes.get(item) === drawn) return;
      drawnNodes.set(item, drawn);
      item.style.translate = `${x}em ${y}em`;
      const toneClass = tone === '' ? [] : [`tone-${tone}`];
      setAttribute(node, 'class', ['cluster-node', row.status, colourOf(term), ...toneClass, ...classes].join(' '));
      const words = [row.name, word, termText, hasActed && 'just acted', isFailed && 'violates a property'];
      setAttribute(node, 'title', words.filter(Boolean).join(', '));
      const short = labels.get(row.name) ?? row.name;
      const inDisc = fitName(isAbbreviated ? short : row.name, short, layout.radius);
      setText(name, inDisc.text);
      // A browser prepares a font for each new size, which is slow.
      const size = isCompact ? inDisc.size.toFixed(1) : inDisc.size.toFixed(2);
      /** @type {HTMLElement} */ (name).style.fontSize = `${size}em`;
      const termSize = Math.min(TERM_SIZE.usual, (TERM_CHORD * layout.radius) / textWidth(termText));
      const isShort = termSize < TERM_SIZE.least;
      setText(sub, layout.radius < TWO_LINES_RADIUS ? '' : isShort ? String(number) : termText);
      /** @type {HTMLElement} */ (sub).style.fontSize = isShort ? '' : `${termSize.toFixed(2)}em`;
      setText(role, layout.hasLabels ? word : '');
      role.classList.toggle('is-long', word.length > ROLE_CHARS_MAX);
      // For voice control, the accessible name begins with the visible text.
      const label = new Set([inDisc.text, sub.textContent, role.textContent, ...words]);
      setAttribute(node, 'aria-label', [...label].filter(Boolean).join(', '));
      const sign = roleIcon(row.status, tone);
      once(badge, sign ?? '', () => badge.replaceChildren(...(sign ? [icon(sign)] : [])));
    },
  );
  if (!data.isSkimmed && hasRings(data)) drawRings(list, card, card.ringsAtMs ?? data.atMs);
}

/** Time does not pass in the picture of a table, unless its lesson is about that. @param {ClusterData} data */
const hasRings = ({ large, isLive, card }) => Boolean(large || isLive || card.ringsAtMs !== undefined);

/**
 * Shows how much of each node's timeout is left.
 * @param {Element} list
 * @param {ClusterData['card']} card
 * @param {number} atMs
 */
export function drawRings(list, { rows, timeMs }, atMs) {
  for (const [index, row] of rows.entries()) {
    const timer = row.timeout;
    const arc = list.children[index]?.firstElementChild?.firstElementChild?.lastElementChild;
    if (!timer || !arc) continue;
    const leftMs = timer.leftMs - (timer.isHeld || row.status === 'paused' ? 0 : atMs - timeMs);
    const share = Math.min(1, Math.max(0, leftMs / Math.max(1, timer.totalMs)));
    setAttribute(arc, 'stroke-dasharray', `${(share * 100).toFixed(1)} 100`);
  }
}

/**
 * The name in the largest size that fits into a disc, in em, or its short label where that would be too small.
 * @param {string} name @param {string} short @param {number} radius
 */
function fitName(name, short, radius) {
  const largest = Math.min(1.15, radius * 0.6 + 0.1);
  const sizeOf = (/** @type {string} */ text) => Math.min(largest, (radius * 2.35) / text.length);
  // A large disc breaks a name at its hyphen.
  const lines = radius >= TWO_LINES_RADIUS ? name.split(/(?<=-)/) : [name];
  const size = lines.length > 2 ? 0 : Math.min(lines.length > 1 ? radius * 0.35 : largest, ...lines.map(sizeOf));
  return size >= 0.66 ? { text: name, size } : { text: short, size: sizeOf(short) };
}

function nodeParts() {
  const ring = svg('svg', { class: 'node-ring', viewBox: '-50 -50 100 100', 'aria-hidden': 'true' });
  ring.append(svg('circle', { r: 47 }), svg('circle', { r: 47, pathLength: 100, transform: 'rotate(-90)' }));
  return [
    ring,
    // The spaces separate the words in the accessible text.
    h('span', { class: 'node-disc' }, h('span', { class: 'node-called' }), ' ', h('span', { class: 'node-term' })),
    h('span', { class: 'node-badge' }),
    ' ',
    h('span', { class: 'node-role' }),
  ];
}
