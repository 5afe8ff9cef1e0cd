/**
 * The column menu: a checkbox and a description for each column, and a field that adds a condition as a column.
 */

import { button, h, icon, keep, menuHead, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */
/**
 * @typedef {{index: number, title: string, help: string, isDurable: boolean, isShown: boolean, isUsed: boolean}}
 *   ColumnChoice
 */

/**
 * @param {HTMLElement} host
 * @param {{columns: ColumnChoice[], isAsUsual: boolean, computed: string[], error: string, example: string}} data -
 * `isAsUsual`: the default columns are shown; `computed`: the conditions of computed columns; `error`: the error
 *     for the last condition entered
 * @param {Send} send
 */
export function renderColumns(host, { columns, isAsUsual, computed, error, example }, send) {
  if (!host.firstChild) {
    host.append(
      menuHead(send, 'Columns and symbols'),
      h('p', {
        class: 'help',
        text: 'A yellow cell has changed, a red one shows a violation, and a hatched one was lost in a crash.',
      }),
      ownColumns(example, send),
      h(
        'p',
        { class: 'buttons' },
        button(send, { do: 'columns', isAll: true }, { class: 'quiet', text: 'Show all' }),
        button(send, { do: 'columns', isAll: false }, { class: 'quiet', text: 'Default' }),
      ),
      h('ul', { class: 'column-choices' }),
    );
  }
  const [, , own, buttons, list] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!list || !buttons || !own) return;
  drawOwn(own, computed, error, send);
  keep(
    list,
    columns,
    (column) => column.index,
    (column) => choiceOf(column, send),
    (item, column) => {
      const box = /** @type {HTMLInputElement} */ (item.querySelector('input'));
      if (box.checked !== column.isShown) box.checked = column.isShown;
      setText(/** @type {Element} */ (item.querySelector('.empty')), column.isUsed ? '' : ' empty so far');
    },
  );
  const [all, usual] = /** @type {HTMLButtonElement[]} */ ([...buttons.children]);
  if (all) all.disabled = columns.every((column) => column.isShown);
  if (usual) usual.disabled = isAsUsual;
}

/** @param {ColumnChoice} column @param {Send} send */
function choiceOf({ index, title, help, isDurable }, send) {
  const box = h('input', { type: 'checkbox' });
  box.addEventListener('change', () => send({ do: 'column', column: index, isOn: box.checked }));
  return h(
    'li',
    {},
    h(
      'label',
      {},
      box,
      h(
        'span',
        {},
        h('b', { text: title }),
        isDurable ? h('span', { class: 'durable-sign', text: 'on disk' }) : null,
        h('span', { class: 'empty help' }),
        h('span', { class: 'help column-help', text: help }),
      ),
    ),
  );
}

/**
 * The form for adding a computed column.
 * @param {string} example
 * @param {Send} send
 */
function ownColumns(example, send) {
  const field = h('input', {
    type: 'text',
    name: 'condition',
    required: true,
    'aria-label': 'Condition for a new column',
    'aria-describedby': 'column-error',
    placeholder: example,
    autocomplete: 'off',
    autocapitalize: 'off',
    spellcheck: 'false',
  });
  const form = h('form', { class: 'own-column' }, field, h('button', { type: 'submit', text: 'Add' }));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    send({ do: 'add-column', condition: field.value });
  });
  return h(
    'section',
    { class: 'own-columns' },
    h('h4', { text: 'Your columns' }),
    h('p', { class: 'help', text: 'Write a condition. Each row shows ✓ where it holds.' }),
    h('ul'),
    form,
    h('p', { id: 'column-error', class: 'bad', role: 'alert' }),
  );
}

/**
 * @param {HTMLElement} container
 * @param {string[]} computed
 * @param {string} error
 * @param {Send} send
 */
function drawOwn(container, computed, error, send) {
  const [, , list, form, words] = /** @type {HTMLElement[]} */ ([...container.children]);
  if (!list || !form || !words) return;
  const field = /** @type {HTMLInputElement} */ (form.querySelector('input'));
  // Clear the field once its condition has been added.
  if (computed.length > list.children.length) field.value = '';
  keep(
    list,
    computed,
    (condition) => condition,
    (condition) =>
      h(
        'li',
        {},
        h('span', { text: condition }),
        button(
          send,
          { do: 'remove-column', condition },
          { class: 'quiet', 'aria-label': `remove the column ${condition}` },
          icon('cross'),
        ),
      ),
    () => {},
  );
  show(list, computed.length > 0);
  setText(words, error);
}
