// Rearranging a module for compression changes nothing that it computes.
//
// Needs: raft
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createGlue } from '../../pkg/wasm/glue.js';
import {
  I32,
  OP,
  Reader,
  SECTION,
  i32Const,
  joined,
  listOf,
  readInstruction,
  withLength,
  writeInstructions,
  writeSections,
} from '../../xtask/build/wasm-binary.mjs';
import { rearrange } from '../../xtask/build/wasm-layout.mjs';

const read = (file) => readFileSync(new URL(file, import.meta.url));

/** Every frame and caption of Figure 8. */
function framesOf(module) {
  const { initSync, Core } = createGlue();
  initSync({ module });
  const core = new Core(read('../scenarios/raft/fig-8.txt').toString(), '1', false);
  core.run(20_000, 300);
  return Array.from({ length: core.status().frames }, (_, frame) => {
    core.seek(frame);
    return [core.frame(), core.view({ of: 'caption', since: frame, frame: frame + 1 })];
  });
}

test('a rearranged core shows the same frames', () => {
  const module = read('../../pkg/wasm/raft/core_bg.wasm');
  const rearranged = rearrange(module);
  assert.ok(!rearranged.equals(module));
  const frames = framesOf(module);
  assert.ok(frames.length > 50);
  assert.deepEqual(framesOf(rearranged), frames);
});

const get = (index) => ({ op: OP.localGet, index });
const address = (local, offset) => [get(local), i32Const(offset), { op: OP.i32Add }];
const NOP = 1;
const MEMORY_SECTION = 5;

/** A module whose export `f(pointer)` runs `code`, with a frame of 512 bytes in local 1. Its memory is `m`. */
function moduleOf(code) {
  const setStack = { op: OP.globalSet, index: 0 };
  const prologue = [{ op: OP.globalGet, index: 0 }, i32Const(512), { op: OP.i32Sub }, { op: OP.localTee, index: 1 }];
  const body = writeInstructions([...prologue, setStack, ...code, ...address(1, 512), setStack, { op: OP.end }]);
  const exported = (name, kind) => joined(withLength(Buffer.from(name)), [kind, 0]);
  return writeSections(
    new Map([
      [SECTION.type, listOf([[0x60, 1, I32, 0]])],
      [SECTION.function, listOf([[0]])],
      [MEMORY_SECTION, listOf([[0, 1]])],
      [SECTION.global, listOf([joined([I32, 1], writeInstructions([i32Const(1024), { op: OP.end }]))])],
      [SECTION.export, listOf([exported('f', 0), exported('m', 2)])],
      [SECTION.code, listOf([withLength(joined([1, 1, I32], body))])],
    ]),
  );
}

/** The memory after each of several calls, whose pointers are before and inside the frame. */
function memoriesOf(module) {
  const { f, m } = new WebAssembly.Instance(new WebAssembly.Module(module)).exports;
  const bytes = new Uint8Array(m.buffer, 0, 2048);
  return [0, 509, 512, 515, 600].map((pointer) => {
    bytes.set(bytes.map((_, at) => at % 251));
    f(pointer);
    return bytes.join();
  });
}

const STATEMENTS = {
  'overlapping copies': (at) =>
    [8, 0].flatMap((word) => [
      get(1),
      get(0),
      { op: OP.i64Load, offset: at + word },
      { op: OP.i64Store, offset: at + word + 4 },
    ]),
  'uses of one address': (at) => [get(0), ...address(1, 70), { op: OP.i32Store, offset: at }, { op: NOP }],
  sums: (at) => [get(0), ...address(1, at), i32Const(-100), { op: OP.i32Add }, { op: OP.i32Store, offset: at }],
};

for (const [name, statement] of Object.entries(STATEMENTS)) {
  test(`${name} get shorter, and write the same bytes`, () => {
    const module = moduleOf(Array.from({ length: 30 }, (_, turn) => statement(180 - 4 * turn)).flat());
    const rewritten = rearrange(module, [0]);
    assert.ok(rewritten.length < module.length);
    assert.deepEqual(memoriesOf(rewritten), memoriesOf(module));
  });
}

test('an unknown instruction is an error', () => {
  const tailCall = Uint8Array.of(0x12, 0);
  assert.throws(() => readInstruction(new Reader(tailCall)), /instruction 0x12 is unknown/);
});
