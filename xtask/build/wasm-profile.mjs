// Finds the functions in which the module of a protocol or of the plug-ins spends its time, by counting their calls in a
// short run. The run is simulated, so every build counts the same.

import { readFileSync } from 'node:fs';
import { withRuntime } from '../../www/runtime/plugin-runtime.js';
import { QUICKJS_MODULE } from './plugins.mjs';
import {
  I32,
  OP,
  Reader,
  SECTION,
  i32Const,
  joined,
  leb,
  listOf,
  readSections,
  withLength,
  writeInstructions,
  writeSections,
} from './wasm-binary.mjs';

const STEPS = 600;
const STEPS_PER_TABLE = 20;
const MUTABLE = 1;
const EXPORTED_GLOBAL = 3;

/**
 * @param {Uint8Array} module
 * @param {string} glue - the source of wasm-bindgen's JavaScript for it
 * @returns {Promise<number[]>} for each function of the code section
 */
export async function callsPerStep(module, glue) {
  const api = await import(`data:text/javascript,${encodeURIComponent(glue)}`);
  const { initSync, Core } = api;
  const { counting, names } = withCounters(module);
  const exports = initSync({ module: counting });
  if (api.loadPlugin) await loadShipped(api);
  const { script } = new Core('', '1', false).setup();
  const core = new Core(`${script}\nat 1s chaos seed=1 for 100s`, '1', false);
  core.run(100_000, STEPS);
  for (let frame = STEPS_PER_TABLE; frame < core.status().frames / 2; frame += STEPS_PER_TABLE) {
    core.seek(frame);
    core.frame();
    core.view({ of: 'caption', since: frame - STEPS_PER_TABLE, frame });
  }

  return names.map((name) => exports[name].value / STEPS);
}

/** Loads the first shipped plug-in. @param {typeof import('../../pkg/plugin/core.js')} api */
async function loadShipped({ loadPlugin, meterEngine, shippedNames, shippedSource }) {
  const engine = await WebAssembly.compile(/** @type {BufferSource} */ (meterEngine(readFileSync(QUICKJS_MODULE))));
  const code = new TextEncoder().encode(shippedSource(shippedNames()[0] ?? ''));
  await withRuntime((runtime) => loadPlugin(runtime, engine, code));
}

/** Gives each function an exported global, which it increments on entry. @param {Uint8Array} module */
function withCounters(module) {
  const sections = readSections(module);
  const open = (/** @type {number} */ id) => new Reader(sections.get(id) ?? Uint8Array.of(0));
  /** @param {number} id @param {Uint8Array[]} items */
  const append = (id, items) => {
    const list = open(id);
    const length = list.number() + items.length;
    sections.set(id, joined(leb(length), list.bytes.subarray(list.at), ...items));
  };
  const first = open(SECTION.global).number();
  const code = open(SECTION.code);
  const bodies = code
    .list(() => new Reader(code.take()))
    .map((body, place) => {
      const locals = body.span(() => body.skipNumbers(2 * body.number()));
      const index = first + place;
      const count = [{ op: OP.globalGet, index }, i32Const(1), { op: OP.i32Add }, { op: OP.globalSet, index }];
      return withLength(joined(locals, writeInstructions(count), body.bytes.subarray(body.at)));
    });
  sections.set(SECTION.code, listOf(bodies));
  const names = bodies.map((_, place) => `calls${place}`);
  const zero = joined([I32, MUTABLE], writeInstructions([i32Const(0), { op: OP.end }]));
  append(
    SECTION.global,
    names.map(() => zero),
  );
  append(
    SECTION.export,
    names.map((name, place) => joined(withLength(Buffer.from(name)), [EXPORTED_GLOBAL], leb(first + place))),
  );
  return { counting: writeSections(sections), names };
}
