/**
 * One record of a byte stream: the piece that is in flight between two nodes, and the record as its reader sees it.
 */

import { h } from '../../../viewer/dom.js';

/** @typedef {Extract<import('../../engine/messages.js').Diagram['body'], {kind: 'wire'}>} Wire */
/** @typedef {Wire['fields'][number]} Span */
/**
 * A box of the strip: one byte, or the rest of a long field.
 * @typedef {{start: number, length: number, byte: number | undefined, isBody: boolean}} Box
 */

/** How many boxes the fields of a record's body share. */
const BODY_BOXES = 13;
/** How many boxes a piece in flight has at most. */
const FLYING_BOXES = 20;

/** @param {Span} span @param {number} most @returns {Box[]} */
function boxesOf({ start, length, bytes, isBody }, most) {
  const single = length <= most ? length : most - 1;
  const boxes = Array.from({ length: single }, (_, place) => ({
    start: start + place,
    length: 1,
    byte: bytes[place],
    isBody,
  }));
  return single === length
    ? boxes
    : [...boxes, { start: start + single, length: length - single, byte: undefined, isBody }];
}

/** @param {Box} box @param {'read' | 'flying' | 'awaited'} state */
function byteBox({ length, byte, isBody }, state) {
  const box = h('i', { class: `byte ${isBody ? 't2' : 't3'} ${state}`, title: length > 1 && `${length} more bytes` });
  if (length > 1) box.append(h('b', { text: '…' }));
  if (byte === undefined || state === 'awaited') return box;
  if (isBody && byte >= 0x20 && byte < 0x7f)
    box.append(h('b', { text: byte === 0x20 ? '␣' : String.fromCharCode(byte) }));
  box.append(h('code', { text: byte.toString(16).padStart(2, '0') }));
  return box;
}

/** @param {Wire} wire */
export function wireDiagram({ from, to, received, fields, pieces }) {
  const end = (/** @type {[string, string]} */ [name, state], /** @type {string} */ part) =>
    h(
      'div',
      { class: 'wire-end' },
      h('span', {}, h('b', { text: name }), ' ', h('small', { text: state })),
      ` ${part}`,
    );
  const place = pieces.findIndex(({ start }) => start >= received);
  const flying = pieces[place];
  const bodyStart = fields.find(({ isBody }) => isBody)?.start ?? Infinity;
  const byteAt = (/** @type {number} */ at) => {
    const field = fields.findLast(({ start }) => start <= at);
    return field?.bytes[at - field.start];
  };
  const onWire = (flying ? boxesOf(flying, FLYING_BOXES) : []).map((box) =>
    byteBox(
      { ...box, byte: box.length > 1 ? undefined : (box.byte ?? byteAt(box.start)), isBody: box.start >= bodyStart },
      'flying',
    ),
  );
  const words = flying
    ? `piece ${place + 1} · ${flying.length} ${flying.length === 1 ? 'byte' : 'bytes'} in flight`
    : 'nothing in flight';
  const pipe = h(
    'div',
    { class: flying ? 'pipe busy' : 'pipe' },
    h('p', { text: words }),
    h('div', { 'aria-hidden': true }, ...onWire),
  );

  const bodyFields = fields.filter(({ isBody }) => isBody).length;
  const boxes = fields.flatMap((field) =>
    boxesOf(field, field.isBody ? Math.floor(BODY_BOXES / bodyFields) : BODY_BOXES),
  );
  const strip = h('div', { class: 'record' });
  strip.style.setProperty('--boxes', String(boxes.length));
  /** A bracket over the boxes that start within a span. @param {Span} span @param {string} className */
  const bracket = ({ label, start, length }, className) => {
    const isInside = (/** @type {Box} */ box) => box.start >= start && box.start < start + length;
    if (!boxes.some(isInside)) return [];
    const element = h('span', { class: className, text: label });
    element.style.gridColumn = `${boxes.findIndex(isInside) + 1} / ${boxes.findLastIndex(isInside) + 2}`;
    return [element];
  };
  strip.append(
    ...fields.flatMap((field) => bracket(field, `field ${field.isBody ? 't2' : 't3'}`)),
    ...boxes.map((box) => byteBox(box, box.start + box.length <= received ? 'read' : 'awaited')),
    ...pieces.flatMap((piece) => bracket(piece, 'piece')),
  );
  return [h('div', { class: 'wire' }, end(from, 'sender'), pipe, end(to, 'receiver')), strip];
}
