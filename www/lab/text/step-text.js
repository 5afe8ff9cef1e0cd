/**
 * Words for the steps that a failure needs. A step has the number that the player gives it, so the numbers of
 * successive rows can have gaps.
 */

import { clock, count, grouped, list } from './format.js';

/** @typedef {import('../engine/shapes.js').FailureStep} FailureStep */
/** @typedef {import('../engine/shapes.js').StepChange} StepChange */
/** @typedef {ReturnType<typeof stepRows>[number]} StepRow */

/** If the two values of a change are longer than this together, it omits what they share. The state has all of it. */
const CHARS_MAX = { brief: 24, whole: 80 };
/** The brief form cuts an old value here, so that the new one stays in view. */
const BEFORE_CHARS_MAX = 20;
/** Where the items of a value start: at each space that is not in a tuple. */
const ITEMS = /(?= (?![^([{]{0,80}[)\]}]))/;
/** The same, and at each named field within an item. */
const FIELDS = new RegExp(`${ITEMS.source}|(?=,\\w+:)`);

/**
 * Gives the failure a row if no step has its frame, as when a deadline expires.
 * @param {import('../engine/shapes.js').Explanation} explanation
 */
export function withFailure({ steps, reads, frame, timeMs, stepsKind }) {
  if (!steps.every((step) => step.frame < frame)) return { steps, reads };
  const text = stepsKind === 'liveness' ? 'Time is up' : 'The check fails';
  /** @type {FailureStep['input']} */
  const input = { kind: 'other', name: '', from: '', fields: [], sentFrame: null, text };
  const nothing = { changes: [], notes: [], messages: [], replies: [], repeats: 0, lines: [], source: [] };
  return { steps: [...steps, { frame, timeMs, node: '', input, ...nothing }], reads };
}

/** "Lines 4, 31–33", or nothing. @param {number[]} lines */
export function lineWords(lines) {
  const sorted = [...new Set(lines)].sort((one, other) => one - other);
  const ends = sorted.filter((line) => !lines.includes(line + 1));
  const ranges = sorted
    .filter((line) => !lines.includes(line - 1))
    .map((first, index) => (first === ends[index] ? first : `${first}–${ends[index]}`));
  return sorted.length === 0 ? '' : `${sorted.length === 1 ? 'Line' : 'Lines'} ${ranges.join(', ')}`;
}

/** The lines of a step, with their files if it has a source map. @param {{line: number, file?: string}[]} source */
export function placeWords(source) {
  const wordsOf = (/** @type {string | undefined} */ file) =>
    lineWords(source.filter((it) => it.file === file).map(({ line }) => line)) + (file ? ` of ${file}` : '');
  return [...new Set(source.map(({ file }) => file))].map(wordsOf).join('. ');
}

/**
 * @param {Pick<import('../engine/shapes.js').Explanation, 'steps' | 'reads'>} explanation
 * @param {number} start - the last frame of a counterexample's start state, after which steps are counted
 */
export function stepRows({ steps, reads }, start) {
  const isTimed = steps.some(({ timeMs }) => timeMs !== steps[0]?.timeMs);
  const numberOf = (/** @type {number | null} */ frame) =>
    frame !== null && frame > start ? grouped(frame - start) : '';
  const isRead = (/** @type {StepChange} */ change) => reads.some(({ column }) => column === change.column);
  const weightOf = (/** @type {StepChange} */ change) => (change.isViolating ? 2 : Number(isRead(change)));
  return steps.map((step) => {
    const sent = numberOf(step.input.sentFrame);
    return {
      step,
      number: numberOf(step.frame),
      time: isTimed ? clock(step.timeMs) : '',
      fields: step.input.fields.map(({ name, value }) => `${name}\u00a0${value || '–'}`.trim()).join(' · '),
      sent: sent && `sent in ${sent}`,
      repeats: step.repeats > 0 ? `Repeats ${count(step.repeats, 'time')}` : '',
      changes: step.changes
        .toSorted((one, other) => weightOf(other) - weightOf(one))
        .map((change) => ({ ...changeWords(change), isViolating: change.isViolating, isRead: weightOf(change) > 0 })),
      // A property of the state is seldom about a request's immediate answer.
      isReplyMinor: step.input.kind === 'request' && reads.length > 0,
      kinds: [...new Set(step.messages.map(({ kind }) => kind))].join(', '),
      messages: step.messages.map(({ kind, to, text }) => `${kind}${text && ` (${text})`} to ${list(to)}`),
      sentence: sentenceOf(step, sent),
    };
  });
}

/** @param {StepChange} change */
function changeWords({ title, before, after }) {
  const values = { before: before || '–', after: after || '–' };
  const length = before.length + after.length;
  // An abbreviation keeps its capitals.
  const name = title.replace(/^\p{Lu}(?!\p{Lu})/u, (letter) => letter.toLowerCase());
  if (length <= CHARS_MAX.brief) return { name, whole: values, brief: values };
  const own = withoutShared(values, FIELDS);
  const letters = [...own.before];
  const cut = letters.length > BEFORE_CHARS_MAX ? `${letters.slice(0, BEFORE_CHARS_MAX).join('')}…` : own.before;
  return {
    name,
    whole: length > CHARS_MAX.whole ? withoutShared(values, ITEMS) : values,
    brief: { ...own, before: cut },
  };
}

/**
 * Replaces the parts that both values start or end with by an ellipsis.
 * @param {{before: string, after: string}} values
 * @param {RegExp} starts - matches before the separator of each part
 */
function withoutShared({ before, after }, starts) {
  const [old, now] = [` ${before}`.split(starts), ` ${after}`.split(starts)];
  const most = Math.min(old.length, now.length);
  let head = 0;
  while (head < most && old[head] === now[head]) head += 1;
  let tail = 0;
  while (head + tail < most && old.at(-1 - tail) === now.at(-1 - tail)) tail += 1;
  const shortened = (/** @type {string[]} */ words) => {
    const own = words
      .slice(head, words.length - tail)
      .join('')
      .slice(1);
    return own === '' ? '…' : `${head > 0 ? '… ' : ''}${own}${tail > 0 ? ' …' : ''}`;
  };
  return { before: shortened(old), after: shortened(now) };
}

/** @param {FailureStep} step @param {string} sent - the number of the step that sent its message, if it has one */
function sentenceOf({ node, input: { kind, name, from, text } }, sent) {
  if (kind === 'timer') return `The timer ${name} fires at ${node}.`;
  if (kind === 'request') return `${node} handles the request “${name}”.`;
  if (kind !== 'message') return `${text}.`;
  if (sent === '') return `${node} handles the ${name} from ${from}.`;
  return `${node} handles the ${name} that ${from === node ? 'it' : from} sent in step ${sent}.`;
}
