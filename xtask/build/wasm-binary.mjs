// Reads and writes the parts of WebAssembly's binary format that wasm-layout.mjs changes. Anything that rustc does not
// emit by default is an error, because skipping an unknown instruction could miss a function index.

export const SECTION = { type: 1, import: 2, function: 3, global: 6, export: 7, start: 8, element: 9, code: 10 };
export const OP = {
  block: 0x02,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  i32Load: 0x28,
  i64Load: 0x29,
  i32Store: 0x36,
  i64Store: 0x37,
  i32Store8: 0x3a,
  i32Store16: 0x3b,
  i32Const: 0x41,
  i64Const: 0x42,
  i32Eqz: 0x45,
  i32Add: 0x6a,
  i32Sub: 0x6b,
  refFunc: 0xd2,
  prefix: 0xfc,
};
export const I32 = 0x7f;
export const I64 = 0x7e;

/** The magic number and the version. */
const HEADER_BYTES = 8;
/** An opcode, an alignment and a 32-bit number. */
const INSTRUCTION_BYTES_MAX = 7;

export class Reader {
  at = 0;

  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.bytes = bytes;
  }

  get isDone() {
    return this.at >= this.bytes.length;
  }

  byte() {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw new Error('The WebAssembly module ends unexpectedly.');
    return byte;
  }

  /** An unsigned LEB128 number. It also skips a signed one. */
  number() {
    let sum = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.byte();
      sum += (byte & 127) * weight;
      if (byte < 128) return sum;
    }
  }

  /** @param {number} count */
  skipNumbers(count) {
    for (let left = count; left > 0; left -= 1) this.number();
  }

  /** The next `length` bytes; by default, bytes that are preceded by their length. */
  take(length = this.number()) {
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  /** @template T @param {() => T} item */
  list(item) {
    return Array.from({ length: this.number() }, item);
  }

  /** The bytes that `read` consumes. @param {() => unknown} read */
  span(read) {
    const from = this.at;
    read();
    return this.bytes.subarray(from, this.at);
  }
}

/** An unsigned LEB128 number. @param {number} number */
export function leb(number) {
  const bytes = [];
  let rest = number;
  for (; rest >= 128; rest >>>= 7) bytes.push((rest & 127) | 128);
  bytes.push(rest);
  return bytes;
}

/** @param {ArrayLike<number>[]} parts */
export function joined(...parts) {
  return Buffer.concat(
    parts.map((part) => (part instanceof Uint8Array ? part : Buffer.from(/** @type {number[]} */ (part)))),
  );
}

/** @param {Uint8Array} bytes */
export function withLength(bytes) {
  return joined(leb(bytes.length), bytes);
}

/** @param {ArrayLike<number>[]} items */
export function listOf(items) {
  return joined(leb(items.length), ...items);
}

/** @param {Uint8Array} module @returns {Map<number, Uint8Array>} by id, in order, without custom sections */
export function readSections(module) {
  const reader = new Reader(module.subarray(HEADER_BYTES));
  const sections = new Map();
  while (!reader.isDone) sections.set(reader.byte(), reader.take());
  sections.delete(0);
  return sections;
}

/** @param {Map<number, Uint8Array>} sections */
export function writeSections(sections) {
  return joined([0, 97, 115, 109, 1, 0, 0, 0], ...[...sections].map(([id, bytes]) => joined([id], withLength(bytes))));
}

/**
 * @typedef {object} Instruction
 * @property {number} op
 * @property {number} [index]  of a function, a local or a global
 * @property {number} [offset]  of a load or store
 * @property {number[]} [rest]  any other immediates
 */

/** @param {number} value @returns {Instruction} */
export function i32Const(value) {
  const rest = [];
  let high = value | 0;
  // The last byte of a signed number has six bits and the sign.
  for (; high < -64 || high >= 64; high >>= 7) rest.push((high & 127) | 128);
  rest.push(high & 127);
  return { op: OP.i32Const, rest };
}

/** @param {Instruction} instruction - an `i32.const` */
export function constantOf({ rest = [] }) {
  const bits = rest.reduceRight((high, byte) => (high << 7) | (byte & 127), 0);
  const unused = Math.max(0, 32 - 7 * rest.length);
  return (bits << unused) >> unused;
}

/** The opcodes outside the numeric range that have no immediate. */
const PLAIN = new Set([0x00, 0x01, 0x05, OP.end, OP.return, 0x1a, 0x1b, 0xd1]);
/** The opcodes with one immediate that is copied as it is. */
const WITH_NUMBER = new Set([0x02, 0x03, 0x04, 0x0c, 0x0d, 0x25, 0x26, 0x3f, 0x40, OP.i32Const, 0x42, 0xd0]);

/** @param {Reader} reader @returns {Instruction} */
export function readInstruction(reader) {
  const op = reader.byte();
  if (op === OP.call || op === OP.refFunc || (OP.localGet <= op && op <= OP.globalSet))
    return { op, index: reader.number() };
  if ((0x45 <= op && op <= 0xc4) || PLAIN.has(op)) return { op };
  if (0x28 <= op && op <= 0x3e) {
    reader.skipNumbers(1); // the alignment
    return { op, offset: reader.number() };
  }
  const from = reader.at;
  skipImmediates(reader, op);
  // A view on the module would take many times as long to create as these few bytes take to copy.
  const rest = new Array(reader.at - from);
  for (let at = 0; at < rest.length; at += 1) rest[at] = reader.bytes[from + at];
  return { op, rest };
}

/** @param {Reader} reader @param {number} op */
function skipImmediates(reader, op) {
  if (WITH_NUMBER.has(op)) return reader.skipNumbers(1);
  if (op === 0x0e) return reader.skipNumbers(reader.number() + 1); // br_table
  if (op === 0x11) return reader.skipNumbers(2); // call_indirect
  if (op === 0x1c) return reader.take(); // select with types
  if (op === 0x43 || op === 0x44) return reader.take(op === 0x43 ? 4 : 8); // float constants
  const count = op === OP.prefix ? PREFIXED_IMMEDIATES[reader.bytes[reader.at] ?? -1] : undefined;
  if (count !== undefined) return reader.skipNumbers(1 + count);
  throw new Error(`The WebAssembly instruction 0x${op.toString(16)} is unknown: see xtask/build/wasm-binary.mjs.`);
}

/** How many immediates follow each opcode with the prefix 0xfc: conversions, then memory and table operations. */
const PREFIXED_IMMEDIATES = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1, 2, 1, 2, 1, 1, 1];

/**
 * Alignment is only a hint, which engines ignore, so it is always written as zero.
 * @param {Instruction[]} instructions
 */
export function writeInstructions(instructions) {
  let bytesMax = instructions.length * INSTRUCTION_BYTES_MAX;
  for (const { rest } of instructions) bytesMax += rest?.length ?? 0;
  const bytes = Buffer.allocUnsafe(bytesMax);
  let at = 0;
  for (const { op, index, offset, rest } of instructions) {
    bytes[at++] = op;
    if (rest) for (const byte of rest) bytes[at++] = byte;
    if (offset !== undefined) bytes[at++] = 0;
    let number = index ?? offset;
    if (number === undefined) continue;
    for (; number >= 128; number >>>= 7) bytes[at++] = (number & 127) | 128;
    bytes[at++] = number;
  }
  return bytes.subarray(0, at);
}
