// Looks for what the proof expects in the cells of a walk's cluster. It knows only the plain forms of a script's
// comparisons. That is enough to name a suspect, and a claim that it cannot see without faults is never checked.

/** @typedef {import('./world.js').World} World */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {{values: string[], text?: string}} Cell */

/**
 * @typedef {object} Effect  `WalkEffect` in walker.rs of the API
 * @property {string} column
 * @property {number[]} nodes
 * @property {'every' | 'some' | 'no'} quantifier
 * @property {string} operator
 * @property {string[]} values
 * @property {boolean} isNegated
 */

/** @param {string} operator @param {Cell} cell @param {string[]} values */
function comparesCell(operator, cell, values) {
  const shown = cell.values.join(' ');
  const wanted = values.join(' ');
  const has = (/** @type {string} */ value) => cell.values.includes(value);
  switch (operator) {
    case 'is':
      return shown === wanted || cell.text === wanted;
    case 'has':
      return values.every(has) || has(wanted);
    case 'lacks':
      return !values.some(has) && !has(wanted);
    case 'starts':
      return `${shown} `.startsWith(`${wanted} `);
    case '>':
      return Number(shown) > Number(wanted);
    default:
      return Number(shown) < Number(wanted);
  }
}

export class Effects {
  /** One for each try of the request. @type {Effect[]} */
  expected = [];
  /** By the node's index. @type {{version: number, cell: Cell}[]} */
  cells = [];

  /** @param {World} world @param {Effect[]} templates - by the index of the node that is asked */
  constructor(world, templates) {
    this.world = world;
    this.templates = templates;
  }

  /** Records a try. @param {Node} node @param {number} value - that of its request */
  expect(node, value) {
    const template = this.templates[node.index];
    if (!template) return;
    const values = template.values.map((it) => it.replaceAll(this.world.cluster.freshValue, String(value)));
    this.expected.push({ ...template, values });
  }

  /** Whether the cells show any try now. */
  isShown() {
    return this.expected.some(({ column, nodes, quantifier, operator, values, isNegated }) => {
      const running = nodes.map((index) => this.world.nodes[index]).filter((node) => node.state !== undefined);
      const count = running.filter((node) => comparesCell(operator, this.cellOf(node, column), values)).length;
      const holds = { every: count === running.length, some: count > 0, no: count === 0 }[quantifier];
      return holds !== isNegated;
    });
  }

  /** All tries are about the same column. @param {Node} node @param {string} id */
  cellOf(node, id) {
    if (this.cells[node.index]?.version !== node.version) {
      const { prelude } = this.world;
      const [, column] = /** @type {[string, any]} */ (prelude.columns().find(([other]) => other === id));
      const cell = prelude.cell(id, column, prelude.view(node.state), this.world.readDisk(node), node.ctx);
      this.cells[node.index] = { version: node.version, cell };
    }
    return this.cells[node.index].cell;
  }
}
