/**
 * The state table of a protocol whose nodes play different parts. Each part has a table of its own, with the columns in
 * which one of its nodes has had a value.
 */

import { h, keep } from '../dom.js';
import { renderState } from './state.js';

/** @typedef {import('./state.js').StateData} StateData */
/** @typedef {import('../shapes.js').Frame} Frame */

/** The indices of each part's columns. They only grow, so that a crash moves none. @type {WeakMap<object, Set<number>>} */
const columnsOfParts = new WeakMap();

/** Without parts, this is the plain table. @type {typeof renderState} */
export function renderTable(host, data, send) {
  const { parts = [], cast } = data.setup;
  if (parts.length === 0) return renderState(host, data, send);
  const names = data.nodes ?? data.frame.rows.map(({ name }) => name);
  const outsiders = { id: 'no part', nodes: names.filter((name) => !cast.includes(name)) };
  const groups = [...parts, outsiders].filter(({ nodes }) => nodes.some((name) => names.includes(name)));
  const hosts = new Map();
  keep(
    host,
    groups,
    (part) => `${part.id} ${part === groups.at(-1)}`,
    () => h('div', { class: 'part-table' }),
    (element, part) => hosts.set(part, element),
  );
  // A table measures its host, which is in the document by now. The last has the button of the column menu.
  for (const part of groups) {
    const foot = part === groups.at(-1) ? {} : { hasColumnMenu: false, footHost: undefined };
    renderState(hosts.get(part), { ...ofPart(data, part), ...foot }, send);
  }
}

/** @param {StateData} data @param {{id: string, nodes: string[]}} part @returns {StateData} */
function ofPart(data, part) {
  const frame = withOnly(data.frame, part.nodes);
  const samples = (data.samples?.() ?? []).map((sample) => withOnly(sample, part.nodes));
  const own = columnsOfParts.get(part) ?? new Set();
  columnsOfParts.set(part, own);
  for (const { cells } of [frame, ...samples].flatMap(({ rows }) => rows))
    for (const [index, { values, isFailed }] of cells.entries()) if (values.length > 0 || isFailed) own.add(index);
  const choice = new Map(data.choice);
  for (const index of data.setup.columns.keys()) if (!own.has(index)) choice.set(index, false);
  return {
    ...data,
    frame,
    choice,
    samples: () => samples,
    nodes: data.nodes?.filter((name) => part.nodes.includes(name)),
    heading: part.id,
    caption: `${part.id}: ${data.caption ?? ''}`,
  };
}

/** @param {Frame} frame @param {string[]} names @returns {Frame} */
function withOnly(frame, names) {
  const rows = frame.rows.filter(({ name }) => names.includes(name));
  const fails = (/** @type {Frame['rows'][number]} */ { cells }) => cells.some(({ isFailed }) => isFailed);
  const failsElsewhere = frame.rows.some(fails) && !rows.some(fails);
  // One part cannot tell which side of a partition has the majority.
  return { ...frame, rows, cuts: [], properties: failsElsewhere ? [] : frame.properties };
}
