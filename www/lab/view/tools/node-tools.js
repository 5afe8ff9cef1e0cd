/**
 * A node selector with the most common fault, and the node's menu. It follows the leader until the user selects a node.
 */

import { button, h, icon, keep, onPress, setAttribute, setText } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Row} Row */

const leads = (/** @type {Row} */ row) => row.status === 'running' && row.cells.some(({ tone }) => tone === 'leader');

/**
 * @param {HTMLElement} host
 * @param {{rows: Row[], cuts: {from: string}[], isIsolating: boolean}} data - `isIsolating`: the fault is to cut the node's links
 * @param {import('../commands.js').Send} send
 */
export function renderNodeTools(host, { rows, cuts, isIsolating }, send) {
  if (!host.firstChild) build(host, send);
  const select = /** @type {HTMLSelectElement} */ (host.firstChild);
  const [crash, more] = host.querySelectorAll('button');
  const row = rows.find(({ name }) => name === host.dataset['chosen']) ?? rows.find(leads) ?? rows[0];
  if (!row || !crash || !more) return;
  keep(
    select,
    rows,
    ({ name }) => name,
    ({ name }) => h('option', { value: name }),
    (option, one) => {
      const role = one.cells.find(({ tone }) => tone === 'leader')?.values[0];
      const state = one.status === 'running' ? role : one.status;
      setText(option, state ? `${one.name} (${state})` : one.name);
    },
  );
  if (select.value !== row.name) select.value = row.name;
  const isDown = row.status === 'crashed' || row.status === 'left';
  const isCutOff = cuts.filter(({ from }) => from === row.name).length >= rows.length - 1;
  const isolation = isCutOff ? ['heal', 'Reconnect'] : ['cut', 'Isolate'];
  const [verb, word = ''] = isDown ? ['restart', 'Restart'] : isIsolating ? isolation : ['crash', 'Crash'];
  setText(crash, word);
  setAttribute(crash, 'aria-label', `${word} ${row.name}`);
  onPress(crash, send, `${verb} ${row.name}`);
  setAttribute(more, 'data-node', row.node);
  onPress(more, send, { do: 'node-menu', node: row.node });
}

/** @param {HTMLElement} host @param {import('../commands.js').Send} send */
function build(host, send) {
  const select = h('select', { 'aria-label': 'Node' });
  const buttons = h(
    'div',
    { class: 'tool-row' },
    button(send, '', { class: 'button' }),
    button(send, '', { class: 'button', 'aria-haspopup': 'dialog' }, 'More', icon('down')),
  );
  const choose = () => {
    host.dataset['chosen'] = select.value;
  };
  // After a crash the same node stays selected, ready to be restarted.
  buttons.addEventListener('click', choose, { capture: true });
  select.addEventListener('change', () => {
    choose();
    send({ do: 'redraw' });
  });
  host.replaceChildren(select, buttons);
}
