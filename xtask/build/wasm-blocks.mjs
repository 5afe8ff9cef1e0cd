// Rewrites blocks as `if` and `else`, which are shorter. rustc writes every condition as a block with a branch out of
// it, and leaves nothing on the operand stack at a branch.

import { OP, Reader, leb } from './wasm-binary.mjs';

/** @typedef {import('./wasm-binary.mjs').Instruction} Instruction */

/**
 * The start of a block, a loop or an `if`, which branches name as their target.
 * @typedef {object} Label
 * @property {Instruction} start
 * @property {number} place  of `start` in the new code
 * @property {number} firstUse  the place of the first branch to it
 * @property {Label} [merged]  the `if` that has replaced it
 */
/** @typedef {Instruction & {label?: Label, targets?: Label[]}} Linked */

const NO_RESULT = 0x40;
/** The integer comparisons, in pairs of opposites. */
const OPPOSITES = new Map(
  [0x46, 0x51].flatMap((eq) =>
    // eq and ne, lt and ge, gt and le; each order is signed, then unsigned.
    /** @type {const} */ ([
      [0, 1],
      [2, 8],
      [3, 9],
      [4, 6],
      [5, 7],
    ]).flatMap(([a, b]) => [/** @type {const} */ ([eq + a, eq + b]), /** @type {const} */ ([eq + b, eq + a])]),
  ),
);

const isUnused = (/** @type {Label} */ { firstUse }) => firstUse === Infinity;
const isPlain = (/** @type {Label} */ { start }, /** @type {number} */ op) =>
  start.op === op && start.rest?.[0] === NO_RESULT;

/** @param {Instruction[]} code - of a function @returns {Instruction[]} */
export function withIfs(code) {
  /** A removed instruction leaves a gap, so that places stay valid. @type {(Linked | null)[]} */
  const linked = [];
  /** @type {Label} */
  const body = { start: { op: OP.end }, place: -1, firstUse: Infinity };
  const open = [body];
  /** @param {Label} label */
  const begin = (label) => {
    label.place = linked.push({ op: label.start.op, label }) - 1;
    open.push(label);
  };

  for (const one of code) {
    if (OP.block <= one.op && one.op <= OP.if) {
      begin({ start: one, place: 0, firstUse: Infinity });
    } else if (OP.br <= one.op && one.op <= OP.brTable) {
      const targets = depthsOf(one).map((depth) => open.at(-1 - depth) ?? body);
      const inner = open.at(-1) ?? body;
      if (one.op === OP.brIf && targets[0] === inner && isPlain(inner, OP.block) && isUnused(inner)) {
        // `block A br_if B end` becomes `A eqz if B end`.
        linked[inner.place] = null;
        open.pop();
        negate(linked);
        begin(Object.assign(inner, { start: { op: OP.if, rest: [NO_RESULT] } }));
      } else {
        for (const target of targets) target.firstUse = Math.min(target.firstUse, linked.length);
        linked.push({ op: one.op, targets });
      }
    } else if (one.op === OP.end) {
      const inner = open.pop() ?? body;
      const outer = open.at(-1) ?? body;
      const last = linked.at(-1);
      const isLeft = last?.op === OP.br && last.targets?.[0] === outer;
      const isFirstArm = isPlain(inner, OP.if) && isUnused(inner);
      if (isLeft && isFirstArm && isPlain(outer, OP.block) && !outer.merged && outer.firstUse > inner.place) {
        // `block A if B br end C end` becomes `A if B else C end`.
        linked[outer.place] = null;
        linked[linked.length - 1] = { op: OP.else };
        outer.merged = inner;
      } else {
        linked.push(one);
      }
    } else {
      // An `if` that has its `else` cannot take another.
      if (one.op === OP.else) Object.assign(open.at(-1) ?? body, { firstUse: linked.length });
      linked.push(one);
    }
  }
  return withDepths(linked, body);
}

/** How many levels a branch leaves, for each of its targets. @param {Instruction} branch */
function depthsOf({ op, rest = [] }) {
  if (rest.length === 1) return rest;
  const reader = new Reader(Uint8Array.from(rest));
  return Array.from({ length: op === OP.brTable ? reader.number() + 1 : 1 }, () => reader.number());
}

/** Negates the condition that the code ends with. @param {(Linked | null)[]} code */
function negate(code) {
  const op = code.at(-1)?.op ?? OP.end;
  const opposite = OPPOSITES.get(op);
  if (op === OP.i32Eqz) code.pop();
  else if (opposite) code[code.length - 1] = { op: opposite };
  else code.push({ op: OP.i32Eqz });
}

/** @param {(Linked | null)[]} linked @param {Label} body @returns {Instruction[]} */
function withDepths(linked, body) {
  const open = [body];
  /** @type {Instruction[]} */
  const code = [];
  for (const one of linked) {
    if (!one) continue;
    if (one.label) {
      open.push(one.label);
      code.push(one.label.start);
    } else if (one.targets) {
      const rest = one.op === OP.brTable ? leb(one.targets.length - 1) : [];
      for (const target of one.targets) rest.push(...leb(open.length - 1 - open.lastIndexOf(target.merged ?? target)));
      code.push({ op: one.op, rest });
    } else {
      if (one.op === OP.end) open.pop();
      code.push(one);
    }
  }
  return code;
}
