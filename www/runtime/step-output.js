/** Reads what `src/wasm/step/output.rs` writes: entries of a type and its fields, each on a line of its own. */

/** @import { Answer, Connection, Effect } from './types/step.js' */

/**
 * @typedef {object} Output
 * @property {Effect[]} effects
 * @property {number} checksum
 * @property {number} timerIndex
 * @property {number} requestId - that of the step's request; 0 if the node does not keep it
 * @property {number[]} replyIds - for each reply, the id of its request; 0 if the node cannot tell
 */

/** Throws if the step has failed. @param {string} text */
export function readOutput(text) {
  let start = 0;
  const next = () => {
    const end = text.indexOf('\n', start);
    const line = text.slice(start, end);
    start = end + 1;
    return line;
  };
  /** @type {Output} */
  const output = { effects: [], checksum: 0, timerIndex: 0, requestId: 0, replyIds: [] };
  while (start < text.length) {
    const type = next();
    if (type === 'requestId') output.requestId = Number(next());
    else if (type === 'recorded') {
      output.checksum = Number(next());
      output.timerIndex = Number(next());
    } else if (type === 'failure') throw Object.assign(new Error(JSON.parse(next())), { kind: next(), output });
    else output.effects.push(readEffect(type, next));
    if (type === 'reply') output.replyIds.push(Number(next()));
  }
  return output;
}

/** @param {() => string} next @returns {Connection} */
const readConnection = (next) => ({ dialler: next(), attempt: Number(next()) });

/** @param {string} type @param {() => string} next @returns {Effect} */
function readEffect(type, next) {
  switch (type) {
    case 'send':
      return { type: 'send', to: next(), kind: next(), message: next() };
    case 'sendOver':
      return { type: 'send', to: next(), kind: next(), message: next(), connection: readConnection(next) };
    case 'setTimer':
      return { type: 'setTimer', timer: next(), minMs: Number(next()), maxMs: Number(next()) };
    case 'cancelTimer':
      return { type: 'cancelTimer', timer: next() };
    case 'save':
      return { type: 'save', record: next() };
    case 'reply': {
      const request = JSON.parse(next());
      return { type: 'reply', request, status: /** @type {Answer['status']} */ (next()), text: JSON.parse(next()) };
    }
    case 'connect':
      return { type: 'connect', peer: next() };
    case 'disconnect':
      return { type: 'disconnect', peer: next(), connection: readConnection(next) };
    case 'apply':
      return { type: 'apply', value: next() };
    case 'note':
      return { type: 'note', kind: next(), text: JSON.parse(next()) };
    default:
      throw new Error('The step’s module is from another version of the lab.');
  }
}
