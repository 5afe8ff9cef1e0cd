/**
 * Parameters of the protocol or options of the network: values come in, a small form goes out; a changed value is a
 * script's line.
 */

import { button, h, keep, once, setAttribute, setText, show } from './dom.js';

/** @typedef {import('../engine/messages.js').Param} Param */
/** @typedef {import('./dom.js').Send} Send */

/** Networks that one press sets, and their latencies. */
const NETWORKS = { LAN: '1ms', city: '20ms', world: '150ms', slow: '400ms' };

/**
 * @param {HTMLElement} host
 * @param {{params: Param[], word: 'param' | 'network', isInteractive: boolean}} data
 * @param {Send} send
 */
export function renderParams(host, { params, word, isInteractive }, send) {
  if (!host.firstChild)
    host.replaceChildren(
      h('p', { class: 'help', text: 'None.' }),
      h('p', { class: 'buttons networks' }),
      h('div', { class: 'params' }),
    );
  const [none, networks, list] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!none || !networks || !list) return;
  show(none, params.length === 0);
  const latency = word === 'network' && isInteractive ? params.find(({ id }) => id === 'latency') : undefined;
  show(networks, latency !== undefined);
  keep(
    networks,
    latency ? Object.entries(NETWORKS) : [],
    ([name]) => name,
    ([name, value]) => button(send, `network latency=${value}`, { class: 'tiny', text: `${name} ${value}` }),
    (item, [, value]) => setAttribute(item, 'aria-pressed', String(value === latency?.value)),
  );
  keep(
    list,
    params,
    (param) => param.id,
    (param) => makeParam(param, word, send),
    (item, param) => {
      once(item, `${param.value}${isInteractive}`, () => {
        const field = /** @type {HTMLInputElement | HTMLSelectElement} */ (item.querySelector('input, select'));
        field.value = param.value;
        field.disabled = !isInteractive;
        // Most values carry their unit.
        setText(/** @type {Element} */ (item.querySelector('.unit')), /^[\d.]+$/.test(param.value) ? param.unit : '');
      });
    },
  );
}

/**
 * How slow the network is, and the others that can be chosen.
 * @param {HTMLElement} host - a label
 * @param {Param[]} network - its options
 * @param {Send} send
 */
export function renderNetworkChip(host, network, send) {
  const latency = network.find(({ id }) => id === 'latency')?.value ?? '';
  show(host, latency !== '');
  once(host, latency, () => {
    const select = host.querySelector('select') ?? h('select');
    if (!host.firstChild) {
      select.addEventListener('change', () => send(`network latency=${select.value}`));
      host.append('Network ', select);
    }
    const all = Object.values(NETWORKS).includes(latency) ? NETWORKS : { ...NETWORKS, custom: latency };
    select.replaceChildren(
      ...Object.entries(all).map(([name, value]) => h('option', { value, text: `${name} ${value}` })),
    );
    select.value = latency;
  });
}

/**
 * @param {Param} param
 * @param {string} word
 * @param {Send} send
 */
function makeParam(param, word, send) {
  const field =
    param.choices.length > 0
      ? h('select', {}, ...param.choices.map((choice) => h('option', { value: choice, text: choice })))
      : h('input', { type: 'text', inputmode: 'decimal', size: 7, autocomplete: 'off' });
  field.addEventListener('change', () => {
    const value = field.value.trim();
    if (value !== '') send(`${word} ${param.id}=${/^[\d.]+$/.test(value) ? value + param.unit : value}`);
  });
  return h(
    'label',
    { class: 'param', title: param.help },
    h('span', { text: param.title }),
    field,
    h('span', { class: 'unit' }),
  );
}
