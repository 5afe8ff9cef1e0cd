/**
 * Faults that stand until somebody takes them back, and small forms that set more of them: what stands and the names
 * come in, lines of a script go out.
 */

import { button, h, keep, onPress, setText, show } from './dom.js';

/** @typedef {import('./dom.js').Send} Send */
/** @typedef {import('../engine/messages.js').StandingFault} StandingFault */

/**
 * @typedef {object} FaultsData
 * @property {StandingFault[]} standing
 * @property {string[]} names - of the nodes that have not left
 * @property {string[]} up - of those that run
 * @property {string[]} down - of those that have crashed or left
 * @property {string[]} kinds - of messages
 * @property {string[]} params - ids of the protocol's parameters
 * @property {boolean} isInteractive
 */

/**
 * A blank of a form: one of some words, or a text that stands there to begin with. `label` tells what it is. `none` is
 * what is shown for the word that adds nothing to the line. A text with a `hint` may stay empty; what is typed follows
 * `before`.
 * @typedef {{label: string, words: string[], none?: string}} Choice
 * @typedef {{label: string, text: string, size?: number, hint?: string, before?: string}} Text
 * @typedef {Choice | Text} Blank
 */
/** @typedef {{title: string, help: string, parts: (string | Blank)[]}} Form */

/** How a crash can take more than what is in memory. */
const CRASHES = ['losing 1 write', 'losing 2 writes', 'losing 1 flush', 'losing 2 flushes', 'tearing a flush'];
const LINK_OPTIONS = ['latency', 'loss', 'jitter', 'duplication', 'reordering', 'connect', 'dial-timeout'];

/** A number behind “nth”, or nothing. */
const NTH = { label: 'which of them, like 3', text: '', size: 2, hint: '1', before: 'nth ' };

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
      help: 'One way (->) or both (-): how late, how lossy it is from now on.',
      parts: [
        'link ',
        blank('from', names),
        ' ',
        { label: 'way', words: ['->', '-'] },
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
      help:
        'Each that is sent from now on, or the next alone, is lost or arrives twice. ' +
        'With a 3 behind it, “next” is the third.',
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
      title: 'Late messages',
      help:
        'Each that is sent from now on, or the next alone, arrives so much later. ' +
        'With a 3 behind it, “next” is the third.',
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
      help: 'A disk that lied: its last writes, or whole steps, or half a step are gone.',
      parts: ['crash ', node, ' ', { label: 'how', words: CRASHES }],
    },
    {
      title: 'Crash in a step',
      help: 'In the middle of the next step that sends so many messages; 0 is before the first.',
      parts: ['crash ', node, ' after ', { label: 'how many', text: '1', size: 2 }, ' messages'],
    },
    {
      title: 'Slow disk',
      help: 'What a node says waits until what it wrote is safe; a crash takes the rest.',
      parts: [
        'disk latency=',
        { label: 'time', text: '100ms', size: 6 },
        ' ',
        { label: 'whose', words: [...names.map((name) => `at ${name}`), ''], none: 'of all nodes' },
      ],
    },
    {
      title: 'Damaged disk',
      help: 'A write turns out bad; a checksum finds it at the next start.',
      parts: ['corrupt ', node, ' ', { ...NTH, label: 'which from the last, like 2' }],
    },
    {
      title: 'Start again',
      help: 'From its disk, through a member: so a node that has left or lost its disk joins again.',
      parts: ['restart ', { label: 'node', words: down }, ' through ', { label: 'member', words: up }],
    },
    {
      title: 'Clock',
      help: 'How fast the node’s timers run; 100% is right.',
      parts: ['clock ', node, ' ', { label: 'speed', text: '150%', size: 5 }],
    },
    {
      title: 'Parameter',
      help: 'A value for one node alone.',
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
      title: 'Faults at random',
      help:
        'From a seed, for a time; then all is mended. ' +
        'Without more words crashes, cuts, pauses and lost messages take turns.',
      parts: [
        'chaos seed=',
        { label: 'seed', text: '7', size: 4 },
        ' ',
        { label: 'how often what, like crash=4 cut=2', text: '', size: 14, hint: 'crash=4 cut=2' },
        ' for ',
        { label: 'for', text: '10s', size: 5 },
      ],
    },
  ];
}

/**
 * The line of a form with its blanks filled.
 * @param {Form['parts']} parts
 * @param {string[]} values - one for each blank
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
      h('p', { class: 'help', text: 'No fault stands.' }),
      h('ul', { class: 'standing-faults' }),
      h('div', { class: 'fault-forms' }),
    );
  const [none, list, forms] = /** @type {HTMLElement[]} */ ([...host.children]);
  if (!none || !list || !forms) return;
  show(none, data.standing.length === 0);
  keep(
    list,
    data.standing,
    (fault) => fault.words,
    () => h('li', {}, h('code', {}), ' ', button(send, '', { class: 'tiny' })),
    (item, fault) => {
      const [words, back] = /** @type {HTMLElement[]} */ ([...item.children]);
      if (!words || !back) return;
      setText(words, fault.words);
      setText(back, fault.undo.startsWith('flush ') ? 'now' : 'take back');
      back.title = fault.undo;
      show(back, data.isInteractive && fault.undo !== '');
      if (fault.undo !== '') onPress(back, send, fault.undo);
    },
  );
  const signature = [data.names, data.up, data.down, data.kinds, data.params, data.isInteractive].join('|');
  if (forms.dataset['drawn'] === signature) return;
  forms.dataset['drawn'] = signature;
  forms.replaceChildren(...(data.isInteractive ? formsOf(data).map((form) => drawForm(form, send)) : []));
}

/**
 * @param {Form} form
 * @param {Send} send
 */
function drawForm({ title, help, parts }, send) {
  /** @type {(HTMLInputElement | HTMLSelectElement)[]} */
  const fields = [];
  const drawn = h('form', { class: 'request', title: help }, h('span', { class: 'request-title', text: title }));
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
    fields.push(field);
    drawn.append(field);
  }
  // Two nodes of a link that differ to begin with.
  const ends = fields.filter(
    (field) => field instanceof HTMLSelectElement && /: to$/.test(field.getAttribute('aria-label') ?? ''),
  );
  for (const end of ends)
    if (end instanceof HTMLSelectElement && end.options[0]?.value !== 'any' && end.options.length > 1)
      end.selectedIndex = 1;
  drawn.append(h('button', { type: 'submit', class: 'quiet', text: 'Send', 'aria-label': `${title}: send` }));
  drawn.addEventListener('submit', (event) => {
    event.preventDefault();
    send(
      /** @type {import('./dom.js').Command} */ (
        lineOf(
          parts,
          fields.map((field) => field.value),
        )
      ),
    );
  });
  return drawn;
}
