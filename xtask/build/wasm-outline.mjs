// Replaces the code that moves and fills structs by calls of small, shared functions.
//
// rustc emits a store for each word of a small struct, each with an offset of its own, so gzip finds little to repeat.
// A call names the address once, but takes longer, so hot functions keep their stores.

import { I32, I64, OP, i32Const, writeInstructions } from './wasm-binary.mjs';

/** @typedef {import('./wasm-binary.mjs').Instruction} Instruction */
/** @typedef {{params: number[], code: Instruction[]}} Helper  a function without results */

/**
 * The instructions `local.get base`, `value` and `store`. With `load`, the value is what that finds at a local.
 * @typedef {object} Store
 * @property {Instruction[]} span  all of them
 * @property {number} base
 * @property {Instruction[]} value
 * @property {Instruction | undefined} load
 * @property {Instruction} store
 */

/** A helper with fewer calls takes more bytes than it saves. */
const CALLS_MIN = 12;
/** The numbers of stores that a helper can have, in the order in which they are tried. */
const RUN_LENGTHS = [4, 3, 2];
/** The type of the value that each kind of store takes. Others are rare. */
const STORED_TYPES = new Map([
  [OP.i32Store, I32],
  [OP.i32Store8, I32],
  [OP.i32Store16, I32],
  [OP.i64Store, I64],
]);

const get = (/** @type {number} */ index) => ({ op: OP.localGet, index });

/**
 * @param {{code: Instruction[]}[]} functions - their code is replaced
 * @param {number} firstIndex - the function index of the first helper
 * @returns {Helper[]}
 */
export function outline(functions, firstIndex) {
  /** @type {Helper[]} */
  const helpers = [];
  /** @type {Map<Instruction, Instruction[]>} */
  const replacements = new Map();
  const isIntact = (/** @type {Site} */ { span }) => !span.some((one) => replacements.has(one));
  /** @param {Site[]} sites */
  function replace(sites) {
    for (const group of byHelper(sites)) {
      if (!group[0] || group.filter(isIntact).length < CALLS_MIN) continue;
      const call = { op: OP.call, index: firstIndex + helpers.length };
      helpers.push(group[0].helper);
      for (const site of group) {
        // Sites of one group can overlap too.
        if (!isIntact(site)) continue;
        for (const [at, one] of site.span.entries()) replacements.set(one, at === 0 ? [...site.args, call] : []);
      }
    }
  }

  const runs = functions.flatMap(({ code }) => runsOf(code));
  for (const length of RUN_LENGTHS) {
    const sites = runs.flatMap((run) => run.slice(length - 1).map((_, at) => storeSite(run.slice(at, at + length))));
    replace(sites);
  }
  for (const func of functions) {
    const code = [];
    for (const one of func.code) {
      const replacement = replacements.get(one);
      if (replacement) code.push(...replacement);
      else code.push(one);
    }
    func.code = code;
  }
  return helpers;
}

/**
 * The instructions of `span` do the same as `args` and a call of `helper`.
 * @typedef {{span: Instruction[], args: Instruction[], helper: Helper}} Site
 */

/** @param {Site[]} sites @returns {Site[][]} those with equal helpers, the largest group first */
function byHelper(sites) {
  const groups = new Map();
  for (const site of sites) {
    const key = writeInstructions(site.helper.code).toString('latin1');
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(site);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The runs of consecutive stores that have the same base. @param {Instruction[]} code */
function runsOf(code) {
  /** @type {Store[][]} */
  const runs = [];
  /** @type {Store | undefined} */
  let previous;
  for (let at = 0; at < code.length; at += previous?.span.length ?? 1) {
    const store = storeAt(code, at);
    if (store && store.base === previous?.base) runs.at(-1)?.push(store);
    else if (store) runs.push([store]);
    previous = store;
  }
  return runs;
}

/**
 * Its value has no side effect, and without `load` no store can change it. So it can be computed ahead, as an argument.
 * @param {Instruction[]} code @param {number} start @returns {Store | undefined}
 */
function storeAt(code, start) {
  const opAt = (/** @type {number} */ distance) => code[start + distance]?.op ?? OP.end;
  if (opAt(0) !== OP.localGet || ![OP.localGet, OP.i32Const, OP.i64Const].includes(opAt(1))) return undefined;
  const valueEnd = start + (opAt(2) === OP.i32Const && opAt(3) === OP.i32Add ? 4 : 2);
  const isCopy = opAt(1) === OP.localGet && OP.i32Load <= opAt(2) && opAt(2) < OP.i32Store;
  const end = valueEnd + (isCopy ? 2 : 1);
  const store = code[end - 1];
  if (!store || !STORED_TYPES.has(store.op)) return undefined;
  const load = isCopy ? code[valueEnd] : undefined;
  return {
    span: code.slice(start, end),
    base: code[start]?.index ?? 0,
    value: code.slice(start + 1, valueEnd),
    load,
    store,
  };
}

/** The helper does the same loads and stores in the same order, relative to the lowest of each. @param {Store[]} run */
function storeSite(run) {
  /** @type {Site} */
  const site = { span: run.flatMap(({ span }) => span), args: [], helper: { params: [], code: [] } };
  /** @param {Instruction[]} argument */
  const pass = (argument, type = I32) => {
    site.args.push(...argument);
    return get(site.helper.params.push(type) - 1);
  };
  /** @param {number} local @param {Instruction[]} accesses */
  const passAddress = (local, accesses) => {
    const lowest = Math.min(...accesses.map(({ offset = 0 }) => offset));
    const pointer = pass(lowest === 0 ? [get(local)] : [get(local), i32Const(lowest), { op: OP.i32Add }]);
    return { pointer, relative: (/** @type {Instruction} */ { op, offset = 0 }) => ({ op, offset: offset - lowest }) };
  };

  const { code } = site.helper;
  const target = passAddress(
    run[0]?.base ?? 0,
    run.map(({ store }) => store),
  );
  const sources = new Map();
  for (const { value, load, store } of run) {
    code.push(target.pointer);
    if (load) {
      const local = value[0]?.index ?? 0;
      const loads = run.flatMap((other) => (other.load && other.value[0]?.index === local ? [other.load] : []));
      if (!sources.has(local)) sources.set(local, passAddress(local, loads));
      code.push(sources.get(local).pointer, sources.get(local).relative(load));
    } else {
      code.push(pass(value, STORED_TYPES.get(store.op)));
    }
    code.push(target.relative(store));
  }
  code.push({ op: OP.end });
  return site;
}
