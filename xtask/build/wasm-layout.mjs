// Rearranges a WebAssembly module so that it compresses better. It computes exactly what it did before.
//
// gzip finds a repetition only within 32 kB, and only if the bytes are equal. So similar functions become neighbours,
// and every function keeps its frame pointer, the most used local, under the same number.

import { orderBySimilarity } from './function-order.mjs';
import {
  I32,
  OP,
  Reader,
  SECTION,
  joined,
  leb,
  listOf,
  readInstruction,
  readSections,
  withLength,
  writeInstructions,
  writeSections,
} from './wasm-binary.mjs';

/** @typedef {import('./wasm-binary.mjs').Instruction} Instruction */
/** @typedef {{index: number, type: number, locals: Uint8Array, code: Instruction[]}} Func */

/** A function index below this takes one byte. */
const SHORT_INDICES = 128;
/** With fewer uses of the frame pointer, renumbering costs more than it saves. */
const FRAME_USES_MIN = 6;

/** @param {Uint8Array} module @returns {Buffer} without custom sections */
export function rearrange(module) {
  const sections = readSections(module);
  const open = (/** @type {number} */ id) => new Reader(sections.get(id) ?? Uint8Array.of(0));
  const imported = countImports(open(SECTION.import));
  const functions = readFunctions(open(SECTION.type), open(SECTION.function), open(SECTION.code), imported);
  const ordered = splitByCalls(functions, Math.max(0, SHORT_INDICES - imported)).flatMap(bySimilarity);

  const places = new Map(ordered.map(({ index }, place) => [index, imported + place]));
  const moved = (/** @type {number} */ index) => places.get(index) ?? index;
  const relink = (/** @type {Instruction} */ one) =>
    one.op === OP.call || one.op === OP.refFunc ? { op: one.op, index: moved(one.index ?? 0) } : one;
  /** @param {Reader} reader */
  const expression = (reader) => {
    const code = [readInstruction(reader)];
    while (code.at(-1)?.op !== OP.end) code.push(readInstruction(reader));
    return writeInstructions(code.map(relink));
  };
  /** @param {number} id @param {(reader: Reader) => ArrayLike<number>} item */
  const rewriteList = (id, item) => {
    const reader = open(id);
    if (sections.has(id)) sections.set(id, listOf(reader.list(() => item(reader))));
  };

  sections.set(SECTION.function, listOf(ordered.map(({ type }) => leb(type))));
  const bodies = ordered.map(({ locals, code }) => withLength(joined(locals, writeInstructions(code.map(relink)))));
  sections.set(SECTION.code, listOf(bodies));
  if (sections.has(SECTION.start)) sections.set(SECTION.start, joined(leb(moved(open(SECTION.start).number()))));
  rewriteList(SECTION.global, (reader) => joined(reader.take(2), expression(reader)));
  rewriteList(SECTION.export, (reader) => {
    const [name, kind, index] = [reader.take(), reader.byte(), reader.number()];
    return joined(withLength(name), [kind], leb(kind === 0 ? moved(index) : index));
  });
  rewriteList(SECTION.element, (reader) => {
    const form = reader.number();
    if (form > 3) throw new Error(`An element segment has the unknown form ${form}.`);
    const table = form === 2 ? leb(reader.number()) : [];
    const offset = form % 2 === 0 ? expression(reader) : [];
    const kind = form === 0 ? [] : [reader.byte()];
    return joined([form], table, offset, kind, listOf(reader.list(() => leb(moved(reader.number())))));
  });
  const rearranged = writeSections(sections);
  if (!WebAssembly.validate(rearranged)) throw new Error('Rearranging a module made it invalid.');
  return rearranged;
}

/** @param {Reader} reader - of the import section */
function countImports(reader) {
  return reader.list(() => {
    const [, , kind] = [reader.take(), reader.take(), reader.byte(), reader.number()];
    if (kind !== 0) throw new Error('The module imports something other than functions.');
  }).length;
}

/** @param {Reader} types @param {Reader} heads @param {Reader} bodies @param {number} imported @returns {Func[]} */
function readFunctions(types, heads, bodies, imported) {
  const signatures = types.list(() => ({ form: types.byte(), params: types.take(), results: types.take() }));
  const typeOf = heads.list(() => heads.number());
  return bodies
    .list(() => new Reader(bodies.take()))
    .map((body, place) => {
      const locals = body.span(() => body.list(() => [body.number(), body.byte()]));
      const code = [];
      while (!body.isDone) code.push(readInstruction(body));
      const type = typeOf[place] ?? 0;
      return { index: imported + place, type, locals, code: withFrameInLocal0(code, signatures[type]?.params ?? []) };
    });
}

/**
 * Swaps the frame pointer with the first parameter, which is copied to its new local on entry. The prologue sets the
 * frame pointer before anything reads it.
 * @param {Instruction[]} code
 * @param {ArrayLike<number>} params - their types
 * @returns {Instruction[]}
 */
function withFrameInLocal0(code, params) {
  const hasFrame = [OP.globalGet, OP.i32Const, OP.i32Sub, OP.localTee].every((op, at) => code[at]?.op === op);
  const frame = code[3]?.index ?? 0;
  if (!hasFrame || params[0] !== I32 || frame < params.length) return code;
  const isLocal = (/** @type {Instruction} */ { op }) => OP.localGet <= op && op <= OP.localTee;
  if (code.filter((one) => isLocal(one) && one.index === frame).length < FRAME_USES_MIN) return code;
  const swapped = (index = 0) => (index === frame ? 0 : index === 0 ? frame : index);
  return [
    { op: OP.localGet, index: 0 },
    { op: OP.localSet, index: frame },
    ...code.map((one) => (isLocal(one) ? { op: one.op, index: swapped(one.index) } : one)),
  ];
}

/** @param {Func[]} functions @param {number} count @returns {Func[][]} the `count` most called ones, and the others */
function splitByCalls(functions, count) {
  const calls = new Map();
  for (const { code } of functions) {
    for (const { op, index } of code) if (op === OP.call) calls.set(index, (calls.get(index) ?? 0) + 1);
  }
  const sorted = functions.toSorted((a, b) => (calls.get(b.index) ?? 0) - (calls.get(a.index) ?? 0));
  return [sorted.slice(0, count), sorted.slice(count)];
}

/** @param {Func[]} functions */
function bySimilarity(functions) {
  const bodies = functions.map(({ code }) => Buffer.from(writeInstructions(code)));
  return orderBySimilarity(bodies).flatMap((index) => functions[index] ?? []);
}
