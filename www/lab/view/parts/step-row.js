/**
 * One row of the steps of a failure. It holds all that its step does; the style sheet shows `when-open` in the selected
 * row and in print, and `when-closed` otherwise.
 */

import { h } from '../../../viewer/dom.js';
import { chip } from '../../../viewer/parts/chip.js';
import { textWidth } from '../../../viewer/parts/text-width.js';

/** @typedef {import('../../text/step-text.js').StepRow} StepRow */
/** @typedef {StepRow['changes'][number]} Change */

/** What a change needs besides its words, in em: the arrow, the padding and the gap. */
const CHANGE_EM = 3;

/**
 * How many changes a closed row shows: those that fit on one line, and in any case those that the property reads.
 * @param {Change[]} changes - those that it reads are first
 * @param {number} roomEm
 */
export function changesShown(changes, roomEm) {
  let usedEm = 0;
  const hidden = changes.findIndex(({ name, brief, isRead }, index) => {
    usedEm += textWidth(name + brief.before + brief.after) + CHANGE_EM;
    return index > 0 && !isRead && usedEm > roomEm;
  });
  return hidden < 0 ? changes.length : hidden;
}

/**
 * @param {StepRow} row
 * @param {{lanes: string[], labels: Map<string, string>, failure: number | undefined, isAboutAnswers: boolean,
 *   roomEm: number}} context
 */
export function stepRow(row, { lanes, labels, failure, isAboutAnswers, roomEm }) {
  const { step, number, time, changes } = row;
  const label = `${number ? `Step ${number}` : 'Start state'}: ${row.sentence}`;
  const go = h('button', { type: 'button', class: 'step-go', tabindex: -1, 'aria-label': label, text: number || '–' });
  const disc = step.node === '' ? null : chip(step.node, labels);
  disc?.style.setProperty('--lane', String(lanes.indexOf(step.node)));
  const shown = changesShown(changes, roomEm);
  const cells = changes.map((change, index) => changeOf(change, index < shown));
  if (shown < changes.length) cells.push(h('small', { class: 'when-closed', text: `+${changes.length - shown}` }));
  const classes = `step is-${step.input.kind}${step.frame === failure ? ' is-failure' : ''}${row.kinds ? '' : ' is-silent'}`;
  return h(
    'div',
    { role: 'row', class: classes, 'data-frame': step.frame },
    h('div', { role: 'rowheader', class: 'step-number' }, go, time && h('small', { text: time })),
    h('div', { role: 'cell', class: 'step-node' }, disc),
    inputOf(row),
    h(
      'div',
      { role: 'cell', class: 'step-effects' },
      cells.length > 0 && h('div', { class: 'step-changes' }, ...cells),
      row.repeats && h('b', { text: row.repeats }),
      step.notes.length > 0 && h('p', { class: 'step-notes', text: step.notes.join(' ') }),
      ...step.replies.map((text) =>
        h(
          'p',
          { class: row.isReplyMinor ? 'when-open' : isAboutAnswers && 'step-answer' },
          'Answers ',
          h('b', { text }),
        ),
      ),
      ...row.messages.map((text) => h('p', { class: 'step-sent when-open', text: `Sends ${text}` })),
    ),
    h('div', { role: 'cell', class: 'step-sends' }, ...breakable(row.kinds)),
  );
}

/** @param {StepRow} row */
function inputOf({ step: { input }, fields, sent }) {
  const { kind, name, text } = input;
  const at = kind === 'message' ? text.indexOf(name) : text.lastIndexOf(name);
  const words = name && at >= 0 ? [text.slice(0, at), h('b', { text: name }), text.slice(at + name.length)] : [text];
  const details = [fields && h('span', { text: fields }), fields && sent && '\u00a0· ', sent.replaceAll(' ', '\u00a0')];
  return h(
    'div',
    { role: 'cell', class: 'step-input' },
    h('p', {}, ...words),
    (fields || sent) && h('small', { class: 'step-fields' }, ...details),
  );
}

/** @param {Change} change @param {boolean} isAlwaysShown */
function changeOf({ name, whole, brief, isViolating }, isAlwaysShown) {
  /** @param {Change['whole']} values @param {string} [when] */
  const valuesOf = ({ before, after }, when) => h('span', { class: when }, `${before} → `, h('b', { text: after }));
  return h(
    'span',
    { class: `step-change${isViolating ? ' is-violating' : ''}${isAlwaysShown ? '' : ' when-open'}` },
    h('i', { text: name }),
    ' ',
    ...(brief === whole ? [valuesOf(whole)] : [valuesOf(brief, 'when-closed'), valuesOf(whole, 'when-open')]),
    isViolating && h('span', { class: 'visually-hidden', text: ' (violation)' }),
  );
}

/** Lets a name such as RequestVoteResponse wrap between its words. @param {string} text */
function breakable(text) {
  return text.split(/(?=\p{Lu}\p{Ll})/u).flatMap((word) => [word, h('wbr')]);
}
