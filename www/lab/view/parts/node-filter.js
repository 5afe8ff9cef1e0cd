/**
 * Keeps the options of a node filter in sync with the run's nodes.
 */

import { h } from '../../../viewer/dom.js';

/**
 * @param {HTMLSelectElement} select
 * @param {{nodes: {node: number, name: string}[], node: string}} data - `node` is the selection, or '' for all
 */
export function renderNodeFilter(select, { nodes, node }) {
  const names = nodes.map((one) => one.name).join('|');
  if (select.dataset['names'] !== names) {
    select.dataset['names'] = names;
    select.replaceChildren(
      h('option', { value: '', text: 'all nodes' }),
      ...nodes.map((one) => h('option', { value: one.node, text: one.name })),
    );
  }
  if (select.value !== node) select.value = node;
}
