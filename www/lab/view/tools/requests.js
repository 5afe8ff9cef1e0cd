/**
 * The form that sends one of the protocol's requests, once or periodically, to a node or a role; and the requests
 * that are repeating, each with a button to stop it.
 */

import { button, h, keep, onPress, setText, show } from '../../../viewer/dom.js';

/** A fixed text, or a placeholder and its default. @typedef {{value: string, blank?: string, isNode?: boolean}} Piece */
/** `takers` are the running nodes that take it. @typedef {{line: string, title: string, help: string, pieces: Piece[], takers: string[]}} RequestForm */
/** @typedef {HTMLInputElement | HTMLSelectElement} Field */
/** @typedef {import('../commands.js').Send} Send */
/** @typedef {import('../../engine/messages.js').ActiveFault} ActiveFault */
/** @typedef {{names: string[], roles: string[]}} Targets */

/**
 * @typedef {object} RequestsData
 * @property {RequestForm[]} requests
 * @property {string[]} names - the names of the running nodes
 * @property {string[]} all - the names of all nodes that ever existed
 * @property {string[]} [roles] - the roles that a request can target instead of a node
 * @property {ActiveFault[]} [repeating] - the requests that are repeating
 * @property {string} latest - the latest request and its answer
 */

/** The periods that a form offers. */
const PERIODS = ['100ms', '500ms', '1s', '5s'];

/**
 * @param {HTMLElement} host
 * @param {RequestsData} data
 * @param {Send} send
 */
export function renderRequests(host, { requests, names, all, roles = [], repeating = [], latest }, send) {
  if (!host.firstChild) build(host, requests, send);
  const [choice, room, answer, list] = /** @type {HTMLElement[]} */ ([...host.children]);
  const kind = /** @type {HTMLSelectElement | null | undefined} */ (choice?.querySelector('select'));
  if (!choice || !kind || !room || !answer || !list) return;
  show(choice, requests.length > 1);
  // A node's menu names the node, and the form then has a request that it takes.
  const { asked } = host.dataset;
  delete host.dataset['asked'];
  if (asked && !requests[kind.selectedIndex]?.takers.includes(asked))
    kind.selectedIndex = Math.max(
      0,
      requests.findIndex(({ takers }) => takers.includes(asked)),
    );
  const request = requests[kind.selectedIndex];
  if (!request) return;
  const signature = [request.line, names, roles, all.length].join('#');
  if (room.dataset['drawn'] !== signature) {
    // A node that is named like a role hides that role.
    const form = requestForm(request, { names, roles: roles.filter((role) => !all.includes(role)) }, send);
    if (room.dataset['line'] === request.line) replaceKeepingInput(room, [form]);
    else room.replaceChildren(form);
    Object.assign(room.dataset, { drawn: signature, line: request.line });
  }
  const form = /** @type {HTMLFormElement} */ (room.firstChild);
  const at = /** @type {HTMLSelectElement | null} */ (form.querySelector('[name="at"]'));
  if (at && asked && request.takers.includes(asked)) at.value = asked;
  fillIn(form, request.pieces);
  setText(answer, latest);
  renderRepeating(list, repeating, send);
}

/** @param {HTMLElement} host @param {RequestForm[]} requests @param {Send} send */
function build(host, requests, send) {
  const options = requests.map(({ line, title }) => h('option', { value: line, text: title }));
  const kind = h('select', { class: 'request-kind', 'aria-label': 'Request' }, ...options);
  kind.addEventListener('change', () => send({ do: 'redraw' }));
  host.append(h('p', {}, kind), h('div'), h('p', { class: 'latest-answer' }), h('div', { class: 'repeating' }));
}

/** Whether a field holds something other than its default. @param {Field} field */
const isEdited = (field) => field.value !== field.dataset['usual'];

/**
 * Gives each field its default, unless the user has changed it. The defaults follow the run, such as to a new leader.
 * @param {HTMLFormElement} form
 * @param {Piece[]} pieces
 */
function fillIn(form, pieces) {
  const blanks = pieces.filter(({ blank }) => blank);
  const fields = /** @type {Field[]} */ ([...form.querySelectorAll('[data-usual]')]);
  // The asked node is last, and the other defaults depend on it: no node is asked about itself.
  for (const [index, { value, isNode, blank }] of [...blanks.entries()].reverse()) {
    const field = fields[index];
    if (!field || isEdited(field)) continue;
    const isSelf = isNode && blank !== 'at' && value === fields.at(-1)?.value;
    const usual = (isSelf && blanks.at(-1)?.value) || value;
    if (field.value === usual) continue;
    field.value = usual;
    field.dataset['usual'] = field.value;
  }
}

/**
 * Replaces the form, preserving the user's values that are still valid.
 * @param {HTMLElement} host
 * @param {HTMLElement[]} children
 */
function replaceKeepingInput(host, children) {
  const fields = () =>
    /** @type {(HTMLInputElement | HTMLSelectElement)[]} */ ([...host.querySelectorAll('input, select')]);
  const values = fields().map((field) => (isEdited(field) ? field.value : ''));
  host.replaceChildren(...children);
  fields().forEach((field, index) => {
    const value = values[index];
    const isOffered = field instanceof HTMLInputElement || [...field.options].some((option) => option.value === value);
    if (value && isOffered) field.value = value;
  });
}

/**
 * @param {HTMLElement} list
 * @param {ActiveFault[]} repeating
 * @param {Send} send
 */
function renderRepeating(list, repeating, send) {
  keep(
    list,
    repeating,
    ({ words }) => words,
    () => h('p', { class: 'request' }, h('code', {}), button(send, '', { class: 'quiet', text: 'Stop' })),
    (item, { words, undo }) => {
      const [line, stop] = /** @type {HTMLElement[]} */ ([...item.children]);
      if (!line || !stop) return;
      setText(line, words);
      stop.setAttribute('aria-label', `Stop: ${words}`);
      onPress(stop, send, undo);
    },
  );
}

/** @param {string} label @param {Targets} targets */
function targetSelect(label, { names, roles }) {
  const option = (/** @type {string} */ value) => h('option', { value, text: value });
  const byRole = roles.length === 0 ? [] : [h('optgroup', { label: 'By role' }, ...roles.map(option))];
  return h('select', { 'aria-label': label }, ...names.map(option), ...byRole);
}

/**
 * @param {RequestForm} request
 * @param {Targets} targets
 * @param {Send} send
 */
function requestForm({ pieces, title, help, takers }, targets, send) {
  // A role may be that of a node which refuses the request.
  const asked = takers.length < targets.names.length ? { names: takers, roles: [] } : targets;
  /** @type {(string | HTMLInputElement | HTMLSelectElement)[]} */
  const parts = [];
  const form = h('form', { class: 'request', 'aria-label': title }, h('p', { class: 'help', text: help }));
  let isAsked = false;
  for (const { value: part, blank, isNode } of pieces) {
    if (!blank) {
      parts.push(part);
      const words = isAsked ? part.trim() : part.trim().split(/\s+/).slice(1).join(' ');
      isAsked = true;
      if (words !== '') form.append(h('span', { class: 'between', text: words }));
    } else {
      const field = isNode
        ? targetSelect(`${title}: ${blank}`, blank === 'at' ? asked : targets)
        : h('input', {
            type: 'text',
            size: 10,
            required: true,
            'aria-label': `${title}: ${blank}`,
            placeholder: blank,
            autocomplete: 'off',
          });
      field.value = part;
      field.dataset['usual'] = field.value;
      if (blank === 'at') field.addEventListener('change', () => send({ do: 'redraw' }));
      if (blank === 'at') field.name = blank;
      parts.push(field);
      form.append(field);
    }
  }
  const period = h(
    'select',
    { 'aria-label': `${title}: how often` },
    h('option', { value: '', text: 'once' }),
    ...PERIODS.map((time) => h('option', { value: `every ${time} `, text: `every ${time}` })),
  );
  form.append(
    period,
    h('button', {
      type: 'submit',
      class: 'button primary',
      text: 'Send',
      disabled: takers.length === 0,
      'aria-label': `Send: ${title}`,
    }),
  );
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    send(
      [period.value, ...parts]
        .map((part) => (typeof part === 'string' ? part : part.value.trim()))
        .join('')
        .trim(),
    );
  });
  return form;
}
