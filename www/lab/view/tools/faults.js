/**
 * The list of active faults, and forms that inject the less common ones. Each form fills in a script line.
 */

import { button, h, keep, onPress, setText, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {import('../../engine/messages.js').ActiveFault} ActiveFault */

/**
 * @typedef {object} FaultsData
 * @property {(ActiveFault & {undoVerb: string})[]} active
 * @property {string[]} names - the nodes that have not left
 * @property {string[]} up - the running nodes
 * @property {string[]} down - the nodes that have crashed or left
 * @property {string[]} kinds - the message kinds
 * @property {string[]} params - ids of the protocol's parameters
 */

/**
 * A field of a form: a choice of words, or a text with an initial value. `none` labels the choice that adds nothing to
 * the line. A text with a `hint` is optional; if it is filled in, `before` precedes it.
 * @typedef {{label: string, words: string[], none?: string}} Choice
 * @typedef {{label: string, text: string, size?: number, hint?: string, before?: string}} Text
 * @typedef {Choice | Text} Blank
 */
/** @typedef {{title: string, help: string, parts: (string | Blank)[], isReal?: boolean}} Form - `isReal`: real-time nodes have it too */

/** The ways in which a crash can also damage the disk. */
const CRASHES = ['losing 1 write', 'losing 2 writes', 'losing 1 flush', 'losing 2 flushes', 'tearing a flush'];
const LINK_OPTIONS = ['latency', 'loss', 'jitter', 'duplication', 'reordering', 'connect', 'dial-timeout'];

/** An optional `nth N` argument. */
const NTH = { label: 'which one, such as 3', text: '', size: 2, hint: '1', before: 'nth ' };

/** @param {string} label @param {string[]} words */
const blank = (label, words) => ({ label, words });

/**
 * @param {FaultsData} data
 * @returns {Form[]}
 */
export function formsOf(data) {
  return [...formsOfLinks(data), ...formsOfMachines(data)].filter((form) =>
    form.parts.every((part) => typeof part === 'string' || !('words' in part) || part.words.length > 0),
  );
}

/**
 * @param {FaultsData} data
 * @returns {Form[]}
 */
function formsOfLinks({ names, kinds }) {
  const any = (/** @type {string} */ label) => blank(label, ['any', ...names]);
  const which = blank('which', ['every', 'next']);
  const kind = blank('kind of message', [...kinds, 'dial', 'accept', 'close']);
  return [
    {
      title: 'One link',
      help: 'Sets an option of one direction (->) or both (-).',
      parts: [
        'link ',
        blank('from', names),
        ' ',
        { label: 'direction', words: ['->', '-'] },
        ' ',
        blank('to', names),
        ' ',
        { label: 'option', words: LINK_OPTIONS },
        '=',
        { label: 'value', text: '300ms', size: 6 },
      ],
    },
    {
      title: 'Messages',
      help: 'Drops or duplicates every matching message, or only the next or nth one.',
      parts: [
        { label: 'what', words: ['drop', 'duplicate'] },
        ' ',
        which,
        ' ',
        kind,
        ' ',
        any('from'),
        ' -> ',
        any('to'),
        ' ',
        NTH,
      ],
    },
    {
      title: 'Delay messages',
      help: 'Delays every matching message, or only the next or nth one.',
      parts: [
        'delay ',
        which,
        ' ',
        kind,
        ' ',
        any('from'),
        ' -> ',
        any('to'),
        ' by ',
        { label: 'by', text: '2s', size: 5 },
        ' ',
        NTH,
      ],
    },
  ];
}

/**
 * @param {FaultsData} data
 * @returns {Form[]}
 */
function formsOfMachines({ names, up, down, params }) {
  const node = blank('node', names);
  return [
    {
      title: 'Crash',
      help: 'The node crashes, and its disk loses writes that it had acknowledged.',
      parts: ['crash ', node, ' ', { label: 'how', words: CRASHES }],
    },
    {
      title: 'Crash in a step',
      help: 'The node crashes in its next step, after sending this many messages.',
      parts: ['crash ', node, ' after ', { label: 'how many', text: '1', size: 2 }, ' messages'],
    },
    {
      title: 'Slow disk',
      help: 'Messages wait until the writes before them are durable. A crash loses pending writes.',
      parts: [
        'disk latency=',
        { label: 'time', text: '100ms', size: 6 },
        ' ',
        { label: 'node', words: [...names.map((name) => `at ${name}`), ''], none: 'at all nodes' },
      ],
    },
    {
      title: 'Corrupt disk',
      help: 'Corrupts a write. A checksum detects it at the next restart.',
      parts: ['corrupt ', node, ' ', { ...NTH, label: 'which write from the end, such as 2' }],
    },
    {
      title: 'Rejoin',
      isReal: true,
      help: 'Restarts a node that has left or lost its disk, and joins it through a member.',
      parts: ['restart ', { label: 'node', words: down }, ' through ', { label: 'member', words: up }],
    },
    {
      title: 'Clock',
      help: 'The rate of the node’s clock; 100% is accurate.',
      parts: ['clock ', node, ' ', { label: 'speed', text: '150%', size: 5 }],
    },
    {
      title: 'Parameter',
      help: 'Overrides a parameter at one node.',
      parts: [
        'param ',
        { label: 'parameter', words: params },
        '=',
        { label: 'value', text: '', size: 6 },
        ' at ',
        node,
      ],
    },
    {
      title: 'Chaos',
      help: 'Injects random faults for a while, then heals them. By default: crashes, cuts, pauses and message loss.',
      parts: [
        'chaos seed=',
        { label: 'seed', text: '7', size: 4 },
        ' ',
        { label: 'weights, such as crash=4 cut=2', text: '', size: 14, hint: 'crash=4 cut=2' },
        ' for ',
        { label: 'for', text: '10s', size: 5 },
      ],
    },
  ];
}

/**
 * Builds a form's script line from its field values.
 * @param {Form['parts']} parts
 * @param {string[]} values - one per field
 */
export function lineOf(parts, values) {
  let next = 0;
  return parts
    .map((part) => {
      if (typeof part === 'string') return part;
      const value = (values[next++] ?? '').trim();
      return 'before' in part && value !== '' ? `${part.before}${value}` : value;
    })
    .join('')
    .replace(/\s+/g, ' ')
    .trim();
}

/**
 * @param {HTMLElement} host
 * @param {FaultsData} data
 * @param {Send} send
 */
export function renderFaults(host, data, send) {
  if (!host.firstChild)
    host.replaceChildren(
      h('p', { class: 'help', text: 'No active faults.' }),
      h('ul', { class: 'active-faults' }),
      h('div', { class: 'fault-forms' }),
    );
  const [none, list, forms] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!none || !list || !forms) return;
  show(none, data.active.length === 0);
  keep(
    list,
    data.active,
    (fault) => fault.words,
    () => h('li', {}, h('code', {}), ' ', button(send, '', { class: 'tiny' })),
    (item, fault) => {
      const [words, back] = /** @type {HTMLElement[]} */ ([...item.children]);
      if (!words || !back) return;
      setText(words, fault.words);
      setText(back, fault.undoVerb === 'flush' ? 'Flush now' : 'Undo');
      back.title = fault.undo;
      show(back, fault.undo !== '');
      if (fault.undo !== '') onPress(back, send, fault.undo);
    },
  );
  const signature = [data.names, data.up, data.down, data.kinds, data.params].join('|');
  if (forms.dataset['drawn'] === signature) return;
  forms.dataset['drawn'] = signature;
  forms.replaceChildren(...formsOf(data).map((form) => drawForm(form, send)));
}

/**
 * @param {Form} form
 * @param {Send} send
 */
function drawForm({ title, help, parts, isReal }, send) {
  /** @type {(HTMLInputElement | HTMLSelectElement)[]} */
  const fields = [];
  const drawn = h(
    'form',
    { class: 'request', title: help, 'data-simulated': !isReal },
    h('span', { class: 'request-title', text: title }),
  );
  for (const part of parts) {
    if (typeof part === 'string') {
      if (part.trim() !== '') drawn.append(h('span', { class: 'between', text: part.trim() }));
      continue;
    }
    const label = `${title}: ${part.label}`;
    const field =
      'words' in part
        ? h(
            'select',
            { 'aria-label': label },
            ...part.words.map((word) => h('option', { value: word, text: word || part.none })),
          )
        : h('input', {
            type: 'text',
            size: part.size ?? 8,
            value: part.text,
            required: part.hint === undefined,
            'aria-label': label,
            placeholder: part.hint ?? '',
            autocomplete: 'off',
          });
    // The two ends of a link start out different.
    if (part.label === 'to' && 'words' in part && part.words[0] !== 'any' && part.words[1]) field.value = part.words[1];
    fields.push(field);
    drawn.append(field);
  }
  drawn.append(h('button', { type: 'submit', class: 'button', text: 'Apply', 'aria-label': `${title}: apply` }));
  drawn.addEventListener('submit', (event) => {
    event.preventDefault();
    send(
      /** @type {import('../commands.js').Command} */ (
        lineOf(
          parts,
          fields.map((field) => field.value),
        )
      ),
    );
  });
  return drawn;
}
