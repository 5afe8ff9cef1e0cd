/**
 * Forms for the protocol's parameters and the network's options. A change is sent as a script line.
 */

import { h, keep, once, setAttribute, setText } from '../../../viewer/dom.js';

/** @typedef {import('../../engine/messages.js').Param} Param */
/** @typedef {import('../commands.js').Send} Send */

/** The network options that have a slider. A real-time bus has no others. */
const SLIDERS = ['latency', 'jitter', 'loss'];
/** The sliders' discrete values. */
const TIMES_MS = [0, 1, 2, 5, 10, 20, 50, 100, 150, 200, 300, 400, 500, 750, 1000, 2000];
const PERCENTS = [0, 1, 2, 5, 10, 20, 30, 50, 75, 100];

/**
 * @param {HTMLElement} host
 * @param {{params: Param[], word: 'param' | 'network'}} data
 * @param {Send} send
 */
export function renderParams(host, { params, word }, send) {
  keep(
    host,
    params,
    (param) => param.id,
    (param) => makeParam(param, word, send),
    (item, param) => {
      once(item, param.value, () => {
        /** @type {HTMLInputElement | HTMLSelectElement} */ (item.querySelector('input, select')).value = param.value;
        // Most values include their unit.
        setText(/** @type {Element} */ (item.lastElementChild), /^[\d.]+$/.test(param.value) ? param.unit : '');
      });
    },
  );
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
    { class: 'param', title: param.help, 'data-simulated': word === 'network' && !SLIDERS.includes(param.id) },
    h('span', { text: param.title }),
    field,
    h('span', { class: 'param-unit' }),
  );
}

/**
 * @param {HTMLElement} host
 * @param {Param[]} network - all network options
 * @param {Send} send
 */
export function renderNetworkSliders(host, network, send) {
  keep(
    host,
    network.filter(({ id }) => SLIDERS.includes(id)),
    ({ id }) => id,
    (param) => makeSlider(param, send),
    (item, param) =>
      once(item, param.value, () => {
        const slider = /** @type {HTMLInputElement} */ (item.querySelector('input'));
        const [, number = '', unit = ''] = /^([\d.]+)(.*)$/.exec(param.value) ?? [];
        const amount = Number(number) * ({ s: 1000, min: 60_000, h: 3_600_000 }[unit] ?? 1);
        slider.value = String(stopsOf(param).findLastIndex((stop) => stop <= amount));
        showValue(item, amount === 0 ? `0 ${param.unit}` : `${number} ${unit}`);
      }),
  );
}

/** @param {Param} param */
function stopsOf({ unit }) {
  return unit === '%' ? PERCENTS : TIMES_MS;
}

/** @param {HTMLElement} item @param {string} text */
function showValue(item, text) {
  setText(/** @type {Element} */ (item.lastElementChild), text);
  setAttribute(/** @type {Element} */ (item.querySelector('input')), 'aria-valuetext', text);
}

/** @param {Param} param @param {Send} send */
function makeSlider(param, send) {
  const { id, title, help, unit } = param;
  const stops = stopsOf(param);
  const slider = h('input', { type: 'range', name: id, max: stops.length - 1, 'aria-label': title });
  const item = h('div', { class: 'range', title: help }, h('span', { text: title }), slider, h('span'));
  slider.addEventListener('input', () => showValue(item, `${stops[slider.valueAsNumber]} ${unit}`));
  slider.addEventListener('change', () => {
    // If the change is refused, the next draw must restore the old value.
    delete item.dataset['drawn'];
    send(`network ${id}=${stops[slider.valueAsNumber]}${unit}`);
  });
  // Elsewhere in the lab these keys step through the run.
  slider.addEventListener('keydown', (event) => /^(Arrow|Home|End)/.test(event.key) && event.stopPropagation());
  return item;
}
