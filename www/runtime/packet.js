/** The packets that nodes exchange, as JSON. Each names its sender's cluster, so that no stranger is ever misread. */

/** @import { Connection } from './types/step.js' */

/**
 * `members` are separated by spaces. `boot` is drawn at each start, and tells two nodes with one name apart.
 * `store` is the id of the sender's store, and empty while it has saved nothing. `settingsSum` is a checksum of its
 * rules and parameters. A cluster sets those for all its nodes, which therefore send none.
 * @typedef {{format: number, protocol: string, version: string, members: string, from: string, boot: string,
 *   store?: string, settingsSum?: number}} Header
 */

/**
 * `about` is the boot of the node that is answered. `gone` says that the sender has stopped.
 * `expectedStore` is the id of the store that the receiver had in an earlier start. A refusal that `isFinal` stops its receiver.
 * @typedef {{type: 'hello', isRunning?: boolean, settings?: string}
 *   | {type: 'welcome', about: string, isRunning: boolean, settings?: string, expectedStore?: string | undefined}
 *   | {type: 'refuse', about: string, reason: string, isFinal?: boolean}} Greeting
 * @typedef {{type: 'message', id: string, message: string, connection?: Connection}
 *   | {type: 'dial' | 'accept' | 'close', connection: Connection} | {type: 'gone'}} Traffic
 * @typedef {Header & (Greeting | Traffic)} Packet
 */

/**
 * Nodes work together if they have the same format and version. Every format keeps the header, `hello` and `refuse`, so
 * that a refusal is understood.
 */
export const PACKET_FORMAT = 3;

export const CHARS_MAX = 16 << 20;
const HEADER = ['protocol', 'version', 'members', 'from', 'boot'];
/** The text fields of each type. */
const FIELDS = new Map([
  ['hello', []],
  ['welcome', ['about']],
  ['refuse', ['about', 'reason']],
  ['message', ['id', 'message']],
  ['dial', []],
  ['accept', []],
  ['close', []],
  ['gone', []],
]);

/** @param {Header} header @returns {(body: Greeting | Traffic) => string} */
export function packetWriter(header) {
  const start = `${JSON.stringify(header).slice(0, -1)},`;
  return (body) => start + JSON.stringify(body).slice(1);
}

/**
 * Throws if the packet is malformed.
 * @param {unknown} text
 * @param {string} me - the receiver
 * @returns {Packet}
 */
export function readPacket(text, me) {
  return checkPacket(parsePacket(text), me, FIELDS);
}

/** @param {unknown} text */
export function parsePacket(text) {
  if (typeof text !== 'string') throw new Error('It is not a string.');
  if (text.length > CHARS_MAX) throw new Error(`It has more than ${CHARS_MAX} characters.`);
  return Object(JSON.parse(text));
}

/** @param {any} packet @param {string} me @param {typeof FIELDS} types @returns {Packet} */
export function checkPacket(packet, me, types) {
  if (!Number.isInteger(packet.format)) throw new Error('It has no valid format.');
  const { type, from, connection } = packet;
  const fields = types.get(type);
  if (!fields) throw new Error('It has no known type.');
  const isMissing = (/** @type {string} */ field) => typeof packet[field] !== 'string';
  const missing = HEADER.find(isMissing) ?? fields.find(isMissing);
  if (!['string', 'undefined'].includes(typeof packet.store)) throw new Error('It has no valid store.');
  if (missing) throw new Error(`It has no field “${missing}”.`);
  if (connection !== undefined || ['dial', 'accept', 'close'].includes(type)) {
    const { dialler, attempt } = Object(connection);
    const hasDialler = (dialler === from && type !== 'accept') || (dialler === me && type !== 'dial');
    if (!hasDialler || from === me || !Number.isInteger(attempt) || attempt !== (attempt & 0xffff))
      throw new Error('It has no valid connection.');
  }
  return packet;
}

/** A plug-in's message has its body as JSON text, which is only read in the plug-in's step. @param {string} message */
export function hasMalformedBody(message) {
  try {
    JSON.parse(JSON.parse(message).body);
    return false;
  } catch {
    return true;
  }
}
