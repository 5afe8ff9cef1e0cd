/**
 * A matrix of the links between the nodes, in which each direction can be cut or given its own latency and loss.
 */

import { h, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} LinksData
 * @property {string[]} names
 * @property {{from: string, to: string}[]} cuts
 * @property {Map<string, LinkOptions>} own - the per-link overrides, keyed by "a -> b"
 * @property {LinkOptions} usual - the options of all other links
 */

/** Values in script syntax: "20ms", "5%". @typedef {{latency: string, loss: string}} LinkOptions */

/** A larger matrix would be unusable. */
const LINK_NODES_MAX = 12;
/** A longer name is wider than its column. */
const UPRIGHT_CHARS_MAX = 4;

/**
 * @param {HTMLElement} host
 * @param {LinksData} data
 * @param {Send} send
 */
export function renderLinks(host, data, send) {
  const { names, cuts } = data;
  const signature = names.join('|');
  if (host.dataset['names'] !== signature) {
    host.dataset['names'] = signature;
    host.replaceChildren(linkTable(names, send), linkForm(host, send));
  }
  for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (host.querySelectorAll('td input'))) {
    const isUp = !cuts.some((cut) => cut.from === field.dataset['from'] && cut.to === field.dataset['to']);
    if (field.checked !== isUp) field.checked = isUp;
  }
  for (const way of /** @type {NodeListOf<HTMLElement>} */ (host.querySelectorAll('td .way'))) drawWay(way, data);
}

/**
 * Reads the per-link options from the active faults.
 * @param {import('../../engine/messages.js').ScriptAction[]} faults - the active ones
 * @param {{id: string, value: string}[]} network - the options of all links
 * @returns {Pick<LinksData, 'own' | 'usual'>}
 */
export function linkOptions(faults, network) {
  const ofAll = (/** @type {string} */ id) => network.find((param) => param.id === id)?.value ?? '0';
  const usual = { latency: ofAll('latency'), loss: ofAll('loss') };
  /** @type {Map<string, LinkOptions>} */
  const own = new Map();
  for (const { verb, subject, target, settings } of faults)
    if (verb === 'link') own.set(`${subject} -> ${target}`, { ...usual, ...Object.fromEntries(settings) });
  return { own, usual };
}

/**
 * Shows the latency of one direction, and its loss if there is any.
 * @param {HTMLElement} way
 * @param {LinksData} data
 */
function drawWay(way, { own, usual }) {
  const name = way.dataset['way'] ?? '';
  const { latency, loss } = own.get(name) ?? usual;
  const isLossy = Number.parseFloat(loss) > 0;
  setText(way, isLossy ? `${latency} ${loss}` : latency);
  way.classList.toggle('own', own.has(name));
  setAttribute(way, 'aria-label', `${name}: latency ${latency}, loss ${loss}. Change it`);
  Object.assign(way.dataset, { latency, loss });
}

/**
 * The form that changes one direction or both. A click in the matrix fills it.
 * @param {HTMLElement} host
 * @param {Send} send
 */
function linkForm(host, send) {
  const field = (/** @type {string} */ name) => h('input', { type: 'text', name, size: 6, autocomplete: 'off' });
  const [latency, loss, both] = [field('latency'), field('loss'), h('input', { type: 'checkbox' })];
  const legend = h('legend');
  const reset = h('button', { type: 'button', class: 'link', text: 'Reset' });
  const form = h(
    'form',
    { class: 'link-form', 'data-simulated': true, hidden: true },
    h(
      'fieldset',
      {},
      legend,
      h('label', {}, 'Latency ', latency),
      h('label', {}, 'Loss ', loss),
      h('label', {}, both, ' both ways'),
      h('button', { class: 'button', text: 'Apply' }),
      reset,
    ),
  );
  const ways = () => (form.dataset['way'] ?? '').replace('->', both.checked ? '-' : '->');
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    send(`link ${ways()} latency=${latency.value.trim()} loss=${loss.value.trim()}`);
  });
  reset.addEventListener('click', () => send(`link ${ways()} default`));
  host.addEventListener('click', ({ target }) => {
    const way = /** @type {HTMLElement | null} */ (/** @type {Element} */ (target).closest('.way'));
    if (!way) return;
    form.dataset['way'] = way.dataset['way'];
    setText(legend, `Link ${way.dataset['way']?.replace('->', '→')}`);
    latency.value = way.dataset['latency'] ?? '';
    loss.value = way.dataset['loss'] ?? '';
    show(form, true);
    latency.select();
  });
  return form;
}

/**
 * @param {string[]} names
 * @param {Send} send
 */
function linkTable(names, send) {
  if (names.length > LINK_NODES_MAX)
    return h('p', {
      class: 'help',
      text:
        `The link matrix is limited to ${LINK_NODES_MAX} nodes. ` +
        'In a script, “cut a -> b” and “heal a -> b” work for any number.',
    });
  const isTurned = names.some((name) => name.length > UPRIGHT_CHARS_MAX);
  const head = h(
    'tr',
    {},
    h('th', { scope: 'col', text: 'From / to' }),
    ...names.map((name) => h('th', { scope: 'col' }, h('span', { class: isTurned && 'turned-name', text: name }))),
  );
  const rows = names.map((from) =>
    h(
      'tr',
      {},
      h('th', { scope: 'row', text: from }),
      ...names.map((to) => {
        const cell = h('td');
        if (from === to) return cell;
        const field = h('input', {
          type: 'checkbox',
          checked: true,
          'data-from': from,
          'data-to': to,
          'aria-label': `link from ${from} to ${to} works`,
        });
        field.addEventListener('change', () => send(`${field.checked ? 'heal' : 'cut'} ${from} -> ${to}`));
        cell.append(field, h('button', { type: 'button', class: 'way tiny', 'data-way': `${from} -> ${to}` }));
        return cell;
      }),
    ),
  );
  return h(
    'div',
    { class: 'scroller' },
    h(
      'table',
      { class: 'pairs links' },
      h('caption', { text: 'Untick a link to cut it. Click a latency to change it.' }),
      h('thead', {}, head),
      h('tbody', {}, ...rows),
    ),
  );
}
