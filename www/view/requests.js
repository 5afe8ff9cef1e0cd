/**
 * The request forms: one per request of the protocol, which sends it once or periodically to a node or a role; and
 * the requests that are repeating, each with a button to stop it.
 */

import { button, h, keep, onPress, setText } from './dom.js';

/** A fixed text, or a placeholder and its default. @typedef {{value: string, blank?: string, isNode?: boolean}} Piece */
/** `takers` are the running nodes that take it. @typedef {{line: string, title: string, help: string, pieces: Piece[], takers: string[]}} RequestForm */
/** @typedef {HTMLInputElement | HTMLSelectElement} Field */
/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('../engine/messages.js').StandingFault} StandingFault */
/** @typedef {{names: string[], roles: string[]}} Targets */

/**
 * @typedef {object} RequestsData
 * @property {RequestForm[]} requests
 * @property {string[]} names - the names of the running nodes
 * @property {string[]} all - the names of all nodes that ever existed
 * @property {string[]} [roles] - the roles that a request can target instead of a node
 * @property {StandingFault[]} [repeating] - the requests that are repeating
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
  const signature = [requests.map(({ line }) => line), names, roles, all.length].join('#');
  if (host.dataset['drawn'] !== signature) {
    host.dataset['drawn'] = signature;
    // A node that is named like a role hides that role.
    const targets = { names, roles: roles.filter((role) => !all.includes(role)) };
    const forms = requests.map((request) => requestForm(request, targets, send));
    const repeating = h('div', { class: 'repeating' });
    replaceKeepingInput(host, [h('p', { class: 'latest-answer' }), ...forms, repeating]);
  }
  setText(/** @type {Element} */ (host.firstElementChild), latest);
  for (const [index, form] of host.querySelectorAll('form').entries()) fillIn(form, requests[index]?.pieces ?? []);
  const list = host.querySelector('.repeating');
  if (list instanceof HTMLElement) renderRepeating(list, repeating, send);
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
 * Replaces the forms, preserving the user's values that are still valid.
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
 * @param {StandingFault[]} repeating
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
  const form = h('form', { class: 'request', title: help });
  form.append(h('span', { class: 'request-title', text: title }));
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
      class: 'quiet',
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
