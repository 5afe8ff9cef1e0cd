/**
 * The table of a protocol whose nodes play different parts. Each part has a table of its own, with the columns in which
 * one of its nodes has had a value.
 */

import { renderRows } from './table.js';
import { h, keep } from '../dom.js';

/** @typedef {import('./table.js').TableData} TableData */

/** The indices of each part's columns. They only grow, so that a crash moves none. @type {WeakMap<object, Set<number>>} */
const columnsOfParts = new WeakMap();

/** Without parts, this is the plain table. @type {typeof renderRows} */
export function renderTable(host, data, send) {
  const { parts = [], card } = data;
  if (parts.length === 0) return renderRows(host, data, send);
  const names = data.nodes ?? card.rows.map(({ name }) => name);
  const outsiders = { id: 'no part', nodes: names.filter((name) => !card.cast.includes(name)) };
  const groups = [...parts, outsiders].filter(({ nodes }) => nodes.some((name) => names.includes(name)));
  const hosts = new Map();
  keep(
    host,
    groups,
    (part) => part.id,
    () => h('div', { class: 'part-table' }),
    (element, part) => hosts.set(part, element),
  );
  // A table measures its host, which is in the document by now.
  for (const part of groups) renderRows(hosts.get(part), ofPart(data, names, part), send);
}

/** @param {TableData} data @param {readonly string[]} names @param {import('../shapes.js').Part} part @returns {TableData} */
function ofPart(data, names, part) {
  const { card } = data;
  const own = columnsOfParts.get(part) ?? new Set();
  columnsOfParts.set(part, own);
  for (const { cells } of card.rows.filter(({ name }) => part.nodes.includes(name)))
    for (const [index, { values, isFailed }] of cells.entries()) if (values.length > 0 || isFailed) own.add(index);
  const shown = card.shown.filter(({ index }) => own.has(index) || card.columns[index]?.kind === 'timer');
  return {
    ...data,
    card: { ...card, shown },
    nodes: names.filter((name) => part.nodes.includes(name)),
    heading: part.id,
    caption: `${part.id}: ${data.caption}`,
  };
}
