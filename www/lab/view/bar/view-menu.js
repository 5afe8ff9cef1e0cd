/**
 * The View menu: the views of a run, its columns, and how it is played.
 */

import { button, checkbox, h, keep, onPress, setAttribute, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */

/**
 * @typedef {object} ViewMenuData
 * @property {{id: import('../commands.js').Tab, title: string, isShown: boolean}[]} views
 * @property {boolean} hasColumns
 * @property {string} otherTables - the title of the switch between the main tables and all; '' if there is no choice
 * @property {'key' | 'all'} unit
 * @property {number} speed
 * @property {{value: number, words: string}[]} speeds
 * @property {boolean} canPause - pause conditions are offered
 * @property {boolean} isToRun - the scenario has not been run to its end
 */

const PAUSES = /** @type {const} */ ([
  ['leader', 'A new leader'],
  ['commit', 'A commit'],
  ['failure', 'A failure'],
]);

/** @type {WeakMap<HTMLElement, ReturnType<typeof build>>} */
const menus = new WeakMap();

/**
 * @param {HTMLElement} host
 * @param {ViewMenuData} data
 * @param {Send} send
 */
export function renderViewMenu(host, data, send) {
  const parts = menus.get(host) ?? build(host, send);
  menus.set(host, parts);
  keep(
    parts.views,
    data.views,
    ({ id }) => id,
    ({ id, title }) => button(send, { do: 'tab', tab: id }, { class: 'offer', 'data-view': id, text: title }),
    (element, { isShown }) => setAttribute(element, 'aria-pressed', String(isShown)),
  );
  show(parts.columns, data.hasColumns);
  show(parts.tables, data.otherTables !== '');
  setText(parts.tables, data.otherTables);
  keep(
    parts.speed,
    data.speeds,
    ({ value }) => value,
    ({ value, words }) => h('option', { value: String(value), text: words }),
  );
  if (parts.speed.value !== String(data.speed)) parts.speed.value = String(data.speed);
  for (const segment of parts.units.children)
    setAttribute(segment, 'aria-pressed', String(segment.getAttribute('data-unit') === data.unit));
  show(parts.pauses, data.canPause);
  onPress(parts.finish, send, data.isToRun ? { do: 'finish' } : { do: 'seek', frame: Number.MAX_SAFE_INTEGER });
}

/** @param {HTMLElement} host @param {Send} send */
function build(host, send) {
  /** @param {import('../commands.js').PageCommand} command @param {string} name @param {string} [text] */
  const offer = (command, name, text) => button(send, command, { class: `offer ${name}`, text });
  const segment = (/** @type {'key' | 'all'} */ unit, /** @type {string} */ text) =>
    button(send, { do: 'unit', unit }, { 'data-unit': unit, text });
  const parts = {
    views: h('div', { class: 'offers', role: 'group', 'aria-label': 'Views' }),
    columns: offer({ do: 'column-menu' }, 'to-columns', 'Columns'),
    tables: offer({ do: 'all-tables' }, 'other-tables'),
    speed: h('select'),
    units: h(
      'div',
      { class: 'tabs unit', role: 'group', 'aria-label': 'Step through' },
      segment('key', 'Tables'),
      segment('all', 'Single steps'),
    ),
    pauses: h(
      'fieldset',
      {},
      h('legend', { class: 'label', text: 'Pause on' }),
      ...PAUSES.map(([pause, words]) =>
        checkbox(send, (isOn) => /** @type {const} */ ({ do: 'pause-on', pause, isOn }), { name: pause }, words),
      ),
    ),
    finish: offer({ do: 'finish' }, 'finish', 'Skip to the end'),
  };
  const { views, columns, tables, speed, units, pauses, finish } = parts;
  speed.addEventListener('change', () => send({ do: 'speed', speed: Number(speed.value) }));
  const search = offer({ do: 'find' }, 'find-button', 'Search this run');
  const start = offer({ do: 'seek', frame: 0 }, 'rewind', 'Go to the start');
  const keys = offer({ do: 'help' }, 'help-button', 'Keyboard shortcuts');
  host.prepend(
    h('div', {}, views, h('div', { class: 'offers' }, columns, tables, search)),
    h(
      'div',
      {},
      units,
      h('label', { class: 'speed' }, 'Speed ', speed),
      pauses,
      h('div', { class: 'offers' }, start, finish, keys),
    ),
  );
  return parts;
}
