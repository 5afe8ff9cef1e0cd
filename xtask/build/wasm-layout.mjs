// Rearranges a WebAssembly module so that it compresses better. It computes exactly what it did before.
//
// gzip finds a repetition only within 32 kB, and only if the bytes are equal. So similar functions become neighbours,
// after wasm-blocks.mjs, wasm-outline.mjs and wasm-locals.mjs have made them shorter and more alike.

import { orderBySimilarity } from './function-order.mjs';
import {
  OP,
  Reader,
  SECTION,
  constantOf,
  i32Const,
  joined,
  leb,
  listOf,
  readInstruction,
  readSections,
  withLength,
  writeInstructions,
  writeSections,
} from './wasm-binary.mjs';
import { withIfs } from './wasm-blocks.mjs';
import { moveFrameToLocal0, unifyLocals } from './wasm-locals.mjs';
import { outline } from './wasm-outline.mjs';

/** @typedef {import('./wasm-binary.mjs').Instruction} Instruction */
/** @typedef {{index: number, type: number, locals: number[], code: Instruction[]}} Func */
/** @typedef {{params: Uint8Array, results: Uint8Array}} Signature */

/** A function index below this takes one byte. */
const SHORT_INDICES = 128;
/** A function that the average step calls keeps its stores. */
const OUTLINED_CALLS_MAX = 1;
/** Uniform locals cost more, because unoptimised code clears the unused ones too, on every call. */
const UNIFIED_CALLS_MAX = 0.05;
const FUNCTION_TYPE = 0x60;

/**
 * @param {Uint8Array} module
 * @param {number[]} [calls] - how often a step calls each function. Seldom called ones trade speed for size.
 *   Only modules that embeds download have it, and they are also ordered more thoroughly.
 * @returns {Buffer} without custom sections
 */
export function rearrange(module, calls) {
  const sections = readSections(module);
  const open = (/** @type {number} */ id) => new Reader(sections.get(id) ?? Uint8Array.of(0));
  const imported = countImports(open(SECTION.import));
  const types = readTypes(open(SECTION.type));
  const all = readFunctions(open(SECTION.function), open(SECTION.code), imported);
  const { functions, originalOf } = withoutDuplicates(all, types);
  const calledLessThan = (/** @type {number} */ limit) => {
    const hot = new Set(
      all.filter((_, at) => (calls?.[at] ?? Infinity) >= limit).map((func) => originalOf(func.index)),
    );
    return functions.filter(({ index }) => !hot.has(index));
  };
  const firstHelper = imported + all.length;
  for (const [at, { params, code }] of outline(calledLessThan(OUTLINED_CALLS_MAX), firstHelper).entries()) {
    functions.push({ index: firstHelper + at, type: typeIndex(types, params), locals: [], code });
  }
  const paramsOf = (/** @type {Func} */ { type }) => types[type]?.params ?? [];
  for (const func of calledLessThan(UNIFIED_CALLS_MAX)) unifyLocals(func, paramsOf(func).length);
  for (const func of functions) moveFrameToLocal0(func, paramsOf(func));
  const groups = splitByCalls(functions, Math.max(0, SHORT_INDICES - imported));
  const ordered = groups.flatMap((group) => bySimilarity(group, { isThorough: calls !== undefined }));

  const places = new Map(ordered.map(({ index }, place) => [index, imported + place]));
  const moved = (/** @type {number} */ index) => places.get(originalOf(index)) ?? index;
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

  const signatures = types.map(({ params, results }) =>
    joined([FUNCTION_TYPE], withLength(params), withLength(results)),
  );
  sections.set(SECTION.type, listOf(signatures));
  sections.set(SECTION.function, listOf(ordered.map(({ type }) => leb(type))));
  const bodies = ordered.map(({ locals, code }) =>
    withLength(joined(writeLocals(locals), writeInstructions(code.map(relink)))),
  );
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

/** @param {Reader} reader - of the type section @returns {Signature[]} */
function readTypes(reader) {
  return reader.list(() => {
    if (reader.byte() !== FUNCTION_TYPE) throw new Error('The module has a type that is not that of a function.');
    return { params: reader.take(), results: reader.take() };
  });
}

/** Finds or adds the type of a function without results. @param {Signature[]} types @param {number[]} params */
function typeIndex(types, params) {
  const index = types.findIndex((type) => type.results.length === 0 && type.params.join() === params.join());
  return index >= 0 ? index : types.push({ params: Uint8Array.from(params), results: Uint8Array.of() }) - 1;
}

/** @param {Reader} heads @param {Reader} bodies @param {number} imported @returns {Func[]} */
function readFunctions(heads, bodies, imported) {
  const typeOf = heads.list(() => heads.number());
  return bodies
    .list(() => new Reader(bodies.take()))
    .map((body, place) => {
      const locals = body.list(() => new Array(body.number()).fill(body.byte())).flat();
      /** @type {Instruction[]} */
      const code = [];
      while (!body.isDone) pushFolded(code, readInstruction(body));
      const type = typeOf[place] ?? 0;
      return { index: imported + place, type, locals, code: withIfs(code) };
    });
}

/**
 * Appends an instruction, and turns `+ a + b` into one addition. rustc emits that for a field of a variable.
 * @param {Instruction[]} code @param {Instruction} next
 */
function pushFolded(code, next) {
  if (next.op === OP.i32Add && code.at(-2)?.op === OP.i32Add) {
    const [a, , b] = code.slice(-3);
    if (a?.op === OP.i32Const && b?.op === OP.i32Const) code.splice(-3, 3, i32Const(constantOf(a) + constantOf(b)));
  }
  code.push(next);
}

/** @param {number[]} locals - their types */
function writeLocals(locals) {
  const starts = [...locals.keys()].filter((at) => locals[at] !== locals[at - 1]);
  const groups = starts.flatMap((start, at) => [...leb((starts[at + 1] ?? locals.length) - start), locals[start] ?? 0]);
  return [...leb(starts.length), ...groups];
}

/**
 * The function that this code only passes its arguments to, as the allocator's entry points do.
 * @param {Instruction[]} code
 * @param {number} count - of its parameters
 */
function forwardedTo(code, count) {
  const isInOrder = code.slice(0, count).every(({ op, index }, at) => op === OP.localGet && index === at);
  const isLast = code.length === count + 2 || code[count + 1]?.op === OP.return;
  return isInOrder && isLast && code[count]?.op === OP.call ? code[count].index : undefined;
}

/**
 * Keeps one of each set of equal functions, which rustc merges only within a crate. That can make their callers equal.
 * One that only forwards to another counts as equal to it.
 * A function pointer is a slot of the table, so pointers that differed still do.
 * @param {Func[]} all - their calls are redirected
 * @param {Signature[]} types
 */
function withoutDuplicates(all, types) {
  /** @type {Map<number, number>} */
  const originals = new Map();
  /** @type {(index: number) => number} */
  const originalOf = (index) => (originals.has(index) ? originalOf(originals.get(index) ?? 0) : index);
  /** @type {Map<string, Func>} */
  const byText = new Map();
  const callsIn = new Map(all.map((func) => [func, func.code.filter(({ op }) => op === OP.call)]));
  const typeOf = new Map(all.map(({ index, type }) => [index, type]));
  for (const { index, type, code } of all) {
    const target = forwardedTo(code, types[type]?.params.length ?? 0);
    if (target === undefined || originalOf(target) === index) continue;
    if (typeOf.get(target) === type) originals.set(index, target);
  }
  let functions = all.filter(({ index }) => !originals.has(index));
  let changed = functions;
  while (changed.length > 0) {
    for (const func of changed) {
      const text = `${func.type} ${func.locals} ${writeInstructions(func.code).toString('latin1')}`;
      const original = byText.get(text);
      if (original) originals.set(func.index, original.index);
      else byText.set(text, func);
    }
    functions = functions.filter(({ index }) => !originals.has(index));
    changed = functions.filter((func) => {
      const calls = callsIn.get(func)?.filter(({ index = 0 }) => originals.has(index)) ?? [];
      for (const call of calls) call.index = originalOf(call.index ?? 0);
      return calls.length > 0;
    });
  }
  return { functions, originalOf };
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

/** @param {Func[]} functions @param {{isThorough: boolean}} options */
function bySimilarity(functions, options) {
  const bodies = functions.map(({ code }) => writeInstructions(code));
  return orderBySimilarity(bodies, options).flatMap((index) => functions[index] ?? []);
}
