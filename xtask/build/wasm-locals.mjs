// Gives the locals that have the same job the same number in every function, so that more of their bytes are equal.

import { I32, OP, constantOf, i32Const } from './wasm-binary.mjs';

/** @typedef {import('./wasm-binary.mjs').Instruction} Instruction */
/** @typedef {{locals: number[], code: Instruction[]}} Body  `locals` has the type of each */

/** It takes the frame from the stack, and keeps its address in a local. */
const PROLOGUE = [OP.globalGet, OP.i32Const, OP.i32Sub, OP.localTee];
/** With fewer uses of the frame pointer, renumbering costs more than it saves. */
const FRAME_USES_MIN = 3;
/** Locals are declared in multiples of these, so that most functions begin alike. */
const STEP = { i32: 16, other: 4 };
/** This local has the end of the frame, and those below it have the addresses of the most used variables. */
const FRAME_END = 15;
const ADDRESSES_MAX = 7;
const ADDRESS_USES_MIN = 6;

const isLocal = (/** @type {Instruction} */ { op }) => OP.localGet <= op && op <= OP.localTee;

/** The local of the frame pointer, if the function has a frame. @param {Instruction[]} code */
function frameOf(code) {
  return PROLOGUE.every((op, at) => code[at]?.op === op) ? code[PROLOGUE.length - 1]?.index : undefined;
}

/**
 * Swaps the frame pointer with the first parameter, which is copied to its new local on entry. The prologue sets the
 * frame pointer before anything reads it.
 * @param {Body} body
 * @param {ArrayLike<number>} params - their types
 */
export function moveFrameToLocal0({ code }, params) {
  const frame = frameOf(code);
  if (frame === undefined || params[0] !== I32 || frame < params.length) return;
  const uses = code.filter((one) => isLocal(one) && (one.index === frame || one.index === 0));
  if (uses.filter(({ index }) => index === frame).length < FRAME_USES_MIN) return;
  for (const one of uses) one.index = one.index === 0 ? frame : 0;
  code.unshift({ op: OP.localGet, index: 0 }, { op: OP.localSet, index: frame });
}

/**
 * Computes the most used addresses in the frame once, and declares the locals in a uniform way.
 * @param {Body} body
 * @param {number} first - the number of parameters
 */
export function unifyLocals(body, first) {
  const offsets = commonOffsets(body.code).slice(0, Math.max(0, FRAME_END + 1 - first));
  const holders = new Map(offsets.map((offset, rank) => [offset, FRAME_END - rank]));
  declareUniformly(body, first, [...holders.values()]);
  if (holders.size > 0) body.code = withHeldAddresses(body.code, holders);
}

/** The `offset` of `frame + offset`, if that starts here. @param {Instruction[]} code @param {number} at @param {number} frame */
function offsetAt(code, at, frame) {
  if (code[at + 2]?.op !== OP.i32Add) return undefined;
  const base = code[at];
  const offset = code[at + 1];
  return base?.op === OP.localGet && base.index === frame && offset?.op === OP.i32Const
    ? constantOf(offset)
    : undefined;
}

/** The frame's size and its most used offsets. There are none if its local is reused. @param {Instruction[]} code */
function commonOffsets(code) {
  const frame = frameOf(code);
  const writes = code.filter(({ op, index }) => (op === OP.localSet || op === OP.localTee) && index === frame);
  if (frame === undefined || !code[1] || writes.length > 1) return [];
  const size = constantOf(code[1]);
  /** @type {Map<number, number>} */
  const uses = new Map();
  for (let at = 0; at < code.length; at += 1) {
    const offset = offsetAt(code, at, frame);
    if (offset !== undefined && offset !== size) uses.set(offset, (uses.get(offset) ?? 0) + 1);
  }
  const common = [...uses].filter(([, count]) => count >= ADDRESS_USES_MIN).sort((a, b) => b[1] - a[1]);
  return [size, ...common.slice(0, ADDRESSES_MAX).map(([offset]) => offset)];
}

/** @param {Instruction[]} code @param {Map<number, number>} holders - the local for each offset */
function withHeldAddresses(code, holders) {
  const frame = frameOf(code) ?? 0;
  const result = code.slice(0, PROLOGUE.length);
  for (const [offset, index] of holders) {
    // The stack pointer is still at the end of the frame.
    if (index === FRAME_END) result.push(...code.slice(0, 1));
    else result.push({ op: OP.localGet, index: frame }, i32Const(offset), { op: OP.i32Add });
    result.push({ op: OP.localSet, index });
  }
  let at = PROLOGUE.length;
  for (let one = code[at]; one; one = code[at]) {
    const offset = offsetAt(code, at, frame);
    const index = offset === undefined ? undefined : holders.get(offset);
    result.push(index === undefined ? one : { op: OP.localGet, index });
    at += index === undefined ? 1 : 3;
  }
  return result;
}

/**
 * Groups the locals by type, and pads each group with unused ones. The first `i64` then has one of few numbers.
 * @param {Body} body
 * @param {number} first - the number of parameters
 * @param {number[]} reserved - these become unused locals of the type `i32`
 */
function declareUniformly(body, first, reserved) {
  const types = [...new Set([I32, ...body.locals])];
  /** @type {number[]} */
  const locals = [];
  const places = Array.from({ length: first + body.locals.length }, (_, index) => index);
  for (const type of types) {
    for (const [at, one] of body.locals.entries()) {
      if (one !== type) continue;
      while (reserved.includes(first + locals.length)) locals.push(I32);
      places[first + at] = first + locals.length;
      locals.push(type);
    }
    while (reserved.length > 0 && first + locals.length <= FRAME_END) locals.push(I32);
    const counted = types.length > 1 ? first : 0;
    while ((counted + locals.length) % (type === I32 ? STEP.i32 : STEP.other) !== 0) locals.push(type);
  }
  for (const one of body.code) {
    if (isLocal(one)) one.index = places[one.index ?? 0] ?? 0;
  }
  body.locals = locals;
}
