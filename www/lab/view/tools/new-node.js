/** The form that starts a new node. */

import { h, once } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */

/** Names offered for new nodes, in this order. */
const NAMES = ['Zoë', 'Ravi', 'Ines', 'Omar', 'Lena', 'Kofi', 'Yuki', 'Bruno', 'Dana', 'Emil'];

/**
 * @param {HTMLElement} host
 * @param {{names: string[], free: string}} data - the running nodes, and the name to offer
 * @param {Send} send
 */
export function renderNewNode(host, { names, free }, send) {
  once(host, `${names}|${free}`, () => host.replaceChildren(spawnForm(names, free, send)));
}

/**
 * @param {string[]} names
 * @param {string} free - the name to offer
 * @param {Send} send
 */
function spawnForm(names, free, send) {
  const name = h('input', {
    type: 'text',
    size: 10,
    value: free,
    required: true,
    'aria-label': 'New node: name',
    autocomplete: 'off',
  });
  const contact = h(
    'select',
    { 'aria-label': 'New node: joins through' },
    ...names.map((one) => h('option', { value: one, text: one })),
    h('option', { value: '', text: 'none' }),
  );
  const form = h(
    'form',
    { class: 'request', title: 'Start a new node' },
    name,
    h('span', { class: 'between', text: 'through' }),
    contact,
    h('button', { type: 'submit', class: 'quiet', text: 'Start it' }),
  );
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    send(contact.value === '' ? `spawn ${name.value.trim()}` : `spawn ${name.value.trim()} through ${contact.value}`);
  });
  return form;
}

/** @param {string[]} all */
export function freeName(all) {
  const taken = new Set(all.map(plain));
  return NAMES.find((name) => !taken.has(plain(name))) ?? `n${all.length + 1}`;
}

/** Strips accents and case, to avoid suggesting a name that looks like an existing one. @param {string} name */
function plain(name) {
  return name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
}
