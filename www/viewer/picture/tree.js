/**
 * Lays out the nodes of a broadcast as the tree along which it spreads.
 */

/** @typedef {{name: string, parent: string | null}[]} Tree */

const RADIUS_MAX = 1.1;
const MARGIN = 0.45;

/**
 * Places the nodes that are connected to the root: leaves side by side, and each parent in the middle of its children.
 * @param {Tree} nodes
 * @returns {Map<string, {lane: number, level: number}>}
 */
export function placeTree(nodes) {
  /** @type {ReturnType<typeof placeTree>} */
  const places = new Map();
  let leaves = 0;
  /** @param {string} name @param {number} level @returns {number} */
  const place = (name, level) => {
    places.set(name, { lane: 0, level });
    const children = nodes.filter((node) => node.parent === name && !places.has(node.name));
    const lanes = children.map((child) => place(child.name, level + 1));
    const lane = lanes.length > 0 ? (Math.min(...lanes) + Math.max(...lanes)) / 2 : leaves++;
    places.set(name, { lane, level });
    return lane;
  };
  if (nodes[0]) place(nodes[0].name, 0);
  return places;
}

/**
 * The picture's layout for a tree: one line per level, and a last one for the nodes that are not part of it.
 * @param {Tree} tree
 * @param {string[]} names - in the order of the rows
 * @param {import('./layout.js').Size} size
 * @returns {import('./layout.js').Layout}
 */
export function layOutTree(tree, names, { width, height }) {
  const placed = placeTree(tree);
  const outside = names.filter((name) => !placed.has(name));
  const lanes = Math.max(...[...placed.values()].map(({ lane }) => lane)) + 1;
  const levels = Math.max(...[...placed.values()].map(({ level }) => level)) + 1;
  const lines = levels + Math.min(1, outside.length);
  const [across, down] = [width - 2 * MARGIN, height - 2 * MARGIN];
  const radius = Math.min(RADIUS_MAX, across / Math.max(lanes, outside.length) / 2.1, down / lines / 2.4);
  const places = names.map((name) => {
    const { lane, level } = placed.get(name) ?? { lane: outside.indexOf(name), level: levels };
    return {
      x: MARGIN + (across * (lane + 0.5)) / (placed.has(name) ? lanes : outside.length),
      y: MARGIN + radius + (down - 2 * radius) * (lines > 1 ? level / (lines - 1) : 0.5),
      isLabelAbove: false,
    };
  });
  return { width, height, radius, hasLabels: false, places, ring: [], regions: [] };
}
